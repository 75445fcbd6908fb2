/**
 * Leaves out of a room's ticks what has thrown in the rooms before it. host/recovery/drop-policy.ts decides what, and for
 * how long. No copy has that list, but each has the results: a timer that is gone, a press that is counted, an entity that
 * has not moved. If the match resumes in another process, a culprit that still throws is dropped there again.
 */
import type { CloseReason, RandomState } from '@tickmesh/shared'
import { GAME_STEP, pressOffset } from '@tickmesh/shared/internal'
import type { ServerPlayer } from '../players/player.ts'
import { type Culprit, findCulprit, playerKeyOf, type RunningParts } from './culprit.ts'
import type { HookRunner } from './hook-runner.ts'
import type { TickTimers } from './tick-timers.ts'

export interface Drop {
  readonly culprit: Culprit
  /**
   * - `once`: only what has thrown is left out.
   * - `paused`: the same timer, step or hook does not run, or the player's button does nothing, up to `untilTick`.
   * - `removed`: the player loses its seat.
   * - `barred`: so does each player with its account, up to `untilTick`.
   */
  readonly measure: 'once' | 'paused' | 'removed' | 'barred'
  readonly failedTick: number
  readonly untilTick: number
  /** The last tick in which this counts against the culprit. */
  readonly lastTick: number
  /** Grows each time that the same culprit throws. */
  readonly strikes: number
  /** If set, the button is also paused for all players who have joined in this tick or later. */
  readonly newcomersFromTick: number | undefined
}

interface FilterParts extends RunningParts {
  readonly hooks: HookRunner
  readonly timers: TickTimers
}

interface Dismisser {
  dismissOnceFinal(player: ServerPlayer, reason: CloseReason): void
}

const REMOVED: CloseReason = {
  code: 'INTERNAL',
  message: "The game's code keeps failing for this player. Join again in a moment.",
}

export class CulpritFilter {
  readonly #parts: FilterParts
  #drops: readonly Drop[] = []
  /** What the running tick leaves out: ids of entities or `GAME_STEP`, and seats. */
  readonly #entities = new Set<number>()
  readonly #seats = new Set<number>()
  readonly #dismissed = new WeakSet<ServerPlayer>()
  #random: RandomState | undefined
  #skipsOnTick = false
  #isInOnTick = false

  constructor(parts: FilterParts) {
    this.#parts = parts
    const { context, game } = parts.match.sim
    context.stepping = 0
    context.skips = undefined
    context.stepper = {
      step(world, ctx) {
        if (context.skips?.(GAME_STEP, 0)) return
        context.stepping = GAME_STEP
        game.step?.(world, ctx)
        context.stepping = 0
      },
    }
  }

  /** The recent drops of this match, oldest first. */
  get drops(): readonly Drop[] {
    return this.#drops
  }

  /** Call this after a tick has thrown. Undefined if nothing was running that a retry could leave out. */
  find(): Culprit | undefined {
    return this.#isInOnTick ? { kind: 'onTick' } : findCulprit(this.#parts)
  }

  /**
   * Call this before the first tick of a retry. `random` is the state of `room.random` at the throw. With that of the last
   * good tick, the next caller would draw the same unlucky number.
   */
  leaveOut(drops: readonly Drop[], random: RandomState): void {
    this.#drops = drops
    this.#random = random
  }

  beginTick(tick: number, output: Dismisser): void {
    if (this.#drops.length > 0) this.#prepare(tick, output)
  }

  #prepare(tick: number, output: Dismisser): void {
    const { match, timers } = this.#parts
    if (this.#random !== undefined) match.random.restore(this.#random)
    this.#random = undefined
    this.#entities.clear()
    this.#seats.clear()
    timers.skipped.clear()
    this.#skipsOnTick = false
    if (this.#drops.some(({ lastTick }) => lastTick < tick))
      this.#drops = this.#drops.filter(({ lastTick }) => lastTick >= tick)
    for (const drop of this.#drops) {
      const { culprit, untilTick } = drop
      if (tick > untilTick) continue
      if (culprit.kind === 'timer') timers.skipped.add(culprit.timer.id)
      else if (culprit.kind === 'onTick') this.#skipsOnTick = true
      else if (culprit.kind === 'game-step') this.#entities.add(GAME_STEP)
      else if (culprit.kind === 'step' && !this.#remove(drop, output)) this.#entities.add(culprit.entity)
    }
    match.sim.context.skips = this.#entities.size + this.#seats.size > 0 ? this.#skips : undefined
  }

  /** Returns false if the drop removes no player. */
  #remove({ culprit, measure }: Drop, output: Dismisser): boolean {
    if (culprit.kind !== 'step' || (measure !== 'removed' && measure !== 'barred')) return false
    for (const player of this.#parts.players) {
      const isMeant =
        measure === 'barred' ? playerKeyOf(player) === culprit.player?.key : player.id === culprit.player?.id
      if (!isMeant) continue
      this.#seats.add(player.seat)
      if (!player.seated || this.#dismissed.has(player)) continue
      this.#dismissed.add(player)
      output.dismissOnceFinal(player, REMOVED)
    }
    return true
  }

  readonly #skips = (entity: number, owner: number): boolean => {
    if (!this.#entities.has(entity) && !this.#seats.has(owner)) return false
    const { inputs, context } = this.#parts.match.sim
    // A replay would run the step, so it needs the result of this tick.
    inputs.isRepeatable = false
    context.unsteady = 'a step is left out after a throw'
    return true
  }

  onTick(): void {
    if (this.#skipsOnTick) return
    this.#isInOnTick = true
    this.#parts.hooks.onTick()
    this.#isInOnTick = false
  }

  /** Call this when a player's input for a tick is resolved. A dropped press is counted, so its client does not repeat it. */
  filterPresses(player: ServerPlayer): void {
    if (this.#drops.length === 0) return
    const { game, sim, tick } = this.#parts.match
    const { seat } = player
    if (!sim.inputs.hasPress(seat)) return
    for (const { culprit, measure, untilTick, newcomersFromTick } of this.#drops) {
      if (culprit.kind !== 'press') continue
      const isNewcomer = newcomersFromTick !== undefined && player.snapshots.firstTick >= newcomersFromTick
      if (!isNewcomer && culprit.player.key !== playerKeyOf(player)) continue
      for (const { index, from, to } of culprit.presses) {
        const at = seat * game.presses.length + index
        const count = sim.inputs.pressed[at] ?? 0
        const number = sim.world.ints[pressOffset(game, index) + seat] ?? 0
        // The client sends the press again when it has reconnected, so it may come in any tick.
        const isSame = culprit.player.id === player.id && number > from && number - count < to
        if (!isSame && (measure === 'once' || tick > untilTick)) continue
        sim.inputs.pressed[at] = 0
        player.input.buffer.refusedPresses += count
        player.input.buffer.sinceSnapshot.refused += count
      }
    }
  }
}
