/**
 * Selects the events that each client gets. It gets the events of its own player, and those whose emitter it sees. An event
 * without an emitter goes to those who see an entity that it names. If it names none, it goes to those who see its position,
 * and without a position to all. If the game has a `hears` rule, that rule has the last word.
 *
 * The server decides this once per client and event. Later messages that repeat the event follow the same decision.
 */
import {
  type CompiledGame,
  EMITTER,
  EVENT_FIELDS,
  EVENT_INDEX,
  EVENT_KEY,
  type EventLog,
  type EventSource,
  emitterOf,
  fieldOrAxis,
  findRow,
  HEADER_COUNTS,
  MAX_EVENTS_PER_TICK,
  MAX_WINDOW_TICKS,
  readEvent,
  type SnapshotSource,
  seatOfKey,
  teleportsOf,
} from '@tickmesh/shared/internal'
import { hasBit } from './bit-set.ts'
import type { ClientInterest } from './client-interest.ts'
import type { CompiledInterest, InterestTable } from './compiled-interest.ts'
import type { VisibleSetFinder } from './visible-set-finder.ts'

/**
 * For how many ticks at least the server remembers which client gets which event. Snapshot messages can repeat the events of the
 * last `MAX_WINDOW_TICKS` ticks.
 */
const KEPT_TICKS = 2 * MAX_WINDOW_TICKS
/** A message has room for this many events, until one needs more. */
const FIRST_EVENTS = MAX_EVENTS_PER_TICK

/** What a client knows of an entity. NOWHERE: the entity has no place that could be in or out of view. */
const SEEN = 0
const HIDDEN = 1
const NOWHERE = 2
type Sight = typeof SEEN | typeof HIDDEN | typeof NOWHERE

export type MissCause = 'hidden entity' | 'only a position'

interface EventPlace {
  /** Indices of the event's fields that refer to an entity. */
  readonly refs: Int32Array
  /** True if the event has a field that is named like an x coordinate, even if the game has no `grid` to measure it. */
  readonly isLocated: boolean
  /** Index of the field with the x coordinate. -1: the event has no position. */
  readonly x: number
  /** Index of the field with the y coordinate. -1: the event has no position. */
  readonly y: number
  /** The event's x coordinate is the stored value times this. 0: it is a `float32`. */
  readonly stepX: number
  readonly stepY: number
}

function placesOf(game: CompiledGame, setup: CompiledInterest): EventPlace[] {
  const grounds = [setup.ground, ...setup.grounds.values()]
  const namesOfX = ['x', setup.ground?.x, ...game.entities.map((type) => fieldOrAxis(type, 'x')?.name)]
  return game.events.map(({ fields }) => {
    const numberNamed = (name: string | undefined) =>
      fields.findIndex((each) => each.name === name && each.field.names.length === 0)
    const stepOf = (at: number) => {
      const field = fields[at]?.field
      return field === undefined || field.kind === 'float32' ? 0 : field.step
    }
    const ground = grounds.find((names) => numberNamed(names?.x) >= 0 && numberNamed(names?.y) >= 0)
    const [x, y] = [numberNamed(ground?.x), numberNamed(ground?.y)]
    const refs = fields.flatMap(({ name, field }, at) => (field.kind === 'entityRef' && name !== EMITTER ? [at] : []))
    return {
      refs: Int32Array.from(refs),
      isLocated: x >= 0 || namesOfX.some((name) => numberNamed(name) >= 0),
      x,
      y,
      stepX: stepOf(x),
      stepY: stepOf(y),
    }
  })
}

export class EventFilter implements EventSource {
  /** The log's memory, as of the last `show`. */
  ints: Int32Array
  /** For how many ticks `ClientInterest.events` must have room. */
  readonly keptTicks: number
  /** Set only in development. Gets the name of an event that a player does not get, although it may affect them. */
  onMissed: ((event: string, cause: MissCause) => void) | undefined = undefined
  /** The same memory as `ints`, to read `float32` fields. */
  private floats: Float32Array
  private readonly setup: CompiledInterest
  private readonly log: EventLog
  private readonly history: SnapshotSource
  private readonly finder: VisibleSetFinder
  private readonly places: readonly EventPlace[]
  /** For each event in the current snapshot message: its index in `ints`. */
  private starts = new Int32Array(FIRST_EVENTS)
  /** For each of those events: 1 if its emitter is hidden from the client. */
  private anonymous = new Uint8Array(FIRST_EVENTS)
  private readonly before = new Int32Array(MAX_WINDOW_TICKS + 2)
  /** As given to the last `show` or `startAt`. */
  private current: Int32Array = new Int32Array(0)
  private told: Int32Array = new Int32Array(0)
  private firstTick = 0
  private lastTick = -1

