/** Declares a message to the server that gets an answer. */
import { CHECKS_DEFINITIONS } from '#texts'
import { entriesOf } from '../fields/definition-assertions.ts'
import type { MessageFields, RequestField } from '../game/message-field.ts'
import { recordCoding } from '../wire/messages/field-codecs.ts'
import { isWhole } from '../wire/messages/message-checks.ts'
import { PendingRequests } from './pending-requests.ts'
import { MAX_REQUEST_NUMBER, REQUEST_NUMBER } from './rpc-format.ts'

/**
 * An RPC: a message to the server with a response. Both have the fields that messages can have; the request at most 15.
 *
 *     messages: { toServer: { buy: request({ item: int(0, 99) }, { coinsLeft: int(0, 9999) }) } }
 *
 * The function `rules.messages.buy` returns the response, and the client gets it from
 * `await room.request('buy', { item: 7 })`. Leave `answer` out if the client only needs to know that the request is
 * done.
 *
 * `defineGame` refuses a request, or a message with lists, records or bytes, that would be too large when it is full.
 * It counts one byte per character of a string. Other scripts need up to three, so sending such a string can still
 * throw TOO_LARGE.
 */
export function request<const Values extends MessageFields, const Answer extends MessageFields = Record<never, never>>(
  values: Values,
  answer: Answer = {} as Answer,
): Values & { readonly '#': RequestField<Answer> } {
  if (CHECKS_DEFINITIONS) entriesOf('the first argument of request(...)', values)
  if (CHECKS_DEFINITIONS) entriesOf('the second argument of request(...)', answer)
  const answerCoding = recordCoding(answer)
  const field: RequestField<Answer> = {
    kind: 'request',
    answer,
    answerCoding,
    coding: {
      encode: (number = 0) => number,
      decode: (sent) => (isWhole(sent, 0, MAX_REQUEST_NUMBER) ? sent : undefined),
      schema: (inner) => ['request', ...answerCoding.schema(inner)],
    },
    ask(room, host, inbox, name, given = {}, options) {
      inbox.requests ??= new PendingRequests(room, host)
      return inbox.requests.ask(answerCoding, name, given, options)
    },
  }
  return { ...values, [REQUEST_NUMBER]: field }
}
