/** Judges a new release by the rooms and the joins that have failed under it. */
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
  /** How many different people an error of the game has kept out. */
  readonly failedJoins: number
  /** Whether a person has joined any room. */
  readonly hasAdmitted: boolean
}

/** What has failed: a running match, the start of a room, or a person's join. */
export type FailedStage = 'match' | 'start' | 'join'

/** One room says nothing about a release, because one player can break it. */
const MIN_FAILED_ROOMS = 2
/** Any client can make its own join fail. */
const MIN_FAILED_JOINS = 3
/** Further rooms and people are not counted. */
const MAX_FAILED = 100_000

/** Why the release counts as failing, in words. Undefined if it does not. */
export function releaseFailureOf(tally: ReleaseTally): string | undefined {
  const { failedRooms, healthyRooms, failedStarts, hasStarted, failedJoins, hasAdmitted } = tally
  if (failedRooms >= MIN_FAILED_ROOMS && failedRooms >= healthyRooms)
    return `${failedRooms} of ${failedRooms + healthyRooms} rooms have kept failing since the deploy`
  // Matches that have migrated here do not count against this, because they began under the former release.
  if (failedStarts >= MIN_FAILED_ROOMS && !hasStarted)
    return `onCreate or onJoin has thrown in ${failedStarts} rooms since the deploy, and no new match has begun`
  if (failedJoins >= MIN_FAILED_JOINS && !hasAdmitted)
    return `errors have kept ${failedJoins} players from joining since the deploy, and no player has got in`
  return undefined
}

export class ReleaseHealth {
  /** Whether the cluster still has shards with other code, so that a rollout is under way. */
  isRollingOut = (): boolean => false
  readonly #countHealthy: () => number
  readonly #nowMs: () => number
  /** The rooms and people that have failed. Each counts once. */
  readonly #failed = { match: new Set<string>(), start: new Set<string>(), join: new Set<string>() }
  #hasStarted = false
  #hasAdmitted = false
  #lastFailureMs = 0

  constructor(countHealthy: () => number, nowMs: () => number) {
    this.#countHealthy = countHealthy
    this.#nowMs = nowMs
  }

  /** Returns whether the release is failing because of this room or person, and was not before. */
  failed(id: string, stage: FailedStage): boolean {
    if (stage === 'join' && this.#hasAdmitted) return false
    if (stage === 'start' && this.#hasStarted) return false
    if (this.#failed[stage].has(id)) {
      this.#lastFailureMs = this.#nowMs()
      return false
    }
    const wasFailing = this.failure !== undefined
    if (this.#failed[stage].size < MAX_FAILED) this.#failed[stage].add(id)
    this.#lastFailureMs = this.#nowMs()
    return !wasFailing && this.failure !== undefined
  }

  /** Hears that a person has joined. `isNewRoom`: this process has created the room. */
  admitted(isNewRoom: boolean): void {
    this.#hasAdmitted = true
    this.#failed.join.clear()
    if (!isNewRoom) return
    this.#hasStarted = true
    this.#failed.start.clear()
  }

  get tally(): ReleaseTally {
    const { match, start, join } = this.#failed
    const healthy = { healthyRooms: this.#countHealthy(), hasStarted: this.#hasStarted, hasAdmitted: this.#hasAdmitted }
    const tally = { ...healthy, failedRooms: match.size, failedStarts: start.size, failedJoins: join.size }
    if (this.#nowMs() < this.#lastFailureMs + ROLLBACK_MS) return tally
    // The holds have run out. A rollout that they have stopped must not continue because of that.
    if (releaseFailureOf(tally) !== undefined && this.isRollingOut()) return tally
    for (const failed of [match, start, join]) failed.clear()
    return { ...healthy, failedRooms: 0, failedStarts: 0, failedJoins: 0 }
  }

  /** Why the release counts as failing, in words. Undefined if it does not. */
  get failure(): string | undefined {
    const { match, start, join } = this.#failed
    return match.size + start.size + join.size === 0 ? undefined : releaseFailureOf(this.tally)
  }
}