  constructor(
    setup: CompiledInterest,
    log: EventLog,
    history: SnapshotSource,
    finder: VisibleSetFinder,
    watchedTicks: number,
  ) {
    this.keptTicks = Math.max(KEPT_TICKS, watchedTicks)
    this.setup = setup
    this.log = log
    this.ints = log.ints
    this.floats = new Float32Array(log.ints.buffer)
    this.history = history
    this.finder = finder
    this.places = placesOf(setup.game, setup)
  }

  count(tick: number): number {
    if (tick < this.firstTick || tick > this.lastTick) return 0
    const at = tick - this.firstTick
    return (this.before[at + 1] ?? 0) - (this.before[at] ?? 0)
  }

  at(tick: number, n: number): number {
    return this.starts[(this.before[tick - this.firstTick] ?? 0) + n] ?? 0
  }

  hidesEmitter(tick: number, n: number): boolean {
    return this.anonymous[(this.before[tick - this.firstTick] ?? 0) + n] === 1
  }

  get total(): number {
    return this.lastTick < this.firstTick ? 0 : (this.before[this.lastTick - this.firstTick + 1] ?? 0)
  }

  startOf(n: number): number {
    return this.starts[n] ?? 0
  }

  /**
   * Call this instead of `show` before a full snapshot, which contains no events. `wasHeard` then tells which earlier events
   * the client may get beside it. A new client gets none.
   */
  startAt(viewer: ClientInterest, tick: number, current: Int32Array, told: Int32Array): void {
    this.current = current
    this.told = told
    if (viewer.heardTo < 0) this.skipTo(viewer, tick)
    this.decideTo(viewer, tick, current)
    this.firstTick = 0
    this.lastTick = -1
  }

  /**
   * Selects the events for the client's next message, from tick `from + 1` to tick `to`. `told` has one bit for each
   * entity: 1 if the client sees the entity after this message.
   */
  show(viewer: ClientInterest, from: number, to: number, current: Int32Array, told: Int32Array): void {
    const { log, before } = this
    this.current = current
    this.told = told
    this.decideTo(viewer, to, current)
    this.firstTick = from + 1
    this.lastTick = to
    let kept = 0
    before[0] = 0
    for (let tick = from + 1; tick <= to; tick++) {
      const count = log.count(tick)
      if (kept + count > this.starts.length) this.grow()
      for (let n = 0; n < count; n++) {
        if (!viewer.events.has(tick, n)) continue
        this.anonymous[kept] = this.isAnonymous(log.at(tick, n)) ? 1 : 0
        this.starts[kept++] = log.at(tick, n)
      }
      before[tick - from] = kept
    }
  }

  /** True if the emitter of the event at `at` exists, but the client of the last `show` or `startAt` lacks it. */
  isAnonymous(at: number): boolean {
    const { current, told } = this
    const emitter = emitterOf(this.setup.game, this.log.ints, at)
    const place = emitter === 0 ? -1 : this.placeOf(emitter, current)
    return place >= 0 && !hasBit(told, place)
  }

  private decideTo(viewer: ClientInterest, to: number, current: Int32Array): void {
    const { log } = this
    if (this.ints !== log.ints) {
      this.ints = log.ints
      this.floats = new Float32Array(log.ints.buffer)
    }
    if (viewer.heardTo < to - MAX_WINDOW_TICKS) this.skipTo(viewer, to - MAX_WINDOW_TICKS)
    for (let tick = viewer.heardTo + 1; tick <= to; tick++) this.decide(viewer, tick, to, current)
    viewer.heardTo = to
  }

