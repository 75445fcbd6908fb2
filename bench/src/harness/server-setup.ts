/** What the harness and its server processes agree on. */

export type PeerKind = 'colyseus' | 'socket-io' | 'nengi'

/** The WebSocket library. */
export type Transport = 'ws' | 'uWebSockets.js'

export interface BenchGame {
  readonly name: 'load' | 'dice' | 'cards' | 'interest'
  /** Ticks a second. */
  readonly hz: number
  /** The states in a second, if not each tick has one. */
  readonly statesHz?: number
}

/** Passed to the server process as JSON. */
export interface ServerSetup extends BenchGame {
  readonly kind: 'tickmesh' | 'hand-written' | PeerKind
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
  /** Runs before each measurement. */
  prepare?(): void
}
