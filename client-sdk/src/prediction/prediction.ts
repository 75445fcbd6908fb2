/**
 * Prediction and rollback: simulates ahead of the server and keeps the results. If a snapshot differs from them, the
 * client loads the snapshot and simulates the ticks after it again.
 *
 * With an input delay, a snapshot may arrive before the client has simulated its tick. It is compared when the client
 * gets there.
 */
import {
  type BlockStore,
  COLUMN_FLAGS,
  COLUMN_ID,
  COLUMN_OWNER,
  type CompiledEntity,
  type CompiledField,
  type CompiledGame,
  firstDifference,
  HEADER_COUNTS,
  HEADER_TICK,
  type HiddenField,
  hasOwnLevels,
  InputRing,
  predictsAll,
  pressOffset,
  SEAT_LEVELS,
  Simulation,
  SnapshotRing,
  type SnapshotSource,
  saveWorld,
  TICK_STAMP,
  type Unpredictable,
  type View,
  type World,
} from '@tickmesh/shared/internal'
import type { EventTracker } from '../events/event-tracker.ts'
import type { InputLatch } from '../input/input-latch.ts'
import type { ViewStamp } from '../interpolation/playback.ts'
import type { Smoothing } from '../interpolation/smoothing.ts'
import { PressBacklog } from './press-backlog.ts'
import { PressOrder } from './press-order.ts'
import type { RepeatTest } from './repeat-test.ts'

const KEPT_TICKS = 128
/** Inputs are kept for at least this long, because a server that takes over the room may need them again. */
const KEPT_INPUTS_S = 2
/** The results of this many more ticks than a rollback needs are kept, because snapshots may arrive late. */
const SPARE_TICKS = 8
const LEAST_ROLLBACK_TICKS = 64

/** Returns how many ticks may be simulated again: by default half a second, but at least 64 ticks. */
function rollbackTicks(tickRate: number, delayTicks: number, asked: number | undefined): number {
  const wanted = asked ?? Math.max(LEAST_ROLLBACK_TICKS, Math.ceil(tickRate / 2))
  return Math.max(1, Math.min(KEPT_TICKS - SPARE_TICKS - delayTicks, Math.floor(wanted)))
}

export interface PredictionCounts {
  rollbacks: number
  resimulatedTicks: number
  /** Ticks that were not simulated again, because the snapshot was exactly as predicted. */
  skippedTicks: number
  /** Snapshots that changed a predicted entity. `ownCorrections` counts those that changed one of the player's own. */
  corrections: number
  ownCorrections: number
}

export interface PredictionOptions {
  readonly events: EventTracker | undefined
  readonly smoothing: Smoothing
  readonly development: boolean
  /** The store to which the handles in the snapshots belong. */
  readonly blocks?: BlockStore | undefined
  /** How many ticks may be simulated again. The client also predicts at most this far ahead of the newest snapshot. */
  readonly maxRollbackTicks?: number | undefined
  /** An input takes effect this many ticks after it was made; by default as the game says. */
  readonly inputDelayTicks?: number | undefined
  /** This many of the newest ticks are simulated again to compare the results; 1 in development, else 0. */
  readonly syncTestTicks?: number | undefined
  /** The code for `syncTestTicks`, passed in so that pages load it only if they use it. */
  readonly repeatTest?: typeof RepeatTest | undefined
  /** Called when a step asks where the screen drew an entity. */
  readonly onOrigin?: (entity: View) => void
}

const MAX_INPUT_DELAY_TICKS = 30

