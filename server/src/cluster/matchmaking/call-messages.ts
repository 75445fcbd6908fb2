/**
 * Requests between shards, and their replies. The parser does not check `body`. The code that handles the request or
 * reply must check it.
 */
import { flag, kindsOf, optional, readerOf } from '@tickmesh/shared/internal'
import { COUNT, text, UNCHECKED } from '../message-fields.ts'

export interface CallMessage {
  readonly k: 'call'
  /** Chosen by the sender, different for each request. A repeated request keeps its id. */
  readonly id: number
  readonly method: string
  readonly body: unknown
}

export interface ReplyMessage {
  readonly k: 'reply'
  readonly id: number
  /** The error code; left out on success. */
  readonly code?: string
  /** The result, or the error message. */
  readonly body: unknown
  /** With an error: see `Answer`. Shards of earlier releases do not send it, and ignore it. */
  readonly hasMadeRoom?: boolean
}

export type CallsMessage = CallMessage | ReplyMessage

export const parseCallsMessage = readerOf(
  kindsOf<CallsMessage, 'k'>('k', {
    call: { id: COUNT, method: text(32), body: UNCHECKED },
    reply: { id: COUNT, code: optional(text(64)), body: UNCHECKED, hasMadeRoom: optional(flag) },
  }),
)
