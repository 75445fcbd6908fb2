/** A server that ignored `authenticat` would admit everyone, and one that ignored `lastng` would save no world. */
import { NetError } from '@tickmesh/shared'
import { unknownOptions } from '@tickmesh/shared/internal'
import { type InnerOptions, NOT_THE_AUTHORS } from './serve-options.ts'

/** Throws BAD_ARGUMENT with every unknown name in the options, and in the rules of all games. */
export function refuseUnknownOptions(rules: object, options: InnerOptions): void {
  const allRules = [rules, ...(options.games ?? []).map((one) => one.rules)]
  const unknown = [
    ...unknownOptions('serve', { ...options, ...NOT_THE_AUTHORS }),
    ...allRules.flatMap((one) => unknownOptions('defineRules', one)),
  ]
  if (unknown.length === 0) return
  const lines = unknown.map(({ problem, remedy }) => `\n  ${problem} ${remedy}`)
  throw new NetError('BAD_ARGUMENT', 'the server does not start with unknown options.', lines.join(''))
}
