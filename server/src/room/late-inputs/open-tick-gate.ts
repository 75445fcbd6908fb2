/**
 * Steps the entities of seats with open ticks, so that these ticks can be taken back.
 *
 * - In a held tick, the step runs as usual. If it has an effect, the open ticks become final.
 * - In a guessed tick, an entity only moves. A type without a `motion` runs its step, which is undone at its first effect.
 * - In a postponed tick, nothing runs.
 * - What a step has spawned, such as a bullet, does not wait, unless its type reads the input.
 *
 * An *effect* is all that a step does beyond its seat's waiting entities: an event, a command, a spawn, a despawn, a
 * change of owner, or a write to a grid or to another entity. Drawing a secret random number is one, too.
 */
import {
  type CompiledEntity,
  FIRST_KEYED_ID,
  moveEntity,
  type PlayerInputView,
  type Simulation,
  type StepGate,
  UNLOCKED,
  type View,
  WATCHED,
} from '@tickmesh/shared/internal'
import type { CatchUpPace } from './catch-up-pace.ts'
import { InputReaders } from './input-readers.ts'
import type { OpenTicks } from './open-ticks.ts'
import { OpenTicksBackup } from './open-ticks-backup.ts'
import type { PredictedTicks } from './predicted-ticks.ts'
import type { SavedEntity } from './saved-entity.ts'

/** Ends a guessed step before its first effect. */
const GUESS_ENDED = new Error('Tickmesh ends this step, because its input has not arrived. Do not catch this error.')

export class OpenTickGate implements StepGate {
  /** By seat. Undefined for a seat whose inputs the server does not wait for. */
  readonly seats: (OpenTicks | undefined)[]
  readonly predictedTicks: PredictedTicks
  lateEvents = 0
  /** True if a step has had an effect since this was last cleared. */
  hadEffect = false
  /** The room's tick. In a late tick, the world has an earlier one. */
  presentTick = 0
  /** True once a step has called `ctx.inputOf` for another seat than its own. */
  isAskedForInputs = false
  /** True while all entities but the stepping one are `WATCHED`. */
  isWatching = false
  private readonly sim: Simulation
  readonly readers: InputReaders
  private readonly pace: CatchUpPace
  /** The open ticks to which the running step belongs, and its entity. */
  private running: OpenTicks | undefined = undefined
  private stepping: View | undefined = undefined
  private isGuessEnded = false
  /** The seat's other entities to which the running step has written. */
  private readonly written: SavedEntity[] = []
  /** Scratch memory, by column. */
  private readonly moved: Uint8Array
  private begunTick = -1
  /** By seat. */
  private readonly backups: readonly OpenTicksBackup[]

  constructor(sim: Simulation, predictedTicks: PredictedTicks, pace: CatchUpPace) {
    this.pace = pace
    this.sim = sim
    this.predictedTicks = predictedTicks
    this.seats = Array.from({ length: sim.game.seatRows })
    this.backups = this.seats.map(() => new OpenTicksBackup())
    this.moved = new Uint8Array(Math.max(0, ...sim.game.entities.map(({ columns }) => columns)))
    this.readers = new InputReaders(sim)
    sim.gate = sim.context.gate = this
    sim.world.onEffect = (entity) => this.onEffect(entity as View | undefined)
  }

  begin(): void {
    const { tick } = this.sim.world
    // The sync test runs each tick twice.
    if (tick !== this.begunTick) this.readers.beginTick()
    else
      for (const open of this.seats)
        for (let i = 0; i < (open?.count ?? 0); i++) open?.entities[i]?.row.noteUndoneTick()
    this.begunTick = tick
  }

  end(): void {
    const { seats } = this
    this.endLateTick()
    for (let seat = 1; seat < seats.length; seat++) seats[seat]?.endTick(this.sim.world)
  }

  endLateTick(): void {
    if (this.isWatching) this.watch(false)
  }

  /** Call this before the steps of the present tick, or else of a late tick of `late`. */
  backUp(late?: OpenTicks): void {
    if (late !== undefined) return this.backups[late.seat]?.save(late)
    for (let seat = 1; seat < this.seats.length; seat++) {
      const open = this.seats[seat]
      if (open !== undefined) this.backups[seat]?.save(open)
    }
  }

