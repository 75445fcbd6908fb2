/** Messages between the rooms bench and its server process, over IPC. */

export interface ServerSetup {
  readonly emptyRooms: number
  readonly rocksMove: boolean
}

export interface Order {
  readonly order: 'start' | 'tell' | 'stop'
}

/** What the server measured since the order `start`. */
export interface ServerFigures {
  readonly wallMs: number
  readonly cpuMicros: number
  readonly rooms: number
  readonly rssMb: number
  /** Ticks that were computed, in all rooms. */
  readonly ticks: number
  /** Ticks that the played rooms ran and lost, in sum. */
  readonly playedTicks: number
  readonly playedTicksLost: number
  /** How late the ticks of played rooms started. */
  readonly latenessP99Ms: number
  readonly latenessMaxMs: number
  /** How late the first played room's ticks started, minus the time in which other programs had the server's core. */
  readonly ownLatenessP99Ms: number
}

export type ServerReport =
  | { readonly report: 'listening'; readonly url: string }
  | { readonly report: 'started' }
  | { readonly report: 'figures'; readonly figures: ServerFigures }

export const playedRoomId = (n: number): string => `played-${n}`
export const emptyRoomId = (n: number): string => `empty-${n}`
