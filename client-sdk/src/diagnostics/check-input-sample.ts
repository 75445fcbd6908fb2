/** In development and in tests, reports a `sample` whose result does not fit the game's inputs. */
import { type CompiledGame, nearestName } from '@tickmesh/shared/internal'
import type { ClientHost } from '../platform/client-host.ts'
import type { Report } from './dev-warning.ts'

type Values = Readonly<Record<string, unknown>>

const FINDING = { code: 'WRONG_SAMPLE', where: 'input', remedy: "Check `sample`, `hold` or the bots' `play`." }
const MAX_PROBLEMS = 20

export function checkedSample(
  game: CompiledGame,
  sample: () => Values,
  { development, report }: { readonly development: boolean; readonly report?: Report | undefined },
  host: ClientHost,
): () => Values {
  if (!report && !(development && host.warn)) return sample
  const said = new Set<string>()
  return () => {
    const values = sample()
    for (const message of problemsOfSample(game, values)) {
      if (said.has(message) || said.size === MAX_PROBLEMS) continue
      said.add(message)
      if (report) report({ ...FINDING, message })
      else host.warn?.(message)
    }
    return values
  }
}

function problemsOfSample({ levels, presses }: CompiledGame, sample: Values): string[] {
  if (sample instanceof Promise) return ['`sample` returns a promise, but a tick never waits. Remove `async`.']
  const names = [...new Set([...levels, ...presses].map(({ name }) => name))]
  if (typeof sample !== 'object' || sample === null)
    return names.length === 0 ? [] : [`\`sample\` returns no object. Mind the brackets: () => ({ ${names[0]} }).`]
  const missing = names.filter((name) => !(name in sample))
  const lacksInput = missing.length === names.length || levels.some(({ name }) => !(name in sample))
  // A client may return an object that has more than the inputs.
  const unknown = Object.keys(sample).filter(
    (name) => !names.includes(name) && (lacksInput || nearestName(name, missing)),
  )
  const problems = unknown.map(
    (name) => `\`sample\` returns "${name}", but the game has no such input. It has: ${names.join(', ')}.`,
  )
  for (const { name, part, field } of levels) {
    const given = sample[name]
    const isObject = typeof given === 'object' && given !== null
    const wanted =
      part !== ''
        ? '{ x, y }'
        : field.kind === 'bool'
          ? 'true or false'
          : field.kind === 'enumeration'
            ? 'a name'
            : 'a number'
    const fits =
      part !== ''
        ? isObject && ('x' in given || 'y' in given || Object.keys(given).length === 0)
        : wanted === 'a number'
          ? typeof given === 'number'
          : !isObject && typeof given !== 'function'
    if (given !== undefined && given !== null && !fits)
      problems.push(`the input "${name}" needs ${wanted}, but \`sample\` returns something else for it.`)
  }
  return problems
}
