/** What the bench and its server processes agree on. */
import type { ServeOptions } from '@tickmesh/server'

export interface ServerSetup {
  /** Without it, the server saves nothing. */
  readonly database?: string | undefined
  readonly port?: number
  /** With it, the server has the market at this tick rate. Otherwise it has the coin game. */
  readonly marketHz?: number
  /** With it, the server is this region, and its players are guests. */
  readonly guestsOf?: string
  readonly connections?: number
}

/** All players come from one address. A player names its account, or gets a new one. */
export const SERVING = {
  host: '127.0.0.1',
  development: false,
  roomIdleMs: 1_000,
  limits: { connectionsPerAddress: 20_000, handshakesPerSecond: 10_000, roomsPerMinute: 10_000, maxBusyShare: 1 },
  authenticate: ({ auth }) => auth || crypto.randomUUID(),
} satisfies ServeOptions
