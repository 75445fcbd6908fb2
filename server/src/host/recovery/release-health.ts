/** Judges a new release by the rooms that it has suspended for a rollback. */
import { ROLLBACK_MS } from './recovery-states.ts'

export interface ReleaseTally {
  /** Rooms that were suspended, even if their matches have ended since. */
  readonly failedRooms: number
  /** Rooms with people that run without trouble. */
  readonly healthyRooms: number
}

/** One room says nothing about a release, because one player can break it. */
const MIN_FAILED_ROOMS = 2
/** Further rooms are not counted. */
const MAX_FAILED_ROOMS = 100_000

export function isReleaseFailing({ failedRooms, healthyRooms }: ReleaseTally): boolean {
  return failedRooms >= MIN_FAILED_ROOMS && failedRooms >= healthyRooms
}

export function failedRoomsText({ failedRooms, healthyRooms }: ReleaseTally): string {
  return `${failedRooms} of ${failedRooms + healthyRooms} rooms have kept failing since the deploy`
}

export class ReleaseHealth {
  /** Whether the cluster still has shards with other code, so that a rollout is under way. */
  isRollingOut = (): boolean => false
  readonly #countHealthy: () => number
  readonly #nowMs: () => number
  /** By id, so that a room which fails again in its next match counts once. */
  readonly #failed = new Set<string>()
  #lastFailureMs = 0

  constructor(countHealthy: () => number, nowMs: () => number) {
    this.#countHealthy = countHealthy
    this.#nowMs = nowMs
  }

  /** Returns whether the release is failing because of this room, and was not before. */
  suspended(id: string): boolean {
    const wasFailing = this.failure !== undefined
    if (this.#failed.size < MAX_FAILED_ROOMS) this.#failed.add(id)
    this.#lastFailureMs = this.#nowMs()
    return !wasFailing && this.failure !== undefined
  }

  get tally(): ReleaseTally {
    const tally = { failedRooms: this.#failed.size, healthyRooms: this.#countHealthy() }
    if (this.#nowMs() < this.#lastFailureMs + ROLLBACK_MS) return tally
    // The holds have run out. A rollout that they have stopped must not continue because of that.
    if (isReleaseFailing(tally) && this.isRollingOut()) return tally
    this.#failed.clear()
    return { ...tally, failedRooms: 0 }
  }

  /** Why the release counts as failing, in words. Undefined if it does not. */
  get failure(): string | undefined {
    if (this.#failed.size === 0) return undefined
    const { tally } = this
    return isReleaseFailing(tally) ? failedRoomsText(tally) : undefined
  }
}
