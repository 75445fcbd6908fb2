/**
 * Finds out whether a tick was *still*: it changed nothing, and no step read anything that differs from tick to tick.
 * Steps are deterministic, so all later ticks with the same inputs would be still, too.
 *
 * For a player, only what it may see counts. Otherwise the end of its idle period would tell it that a secret has changed.
 */
import { hasPrivateChanges, isSameWorld, layoutOf, type SnapshotLayout } from '@tickmesh/shared/internal'
import type { Match } from '../match/match.ts'
import { seatInput } from '../match/seat-presence.ts'
import { findPublicDifference, hasSecrets } from '../snapshots/public-state.ts'

export const WORLD_CHANGES = 'the world changes'
const NO_TICK = -2

type WatchedMatch = Pick<Match, 'game' | 'sim' | 'history' | 'tick'>

export class IdleDetector {
  readonly #match: WatchedMatch
  readonly #layout: SnapshotLayout
  readonly #hasSecrets: boolean
  /** By seat: the first tick with what that player sees now. */
  readonly #since: Int32Array
  #isForAll = false
  /** The world before the tick, if it differs from the present world. */
  #before: Int32Array | undefined
  /** A public integer that has changed in `#movingTick`, and its value then. What moves usually goes on moving. */
  #movingAt = 0
  #movingValue = 0
  #movingTick = NO_TICK

  constructor(match: WatchedMatch) {
    this.#match = match
    this.#layout = layoutOf(match.game)
    this.#hasSecrets = hasSecrets(match.game)
    this.#since = new Int32Array(match.game.seatRows)
  }

  /**
   * Call this when the tick's snapshot is stored. Returns what the tick has done, or '' if it was still. `forbidden` says
   * why no player may go idle, and takes the place of that.
   */
  check(forbidden: string): string {
    const { game, sim, history, tick } = this.#match
    const { events, commands, context, world } = sim
    const unsteady = context.unsteady || (world.timerReads?.hasReadTimeLeft ? 'game code reads a running timer' : '')
    if (world.timerReads !== undefined) world.timerReads.hasReadTimeLeft = false
    this.#isForAll = true
    if (forbidden !== '') return forbidden
    // This spares unpacking the previous tick.
    if (this.#movingTick === tick - 1 && world.ints[this.#movingAt] !== this.#movingValue) {
      this.#noteMoving(this.#movingAt)
      return WORLD_CHANGES
    }
    const before = history.find(tick - 1)
    if (before === undefined) return WORLD_CHANGES
    const changes = !isSameWorld(game, before, world.ints)
    const emits = events.count(tick) > 0
    // A secret can decide whether a step reads the tick or a random number. An idle client still predicts its steps.
    const isUnsteady = unsteady !== '' && !this.#hasSecrets
    const movingAt = changes ? findPublicDifference(game, before, world.ints) : -1
    if (movingAt >= 0) this.#noteMoving(movingAt)
    this.#isForAll = emits || isUnsteady || movingAt >= 0
    this.#before = changes ? before : undefined
    if (changes) return WORLD_CHANGES
    if (emits) return 'an event is emitted'
    return commands.length > 0 ? 'a step sends a command' : unsteady
  }

  #noteMoving(at: number): void {
    this.#movingAt = at
    this.#movingValue = this.#match.sim.world.ints[at] as number
    this.#movingTick = this.#match.tick
  }

  /** Call this after `check`, in each tick. Returns the first tick with what the player sees now. */
  sinceFor(seat: number): number {
    if (this.#isForAll || this.#changesFor(seat)) this.#since[seat] = this.#match.tick
    return this.#since[seat] ?? 0
  }

  #changesFor(seat: number): boolean {
    const before = this.#before
    if (before === undefined) return false
    const { game, sim } = this.#match
    for (let level = 0; level < game.levels.length; level++)
      if (seatInput(game, before, seat, level) !== seatInput(game, sim.world.ints, seat, level)) return true
    return hasPrivateChanges(this.#layout, seat, before, sim.world.ints)
  }
}
