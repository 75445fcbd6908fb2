/**
 * Leaves out of a room's ticks what has thrown in the rooms before it. host/recovery/drop-policy.ts decides what, and for
 * how long. No copy has that list, but each has the results: a timer that is gone, a press that is counted, an entity that
 * has not moved. If the match resumes in another process, a culprit that still throws is dropped there again.
 */
import type { CloseReason, RandomState } from '@tickmesh/shared'
import { GAME_STEP, pressOffset, type Table } from '@tickmesh/shared/internal'
import { hasEntity, type OpenTicks } from '../late-inputs/open-ticks.ts'
import type { ServerPlayer } from '../players/player.ts'
import { type Culprit, findCulprit, oneOffTimerOf, playerKeyOf, type RunningParts, timerKeyOf } from './culprit.ts'
import type { HookRunner } from './hook-runner.ts'
import type { TickTimers, TimerFilter } from './tick-timers.ts'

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
  /**
   * Set if many culprits like this one have thrown. Up to this tick, the timers with its name are postponed, the entities
   * of its type that have no player freeze, or, for a player's step, new players are removed.
   */
  readonly groupUntilTick: number | undefined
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

const KEPT_OUT: CloseReason = {
  code: 'INTERNAL',
  message: "The game's code keeps failing for new players in this room. Join again in half a minute.",
}

export class CulpritFilter {
  readonly #parts: FilterParts
  #drops: readonly Drop[] = []
  /** The lists below are valid until this tick begins. */
  #nextChangeTick = Number.POSITIVE_INFINITY
  /** Ids of entities, or `GAME_STEP`. */
  readonly #entities = new Set<number>()
  /** The types whose entities without a player are frozen. */
  #frozenTypes: readonly Table[] = []
  /** The drop of each skipped timer, under its `timerKeyOf`. */
  readonly #timers = new Map<number, Drop>()
  /** Maps a postponed timer name to the tick in which its timers run again. */
  readonly #postponed = new Map<string, number>()
  #removals: readonly Drop[] = []
  /** Whether each player is removed. Its steps are skipped until it has left. */
  #isRemoved = new WeakMap<ServerPlayer, boolean>()
  readonly #skippedSeats: Uint8Array
  /** 1 for each seat whose latest presses no skipped step has counted yet. */
  readonly #uncountedSeats: Uint8Array
  /** The drops whose timers the running tick has deleted. */
  readonly #deleted: Drop[] = []
  readonly #dismissed = new WeakSet<ServerPlayer>()
  #onDeleted: ((drop: Drop) => void) | undefined
  #random: RandomState | undefined
  #skipsOnTick = false
  #isInOnTick = false

