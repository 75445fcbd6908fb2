/**
 * Prediction and reconciliation: simulates ahead of the server and keeps a history. If a snapshot differs from it, the
 * client rolls back to the snapshot and resimulates the ticks after it.
 *
 * With an input delay, a snapshot may arrive before the client has simulated its tick. It is compared when the client
 * gets there.
 */
import { NetError } from '@tickmesh/shared'
import {
  COLUMN_FLAGS,
  COLUMN_ID,
  COLUMN_OWNER,
  type CollectionBlockStore,
  type CompiledEntity,
  type CompiledField,
  type CompiledGame,
  FIRST_KEYED_ID,
  FRACTION_ONE,
  firstDifference,
  HEADER_COUNTS,
  HEADER_TICK,
  type HitboxRewind,
  hitboxRewindOf,
  InputRing,
  interpolate,
  isBlendKey,
  type PartialPrediction,
  PREDICTED,
  type PressPreview,
  predictsAll,
  pressOffset,
  releaseEfforts,
  SEAT_LEVELS,
  type ShotOrigin,
  Simulation,
  SnapshotRing,
  type SnapshotSource,
  saveWorld,
  TICK_STAMP,
  timelineOf,
  usesOwnHeldInputs,
  type View,
  type World,
} from '@tickmesh/shared/internal'
import type { EventTracker } from '../events/event-tracker.ts'
import type { InputAccumulator } from '../input/input-accumulator.ts'
import { LateInputTracker } from '../input/late-input-tracker.ts'
import type { CorrectionSmoothing } from '../interpolation/correction-smoothing.ts'
import type { ViewStamp } from '../interpolation/interpolation-clock.ts'
import type { ClientSyncTest } from './client-sync-test.ts'
import type { InputTrials } from './input-trials.ts'
import { PredictedDespawns } from './predicted-despawns.ts'
import { PressTickPredictor } from './press-tick-predictor.ts'
import { RemoteInputs } from './remote-inputs.ts'

const HISTORY_TICKS = 128
/** Inputs are kept for at least this long, because a server that takes over the room may need them again. */
const INPUT_HISTORY_S = 2
/** The results of this many more ticks than a rollback needs are kept, because snapshots may arrive late. */
const SPARE_TICKS = 8
const MIN_ROLLBACK_TICKS = 64

/** Returns how many ticks may be resimulated: by default half a second, but at least 64. The history limits it. */
function rollbackTicks(tickRate: number, delayTicks: number, asked: number | undefined): number {
  const wanted = asked ?? Math.max(MIN_ROLLBACK_TICKS, Math.ceil(tickRate / 2))
  return Math.max(1, Math.min(HISTORY_TICKS - SPARE_TICKS - delayTicks, Math.floor(wanted)))
}

export interface PredictionCounts {
  rollbacks: number
  resimulatedTicks: number
  /** Ticks that were not resimulated, because the snapshot was exactly as predicted. */
  skippedTicks: number
  /** Snapshots that changed a predicted entity. `ownCorrections` counts those that changed one of the player's own. */
  corrections: number
  ownCorrections: number
}

export interface PredictionOptions {
  readonly events: EventTracker | undefined
  readonly smoothing: Pick<CorrectionSmoothing, 'onCorrection' | 'ownMoved'>
  readonly development: boolean
  readonly late?: LateInputTracker
  /** Gets the ids of the entities that predicted steps have despawned, with the tick of each despawn. */
  readonly despawned?: Map<number, number>
  /** The store to which the handles in the snapshots belong. */
  readonly blocks?: CollectionBlockStore | undefined
  /** How many ticks may be resimulated. The client also predicts at most this far ahead of the newest snapshot. */
  readonly maxRollbackTicks?: number | undefined
  /** An input takes effect this many ticks after it was made; by default as the game says. */
  readonly inputDelayTicks?: number | undefined
  /** This many of the newest ticks are resimulated to compare the results; 1 in development, else 0. */
  readonly syncTestTicks?: number | undefined
  /** The code for `syncTestTicks`, passed in so that clients load it only if they use it. */
  readonly SyncTest?: typeof ClientSyncTest | undefined
  /** Called when a step asks where the screen drew an entity. */
  readonly onOrigin?: (entity: View) => void
  /** Gets what a predicted step has thrown. The tick goes on, and the server's snapshot corrects it. */
  readonly onThrow?: ((error: unknown) => void) | undefined
}