  /** Makes room for the events of one more tick. */
  private grow(): void {
    const { starts, anonymous } = this
    this.starts = new Int32Array(2 * starts.length)
    this.starts.set(starts)
    this.anonymous = new Uint8Array(2 * starts.length)
    this.anonymous.set(anonymous)
  }

  /** Returns whether the client has got the `n`th event of a tick. */
  wasHeard({ heardTo, events }: ClientInterest, tick: number, n: number): boolean {
    return tick <= heardTo && tick > heardTo - this.keptTicks && events.has(tick, n)
  }

  /** The client gets none of the events up to `to` that it has not got yet. */
  private skipTo(viewer: ClientInterest, to: number): void {
    for (let tick = Math.max(viewer.heardTo, to - this.keptTicks) + 1; tick <= to; tick++) viewer.events.clear(tick)
    viewer.heardTo = to
  }

  private decide(viewer: ClientInterest, tick: number, now: number, current: Int32Array): void {
    const { log } = this
    const count = log.count(tick)
    viewer.events.clear(tick)
    for (let n = 0; n < count; n++) {
      const at = log.at(tick, n)
      const isSeen = this.isFor(viewer, at, tick, now, current)
      if (this.setup.rule.hears === undefined ? isSeen : this.ask(viewer, at, isSeen)) viewer.events.add(tick, n)
    }
  }

  private isFor(viewer: ClientInterest, at: number, tick: number, now: number, current: Int32Array): boolean {
    const { ints, setup } = this
    const place = this.places[ints[at + EVENT_INDEX] ?? 0]
    if (place === undefined) return false
    const seat = seatOfKey(ints[at + EVENT_KEY] ?? 0)
    if (seat === viewer.seat) return true
    const emitter = emitterOf(setup.game, ints, at)
    const sight = emitter === 0 ? NOWHERE : this.sightOf(viewer, emitter, tick, now, current)
    if (sight === SEEN) return true
    if (sight === HIDDEN) return this.withhold(viewer, place, at, current)
    // The emitter was never in the world for long enough to be seen, so its owner stands in for it.
    if (seat !== 0) return (viewer.since[seat] ?? -1) >= 0 && tick >= (viewer.since[seat] ?? 0)
    let namesHidden = false
    for (let n = 0; n < place.refs.length; n++) {
      const id = ints[at + EVENT_FIELDS + (place.refs[n] ?? 0)] ?? 0
      const named = id === 0 ? NOWHERE : this.sightOf(viewer, id, tick, now, current)
      if (named === SEEN) return true
      if (named === HIDDEN) namesHidden = true
    }
    if (namesHidden) return this.withhold(viewer, place, at, current)
    // An entity that stands beyond `radius` may still be hidden, so `leaveRadius` does not count.
    const isNear = place.x >= 0 ? this.isWithin(setup.radius, place, at) : place.refs.length === 0
    if (setup.rule.visible === undefined || !place.isLocated) return isNear
    // `visible` judges only entities. The position may be that of a cloaked one, in the fog, or on another floor.
    if (isNear || place.x < 0) this.onMissed?.(this.nameAt(at), 'only a position')
    return false
  }

  private nameAt(at: number): string {
    return this.setup.game.events[this.ints[at + EVENT_INDEX] ?? 0]?.name ?? ''
  }

  /** In development, reports an event that names the player's own entity, or that only distance hides but is close by. */
  private withhold({ seat }: ClientInterest, place: EventPlace, at: number, current: Int32Array): false {
    const { ints, setup, onMissed } = this
    if (onMissed === undefined) return false
    let isAffected = setup.rule.visible === undefined && place.x >= 0 && this.isWithin(setup.radius / 2, place, at)
    for (let n = 0; n < place.refs.length; n++) {
      const named = this.placeOf(ints[at + EVENT_FIELDS + (place.refs[n] ?? 0)] ?? 0, current)
      isAffected ||= named >= 0 && this.ownerAt(named, current) === seat
    }
    if (isAffected) onMissed(this.nameAt(at), 'hidden entity')
    return false
  }

  private isWithin(radius: number, place: EventPlace, at: number): boolean {
    const { ints } = this
    const { target: point, squared } = this.finder.centres
    const x = at + EVENT_FIELDS + place.x
    const y = at + EVENT_FIELDS + place.y
    point[0] = place.stepX === 0 ? (this.floats[x] ?? 0) : (ints[x] ?? 0) * place.stepX
    point[1] = place.stepY === 0 ? (this.floats[y] ?? 0) : (ints[y] ?? 0) * place.stepY
    this.finder.centres.measurePoint()
    return (squared[0] ?? 0) <= radius * radius
  }

