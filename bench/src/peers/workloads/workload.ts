/** What describes a workload in which every player has its framework's real client. */

import { loadNativeUws } from '../../load/native-uws.ts'
import type { WorkloadId } from './players.ts'
import { type Servers, startServer } from './servers.ts'

/** The folders with the compiled code. Each is built on first use. */
export interface Builds {
  ours(): Promise<URL>
  peers(): Promise<URL>
}

export interface Entry {
  readonly id: string
  readonly title: string
  readonly hz: number
  /** The id of the entry whose CPU time this one's is divided by. */
  readonly against: string
  /** The same for the client, if that is another entry. */
  readonly clientAgainst?: string
  /** If omitted, the run fails when a client leaves its WebSocket. */
  readonly link?: 'webrtc'
  /** The largest ratios that meet Tickmesh's goals. */
  readonly serverGoal?: number
  readonly clientGoal?: number
  /** Returns the running servers, and the compiled module with their client. */
  start(builds: Builds): Promise<{ servers: Servers; client: URL }>
}

/** The `start` of a single server. Its programs are `server-process` and `KIND-client`, with `game` before these words. */
export function singleServer(
  build: keyof Builds,
  game: '' | 'dice-',
  setup: { readonly kind: string; readonly transport?: string },
): Entry['start'] {
  return async (builds) => {
    if (setup.transport === 'uWebSockets.js') await loadNativeUws()
    const built = await builds[build]()
    const servers = await startServer(new URL(`${game}server-process.js`, built), setup)
    return { servers, client: new URL(`${setup.kind}-${game}client.js`, built) }
  }
}

export interface Workload {
  readonly id: WorkloadId
  readonly title: string
  readonly playersPerRoom: number
  /** What the players do that the others must see: 'rolls' or 'dashes'. */
  readonly acts: string
  /** The defaults of the options. */
  readonly rooms: number
  /** If set, a second pass with at most this many rooms measures the clients. */
  readonly clientRooms?: number
  readonly seconds: number
  /** The least time that players play on a warm server before they are measured. */
  readonly settleSeconds: number
  /** The ticks that a server must run, and the states that a client must get, in a second. Absent if players wait. */
  readonly rates?: { readonly ticks: number; readonly states: number }
  readonly entries: readonly Entry[]
}
