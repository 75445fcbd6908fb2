/** A chat as plain data, in a room's state or attributes. */
import { NetError } from '@tickmesh/shared'
import { safeLine } from '@tickmesh/shared/internal'

export interface ChatLine {
  /** Counts the lines of one chat, so it reveals nothing about another. Use it as a React `key`. */
  readonly id: number
  readonly from: string
  readonly text: string
}

/**
 * Appends what a player has typed to `lines`, as one line without invisible characters, and keeps the newest `max`
 * lines. Ignores a blank text.
 *
 *     say: (room, player, { text }) => addChatLine(room.state.chat, player.attributes.name, text)
 */
export function addChatLine(lines: ChatLine[], from: string, text: string, max = 30): void {
  if (!(max >= 1)) throw new NetError('BAD_ARGUMENT', `addChatLine: max is ${max}.`, 'Keep at least 1 line.')
  const safe = safeLine(text)
  if (safe === '') return
  lines.push({ id: (lines.at(-1)?.id ?? 0) + 1, from, text: safe })
  while (lines.length > max) lines.shift()
}
