/**
 * Runs late inputs in their own ticks, before the steps of the present tick. Only their seat's entities go back, never the
 * world. The commands of each late tick are carried out before the next one, and its events belong to the present tick.
 */
import { clearSlots, EVENT_INDEX, EVENT_KEY, isKeyOfTick, type View } from '@tickmesh/shared/internal'
import type { UntypedRules } from '../api/check-rules.ts'
import { CatchUpPace } from '../late-inputs/catch-up-pace.ts'
import { copyLateEntity, type LateEntityCopy, loadLateEntity } from '../late-inputs/late-entity-copy.ts'
import { LateReads } from '../late-inputs/late-reads.ts'
import { LaterWrites } from '../late-inputs/later-writes.ts'
import { OpenTickGate } from '../late-inputs/open-tick-gate.ts'
import { OpenTicks, runsInTick, sortForSteps } from '../late-inputs/open-ticks.ts'
import { PredictedTicks } from '../late-inputs/predicted-ticks.ts'
import type { SavedEntity } from '../late-inputs/saved-entity.ts'
import type { Match } from '../match/match.ts'
import type { ServerPlayer } from '../players/player.ts'
import type { CommandDispatcher } from './command-dispatcher.ts'
import type { StepTransaction, TickSteps } from './step-transaction.ts'

/** What a crash file needs to repeat a tick in which late inputs have run. */
export interface LateFailure {
  /** The late tick that has thrown. Left out if the present tick has. */
  readonly failed?: { readonly seat: number; readonly tick: number } | undefined
  /** The entities that have run late ticks, as they were before the tick that has thrown. */
  readonly entities: readonly LateEntityCopy[]
}

interface RunnerParts {
  readonly match: Match
  readonly rules: UntypedRules
  readonly steps: StepTransaction
  readonly commands: CommandDispatcher
}

/** All rooms share this memory. */
const scratch = { ints: new Int32Array(0) }
/** Interpolation hides a wrong guess of this many ticks. Such guesses are frequent, so clients are not told of them. */
const SMOOTH_TICKS = 2

export class LateTickRunner {
  readonly gate: OpenTickGate
  private readonly match: Match
  private readonly transaction: StepTransaction
  private readonly commands: CommandDispatcher
  private readonly pace: CatchUpPace
  private readonly reads: LateReads
  private readonly maxWaitMs: number
  /** The number of entities of each type before the late tick. */
  private readonly counts: Int32Array
  /** The seat that catches up, the first of its late ticks, and the one that runs. */
  private running: OpenTicks | undefined = undefined
  private firstTick = 0
  private tick = 0
  /** How many events the present tick had before the late one. */
  private eventsBefore = 0
  private hasSkipped = false
  private laterWrites: LaterWrites | undefined = undefined
  private readonly steps: TickSteps = {
    step: () => this.step(this.running as OpenTicks),
    runCommands: () => this.runCommands(),
    undo: () => {
      this.gate.rollBack(this.running)
      this.match.sim.events.begin(this.match.tick, this.eventsBefore)
    },
    hasRun: (id) => !this.hasSkipped && runsInTick(this.running as OpenTicks, id, this.tick),
  }
  private readonly stepRunning = (): void => this.stepEntities(this.running as OpenTicks)
  private readonly runSteps = (): void => this.runStepsOf(this.running as OpenTicks)
  private readonly runInPast = (): boolean => this.reads.step(this.running as OpenTicks, this.tick, this.runSteps)
  private readonly timerClock = { tick: 0, tickOf: (view: object): number => this.timerTickOf(view as View) }

  constructor({ match, rules, steps, commands }: RunnerParts, maxWaitMs: number) {
    this.maxWaitMs = maxWaitMs
    this.match = match
    this.transaction = steps
    this.commands = commands
    this.pace = new CatchUpPace(match.sim, rules, commands, maxWaitMs)
    const predictedTicks = new PredictedTicks(match.sim, match.history, match.origins.pathTicks)
    this.gate = new OpenTickGate(match.sim, predictedTicks, this.pace)
    this.reads = new LateReads(match, this.gate, maxWaitMs)
    this.counts = new Int32Array(match.game.entities.length)
    match.origins.latePath = (entity, tick) => this.pathOf(entity, tick)
  }

  private pathOf(view: View, tick: number): Int32Array | undefined {
    const entity = this.gate.seats[view.owner]?.find(view)
    if (entity === undefined) return undefined
    const { worldInts } = this.match.game
    if (scratch.ints.length < worldInts) scratch.ints = new Int32Array(worldInts)
    return entity.readPath(tick, scratch.ints) ? scratch.ints : undefined
  }

