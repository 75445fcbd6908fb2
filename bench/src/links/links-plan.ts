/** What the parts of the links bench share. */

export interface LinksPlan {
  readonly rttMs: number
  readonly jitterMs: number
  readonly lossPct: number
  readonly lossBurst: number
  readonly players: number
  readonly seconds: number
  readonly warmUpSeconds: number
  readonly seed: number
  /** True: the kernel drops packets, and real TCP recovers them. Otherwise relays model both. */
  readonly kernel?: boolean
}

/** The id of a process in each network namespace. The keys are also the names of their network devices. */
export type Ends = Readonly<Record<'server' | 'players', number>>

/** The network between the bots and the server. */
export interface LinksPath {
  readonly urls: { readonly websocket: string; readonly webrtc: string }
  droppedPct?(): number
  close(): Promise<unknown>
}

/** Starts the server on this address, and resolves with its URL. */
export type Listen = (host: string) => Promise<string>

/** One direction of the path, without its loss. */
export function delayOf({ rttMs, jitterMs }: LinksPlan, seed: number) {
  return { delayMs: rttMs / 2, jitterMs, jitterShape: 'uniform', seed } as const
}
