/** The wake times of worlds with saved seats. Each is written by the save of its world, and uses the database's clock. */

/** What a save says about the time of its world. */
export interface WorldWake {
  /** How long ago the saved tick has run. */
  readonly ageMs: number
  /** The time from that tick to the world's next timer, or to the end of a seat. */
  readonly inMs: number
  /** The region that wakes the world, or '' without regions. Default: the world's home. */
  readonly region?: string | undefined
}

export interface ClaimedWakes {
  /** `attempts` counts the claims since the world's last save, with this one. */
  readonly worlds: readonly { readonly key: string; readonly attempts: number }[]
  /** When the next world is due. It is 0 or less if one is overdue, as while its room is awake, and null without any. */
  readonly nextInMs: number | null
}

/** A claim postpones its wake by this time, doubled for each earlier attempt. */
export const WAKE_RETRY_MS = 10_000
export const MAX_WAKE_DOUBLINGS = 8

export interface WakeOperations {
  /**
   * Returns up to `limit` worlds that are due, and that no living save session holds. Each stays claimed until its retry,
   * or until a save gives it a wake time after its tick. So a wake that fails in any way is repeated, ever more rarely.
   */
  claimWakes(given: { readonly game: string; readonly region: string; readonly limit: number }): ClaimedWakes
  /** Leaves the wake to the servers of another region. */
  moveWake(given: { readonly key: string; readonly region: string }): null
}
