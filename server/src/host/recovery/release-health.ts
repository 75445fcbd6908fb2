/** Judges a new release by the rooms that have failed under it. */
import { ROLLBACK_MS } from './recovery-states.ts'

export interface ReleaseTally {
  /** Rooms with people that were suspended, keep throwing, or were ended by an error. */
  readonly failedRooms: number
  /** Rooms with people that run without trouble. */
  readonly healthyRooms: number
  /** Rooms whose `onCreate` or `onJoin` has thrown. */
  readonly failedStarts: number
  /** Whether a person has joined a room that this release has created. Those two hooks then work in general. */
  readonly hasStarted: boolean
}

/** One room says nothing about a release, because one player can break it. */
const MIN_FAILED_ROOMS = 2
/** Further rooms are not counted. */
const MAX_FAILED_ROOMS = 100_000

/** Why the release counts as failing, in words. Undefined if it does not. */
export function releaseFailureOf(tally: ReleaseTally): string | undefined {
  const { failedRooms, healthyRooms, failedStarts, hasStarted } = tally
  if (failedRooms >= MIN_FAILED_ROOMS && failedRooms >= healthyRooms)
    return `${failedRooms} of ${failedRooms + healthyRooms} rooms have kept failing since the deploy`
  // Matches that have migrated here do not count against this, because they began under the former release.
  if (failedStarts >= MIN_FAILED_ROOMS && !hasStarted)
    return `onCreate or onJoin has thrown in ${failedStarts} rooms since the deploy, and no new match has begun`
  return undefined
}

export class ReleaseHealth {
  /** Whether the cluster still has shards with other code, so that a rollout is under way. */
  isRollingOut = (): boolean => false
  readonly #countHealthy: () => number
  readonly #nowMs: () => number
  /** The ids of the rooms that have failed. A room that fails in several matches counts once. */
  readonly #failed = { match: new Set<string>(), start: new Set<string>() }
  #hasStarted = false
  #lastFailureMs = 0

  constructor(countHealthy: () => number, nowMs: () => number) {
    this.#countHealthy = countHealthy
    this.#nowMs = nowMs
  }

  /** Returns whether the release is failing because of this room, and was not before. */
  failed(id: string, stage: 'match' | 'start'): boolean {
    if (stage === 'start' && this.#hasStarted) return false
    if (this.#failed[stage].has(id)) {
      this.#lastFailureMs = this.#nowMs()
      return false
    }
    const wasFailing = this.failure !== undefined
    if (this.#failed[stage].size < MAX_FAILED_ROOMS) this.#failed[stage].add(id)
    this.#lastFailureMs = this.#nowMs()
    return !wasFailing && this.failure !== undefined
  }

  /** Call this when a person has joined a room that this process has created. */
  started(): void {
    this.#hasStarted = true
    this.#failed.start.clear()
  }

  get tally(): ReleaseTally {
    const { match, start } = this.#failed
    const healthy = { healthyRooms: this.#countHealthy(), hasStarted: this.#hasStarted }
    const tally = { ...healthy, failedRooms: match.size, failedStarts: start.size }
    if (this.#nowMs() < this.#lastFailureMs + ROLLBACK_MS) return tally
    // The holds have run out. A rollout that they have stopped must not continue because of that.
    if (releaseFailureOf(tally) !== undefined && this.isRollingOut()) return tally
    match.clear()
    start.clear()
    return { ...healthy, failedRooms: 0, failedStarts: 0 }
  }

  /** Why the release counts as failing, in words. Undefined if it does not. */
  get failure(): string | undefined {
    return this.#failed.match.size + this.#failed.start.size === 0 ? undefined : releaseFailureOf(this.tally)
  }
}
