/**
 * Requests between shards, and their replies. The parser does not check `body`. The code that handles the request or
 * reply must check it.
 */
import { flag, kindsOf, optional, readerOf, type Validated } from '@tickmesh/shared/internal'
import { COUNT, text, UNCHECKED } from '../core/message-field-validators.ts'

export type RpcMessage = Validated<typeof MESSAGE>
export type RpcRequest = Extract<RpcMessage, { readonly k: 'call' }>
export type RpcReply = Extract<RpcMessage, { readonly k: 'reply' }>

const MESSAGE = kindsOf('k', {
  call: {
    /** Increases with each request of the sender. A repeated request keeps its id. */
    id: COUNT,
    method: text(32),
    body: UNCHECKED,
    /** The id of the sender's oldest open request to this receiver. Earlier releases do not send it. */
    oldest: optional(COUNT),
    /** How much longer the sender waits for the reply. Earlier releases do not send it. */
    waitMs: optional(COUNT),
  },
  reply: {
    id: COUNT,
    /** The error code; left out on success. */
    code: optional(text(64)),
    /** The result, or the error message. */
    body: UNCHECKED,
    /** With an error: see `Answer`. Shards of earlier releases do not send it, and ignore it. */
    hasMadeRoom: optional(flag),
    retryAfterMs: optional(COUNT),
    /** True if the replying shard reads `oldest`. Earlier releases do not, and limit the rate of requests instead. */
    forgets: optional(flag),
  },
})

export const parseRpcMessage = readerOf(MESSAGE)
