/**
 * Requests between shards, and their replies. The parser does not check `body`. The code that handles the request or
 * reply must check it.
 */
import { flag, kindsOf, optional, readerOf, type Validated } from '@tickmesh/shared/internal'
import { COUNT, text, UNCHECKED } from '../../core/message-field-validators.ts'

export type RpcMessage = Validated<typeof MESSAGE>
export type RpcRequest = Extract<RpcMessage, { readonly k: 'call' }>
export type RpcReply = Extract<RpcMessage, { readonly k: 'reply' }>

const MESSAGE = kindsOf('k', {
  call: {
    /** Increases with each request of the sender. A repeated request keeps its id. */
    id: COUNT,
    method: text(32),
    body: UNCHECKED,
    /** The id of the sender's oldest open request to this receiver. */
    oldest: COUNT,
    /** How much longer the sender waits for the reply. */
    waitMs: COUNT,
  },
  reply: {
    id: COUNT,
    /** The error code; left out on success. */
    code: optional(text(64)),
    /** The result, or the error message. */
    body: UNCHECKED,
    /** With an error: see `Answer`. */
    hasMadeRoom: optional(flag),
    retryAfterMs: optional(COUNT),
  },
})

export const parseRpcMessage = readerOf(MESSAGE)