  /** Call this when the world has settled, before the inputs of the present tick are resolved. */
  run(players: readonly ServerPlayer[]): void {
    const { gate, match } = this
    const { sim, tick } = match
    gate.presentTick = tick
    gate.lateEvents = 0
    clearSlots(gate.seats)
    let oldestTick = tick
    for (let i = 0; i < players.length; i++) {
      const { seat, seated, input, connection } = players[i] as ServerPlayer
      const isWaitedFor = seated && connection.client.resendsInputs === true
      const open = input.waitFor(isWaitedFor ? this.maxWaitMs : 0, seat, sim)?.open
      if (open !== undefined) open.presses.shown = undefined
      if (open?.isBehind) oldestTick = Math.min(oldestTick, open.fromTick)
      gate.seats[seat] = open
    }
    gate.predictedTicks.dropOld(oldestTick)
    this.pace.skipped.clear()
    let mayJump = false
    for (let i = 0; i < players.length && !match.isOver; i++) {
      const player = players[i] as ServerPlayer
      const { wait } = player.input
      const wasBehind = wait?.open.isBehind
      const fromTick = wait?.begin(tick) ?? tick
      const hasJumped = wait !== undefined && fromTick < tick && this.catchUp(player, wait.open, fromTick)
      // Reporting late ticks that have moved nothing would reveal that a hidden field keeps their player awake.
      if (tick - fromTick > SMOOTH_TICKS && hasJumped && !wasBehind) mayJump = true
    }
    this.pace.skipped.publish()
    for (let i = 0; mayJump && i < players.length; i++) (players[i] as ServerPlayer).input.takenBackTick = tick
  }

  /** Call this when the inputs of the present tick are resolved. */
  inputsResolved(): void {
    const { gate } = this
    for (let seat = 1; gate.isAskedForInputs && seat < gate.seats.length; seat++) {
      const open = gate.seats[seat]
      if (open !== undefined) gate.showPresses(open)
    }
  }

  /** Returns whether the late ticks have changed a public field. */
  private catchUp(player: ServerPlayer, open: OpenTicks, fromTick: number): boolean {
    const { seat, input } = player
    const { gate, match, pace } = this
    const { presses } = this.transaction
    const { sim, origins, tick: presentTick } = match
    const worldTick = sim.world.tick
    // Journals have one input for each tick, so standbys and recordings get the result of this one.
    sim.inputs.isRepeatable = false
    sim.events.begin(presentTick, gate.lateEvents)
    this.firstTick = fromTick
    pace.start(open, fromTick - 1)
    for (let i = 0; i < open.count; i++) {
      const entity = open.entities[i] as SavedEntity
      sim.world.timerReads?.stepGoesBack(entity.view.id, Math.max(fromTick, entity.fromTick))
    }
    for (let tick = fromTick; tick < presentTick && !match.isOver; tick++) {
      sim.inputs.clear()
      const inputTick = input.resolveTick(tick, seat, sim)
      if (open.kind === 'postponed') break
      origins.claim(seat, input.buffer.ring, inputTick)
      presses.filter(player, tick)
      if (!this.runTick(open, tick)) presses.refuse(player)
      gate.showPresses(open)
      origins.forget()
      if (!pace.mayGoOn(open, tick)) gate.postpone(open, tick + 1)
    }
    gate.lateEvents = sim.events.count(presentTick)
    sim.world.tick = worldTick
    return open.caughtUp()
  }

  /** Call this after a throw in the room's tick, before its undo. Undefined if no late tick has run in it. */
  describeFailure(): LateFailure | undefined {
    const { gate, match, running, tick } = this
    const { world } = match.sim
    const ints = new Int32Array(match.game.worldInts)
    const entities: LateEntityCopy[] = []
    for (const table of world.tables)
      for (let row = 0; row < table.count; row++) {
        const view = table.viewAt(row)
        const entity = gate.seats[view.owner]?.find(view)
        const hasFailed = view.owner === running?.seat
        if (entity === undefined || (hasFailed && (!entity.isListed || entity.fromTick > tick))) continue
        if (hasFailed && tick === this.firstTick) entity.row.readSaved(ints)
        else if (!entity.readPath((hasFailed ? tick : match.tick) - 1, ints)) continue
        entities.push(copyLateEntity(world, table.type, ints))
      }
    if (running !== undefined) return { failed: { seat: running.seat, tick }, entities }
    return entities.length > 0 ? { entities } : undefined
  }

  /** Call this just before the steps of the room's tick, when the inputs of the tick that has thrown are set. */
  repeatFailure({ failed, entities }: LateFailure): void {
    const { gate, match } = this
    const { sim } = match
    const open = new OpenTicks(failed?.seat ?? 0)
    sim.inputs.isRepeatable = false
    for (const copy of entities) open.list(sim.world.table(copy.type).type, loadLateEntity(sim.world, copy), 0)
    sim.settle()
    if (failed === undefined) return
    sim.events.begin(match.tick)
    this.reads.usePresent()
    this.runTick(open, failed.tick)
    gate.lateEvents = sim.events.count(match.tick)
    sim.inputs.clear()
  }

