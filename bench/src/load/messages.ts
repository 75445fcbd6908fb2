/** Messages between the load bench and its server processes, over IPC. */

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
}

/** A server that listens in this process. */
export interface StartedServer {
  readonly port: number
  counts(): { rooms: number; players: number }
}

/**
 * 'start' begins a measurement, 'tell' asks for its figures, 'stop' ends the process. 'collect' frees the garbage of
 * earlier players. Send it well before 'start': after a full collection, V8 sweeps, and compiles many functions again.
 */
export type ServerOrder = { readonly order: 'collect' | 'start' | 'tell' | 'stop' }

/** What a server measured since the order 'start'. Memory, rooms and players are the current values. */
export interface ServerFigures {
  readonly cpuMicros: number
  readonly wallMs: number
  readonly roomTicks: number
  readonly clientTicks: number
  readonly tickLatenessP99Ms: number
  readonly tickLatenessMaxMs: number
  readonly rssMb: number
  readonly rooms: number
  readonly players: number
}

export type ServerReport =
  | { readonly report: 'listening'; readonly port: number }
  | { readonly report: 'figures'; readonly figures: ServerFigures }