  /** Returns whether the client saw this entity in `tick`. One that is hidden from it now counts as hidden then, too. */
  private sightOf(viewer: ClientInterest, id: number, tick: number, now: number, current: Int32Array): Sight {
    const at = this.placeOf(id, current)
    if (at < 0) return this.sightOfEnded(viewer, id, tick)
    if (!hasBit(this.finder.seen, at)) return this.isPlaceless(at, current) ? NOWHERE : HIDDEN
    return tick === now || this.wasInView(viewer, id) || this.cameIntoView(at, id, tick, now, current) ? SEEN : HIDDEN
  }

  /**
   * The server looks only once a snapshot. What brings an entity into view, such as a shot from an ambush, may thus be a few
   * ticks old. Older events stay hidden, and so do those from before a teleport.
   */
  private cameIntoView(at: number, id: number, tick: number, now: number, current: Int32Array): boolean {
    const memory = now - tick < this.setup.game.ticksPerSnapshot ? this.history.find(tick) : undefined
    if (memory === undefined) return false
    const then = this.placeOf(id, memory)
    const { plan, first } = this.tableAt(at)
    return then < 0 || teleportsOf(plan.type, memory, then - first) === teleportsOf(plan.type, current, at - first)
  }

  private sightOfEnded(viewer: ClientInterest, id: number, tick: number): Sight {
    if (this.wasInView(viewer, id)) return SEEN
    return this.unseenIn(viewer, id, tick) ?? this.unseenIn(viewer, id, tick - 1) ?? NOWHERE
  }

  /** For an ended entity that was not in the client's view. Returns undefined if the snapshot of `tick` lacks it. */
  private unseenIn({ seat, sent }: ClientInterest, id: number, tick: number): Sight | undefined {
    const memory = this.history.find(tick)
    const at = memory === undefined ? -1 : this.placeOf(id, memory)
    if (memory === undefined || at < 0) return undefined
    if (this.tableAt(at).always || this.ownerAt(at, memory) === seat) return SEEN
    if (this.isPlaceless(at, memory)) return NOWHERE
    if (this.setup.rule.visible !== undefined) return HIDDEN
    const newest = this.history.find(sent.newest)
    return newest === undefined || this.placeOf(id, newest) >= 0 ? HIDDEN : NOWHERE
  }

  /** True for an entity of the room that has no position, such as a referee. It is out of every view, but not hiding. */
  private isPlaceless(at: number, memory: Int32Array): boolean {
    return this.tableAt(at).isPlaceless && this.ownerAt(at, memory) === 0
  }

  private ownerAt(at: number, memory: Int32Array): number {
    const { plan, first } = this.tableAt(at)
    return memory[plan.owners + at - first] ?? 0
  }

  private tableAt(at: number): InterestTable {
    return this.setup.tables[this.setup.typeOf[at] ?? 0] as InterestTable
  }

  /** True if the entity was in view in the client's newest snapshot, even if it has waited for the byte budget. */
  private wasInView({ sent }: ClientInterest, id: number): boolean {
    const memory = this.history.find(sent.newest)
    const at = memory === undefined ? -1 : this.placeOf(id, memory)
    return sent.findNewest(at) >= 0
  }

  private placeOf(id: number, memory: Int32Array): number {
    const { tables } = this.setup
    for (let index = 0; index < tables.length; index++) {
      const table = tables[index]
      if (table === undefined) continue
      const row = findRow(table.plan.type, memory, memory[HEADER_COUNTS + index] ?? 0, id)
      if (row >= 0) return table.first + row
    }
    return -1
  }

  /** Asks the game's own `hears` rule. This allocates an object for each event. */
  private ask(viewer: ClientInterest, at: number, isSeen: boolean): boolean {
    const { rule, game } = this.setup
    const { name, values } = readEvent(game, this.ints, at)
    return rule.hears?.(this.finder.rulesRoom, viewer.forRules, name, values, isSeen) === true
  }
}
