/**
 * A room's copies lack a player who is still joining, so after a throw or a crash an `async` `onJoin` may run a second time.
 * What it does to its character and by effects, before its first `await`, waits here until the join is over.
 *
 * That is safe only while the hook has changed nothing else, which could be the other half of a trade. So any other change
 * commits the join in the same tick. Code after an `await` runs between two ticks, and its caller is unknown, so a change
 * there commits all joins.
 */
import { isAsyncFunction } from '@tickmesh/shared/internal'
import type { UntypedRules } from '../api/check-rules.ts'
import type { Stay } from '../api/departed-player-guard.ts'
import type { Match } from '../match/match.ts'
import type { RoomOptions } from '../match/room-options.ts'
import { payeeOf } from '../players/joiner.ts'
import type { ServerPlayer } from '../players/player.ts'
import { JoinEffectIds } from './join-effect-ids.ts'
import { JoinStakes } from './join-stakes.ts'
import type { WorldWriteWatch } from './world-write-watch.ts'

/** Far more than a join needs. Beyond it, the join commits, so that the limits on effects apply. */
const MAX_DEFERRED = 256

export class JoinTransactions {
  readonly stakes: JoinStakes
  readonly effectIds: JoinEffectIds
  /** The player whose `onJoin` runs now, before its first `await`. */
  entered: Stay | undefined = undefined
  /** What each join has deferred, in the order of its calls. */
  readonly #open = new Map<Stay, Set<() => void>>()
  readonly #match: Match
  readonly #watch: WorldWriteWatch
  readonly #onError: (error: unknown) => void

  constructor(match: Match, watch: WorldWriteWatch, options: RoomOptions, onError: (error: unknown) => void) {
    const nowMs = () => options.clock.nowMs() + (options.clusterOffsetMs ?? 0)
    this.stakes = new JoinStakes(nowMs)
    this.effectIds = new JoinEffectIds(nowMs, (stay) => this.stakes.add(stay))
    this.#match = match
    this.#watch = watch
    this.#onError = onError
  }

  /** Whether the next ticks must leave the world watched, because a write after an `await` matters to a join. */
  get needsWatch(): boolean {
    return this.#open.size > 0 || this.effectIds.size > 0
  }

  /** `call` calls `onJoin`. Call `end` when an `async` one is over. */
  run(player: ServerPlayer, rules: UntypedRules, call: () => unknown): unknown {
    const { stay } = player
    this.stakes.begin(player)
    // Nothing reports a change of `opaque`.
    if (isAsyncFunction(rules.onJoin) && this.#match.game.opaque === undefined) this.#begin(player, rules)
    this.entered = stay
    try {
      return call()
    } finally {
      this.entered = undefined
      if (this.#open.get(stay)?.size === 0) this.commit(stay)
    }
  }

  #begin({ stay, who }: ServerPlayer, rules: UntypedRules): void {
    const joiner = payeeOf(who)
    this.#open.set(stay, new Set())
    if (rules.effects !== undefined && joiner !== undefined) this.effectIds.begin(stay, joiner)
    this.#watch.start()
  }

  /**
   * Takes an effect, or a write of the character of `owner`. Returns false if the caller must act at once. Passing the same
   * function again adds nothing.
   */
  defer(action: () => void, owner = this.entered): boolean {
    const deferred = owner !== undefined && owner === this.entered ? this.#open.get(owner) : undefined
    if (deferred !== undefined && deferred.size < MAX_DEFERRED) {
      deferred.add(action)
      return true
    }
    this.changed()
    this.commit(owner)
    return false
  }

  /** Call this before the rules do anything that cannot wait. */
  changed(): void {
    if (this.#open.size === 0) return
    if (this.#match.inTick) this.commit(this.entered)
    else for (const stay of this.#open.keys()) this.commit(stay)
  }

  /** Call this when the rules change something that a copy of the room keeps. It belongs to `seat`, or to the room if that is 0. */
  changedState(seat: number): void {
    if (!this.needsWatch) return
    if (this.#match.inTick) this.effectIds.changed(this.entered, seat)
    else this.effectIds.anyChanged(seat)
    this.changed()
  }

  /** Drops what the join has deferred, because its hook has failed. Returns whether there was anything. */
  abort(stay: Stay): boolean {
    return this.#open.delete(stay)
  }

  end(stay: Stay): void {
    this.commit(stay)
    this.effectIds.end(stay)
  }

  /** Runs what the join has deferred. Its later calls act at once. */
  commit(stay: Stay | undefined): void {
    const deferred = stay && this.#open.get(stay)
    if (stay === undefined || deferred === undefined) return
    this.#open.delete(stay)
    for (const action of deferred) {
      try {
        action()
      } catch (error) {
        this.#onError(error)
      }
    }
  }
}
