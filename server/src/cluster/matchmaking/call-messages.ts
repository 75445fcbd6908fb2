/**
 * Requests between shards, and their replies. The parser does not check `body`. The code that handles the request or
 * reply must check it.
 */
import { flag, kindsOf, optional, type Read, readerOf } from '@tickmesh/shared/internal'
import { COUNT, text, UNCHECKED } from '../message-fields.ts'

export type CallsMessage = Read<typeof MESSAGE>
export type CallMessage = Extract<CallsMessage, { readonly k: 'call' }>
export type ReplyMessage = Extract<CallsMessage, { readonly k: 'reply' }>

const MESSAGE = kindsOf('k', {
  /** The sender chooses a different `id` for each request. A repeated request keeps its id. */
  call: { id: COUNT, method: text(32), body: UNCHECKED },
  reply: {
    id: COUNT,
    /** The error code; left out on success. */
    code: optional(text(64)),
    /** The result, or the error message. */
    body: UNCHECKED,
    /** With an error: see `Answer`. Shards of earlier releases do not send it, and ignore it. */
    hasMadeRoom: optional(flag),
  },
})

export const parseCallsMessage = readerOf(MESSAGE)