  /** Returns false if a later write has made the tick impossible. */
  private runTick(open: OpenTicks, tick: number): boolean {
    const { gate, match, counts } = this
    const { sim } = match
    for (let index = 0; index < counts.length; index++) counts[index] = sim.world.table(index).count
    this.running = open
    this.tick = tick
    this.eventsBefore = sim.events.count(match.tick)
    const laterWrites = LaterWrites.after(tick, open, sim)
    this.laterWrites = laterWrites
    this.transaction.run(tick, this.steps)
    laterWrites?.commit()
    // Settling discards the spatial indexes, which is too expensive for each late tick.
    if (gate.hadEffect) {
      this.listSpawned(open, tick + 1)
      sim.settle()
    }
    gate.predictedTicks.add(open, tick, match.tick)
    this.running = this.laterWrites = undefined
    const isDropped = laterWrites?.isDropped === true || this.reads.isDropped
    for (let i = 0; isDropped && i < open.count; i++) {
      const { view, fromTick } = open.entities[i] as SavedEntity
      if (fromTick <= tick) sim.world.timerReads?.stepMissed(view.id, tick)
    }
    return !isDropped
  }

  private step(open: OpenTicks): boolean {
    const { gate, match, laterWrites } = this
    gate.backUp(open)
    gate.hadEffect = this.hasSkipped = false
    return laterWrites?.step(this.runInPast, match.tick) ?? this.runInPast()
  }

  private runStepsOf(open: OpenTicks): void {
    const { gate, match, tick } = this
    const { sim } = match
    sim.world.tick = tick
    sim.context.begin(tick, match.tick)
    this.skipUsedKeys(open.seat, tick)
    sim.runSteps(this.stepRunning)
    gate.endLateTick()
    sim.world.seal()
    sim.actAsRules()
    sim.world.tick = match.tick
  }

  private runCommands(): void {
    const { timerReads } = this.match.sim.world
    this.timerClock.tick = this.tick
    if (timerReads !== undefined) timerReads.late = this.timerClock
    try {
      this.commands.run()
      this.reads.noteChanges(this.running as OpenTicks)
    } finally {
      if (timerReads !== undefined) timerReads.late = undefined
    }
  }

  /** The last tick that an entity has run, if it will run the remaining late ticks. For any other, the present tick. */
  private timerTickOf(view: View): number {
    const { running, match, tick } = this
    if (view.owner !== running?.seat) return match.tick
    const entity = running.find(view)
    if (entity?.isListed) return Math.max(tick, entity.fromTick - 1)
    // `listSpawned` has yet to list what this late tick has spawned.
    const table = match.sim.world.byName[view.type]
    const isNew = table && (view.row >= (this.counts[table.type.index] ?? 0) || table.reusedRows.includes(view.row))
    return isNew ? tick : match.tick
  }

  private stepEntities(open: OpenTicks): void {
    const { world, context } = this.match.sim
    sortForSteps(open)
    for (let i = 0, { count } = open; i < count; i++) {
      const entity = open.entities[i] as SavedEntity
      if (entity.fromTick > world.tick || !entity.belongsTo(open.seat)) continue
      const { type, view } = entity
      if (view.asleep) continue
      context.stepping = view.id
      try {
        if (context.skips?.(view.id, open.seat)) this.hasSkipped = true
        else this.gate.step(type, view)
      } catch (error) {
        context.onThrow(error)
      }
    }
    context.stepping = 0
  }

  /** The seat's bullets have not waited, and may have emitted events in this tick. Two events must not get the same key. */
  private skipUsedKeys(seat: number, tick: number): void {
    const { game, events, context, inputs } = this.match.sim
    if (inputs.hasPress(seat)) return
    for (let n = 0; n < events.count(tick); n++) {
      const at = events.at(tick, n)
      // The log of that tick may also have the events of earlier late ticks.
      if (!isKeyOfTick(events.ints[at + EVENT_KEY] ?? 0, seat, tick)) continue
      const counter = (events.ints[at + EVENT_INDEX] ?? 0) * game.seatRows + seat
      context.emitted[counter] = (context.emitted[counter] ?? 0) + 1
    }
  }

  /** What a late tick has spawned for the seat runs the remaining late ticks, too, as it did on the client. */
  private listSpawned(open: OpenTicks, fromTick: number): void {
    for (const table of this.match.sim.world.tables) {
      const { type, count, reusedRows } = table
      const before = this.counts[type.index] ?? 0
      for (let n = before - reusedRows.length; n < count; n++) {
        const view = table.viewAt(n < before ? (reusedRows[before - 1 - n] ?? 0) : n)
        if (view.alive && view.owner === open.seat) this.pace.spawned(open.list(type, view, fromTick), fromTick - 1)
      }
    }
  }
}