  /** Call this when a throw has undone those steps. */
  rollBack(late?: OpenTicks): void {
    this.endLateTick()
    this.written.length = 0
    this.begunTick = -1
    for (const open of late === undefined ? this.seats : [late]) if (open) this.backups[open.seat]?.restore(open)
  }

  watchOthers(): void {
    const { stepping } = this
    if (this.running === undefined || this.isWatching) return
    this.watch(true)
    if (stepping?.locked === WATCHED) stepping.locked = UNLOCKED
  }

  /** Lets each write to an entity reach `onEffect`, or ends that. */
  private watch(isOn: boolean): void {
    const { world } = this.sim
    const before = isOn ? UNLOCKED : WATCHED
    this.isWatching = isOn
    world.viewsLocked = isOn ? WATCHED : UNLOCKED
    for (let index = 0; index < world.tables.length; index++) {
      const { views } = world.table(index)
      for (let row = 0; row < views.length; row++) {
        const view = views[row]
        if (view?.locked === before) view.locked = world.viewsLocked
      }
    }
  }

  step(type: CompiledEntity, view: View): void {
    const { sim } = this
    const { owner } = view
    const open = this.seats[owner]
    const waits = this.waits(type, view)
    // The players' table has stepped. The others, such as monsters, are often many, and step faster without the gate.
    if (this.isWatching && open === undefined && view.type !== this.stepping?.type) this.watch(false)
    if (view.locked === WATCHED) view.locked = UNLOCKED
    if (open === undefined || (waits && open.kind === 'final')) this.run(type, view, sim.world.inputView(owner))
    else if (waits) this.stepOpen(open, type, view)
    else if (!open.isBehind || !open.find(view)?.isBehind) this.run(type, view, this.readers.probeFor(type))
    if (this.isWatching && view.locked === UNLOCKED) view.locked = WATCHED
  }

  /** Leaves the seat's ticks from `tick` on to the room's next tick. */
  postpone(open: OpenTicks, tick: number): void {
    if (open.mustClose) open.close()
    open.isBehind = true
    for (let i = 0; i < open.count; i++) {
      const entity = open.entities[i] as SavedEntity
      if (!entity.belongsTo(open.seat)) continue
      entity.isBehind = !this.waits(entity.type, entity.view)
      if (!entity.isBehind) open.prepare(entity, this.presentTick)
      else entity.fromTick = Math.max(entity.fromTick, tick)
    }
  }

  private waits(type: CompiledEntity, view: View): boolean {
    return view.id < FIRST_KEYED_ID || this.readers.has(type)
  }

  private run(type: CompiledEntity, view: View, input: object): void {
    const { world, context } = this.sim
    if (type.step === undefined) return moveEntity(world, type, view, context.dt)
    context.actFor(view.owner, view.id)
    type.step(view, input, context)
  }

  private stepOpen(open: OpenTicks, type: CompiledEntity, view: View): void {
    const { world, inputs } = this.sim
    const entity = open.list(type, view, this.presentTick)
    world.seal()
    open.prepare(entity, this.presentTick)
    if (open.kind === 'postponed') return world.timerReads?.stepMissed(view.id, world.tick)
    // Journals lack the kind of a tick, so standbys and recordings get the result of a guess.
    if (open.kind === 'guessed') inputs.isRepeatable = false
    const onlyMoves = open.kind === 'guessed' && type.motion !== undefined
    const hasRun = !onlyMoves && this.runWatched(open, entity)
    if (onlyMoves) this.guessMovement(open, entity)
    else if (hasRun) this.noteWritten(open)
    else this.undoWritten(entity)
    if (!hasRun) world.timerReads?.stepMissed(view.id, world.tick)
    world.seal()
    if (open.noteStep(entity, world.tick) && !open.isCatchingUp) this.pace.show(entity, world.tick)
  }

