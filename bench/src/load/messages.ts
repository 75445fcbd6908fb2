/** What the load bench and its server processes agree on. */

export type ServerKind = 'tickmesh' | 'hand-written'

/** The WebSocket library of both servers. */
export type Transport = 'ws' | 'uWebSockets.js'

/** Passed to the server process as JSON. */
export interface ServerSetup {
  readonly kind: ServerKind
  readonly hz: number
  /** The states in a second, if not each tick has one. */
  readonly statesHz?: number
  readonly transport: Transport
  /** Only for the hand-written server on `ws`: it reads and writes through Tickmesh's socket code. */
  readonly usesLinks?: boolean
  /** Only for Tickmesh: WebRTC on this one port, and kept matches, as `tickmesh deploy` sets them. */
  readonly deployed?: { readonly udpPort: number; readonly matchesDir: string }
}

/** A server that listens in this process. */
export interface StartedServer {
  readonly port: number
  counts(): { rooms: number; players: number }
}
