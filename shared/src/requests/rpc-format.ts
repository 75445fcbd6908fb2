/**
 * How requests and answers are sent. Both are ordinary messages of the game, so they are counted, sent again and held back
 * for the standbys like all others.
 *
 *     request   its declared values, then its number. With the number 0, the client wants no answer
 *     answer    number, the tick whose snapshot shows the effects, outcome, and what belongs to the outcome
 */
import type { CompiledMessage } from '../game/compiled-game.ts'
import type { RequestField } from '../game/message-field.ts'

/** The name of a request's hidden field. No field of an author can have it. */
export const REQUEST_NUMBER = '#'
export const MAX_REQUEST_NUMBER = 2_147_483_647
/** The index that all answers have among the messages to clients. It stays the same when a game gets more messages. */
export const ANSWER_INDEX = 63
/** At most this many requests of one player wait for their answers, in the client and in the server. */
export const MAX_WAITING_REQUESTS = 256

/** The outcomes. ANSWERED comes with the answer's values, and REFUSED with the game's text. */
export const ANSWERED = 0
export const REFUSED = 1
export const FAILED = 2
export const TOO_MANY = 3

/** Returns undefined if the message is no request. */
export function requestOf(message: Pick<CompiledMessage, 'fields'> | undefined): RequestField | undefined {
  const field = message?.fields[message.fields.length - 1]?.field
  return field?.kind === 'request' ? field : undefined
}
