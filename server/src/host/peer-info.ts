import type { Entry } from '../connections/connection-guard.ts'

/** @internal What the transport knows about a client when it connects. */
export interface PeerInfo extends Partial<Omit<Entry, 'left'>> {
  /** The transport, for metrics: `ws`, `uWebSockets.js` or `webrtc`. */
  readonly transport?: string
  /** True for a bot of this process. It needs no authentication, but can only join rooms that exist. */
  readonly isBot?: boolean
  /** @internal */
  readonly botIndex?: number | undefined
  /** @internal True under `tickmesh dev`, where a browser should run the development client. */
  readonly isUnderDev?: boolean
  /** If set, a client that wants to enter a room must connect to this URL instead. */
  readonly playsAt?: string | undefined
}