export class Prediction {
  declare readonly inputs: InputRing
  /** The world after simulated ticks, from a little before the newest snapshot on. See `#keptEvery`. */
  declare readonly results: SnapshotRing
  readonly counts: PredictionCounts = {
    rollbacks: 0,
    resimulatedTicks: 0,
    skippedTicks: 0,
    corrections: 0,
    ownCorrections: 0,
  }
  /** The newest simulated tick; -1 before the first snapshot. */
  tick = -1
  /** Every tick up to this tick has an input, or was skipped. */
  inputTick = -1
  /** From this tick on, every tick has an input. Earlier ticks may have been skipped. */
  firstInputTick = 0
  /** The client predicts at most this far ahead of the newest snapshot. Then it waits for the next one. */
  readonly maxAheadTicks: number
  readonly inputDelayTicks: number
  declare readonly backlog: PressBacklog | undefined
  readonly #game: CompiledGame
  readonly #sim: Simulation
  readonly #tentativeSim: Simulation
  readonly #before: Int32Array
  readonly #nextRow: Int32Array
  readonly #events: EventTracker | undefined
  readonly #smoothing: Smoothing
  readonly #unpredictable: Unpredictable | undefined
  readonly #pressOrder: PressOrder
  /** The server refuses the presses of inputs up to this tick, if it has not applied them yet. */
  #refusedTick = -1
  readonly #isPredicted = (type: CompiledEntity, row: number): boolean =>
    this.#sim.context.skipsOthers
      ? this.#isOwn(type, row)
      : this.#sim.predicts(this.#sim.world.table(type.index).viewAt(row))
  readonly #isAhead = (type: CompiledEntity, row: number): boolean =>
    this.#game.predict === 'near'
      ? this.predicts(this.#sim.world.table(type.index).viewAt(row), this.#sim.world)
      : this.#isPredicted(type, row)
  readonly #isOwn = (type: CompiledEntity, row: number): boolean =>
    this.#sim.world.ints[type.base + COLUMN_OWNER * type.rows + row] === this.#sim.seat
  readonly #frames: SnapshotSource
  readonly #repeatTest: RepeatTest | undefined
  /**
   * `results` keeps only the ticks of which snapshots are expected. If a snapshot has another tick, the client
   * simulates again.
   */
  readonly #keptEvery: number
  /** The tick of the newest snapshot that arrived, and of the newest one that was compared with the prediction. */
  #snapshotTick = -1
  #takenTick = -1

  constructor(game: CompiledGame, seat: number, frames: SnapshotSource, options: PredictionOptions) {
    this.#game = game
    this.#frames = frames
    this.inputDelayTicks = Math.min(
      MAX_INPUT_DELAY_TICKS,
      Math.max(0, Math.floor(options.inputDelayTicks ?? game.inputDelayTicks)),
    )
    this.maxAheadTicks = rollbackTicks(game.tickRate, this.inputDelayTicks, options.maxRollbackTicks)
    const { development } = options
    const Test = options.repeatTest
    const guard = development && Test !== undefined ? new Test.Guard() : undefined
    // With 'near', shots are also judged by moments after the newest snapshot.
    const snapshots =
      game.predict === 'near'
        ? { find: (tick: number) => (tick > this.#snapshotTick ? this.results : frames).find(tick) }
        : frames
    const simulation = { side: 'client', development, guard, snapshots, blocks: options.blocks } as const
    this.#sim = new Simulation(game, simulation)
    this.#tentativeSim = new Simulation(game, { ...simulation, eventTicks: 1 })
    options.blocks?.pin(this.#sim.world.ints)
    this.#sim.inputs.onOrigin = options.onOrigin
    this.#sim.seat = seat
    this.#tentativeSim.seat = seat
    for (const { fields } of game.entities)
      for (const { field } of fields) {
        const { Unpredictable } = field as HiddenField
        if (Unpredictable) this.#unpredictable ??= new Unpredictable(this.#sim)
      }
    // Bodies meet others without a look at the world.
    this.#skipOthers(game.predict === 'own' && seat !== 0 && !game.physics)
    this.inputs = new InputRing(game, Math.max(KEPT_TICKS, 2 ** Math.ceil(Math.log2(game.tickRate * KEPT_INPUTS_S))))
    this.results = new SnapshotRing(KEPT_TICKS, game)
    this.#before = new Int32Array(game.worldInts)
    this.#nextRow = new Int32Array(game.inputWidth)
    this.#pressOrder = new PressOrder(game, this.inputs, seat)
    // A tick with bodies costs too much to run many in each display frame.
    if (game.pressValues && !game.physics)
      this.backlog = new PressBacklog(this.#tentativeSim, this.inputs, this.#pressOrder)
    this.#events = options.events
    this.#smoothing = options.smoothing
    const syncTestTicks = options.syncTestTicks ?? (development ? 1 : 0)
    if (Test !== undefined && syncTestTicks > 0) this.#repeatTest = new Test(this.#sim, this.results, syncTestTicks)
    const readsAll = game.predict === 'near' || syncTestTicks > 0
    this.#keptEvery = readsAll ? 1 : game.ticksPerSnapshot
  }

  /** The worlds in which steps run. They need the room's level, and its revision of the physics. */
  get worlds(): readonly World[] {
    return [this.#sim.world, this.#tentativeSim.world]
  }

  /** True if a press was to be applied by now, but waits, because the server has applied earlier ones late. */
  get isLate(): boolean {
    return this.#pressOrder.slotFor(this.tick, this.present) >= 0
  }

  get seat(): number {
    return this.#sim.seat
  }

  get present(): Int32Array {
    return this.#sim.world.ints
  }

  /** True if another tick would be too far ahead of the newest snapshot. */
  get blocked(): boolean {
    return this.#snapshotTick < 0 || this.inputTick - this.inputDelayTicks - this.#snapshotTick >= this.maxAheadTicks
  }

  /** True if the screen draws this entity in the present. With 'near', it then moves each body to its own moment. */
  predicts(view: View, world: World): boolean {
    if (this.#game.predict !== 'near') return this.#sim.predicts(view, world) && !this.#unpredictable?.has(view.id)
    return this.#game.attachments?.isAhead(view, this.seat, world) ?? view.owner === this.seat
  }

  /**
   * Records the next tick's input, and simulates what is due. `shown` is the moment that the screen shows. `sender` sees
   * the input first, and may change its view stamp, or remove its origin.
   */
  advance(latch: InputLatch, shown: ViewStamp, sender?: { made(tick: number, hasPress: boolean): void }): void {
    const hasPress = latch.pressStamp() !== undefined
    this.inputTick++
    this.#record(this.inputTick, latch, shown)
    sender?.made(this.inputTick, hasPress)
    this.#computeTo(this.inputTick - this.inputDelayTicks)
  }

  /** Simulates up to `tick`. If the snapshot of a simulated tick has already arrived, compares the two. */
  #computeTo(tick: number): void {
    while (this.tick < tick) {
      this.#computeTick(++this.tick)
      this.#events?.onSimulated(this.#sim.events, this.tick)
      this.#repeatTest?.run(this.tick, this.#takenTick, this.#simulate)
      const frame = this.tick > this.#takenTick ? this.#frames.find(this.tick) : undefined
      if (frame !== undefined) this.#takeIn(this.tick, frame)
    }
  }

  #computeTick(tick: number): void {
    this.#stepWithInputs(this.#sim, tick)
    if (this.#includeOthers(this.#sim, tick)) return
    // If `results` already has this tick, that copy is outdated, so replace it.
    if ((tick - this.#takenTick) % this.#keptEvery === 0 || this.results.find(tick) !== undefined)
      this.results.put(tick, this.#sim.world.ints)
  }

  #skipOthers(skips: boolean): void {
    this.#sim.context.skipsOthers = this.#tentativeSim.context.skipsOthers = skips
  }

  /**
   * The entities of others stay where the snapshot has them until a step looks at the world. That step has seen them
   * unmoved. So this simulates up to `tick` again, moves them from now on, and returns true.
   */
  #includeOthers({ context }: Simulation, tick: number): boolean {
    if (!context.skipsOthers || !context.hasLooked) return false
    this.#skipOthers(false)
    const start = this.results.find(this.#takenTick)
    if (start === undefined) return false
    this.#sim.world.load(start)
    for (let next = this.#takenTick + 1; next <= tick; next++) this.#computeTick(next)
    return true
  }

  #record(tick: number, latch: InputLatch, shown: ViewStamp): void {
    const { inputs } = this
    this.#fillNextRow(latch)
    const slot = inputs.slotFor(tick)
    // For so few values, a loop is faster than set().
    for (let i = 0; i < inputs.width; i++) inputs.rows[inputs.rowOffset(slot) + i] = this.#nextRow[i] ?? 0
    inputs.setStamp(slot, TICK_STAMP, shown.older, shown.newer, shown.fraction)
    for (let press = 0; press < inputs.presses; press++) {
      const stamp = latch.pressStamps[press]
      if ((latch.presses[press] ?? 0) > 0 && stamp !== undefined)
        inputs.setStamp(slot, 1 + press, stamp.older, stamp.newer, stamp.fraction)
    }
    inputs.origins[slot] = (latch.pressStamp() ?? shown).origin
    latch.clearPresses(shown)
  }

  /**
   * After a stall, adds an input for a tick that was skipped, with no new presses. If the server has missed earlier ones,
   * it learns of them by this input. That is too late, so it refuses them, instead of applying them now.
   */
  fillIn(tick: number, levels: Int32Array): void {
    const { inputs } = this
    const row = this.#nextRow
    row.set(levels)
    for (let press = 0; press < inputs.presses; press++) row[inputs.levels + press] = inputs.newestCounter(press)
    inputs.rows.set(row, inputs.rowOffset(inputs.slotFor(tick)))
    this.#refusedTick = tick
  }

  /** Writes the player's input for the next tick to `#nextRow`: first the held values, then the press counters. */
  #fillNextRow(latch: InputLatch): void {
    const { inputs } = this
    const nextRow = this.#nextRow
    for (let i = 0; i < inputs.levels; i++) nextRow[i] = latch.levels[i] ?? 0
    for (let press = 0; press < inputs.presses; press++)
      nextRow[inputs.levels + press] = inputs.newestCounter(press) + (latch.presses[press] ?? 0)
    latch.queues?.offer(inputs, nextRow)
  }

  /** Simulates `tick`. It must be the next tick after the last simulated one. */
  readonly #simulate = (tick: number): void => this.#stepWithInputs(this.#sim, tick)

  /** Returns the slot of the input that the server will use in `tick`, or -1. An input from `fillIn` arrives too late. */
  #slotInTime(tick: number): number {
    return tick === this.#refusedTick ? -1 : this.inputs.find(tick)
  }

  #stepWithInputs(sim: Simulation, tick: number): void {
    const { inputs } = this
    const slot = this.#slotInTime(tick)
    // Only this seat has presses and a view stamp, and an input overwrites the stamp.
    if (slot < 0 || sim.inputs.hasPress(sim.seat)) sim.inputs.clear()
    if (slot >= 0) {
      sim.setLevels(sim.seat, inputs.rows, inputs.rowOffset(slot))
      this.#setStamp(sim, inputs.stampOffset(slot, TICK_STAMP))
    }
    sim.inputs.origins = inputs.origins[slot]
    this.#applyPresses(sim, tick)
    sim.step(tick)
    sim.settle()
  }

  /** A press keeps what the screen showed and what the player held, even if it is applied in a later tick. */
  #applyPresses(sim: Simulation, tick: number): void {
    const order = this.#pressOrder
    const { inputs } = this
    let pressSlot = order.slotFor(tick, sim.world.ints)
    // Only a snapshot can show that the server has missed a press. Until then, the press stays as it was predicted.
    const refusedTick = Math.min(this.#refusedTick, this.#takenTick)
    while (pressSlot >= 0 && (inputs.ticks[pressSlot] ?? tick) <= refusedTick) {
      sim.applyPresses(sim.seat, inputs.rows, inputs.rowOffset(pressSlot), true)
      pressSlot = order.slotFor(tick, sim.world.ints)
    }
    if (pressSlot >= 0) {
      const stampAt = order.stampOf(pressSlot, sim.world.ints)
      this.#setStamp(sim, stampAt)
      if (hasOwnLevels(inputs, pressSlot, stampAt)) sim.setLevels(sim.seat, inputs.rows, inputs.rowOffset(pressSlot))
      order.apply(sim, tick, inputs.rows, inputs.rowOffset(pressSlot))
      sim.inputs.origins = inputs.origins[pressSlot]
    }
  }

  #setStamp(sim: Simulation, at: number): void {
    const { stamps } = this.inputs
    this.#show(sim, stamps[at] ?? -1, stamps[at + 1] ?? -1, stamps[at + 2] ?? 0)
  }

  /** With `predict: 'all'`, the screen shows everything in the present, so shots are judged by the present as well. */
  #show(sim: Simulation, older: number, newer: number, fraction: number): void {
    if (this.#game.predict !== 'all') sim.inputs.setStamp(sim.seat, older, newer, fraction)
  }

  /**
   * Simulates one more tick without keeping it. Display frames show a moment between the newest tick and this tentative
   * tick.
   */
  tentative(latch: InputLatch, shown: ViewStamp): Int32Array {
    const sim = this.#tentativeSim
    sim.world.load(this.#sim.world.ints)
    if (this.tick < this.inputTick) {
      this.#stepWithInputs(sim, this.tick + 1)
      this.backlog?.add(this.inputs.rows, this.inputs.rowOffset(this.#slotInTime(this.tick + 1)))
    } else {
      sim.inputs.clear()
      this.#fillNextRow(latch)
      sim.setLevels(sim.seat, this.#nextRow, 0)
      this.#pressOrder.apply(sim, this.tick + 1, this.#nextRow, 0)
      const seen = latch.pressStamp() ?? shown
      sim.inputs.origins = seen.origin
      this.#show(sim, seen.older, seen.newer, seen.fraction)
      sim.step(this.tick + 1)
      sim.settle()
      this.backlog?.add(this.#nextRow, 0)
    }
    return this.#includeOthers(sim, this.tick) ? this.tentative(latch, shown) : sim.world.ints
  }

  /** Compares a snapshot with the prediction, and corrects it. Then the caller must confirm or withdraw events. */
  onSnapshot(tick: number, snapshot: Int32Array): void {
    this.#snapshotTick = tick
    if (this.inputs.newestTick < 0) this.#countOn(snapshot)
    if (tick > this.tick && tick <= this.inputTick && this.tick >= 0) return
    if (tick > this.inputTick) this.inputTick = tick
    this.#takeIn(tick, snapshot)
  }

  /** After a page reload, the press counters continue from the server's values. */
  #countOn(snapshot: Int32Array): void {
    const { inputs, seat } = this
    for (let press = 0; press < inputs.presses; press++)
      inputs.baseCounters[press] = snapshot[pressOffset(this.#game, press) + seat] ?? 0
  }

  #takeIn(tick: number, snapshot: Int32Array): void {
    const confirmed = this.#frames.find(this.#takenTick)
    // A correction also slides if the tick's result was not kept, as when snapshots go back after a failover.
    const wasSimulated = tick <= this.tick && tick > this.tick - KEPT_TICKS
    this.#takenTick = tick
    this.results.neededFrom = tick - SPARE_TICKS
    const predicted = tick <= this.tick ? this.results.find(tick) : undefined
    this.#unpredictable?.compare(confirmed, predicted, snapshot)
    if (predicted !== undefined && this.isAsPredicted(tick, predicted, snapshot)) {
      this.#events?.keepPass(tick)
      this.counts.skippedTicks += this.tick - tick
      return
    }
    saveWorld(this.#sim.world, this.#before)
    this.#sim.world.load(snapshot)
    if (predicted !== undefined && this.#differs(predicted)) this.counts.rollbacks++
    this.results.put(tick, snapshot)
    this.#events?.beginPass()
    if (tick >= this.tick) {
      this.tick = tick
    } else {
      for (let next = tick + 1; next <= this.tick; next++) this.#computeTick(next)
      this.#events?.onSimulated(this.#sim.events, tick + 1, this.tick)
      this.counts.resimulatedTicks += this.tick - tick
    }
    if (!wasSimulated) return
    const moved = this.#smoothing.onCorrection(
      this.#before,
      this.#sim.world.ints,
      this.#isAhead,
      this.#isOwn,
      confirmed,
    )
    if (moved === 0) return
    if (predicted === undefined) this.counts.rollbacks++
    this.counts.corrections++
    if (this.#smoothing.ownMoved > 0) this.counts.ownCorrections++
  }

  /** Skips the ticks up to `tick`, which get no inputs. Used when play begins, and after a stall. */
  skipTo(tick: number): void {
    this.inputTick = tick
    this.firstInputTick = tick + 1
    this.#computeTo(tick - this.inputDelayTicks)
  }

  /** True if nothing must be simulated again. The player's held inputs may differ if the next tick sets them anyway. */
  protected isAsPredicted(tick: number, predicted: Int32Array, snapshot: Int32Array): boolean {
    const game = this.#game
    const { seatBase, seatRows, levels } = game
    const firstLevel = seatBase + SEAT_LEVELS * seatRows
    const endOfLevels = firstLevel + levels.length * seatRows
    const levelsAreSet = this.#slotInTime(tick + 1) >= 0
    for (let at = HEADER_TICK; ; ) {
      at = firstDifference(game, predicted, snapshot, at + 1)
      if (at < 0) return true
      const ownLevel = at >= firstLevel && at < endOfLevels && (at - firstLevel) % seatRows === this.seat
      if (!ownLevel || !levelsAreSet) return false
    }
  }

  /** True if an entity that this client predicts differs from the snapshot, which `#sim` has loaded. */
  #differs(predicted: Int32Array): boolean {
    const truth = this.#sim.world.ints
    for (const type of this.#game.entities) {
      // Other players change a grid all the time, which is no wrong prediction.
      if (type.grid) continue
      const ids = type.base + COLUMN_ID * type.rows
      const owners = type.base + COLUMN_OWNER * type.rows
      const countP = predicted[HEADER_COUNTS + type.index] ?? 0
      const countT = truth[HEADER_COUNTS + type.index] ?? 0
      for (let rowP = 0, rowT = 0; rowP < countP || rowT < countT; ) {
        const idP = rowP < countP ? (predicted[ids + rowP] ?? 0) : Infinity
        const idT = rowT < countT ? (truth[ids + rowT] ?? 0) : Infinity
        const differs =
          idP < idT
            ? predictsAll(this.#game) || predicted[owners + rowP] === this.seat
            : this.#isPredicted(type, rowT) && (idP > idT || this.#rowDiffers(type, predicted, rowP, truth, rowT))
        if (differs) return true
        if (idP <= idT) rowP++
        if (idT <= idP) rowT++
      }
    }
    return false
  }

  #rowDiffers(type: CompiledEntity, a: Int32Array, rowA: number, b: Int32Array, rowB: number): boolean {
    const flags = type.base + COLUMN_FLAGS * type.rows
    if (a[flags + rowA] !== b[flags + rowB]) return true
    for (let i = 0; i < type.fields.length; i++) {
      const { field, offset } = type.fields[i] as CompiledField
      if (a[offset + rowA] === b[offset + rowB]) continue
      if (field.visibility === 'public' || this.#unpredictable?.receives(field, type, b, rowB)) return true
    }
    return false
  }
}
