/** `playerText`: the status line's words for an error, for games that show errors themselves. */
import { type CloseReason, NetError, type NetErrorCode } from '@tickmesh/shared'
import { checkOptions, isRecord } from '@tickmesh/shared/internal'
import { ENGLISH, endText, KICKED, NO_ROOM } from './status-texts.ts'

const MORE = { kicked: KICKED, ROOM_NOT_FOUND: NO_ROOM }

/** A string for each error code that you translate, and `failed` for all errors without one. */
export type PlayerTexts = Readonly<Partial<Record<NetErrorCode | 'failed', string>>>

/**
 * Returns what a player should read about a failed call or a close reason. That is your game's own message if it has
 * refused or kicked the player, or closed the room. Otherwise it is a plain sentence, because `error.text` advises
 * developers.
 *
 *     room.request('buy').catch((error) => show(playerText(error)))
 *     room.onClose((reason) => show(playerText(reason, { failed: 'Das hat nicht geklappt.' })))
 */
export function playerText(error: unknown, texts: PlayerTexts = {}): string {
  checkOptions('playerText', texts)
  const { failed = 'That did not work. Try again in a moment.', ...byCode } = texts
  const reason = error instanceof NetError ? error.reason : error
  if (!isReason(reason)) return failed
  // A game that translates `failed` gets no English.
  const english = texts.failed === undefined && { ...ENGLISH, ...MORE }
  return endText({ ...english, ...byCode, disconnected: failed }, reason.code, reason.message)
}

/** An unknown code is harmless: it has no string, so the player reads `failed`. */
function isReason(value: unknown): value is CloseReason {
  return isRecord(value) && typeof value.code === 'string' && typeof value.message === 'string'
}
