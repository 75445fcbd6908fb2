import type { Player } from '@tickmesh/server/rules'
import { checkOptions, MAX_CHARACTERS_OF_LETTER, safeLetters } from '@tickmesh/shared/internal'

export interface NameOptions {
  /** What the player typed. By default the `name` that the client passed to `join` in `options`. */
  readonly given?: unknown
  /** For players without a name: `Player` by default, which makes "Player 3". */
  readonly fallback?: string
  /** The greatest number of letters. By default as many as fit into `maxLength`, or 16 without it. */
  readonly length?: number
  /** The most UTF-16 code units, for a `textField(maxLength)`. An emoji takes 2 or more. Whole letters are left out. */
  readonly maxLength?: number
}

/**
 * Returns a sanitized display name, whatever the client sent.
 *
 *     onJoin: (room, player) => player.setAttributes({ name: nameOf(player) })
 */
export function nameOf(player: Pick<Player, 'seat' | 'options'>, options: NameOptions = {}): string {
  checkOptions('nameOf', options)
  const {
    given = Object(player.options).name,
    fallback = 'Player',
    maxLength = Number.POSITIVE_INFINITY,
    length = Number.isFinite(maxLength) ? maxLength : 16,
  } = options
  const text = typeof given === 'string' ? given.slice(0, length * MAX_CHARACTERS_OF_LETTER) : ''
  const kept = safeLetters(text).slice(0, length)
  while (kept.length > 0 && kept.join('').length > maxLength) kept.pop()
  return kept.join('').trim() || `${fallback} ${player.seat}`.slice(0, maxLength)
}
