/** What a client may ask for when it opens a link, and what it gets. */
import type { IceServersOption, Link, Scheduler } from '@tickmesh/shared/internal'

/** `auto` connects by WebSocket, and switches to WebRTC in the background if packets get lost. */
export type LinkChoice = 'auto' | 'websocket' | 'webrtc'

/** @internal The transport of an open link. */
export type LinkKind = 'websocket' | 'webrtc'

export interface DialledLink extends Link {
  readonly kind: LinkKind
}

/** @internal */
export interface DialOptions {
  readonly scheduler: Scheduler
  /** Time limit in ms; 10,000 by default. */
  readonly timeoutMs?: number
  /** Cancels dialling, which then rejects with LEFT. */
  readonly signal?: AbortSignal
  /** `websocket` by default. */
  readonly link?: LinkChoice
  /**
   * STUN and TURN servers, as `stun:host:port`, `turn:user:password@host:port` or `{ urls, username, credential }`; none
   * by default. A function is called again for each connection.
   */
  readonly iceServers?: IceServersOption
  /** With `auto`, the time limit of WebRTC if no WebSocket opens, in ms; 3,000 by default. */
  readonly webrtcTimeoutMs?: number
}
