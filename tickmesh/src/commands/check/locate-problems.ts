/** Gives a problem without a stack its line, by finding the part of the game that its `where` names in the source. */
import type { PlacedProblem } from '../../testing/check/problem.ts'
import { placeOf, type SourceFile, type Spot, spotsIn } from './lint-sources.ts'

/** A key such as `step:`, or a use such as `room.after`, with the names around it. */
interface Named {
  readonly spot: Spot
  readonly outer: readonly unknown[]
}

/** These are thrown by the call that gets a whole definition, so their stack is less exact than their name. */
const BY_NAME = ['UNKNOWN_OPTION', 'BAD_DEFINITION']

export function locateProblems<Found extends PlacedProblem>(
  problems: readonly Found[],
  files: readonly SourceFile[],
): Found[] {
  const spots = files.flatMap(spotsIn)
  return problems.map((problem) => {
    const { level, code, where, message, place } = problem
    if (level === 'note' || (place !== undefined && !BY_NAME.includes(code))) return problem
    // If `where` is as wide as `rules`, the message often begins with the exact path.
    const path = [where, message].map(pathIn).find(({ length }) => length > 1) ?? pathIn(where)
    const spot = find(path, spots, place === undefined)
    return spot === undefined ? problem : { ...problem, place: placeOf(spot) }
  })
}

/** With several games, `where` begins with the game's id and a colon. */
function pathIn(text: string): string[] {
  const [path = ''] = text.replace(/^\S+: /, '').split(' ')
  return path.match(/[\w$]+/g) ?? []
}

/** With `mayWiden`, a part that the source does not spell out is stood for by the part that contains it. */
function find(path: readonly string[], spots: readonly Spot[], mayWiden: boolean): Spot | undefined {
  const name = path.at(-1)
  if (name === undefined) return undefined
  const outerPath = path.slice(0, -1)
  const scoreOf = ({ outer }: Named) => outerPath.filter((one) => outer.includes(one)).length
  const uses = spots.filter(({ node }) => node.property?.name === name && node.object?.name === 'room')
  if (outerPath.join() === 'room') return mayWiden ? uses[0] : undefined
  const keys = spots.flatMap((spot) => keyNamed(name, spot) ?? [])
  const best = keys.filter((one) => keys.every((other) => scoreOf(other) <= scoreOf(one)))
  // A wrong line misleads more than none.
  if (best.length === 1) return best[0]?.spot
  return mayWiden ? find(outerPath, spots, true) : undefined
}

function keyNamed(name: string, spot: Spot): Named | undefined {
  const { node, around } = spot
  if (around[0]?.type !== 'ObjectExpression' || (node.key?.name ?? node.key?.value) !== name) return undefined
  const outer = around.map(({ key, id, callee }) => key?.name ?? key?.value ?? id?.name ?? callee?.name)
  return { spot, outer: outer.includes('defineRules') ? [...outer, 'rules'] : outer }
}