  /** If other code can see the guess, the step says how far it moves, because a stun or a closed door may be there. */
  private guessMovement(open: OpenTicks, entity: SavedEntity): void {
    const { world, context } = this.sim
    const { type, view } = entity
    moveEntity(world, type, view, context.dt)
    if (type.step === undefined || !this.pace.isWatched) return
    world.seal()
    entity.row.undoMotion(world, this.moved)
    // An obstacle may have come after the first effect.
    const mayBeBlocked = !this.runWatched(open, entity) && context.hasLooked
    this.undoWritten(mayBeBlocked ? entity : undefined)
    world.seal()
    entity.row.undoStepExcept(this.moved, world)
  }

  /** Returns false if the tick is a guess, and the step was ended at its first effect. */
  private runWatched(open: OpenTicks, { type, view }: SavedEntity): boolean {
    const { world, context } = this.sim
    this.running = open
    this.stepping = view
    this.isGuessEnded = false
    // A step gets other entities only through `ctx.world`, which it may have kept.
    if (context.hasLooked) this.watchOthers()
    try {
      this.run(type, view, world.inputView(open.seat))
    } catch (error) {
      if (!this.isGuessEnded) throw error
    } finally {
      this.running = undefined
    }
    return !this.isGuessEnded
  }

  private noteWritten(open: OpenTicks): void {
    const { world } = this.sim
    const { written } = this
    if (written.length > 0) world.seal()
    for (let other = written.pop(); other !== undefined; other = written.pop()) open.noteStep(other, world.tick)
  }

  /** Takes back what the step has written to `entity`, and to the seat's other entities. */
  private undoWritten(entity: SavedEntity | undefined): void {
    const { world } = this.sim
    const { written } = this
    world.seal()
    entity?.row.undoStep(world)
    for (let other = written.pop(); other !== undefined; other = written.pop()) other.row.undoStep(world)
  }

  /** Called before each effect of a step, and before each write to a `WATCHED` entity. */
  private onEffect(target: View | undefined): void {
    const open = this.running
    if (open !== undefined && target !== undefined && this.addWritten(open, target)) return
    if (open?.kind === 'guessed') {
      this.isGuessEnded = true
      throw GUESS_ENDED
    }
    this.hadEffect = true
    if (open !== undefined) open.mustClose = true
  }

  /** A write to another waiting entity of the same seat goes back with the open ticks. Returns false for any other. */
  private addWritten(open: OpenTicks, target: View): boolean {
    if (target === this.stepping) return true
    const { world } = this.sim
    const type = world.byName[target.type]?.type
    const isOwn = target.alive && target.owner === open.seat
    // An entity that was spawned in this tick has not stepped yet, and a later tick may be the first to show it.
    if (type === undefined || !isOwn || target.row >= world.settledCount(type.index)) return false
    if (!this.waits(type, target)) return false
    const entity = open.list(type, target, this.presentTick)
    if (this.written.includes(entity)) return true
    open.prepare(entity, this.presentTick)
    open.areLinked = true
    this.written.push(entity)
    return true
  }

  inputOf(seat: number): object {
    const { world, context } = this.sim
    if (seat === context.seat) return this.readers.own(context.entityId)
    this.isAskedForInputs = true
    return context.late?.read()?.inputView(seat) ?? this.seats[seat]?.presses.shown ?? world.inputView(seat)
  }

  /** Call this once the seat has its input for a late or the present tick. Other steps see each press once, in order. */
  showPresses(open: OpenTicks): void {
    const { world, inputs } = this.sim
    const { seat } = open
    const { unseen } = open.presses
    if (!open.isCatchingUp && unseen.length === 0) return
    if (this.isAskedForInputs && inputs.hasPress(seat)) unseen.push(copyOf(world.inputView(seat), seat))
    if (open.isCatchingUp) return
    open.presses.shown = unseen.shift()
    inputs.isRepeatable = false
  }
}

/** The copy keeps the presses that the input has now, and always has the current held inputs. */
function copyOf(input: PlayerInputView, seat: number): PlayerInputView {
  const copy: PlayerInputView = Reflect.construct(input.constructor, [input.world, seat])
  copy._pressed = input._pressed.slice()
  return copy
}
