/** Figures of a whole server at one moment. */
export interface ServerStats {
  readonly rooms: number
  /** Idle rooms, which have stopped ticking. */
  readonly resting?: number
  /** Rooms that keep failing after a deploy, and wait for its rollback. */
  readonly held?: number
  /** Rooms that have resumed after a throw and not yet run for 10 s, or that are ending because they keep failing. */
  readonly failing?: number
  /** Connections of clients. The bots of this server have none. */
  readonly connections: number
  /** Players with a seat, including those who are disconnected. */
  readonly players: number
  /** The seats of all rooms, taken or free. */
  readonly seats: number
  /** Players who lost their connection and whose seat is kept. */
  readonly away: number
  readonly spectators: number
  /** Rooms that this server has created or taken over since the start. */
  readonly roomsMade: number
  /**
   * Checks of new players that are running: of their tickets or credentials, or in a cluster of where their room runs.
   */
  readonly authenticating: number
  /** Players who reconnected to their seat since the start. */
  readonly resumes: number
  /** Rejected attempts to reconnect to a seat since the start. */
  readonly resumesRefused: number
  /**
   * Clients refused or dropped since the start, for example because a room was full, or because of a limit or a
   * timeout.
   */
  readonly peersDropped: number
  /** Ticks run in all rooms since the start or the last `resetLateness`. */
  readonly ticks: number
  /** Tick lateness in occupied rooms, in ms: the median since the start or the last `resetLateness`. */
  readonly tickLatenessP50Ms: number
  /** Tick lateness in occupied rooms, in ms: the 99th percentile since the start or the last `resetLateness`. */
  readonly tickLatenessP99Ms: number
  /** Tick lateness in occupied rooms, in ms: the greatest value since the start or the last `resetLateness`. */
  readonly tickLatenessMaxMs: number
}
