/** How a client's room and its waiting requests use each other. No runtime code. */
import type { CloseReason } from '../link/link.ts'
import type { Scheduler } from '../time/scheduler.ts'

type Values = Readonly<Record<string, unknown>>

export interface ResponseReader {
  /** Returns undefined if the answer does not match its declaration. */
  decode(sent: unknown): unknown
}

export interface RequestOptions {
  /** The request fails with TIMED_OUT after this many ms: 1 to 3,600,000, and 10,000 by default. */
  readonly timeoutMs?: number | undefined
}

export interface RpcRoom {
  readonly client: { readonly snapshots: { readonly confirmedTick: number; readonly newestTick: number } }
  /** `count`: how many messages the player has sent in all. */
  readonly protocol: { readonly outbox: { readonly kept: { readonly count: number } } }
  send(name: string, values: Values): void
  /** Also calls a listener that is added after the end. */
  onClose(listener: (reason: CloseReason) => void): () => void
}

export interface RpcHost extends Scheduler {
  random(): number
}

/** Where a client's answers arrive. Its first request sets `requests`. */
export interface ResponseInbox {
  requests: Requests | undefined
}

export interface Requests {
  /** Throws if the request cannot be sent. */
  ask(answer: ResponseReader, name: string, values: Values, options?: RequestOptions): Promise<unknown>
  /** Call this with the values of each answer that arrives. Never throws. */
  answered(sent: unknown): void
  /** Call this when no more answers can come to the player's first `count` messages. */
  inherited(count: number): void
  /** Call this after each snapshot. */
  settleShown(): void
}