/** The prediction sets `remoteInputs`, which must then see each snapshot. */
type ReceivedSnapshots = SnapshotSource & { remoteInputs?: RemoteInputs | undefined }

const MAX_INPUT_DELAY_TICKS = 30

const isBlendPair = (int: number, at: number): boolean => at % 2 === 0 && isBlendKey(int)

export class RollbackPrediction {
  readonly inputs: InputRing
  /** The world after simulated ticks, from a little before the newest snapshot on. See `#historyInterval`. */
  readonly history: SnapshotRing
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
  readonly preview: PressPreview | undefined
  /** Undefined unless this client predicts more than its own entities. */
  readonly #trials: InputTrials | undefined
  readonly #despawns: PredictedDespawns
  #partial: PartialPrediction | undefined
  readonly #game: CompiledGame
  readonly #sim: Simulation
  readonly #tentativeSim: Simulation
  readonly #beforeRollback: Int32Array
  readonly #nextInput: Int32Array
  readonly #events: EventTracker | undefined
  readonly #smoothing: PredictionOptions['smoothing']
  readonly #pressTickPredictor: PressTickPredictor
  /** The server refuses the presses of inputs up to this tick, if it has not applied them yet. */
  #refusedTick = -1
  readonly #isPredicted = (type: CompiledEntity, row: number): boolean =>
    this.#game.predict === 'own' && this.seat !== 0
      ? this.#isOwn(type, row)
      : this.#sim.predicts(this.#sim.world.table(type.index).viewAt(row))
  readonly #isDrawnPredicted = (type: CompiledEntity, row: number): boolean =>
    this.#game.predict === 'near'
      ? this.predicts(this.#sim.world.table(type.index).viewAt(row), this.#sim.world)
      : this.#isPredicted(type, row)
  readonly #isOwn = (type: CompiledEntity, row: number): boolean =>
    this.#sim.world.ints[type.base + COLUMN_OWNER * type.rows + row] === this.#sim.seat
  readonly #snapshots: SnapshotSource
  readonly #syncTest: ClientSyncTest | undefined
  /**
   * `history` keeps only the ticks of which snapshots are expected. If a snapshot has another tick, the client
   * resimulates.
   */
  #historyInterval: number
  /** Set if a press reports the time of its frame, because it may be a shot. */
  readonly #shots: HitboxRewind | undefined
  /** The tick of the newest snapshot that arrived, and of the newest one that was reconciled. */
  #snapshotTick = -1
  #reconciledTick = -1
  readonly #late: LateInputTracker

  constructor(game: CompiledGame, seat: number, received: ReceivedSnapshots, options: PredictionOptions) {
    this.#game = game
    this.#snapshots = received
    this.inputDelayTicks = Math.min(
      MAX_INPUT_DELAY_TICKS,
      Math.max(0, Math.floor(options.inputDelayTicks ?? game.inputDelayTicks)),
    )
    this.maxAheadTicks = rollbackTicks(game.tickRate, this.inputDelayTicks, options.maxRollbackTicks)
    const { development } = options
    const Test = options.SyncTest
    const guard = development && Test !== undefined ? new Test.Guard(NetError) : undefined
    // With 'near', shots are also judged by moments after the newest snapshot.
    const snapshots =
      game.predict === 'near'
        ? { find: (tick: number) => (tick > this.#snapshotTick ? this.history : received).find(tick) }
        : received
    const ticks = {
      find: (tick: number) =>
        (tick > this.#reconciledTick ? undefined : received.find(tick)) ?? this.history.find(tick),
    }
    const simulation = { side: 'client', development, guard, snapshots, ticks, blocks: options.blocks } as const
    this.#sim = new Simulation(game, simulation)
    this.#tentativeSim = new Simulation(game, { ...simulation, eventTicks: 1 })
    options.blocks?.pin(this.#sim.world.ints)
    this.#sim.inputs.onOrigin = options.onOrigin
    if (options.onThrow) this.#sim.context.onThrow = this.#tentativeSim.context.onThrow = options.onThrow
    const { world, context, inputs } = this.#sim
    const { late = new LateInputTracker(game) } = options
    this.#late = late
    world.onEffect = () => {
      // The server does not wait with what steps have spawned.
      if (context.entityId < FIRST_KEYED_ID && !inputs.hasPress(seat)) late.effectTick = world.tick
    }
    this.#despawns = new PredictedDespawns(this.#sim, options.despawned)
    this.#sim.seat = seat
    this.#tentativeSim.seat = seat
    // Physics bodies collide without querying the world, so remote entities cannot be skipped then.
    this.#skipRemotes(game.predict === 'own' && seat !== 0 && !game.physics)
    if (game.predict !== 'own' && seat !== 0)
      received.remoteInputs = new RemoteInputs(game, seat, [this.#sim, this.#tentativeSim])
    this.#trials = received.remoteInputs?.trials
    this.inputs = new InputRing(
      game,
      Math.max(HISTORY_TICKS, 2 ** Math.ceil(Math.log2(game.tickRate * INPUT_HISTORY_S))),
    )
    this.history = new SnapshotRing(HISTORY_TICKS, game)
    this.#beforeRollback = new Int32Array(game.worldInts)
    this.#nextInput = new Int32Array(game.inputWidth)
    this.#pressTickPredictor = new PressTickPredictor(game, this.inputs, seat)
    const drawn = this.#tentativeSim
    // A tick with bodies costs too much to run many in each display frame.
    if (!game.physics)
      this.preview = game.pressValues?.preview(drawn, this.inputs, {
        applyPresses: (tick, row, at) => this.#pressTickPredictor.apply(drawn, tick, row, at),
        save: (out) => saveWorld(drawn.world, out),
        blend: (after, before) => interpolate(game, after, before, FRACTION_ONE, drawn.world),
      })
    this.#events = options.events
    this.#smoothing = options.smoothing
    const syncTestTicks = options.syncTestTicks ?? (development ? 1 : 0)
    if (Test !== undefined && syncTestTicks > 0)
      this.#syncTest = new Test(this.#sim, this.history, syncTestTicks, { NetError, saveWorld, firstDifference })
    this.#shots = hitboxRewindOf(game)
    const readsAll = game.predict === 'near' || this.#shots || syncTestTicks > 0
    this.#historyInterval = readsAll ? 1 : game.ticksPerSnapshot
  }

  /** The worlds in which steps run. They need the room's level. */
  get worlds(): readonly World[] {
    return [this.#sim.world, this.#tentativeSim.world]
  }

  /** True if a press was to be applied by now, but waits, because the server has applied earlier ones late. */
  get isLate(): boolean {
    return this.#pressTickPredictor.slotFor(this.tick, this.present) >= 0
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
    return timelineOf(view, this.seat, world) === PREDICTED
  }

  /**
   * Records the next tick's input, and simulates what is due. `shown` is the moment that the screen shows. `sender` sees
   * the input first, and may change its view stamp, or remove its origin.
   */
  advance(
    accumulator: InputAccumulator,
    shown: ViewStamp,
    sender?: { made(tick: number, hasPress: boolean): void },
  ): void {
    const hasPress = accumulator.pressStamp() !== undefined
    this.inputTick++
    this.#recordInput(this.inputTick, accumulator, shown)
    sender?.made(this.inputTick, hasPress)
    this.#simulateTo(this.inputTick - this.inputDelayTicks)
  }

  /** Simulates up to `tick`. If the snapshot of a simulated tick has already arrived, compares the two. */
  #simulateTo(tick: number): void {
    while (this.tick < tick) {
      this.#simulateTick(++this.tick)
      this.#events?.onSimulated(this.#sim.events, this.tick)
      this.#syncTest?.run(this.tick, this.#reconciledTick, this.#simulate)
      const snapshot = this.tick > this.#reconciledTick ? this.#snapshots.find(this.tick) : undefined
      if (snapshot !== undefined && !this.#late.isGuess(this.tick)) this.#reconcile(this.tick, snapshot)
    }
  }

  #simulateTick(tick: number): void {
    this.#stepWithInputs(this.#sim, tick)
    if (this.#resimulateWithRemotes(this.#sim, tick)) return
    // A game without hitboxes needs each tick only once a step has called `ctx.seenBy`.
    if (this.#sim.context.past) this.#historyInterval = 1
    // If `history` already has this tick, that copy is outdated, so replace it.
    if ((tick - this.#reconciledTick) % this.#historyInterval === 0 || this.history.find(tick) !== undefined)
      this.history.put(tick, this.#sim.world.ints)
  }

  #skipRemotes(skips: boolean): void {
    this.#sim.context.skipsOthers = this.#tentativeSim.context.skipsOthers = skips
  }

  /**
   * Simulates up to `tick` again, and returns true, if a step has used what the client did not have ready. That is an
   * input that it lacks, or the entities of others, which stay where the snapshot has them until a step looks at the world.
   */
  #resimulateWithRemotes({ context }: Simulation, tick: number): boolean {
    const trials = this.#trials
    if (trials?.isStale) trials.isStale = false
    else if (context.skipsOthers && context.hasLooked) this.#skipRemotes(false)
    else return false
    const start = this.history.find(this.#reconciledTick)
    if (start === undefined) return false
    this.#sim.world.load(start)
    for (let next = this.#reconciledTick + 1; next <= tick; next++) this.#simulateTick(next)
    return true
  }

  #recordInput(tick: number, accumulator: InputAccumulator, shown: ViewStamp): void {
    const { inputs } = this
    this.#fillNextInput(accumulator)
    const slot = inputs.slotFor(tick)
    // For so few values, a loop is faster than set().
    for (let i = 0; i < inputs.width; i++) inputs.rows[inputs.rowOffset(slot) + i] = this.#nextInput[i] ?? 0
    inputs.setStamp(slot, TICK_STAMP, shown.older, shown.newer, shown.fraction)
    for (let press = 0; press < inputs.presses; press++) {
      const stamp = accumulator.pressStamps[press]
      if ((accumulator.presses[press] ?? 0) > 0 && stamp !== undefined)
        inputs.setStamp(slot, 1 + press, stamp.older, stamp.newer, stamp.fraction)
    }
    inputs.origins[slot] = this.#originOf(accumulator, shown, tick)
    accumulator.clearPresses(shown)
  }

  #originOf(accumulator: InputAccumulator, shown: ViewStamp, tick: number): ShotOrigin | undefined {
    const pressed = accumulator.pressStamp()
    return pressed && this.#shots
      ? this.#shots.timedOrigin(pressed.origin, tick, pressed.presentTick)
      : (pressed ?? shown).origin
  }

  #setOrigin({ inputs, seat }: Simulation, origin: ShotOrigin | undefined): void {
    inputs.origins = origin
    inputs.blends[seat] = origin?.some(isBlendPair) ? origin : undefined
    inputs.frameLags[seat] = this.#shots?.frameLagOf(origin, this.#game) ?? -1
  }

  /**
   * After a stall, adds an input for a tick that was skipped, with no new presses. Its counters reveal any presses
   * that the server has missed, which it refuses as too late, unless it still waits for their inputs.
   */
  fillIn(tick: number, levels: Int32Array): void {
    const { inputs } = this
    const row = this.#nextInput
    row.set(levels)
    for (let press = 0; press < inputs.presses; press++) row[inputs.levels + press] = inputs.newestCounter(press)
    inputs.rows.set(row, inputs.rowOffset(inputs.slotFor(tick)))
    this.#refusedTick = tick
  }

  /** Writes the player's input for the next tick to `#nextInput`: first the held values, then the press counters. */
  #fillNextInput(accumulator: InputAccumulator): void {
    const { inputs } = this
    const nextRow = this.#nextInput
    for (let i = 0; i < inputs.levels; i++) nextRow[i] = accumulator.held[i] ?? 0
    for (let press = 0; press < inputs.presses; press++)
      nextRow[inputs.levels + press] = inputs.newestCounter(press) + (accumulator.presses[press] ?? 0)
    accumulator.queues?.offer(inputs, nextRow)
  }

  /** Simulates `tick`. It must be the next tick after the last simulated one. */
  readonly #simulate = (tick: number): void => this.#stepWithInputs(this.#sim, tick)

  /** Returns the slot of the input that the server will use in `tick`, or -1. An input from `fillIn` arrives too late. */
  #onTimeInputSlot(tick: number): number {
    return tick === this.#refusedTick || this.#late.isCutOff ? -1 : this.inputs.find(tick)
  }

  #stepWithInputs(sim: Simulation, tick: number): void {
    const { inputs } = this
    const slot = this.#onTimeInputSlot(tick)
    // Only this seat has presses and a view stamp, and an input overwrites the stamp.
    if (slot < 0 || sim.inputs.hasPress(sim.seat)) sim.inputs.clear()
    if (slot >= 0) {
      sim.setLevels(sim.seat, inputs.rows, inputs.rowOffset(slot))
      this.#loadViewStamp(sim, inputs.stampOffset(slot, TICK_STAMP))
    } else if (tick === this.#late.releaseTick) releaseEfforts(sim.world, sim.seat)
    this.#setOrigin(sim, inputs.origins[slot])
    if (!this.#late.isCutOff) this.#applyPresses(sim, tick)
    sim.step(tick)
    sim.settle()
  }

  /** A press keeps what the screen showed and what the player held, even if it is applied in a later tick. */
  #applyPresses(sim: Simulation, tick: number): void {
    const predictor = this.#pressTickPredictor
    const { inputs } = this
    let pressSlot = predictor.slotFor(tick, sim.world.ints)
    // Only a snapshot can show that the server has missed a press. Until then, the press stays as it was predicted.
    const refusedTick = Math.min(this.#refusedTick, this.#reconciledTick)
    while (pressSlot >= 0 && (inputs.ticks[pressSlot] ?? tick) <= refusedTick) {
      sim.applyPresses(sim.seat, inputs.rows, inputs.rowOffset(pressSlot), true)
      pressSlot = predictor.slotFor(tick, sim.world.ints)
    }
    if (pressSlot >= 0) {
      const stampAt = predictor.stampOf(pressSlot, sim.world.ints)
      this.#loadViewStamp(sim, stampAt)
      if (usesOwnHeldInputs(inputs, pressSlot, stampAt))
        sim.setLevels(sim.seat, inputs.rows, inputs.rowOffset(pressSlot))
      predictor.apply(sim, tick, inputs.rows, inputs.rowOffset(pressSlot))
      this.#setOrigin(sim, inputs.origins[pressSlot])
    }
  }

  #loadViewStamp(sim: Simulation, at: number): void {
    const { stamps } = this.inputs
    this.#setViewStamp(sim, stamps[at] ?? -1, stamps[at + 1] ?? -1, stamps[at + 2] ?? 0)
  }

  /** With `predict: 'all'`, the screen shows everything in the present, so shots are judged by the present as well. */
  #setViewStamp(sim: Simulation, older: number, newer: number, fraction: number): void {
    if (this.#game.predict !== 'all') sim.inputs.setStamp(sim.seat, older, newer, fraction)
  }

  /**
   * Simulates one more tick without keeping it. Display frames show a moment between the newest tick and this tentative
   * tick. With `partial`, later rollbacks may skip what this display does not draw.
   */
  tentative(accumulator: InputAccumulator, shown: ViewStamp, partial?: PartialPrediction): Int32Array {
    this.#partial = partial
    const snapshot = partial?.runsOutAt(this.tick) && this.#snapshots.find(this.#reconciledTick)
    if (snapshot) this.#reconcile(this.#reconciledTick, snapshot, true)
    const sim = this.#tentativeSim
    sim.world.load(this.#sim.world.ints)
    if (this.#late.isCutOff) this.#stepWithInputs(sim, this.tick + 1)
    else if (this.tick < this.inputTick) {
      this.#stepWithInputs(sim, this.tick + 1)
      this.preview?.add(this.inputs.rows, this.inputs.rowOffset(this.#onTimeInputSlot(this.tick + 1)))
    } else {
      sim.inputs.clear()
      this.#fillNextInput(accumulator)
      sim.setLevels(sim.seat, this.#nextInput, 0)
      this.#pressTickPredictor.apply(sim, this.tick + 1, this.#nextInput, 0)
      const seen = accumulator.pressStamp() ?? shown
      this.#setOrigin(sim, this.#originOf(accumulator, shown, this.tick + 1))
      this.#setViewStamp(sim, seen.older, seen.newer, seen.fraction)
      sim.step(this.tick + 1)
      sim.settle()
      this.preview?.add(this.#nextInput, 0)
    }
    return this.#resimulateWithRemotes(sim, this.tick) ? this.tentative(accumulator, shown, partial) : sim.world.ints
  }

  /** Reconciles the prediction with a snapshot. Then the caller must confirm or withdraw events. A guess counts only if it `wasRight`. */
  onSnapshot(tick: number, snapshot: Int32Array, wasRight = false): void {
    this.#snapshotTick = tick
    if (wasRight) this.#late.confirm(tick)
    if (this.#late.isGuess(tick)) return
    if (this.inputs.newestTick < 0) this.#resumePressCounters(snapshot)
    if (tick > this.tick && tick <= this.inputTick && this.tick >= 0) return
    if (tick > this.inputTick) this.inputTick = tick
    this.#reconcile(tick, snapshot)
  }

  /** After a page reload, the press counters continue from the server's values. */
  #resumePressCounters(snapshot: Int32Array): void {
    const { inputs, seat } = this
    for (let press = 0; press < inputs.presses; press++)
      inputs.baseCounters[press] = snapshot[pressOffset(this.#game, press) + seat] ?? 0
  }

  #reconcile(tick: number, snapshot: Int32Array, mustResimulate = this.#partial?.isInexact(tick)): void {
    const confirmed = this.#snapshots.find(this.#reconciledTick)
    // Smooth the correction even if the history lacks this tick, as when a failover resumes from an earlier one.
    const wasSimulated = tick <= this.tick && tick > this.tick - HISTORY_TICKS
    this.#reconciledTick = tick
    this.history.neededFrom = tick - SPARE_TICKS - this.inputDelayTicks
    const predicted = tick <= this.tick && !mustResimulate ? this.history.find(tick) : undefined
    if (predicted !== undefined && this.isAsPredicted(tick, predicted, snapshot)) {
      this.#events?.keepPass(tick)
      this.#despawns.prune()
      this.counts.skippedTicks += this.tick - tick
      return
    }
    saveWorld(this.#sim.world, this.#beforeRollback)
    this.#sim.world.load(snapshot)
    if (predicted !== undefined && this.#isMispredicted(predicted)) this.counts.rollbacks++
    this.#trials?.refuted.beginRollback(tick, snapshot, this.history.find(tick))
    this.history.put(tick, snapshot)
    this.#events?.beginPass()
    this.#partial?.beginRollback(tick, this.tick)
    if (tick >= this.tick) {
      this.tick = tick
    } else {
      for (let next = tick + 1; next <= this.tick; next++) this.#simulateTick(next)
      this.#events?.onSimulated(this.#sim.events, tick + 1, this.tick)
      this.counts.resimulatedTicks += this.tick - tick
    }
    this.#despawns.prune()
    if (!wasSimulated) return
    const moved = this.#smoothing.onCorrection(
      this.#beforeRollback,
      this.#sim.world.ints,
      this.#isDrawnPredicted,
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
    this.#simulateTo(tick - this.inputDelayTicks)
  }

  /** True if nothing must be resimulated. The player's held inputs may differ if the next tick sets them anyway. */
  protected isAsPredicted(tick: number, predicted: Int32Array, snapshot: Int32Array): boolean {
    const game = this.#game
    const { seatBase, seatRows, levels } = game
    const heldStart = seatBase + SEAT_LEVELS * seatRows
    const heldEnd = heldStart + levels.length * seatRows
    const nextTickSetsHeld = this.#onTimeInputSlot(tick + 1) >= 0
    for (let at = HEADER_TICK; ;) {
      at = firstDifference(game, predicted, snapshot, at + 1)
      if (at < 0) return true
      const isOwnHeldInput = at >= heldStart && at < heldEnd && (at - heldStart) % seatRows === this.seat
      if (!isOwnHeldInput || !nextTickSetsHeld) return false
    }
  }

  /** True if an entity that this client predicts differs from the snapshot, which `#sim` has loaded. */
  #isMispredicted(predicted: Int32Array): boolean {
    const authoritative = this.#sim.world.ints
    for (const type of this.#game.entities) {
      // Other players change a grid all the time, which is no wrong prediction.
      if (type.grid) continue
      const ids = type.base + COLUMN_ID * type.rows
      const owners = type.base + COLUMN_OWNER * type.rows
      const predictedCount = predicted[HEADER_COUNTS + type.index] ?? 0
      const serverCount = authoritative[HEADER_COUNTS + type.index] ?? 0
      for (let predictedRow = 0, serverRow = 0; predictedRow < predictedCount || serverRow < serverCount;) {
        const predictedId = predictedRow < predictedCount ? (predicted[ids + predictedRow] ?? 0) : Infinity
        const serverId = serverRow < serverCount ? (authoritative[ids + serverRow] ?? 0) : Infinity
        const differs =
          predictedId < serverId
            ? predictsAll(this.#game) || predicted[owners + predictedRow] === this.seat
            : this.#isPredicted(type, serverRow) &&
              (predictedId > serverId || this.#rowDiffers(type, predicted, predictedRow, authoritative, serverRow))
        if (differs) return true
        if (predictedId <= serverId) predictedRow++
        if (serverId <= predictedId) serverRow++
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
      if (this.#receives(field, b, b[type.base + COLUMN_OWNER * type.rows + rowB] ?? 0)) return true
    }
    return false
  }

  /** True if this client's snapshots have such a field of an entity of `owner`. */
  #receives({ visibility }: CompiledField['field'], snapshot: Int32Array, owner: number): boolean {
    if (visibility === 'public' || visibility === 'server') return visibility === 'public'
    if (owner === this.seat) return true
    return visibility === 'team' && this.#game.teams?.together(snapshot, this.seat, owner) === true
  }
}
