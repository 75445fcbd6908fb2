/** Finds entity types that seem to need the option `position`. */
import type { Rules } from '@tickmesh/server/host'
import { type CompiledEntity, type CompiledGame, groundAxisOf, type Simulation } from '@tickmesh/shared/internal'
import type { ProblemCollector } from './problem.ts'

const CODE = 'POSITION_NOT_DECLARED'
const NUMBERS: readonly string[] = ['int', 'fixed', 'float32']

/** Warns of a type that moves in fields with other names than `x`, `y` and `z`. They jump at each correction. */
export function adviseOnPositions(game: CompiledGame, { interest }: Rules, problems: ProblemCollector): void {
  for (const type of game.entities) {
    if (type.namesPosition || type.position.some(Boolean) || !(type.step || type.motion)) continue
    const [first, second] = likelyPositionOf(type, [interest?.grid?.x, interest?.grid?.y]) ?? []
    if (first === undefined) continue
    const axes = second === undefined ? `x: '${first}'` : `x: '${first}', ${groundAxisOf(game.up)}: '${second}'`
    problems.warn(
      CODE,
      `entities.${type.name}`,
      `"${type.name}" has no position, so ${first} jumps at a correction instead of sliding.`,
      `Add position: { ${axes} } to the type. If it has no position, add position: false.`,
    )
  }
}

function likelyPositionOf(type: CompiledEntity, ofGrid: readonly (string | undefined)[]) {
  const names = type.fields
    .filter(({ field }) => NUMBERS.includes(field.kind) && field.slide === undefined && field.visibility !== 'server')
    .map(({ name }) => name)
  const pairs = names
    .filter((name) => /x$/i.test(name) && name !== 'vx')
    .flatMap((name) => [...'yYzZ'].map((axis) => [name, name.slice(0, -1) + axis]))
  const moved = type.linear.map(({ position }) => type.fields[position]?.name)
  return [ofGrid, ...pairs, ['left', 'top'], moved].find(
    (guess) => guess.length > 0 && guess.every((name) => name !== undefined && names.includes(name)),
  )
}

/** Warns if a step reads a table of `ctx.seenBy` that lacks hidden entities only because no position is declared. */
export function watchUndeclaredTargets({ game, context }: Simulation, rules: Rules, problems: ProblemCollector): void {
  const hidden = context.views?.hidden
  const always: readonly string[] = rules.interest?.always ?? []
  const suspects = game.entities.filter(
    (type) => hidden?.has(type) === false && type.position[0] && !always.includes(type.name),
  )
  if (suspects.length === 0) return
  const onRead = (name: string | symbol) => {
    const type = suspects.find((suspect) => suspect.name === name)
    if (type === undefined) return
    const axes = type.position.flatMap((field) => (field ? `${field.name}: '${field.name}'` : []))
    problems.warn(
      CODE,
      `entities.${type.name}`,
      `A step reads ctx.seenBy(…).world.${type.name}, which lacks the entities that interest hides from the player.`,
      `To hit them, give the type a hitbox, or position: { ${axes.join(', ')} }. If they are secret, add position: false, or set interest.hitsHidden to false.`,
    )
  }
  context.observers.push({
    rewound: (seen) =>
      new Proxy(seen, {
        get(_, member) {
          if (member === 'world')
            return new Proxy(seen.world, {
              get(world, name) {
                onRead(name)
                return Reflect.get(world, name)
              },
            })
          const value: unknown = Reflect.get(seen, member)
          return typeof value === 'function' ? value.bind(seen) : value
        },
      }),
  })
}