  constructor(parts: FilterParts) {
    this.#parts = parts
    const { context, game } = parts.match.sim
    this.#skippedSeats = new Uint8Array(game.seatRows)
    this.#uncountedSeats = new Uint8Array(game.seatRows)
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
   * good tick, the next caller would draw the same unlucky number. `onDeleted` is called when a tick that has deleted a
   * timer of `room.schedule` is complete. Until then, a rollback or the room's end may still keep the timer.
   */
  leaveOut(drops: readonly Drop[], random: RandomState, onDeleted: (drop: Drop) => void): void {
    this.#drops = drops
    this.#random = random
    this.#onDeleted = onDeleted
    this.#nextChangeTick = 0
  }

  beginTick(tick: number): void {
    if (tick >= this.#nextChangeTick) this.#prepare(tick)
  }

  /** Call this before the tick is copied, so that no crash can lose a timer without a report. */
  endTick(): void {
    while (this.#deleted.length > 0) this.#onDeleted?.(this.#deleted.shift() as Drop)
  }

  #prepare(tick: number): void {
    const { match, timers } = this.#parts
    if (this.#random !== undefined) match.random.restore(this.#random)
    this.#random = undefined
    this.#drops = this.#drops.filter(({ lastTick }) => lastTick >= tick)
    const ends = this.#drops.flatMap((drop) => [
      drop.failedTick,
      drop.untilTick,
      drop.groupUntilTick ?? -1,
      drop.lastTick,
    ])
    this.#nextChangeTick = Math.min(...ends.filter((end) => end >= tick)) + 1
    for (const list of [this.#entities, this.#timers, this.#postponed]) list.clear()
    this.#skippedSeats.fill(0)
    this.#frozenTypes = []
    this.#removals = []
    this.#isRemoved = new WeakMap()
    this.#skipsOnTick = false
    for (const drop of this.#drops) {
      if (tick <= drop.untilTick) this.#leaveOutCulprit(drop)
      if (tick <= (drop.groupUntilTick ?? -1)) this.#leaveOutGroup(drop, tick)
    }
    timers.filter = this.#timers.size + this.#postponed.size > 0 ? this.#timerFilter : undefined
    const skipsSteps = this.#entities.size + this.#frozenTypes.length + this.#removals.length > 0
    match.sim.context.skips = skipsSteps ? this.#skips : undefined
  }

  #leaveOutCulprit(drop: Drop): void {
    const { culprit, measure } = drop
    if (culprit.kind === 'onTick') this.#skipsOnTick = true
    else if (culprit.kind === 'game-step') this.#entities.add(GAME_STEP)
    else if (measure === 'removed' || measure === 'barred') this.#removals = [...this.#removals, drop]
    else if (culprit.kind === 'step') this.#entities.add(culprit.entity)
    // The retry has lost the function of `room.after` that threw.
    else if (culprit.kind === 'timer' && timerKeyOf(culprit.timer) !== 0)
      this.#timers.set(timerKeyOf(culprit.timer), drop)
  }

  #leaveOutGroup({ culprit, failedTick, groupUntilTick = 0 }: Drop, tick: number): void {
    // The timers before the culprit still run in its tick. Otherwise those behind them could postpone them for ever.
    if (culprit.kind === 'timer' && tick > failedTick) this.#postponed.set(culprit.timer.name, groupUntilTick + 1)
    if (culprit.kind !== 'step' || culprit.player !== undefined) return
    const { tables } = this.#parts.match.sim.world
    this.#frozenTypes = [...this.#frozenTypes, ...tables.filter(({ type }) => type.name === culprit.type)]
  }

  /** Call this when the players of the tick have joined. */
  removePlayers(output: Dismisser): void {
    if (this.#removals.length === 0) return
    const { players } = this.#parts
    this.#skippedSeats.fill(0)
    for (let i = 0; i < players.length; i++) {
      const player = players[i]
      if (player === undefined || !player.seated) continue
      if (this.#isRemoved.get(player) ?? this.#judge(player, output)) this.#skippedSeats[player.seat] = 1
    }
  }

  /** Returns true if the player is removed. */
  #judge(player: ServerPlayer, output: Dismisser): boolean {
    const { tick } = this.#parts.match
    const reason = this.#removals.map((drop) => reasonToRemove(player, drop, tick)).find((one) => one !== undefined)
    this.#isRemoved.set(player, reason !== undefined)
    if (reason === undefined) return false
    if (!this.#dismissed.has(player)) output.dismissOnceFinal(player, reason)
    this.#dismissed.add(player)
    return true
  }

  readonly #timerFilter: TimerFilter = {
    skips: (timer) => {
      const drop = this.#timers.get(timerKeyOf(timer))
      if (drop === undefined) return false
      if (oneOffTimerOf(drop.culprit) !== undefined) this.#deleted.push(drop)
      if (drop.groupUntilTick !== undefined && drop.failedTick === this.#parts.match.tick)
        this.#postponed.set(timer.name, drop.groupUntilTick + 1)
      return true
    },
    earliestTick: ({ name }) => this.#postponed.get(name) ?? 0,
  }

  readonly #skips = (entity: number, owner: number): boolean => {
    const isSkipped = owner === 0 ? this.#hasFrozenType(entity) : this.#skippedSeats[owner] === 1
    if (!isSkipped && !this.#entities.has(entity)) return false
    const { inputs, context } = this.#parts.match.sim
    // A replay would run the step, so it needs the result of this tick.
    inputs.isRepeatable = false
    context.unsteady = 'a step is left out after a throw'
    if (this.#uncountedSeats[owner] === 1) this.#countMissedPresses(owner)
    return true
  }

  /** The presses stay in the tick, because a frozen bullet must not disarm its player's other entities. */
  #countMissedPresses(seat: number): void {
    const { players, match } = this.#parts
    const buttons = match.game.presses.length
    this.#uncountedSeats[seat] = 0
    let count = 0
    for (let i = 0; i < buttons; i++) count += match.sim.inputs.pressed[seat * buttons + i] ?? 0
    for (let i = 0; i < players.length; i++) {
      const player = players[i]
      if (player?.seat === seat && player.seated) countRefused(player, count)
    }
  }

  /** Call this after a late tick. An entity that was frozen then is not among those that run it, so no step has counted. */
  countFrozenPresses({ id, seat }: ServerPlayer, tick: number, open: OpenTicks): void {
    for (let i = 0; i < this.#drops.length && this.#uncountedSeats[seat] === 1; i++) {
      const { culprit, failedTick, untilTick } = this.#drops[i] as Drop
      if (culprit.kind !== 'step' || culprit.player?.id !== id || tick < failedTick || tick > untilTick) continue
      if (!hasEntity(open, culprit.entity)) this.#countMissedPresses(seat)
    }
  }

  #hasFrozenType(entity: number): boolean {
    for (let i = 0; i < this.#frozenTypes.length; i++) if ((this.#frozenTypes[i]?.rowOf(entity) ?? -1) >= 0) return true
    return false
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
    this.#uncountedSeats[seat] = 1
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
        countRefused(player, count)
      }
    }
  }
}

function countRefused({ input: { buffer } }: ServerPlayer, presses: number): void {
  buffer.refusedPresses += presses
  buffer.sinceSnapshot.refused += presses
}

function reasonToRemove(player: ServerPlayer, drop: Drop, tick: number): CloseReason | undefined {
  const { culprit, measure, failedTick, groupUntilTick = -1 } = drop
  const blamed = culprit.kind === 'step' ? culprit.player : undefined
  if (measure === 'barred' ? playerKeyOf(player) === blamed?.key : player.id === blamed?.id) return REMOVED
  // A bot that keeps failing must not keep people out.
  if (tick > groupUntilTick || (player.who.isBot === true) !== blamed?.isBot) return undefined
  return player.snapshots.firstTick >= failedTick ? KEPT_OUT : undefined
}
