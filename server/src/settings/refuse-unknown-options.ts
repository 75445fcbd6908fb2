/** A server that ignored `authenticat` would admit everyone, and one that ignored `lastng` would save no world. */
import { NetError } from '@tickmesh/shared'
import { type CompiledGame, unknownOptions } from '@tickmesh/shared/internal'
import { type InnerOptions, NOT_THE_AUTHORS } from './serve-options.ts'

/** Throws BAD_ARGUMENT with every unknown name in the options, and in the definitions and rules of all games. */
export function refuseUnknownOptions(game: CompiledGame, rules: object, options: InnerOptions): void {
  const all = [{ game, rules }, ...(options.games ?? [])]
  const unknown = [
    ...unknownOptions('serve', { ...options, ...NOT_THE_AUTHORS }),
    ...all.flatMap((one) => one.game?.advice ?? []).filter(({ code }) => code === 'UNKNOWN_OPTION'),
    ...all.flatMap((one) => one.game?.unknownInFields ?? []),
    ...all.flatMap((one) => unknownOptions('defineRules', one.rules)),
  ]
  if (unknown.length === 0) return
  const lines = unknown.map(({ problem, remedy }) => `\n  ${problem} ${remedy}`)
  throw new NetError('BAD_ARGUMENT', 'the server does not start with unknown options.', lines.join(''))
}
