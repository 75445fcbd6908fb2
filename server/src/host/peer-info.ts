import type { CloseReason } from '@tickmesh/shared'
import type { AddressBudget } from '../connections/address-budget.ts'

/** What the transport knows about a client when it connects. */
export interface PeerInfo {
  /** The client's address, for limits and logs. */
  readonly address?: string
  /** The transport, for metrics: `ws`, `uWebSockets.js` or `webrtc`. */
  readonly transport?: string
  /** Limits what all connections of this address may do together. */
  readonly budget?: AddressBudget
  /** True if another shard proxies this connection and has signed the client's address. */
  readonly carried?: boolean
  /** True for a bot of this process. It needs no authentication, but can only join rooms that exist. */
  readonly isBot?: boolean
  /** Called when the client's hello is accepted. */
  admitted?(): void
  /**
   * Set if the client's address has its maximum of connections, so that only returning players are let in. Call this
   * for others: it returns what to tell them.
   */
  refuseNew?(): CloseReason
}
