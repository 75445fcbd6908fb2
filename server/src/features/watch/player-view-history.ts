/**
 * Keeps the recent past of a room, and composes from it what one player's screen showed: the entities that its client
 * predicted where it drew them, and all others as its view stamp says, from the snapshots that it was sent.
 */
import {
  COLUMN_FLAGS,
  type CollectionBlockStore,
  type CompiledEntity,
  type CompiledGame,
  copyInts,
  copyRow,
  copyWorld,
  EVENT_INDEX,
  EVENT_KEY,
  EventLog,
  type EventSource,
  emitterOffset,
  FIRST_KEYED_ID,
  FRACTION_ONE,
  findRow,
  HEADER_COUNTS,
  HEADER_SEED,
  type HistoryLifetimes,
  INTERPOLATED,
  interpolate,
  KillCamSmoothing,
  layoutOf,
  lerpRow,
  MAX_EVENTS_PER_TICK,
  MAX_ORIGIN_INTS,
  MAX_WINDOW_TICKS,
  makeKey,
  makePastWorld,
  originKey,
  PREDICTED,
  RELEASED,
  RecordRing,
  releasedTick,
  rowById,
  SEAT_PRESENT,
  type Simulation,
  SNAPSHOT_TICK,
  type SnapshotLayout,
  SnapshotRing,
  STAMP_WIDTH,
  sampleRow,
  surplusOf,
  type Table,
  type Timeline,
  type TypePlan,
  teleportsOf,
  timelineOf,
  type View,
  World,
  worldAtStamp,
} from '@tickmesh/shared/internal'
import type { ClientInterest } from '../../interest/client-interest.ts'
import type { ClientSnapshotRewind } from '../../interest/client-snapshot-rewind.ts'
import type { Interest } from '../../interest/interest.ts'
import { shiftedFlags } from '../../interest/teleport-recount.ts'
import type { Match } from '../../room/match/match.ts'
import { DelayBuffer } from '../spectators/delay-buffer.ts'
import { type EventFrame, KillCamEvents } from './kill-cam-events.ts'

/** A player whose screen is shown, and how far its events have been shown. */
export interface Screen {
  readonly seat: number
  /** Before this tick, the seat may have been another player's. */
  readonly firstTick: number
  /** With interest management: what the player was sent. It stays valid when the player has left. */
  viewer: ClientInterest | undefined
  /** Which events have played. Made in the first frame. */
  events?: KillCamEvents
  /** How far apart the moments are at which it draws its own entities and the others, in 256ths of a tick; -1: unknown. */
  gap: number
  /** From the first frame in which something can slide, until `release`. */
  slides?: KillCamSmoothing | undefined
}

/** What is kept for each seat and tick: the view stamp, 1 if the player has pressed something, and 1 for a direct bot. */
const OLDER = 0
const NEWER = 1
const FRACTION = 2
const PRESSED = 3
const IS_DIRECT_BOT = 4
/** How long before the tick the screen drew predicted entities, if a press has reported that; else -1. */
const FRAME_LAG = 5
const WIDTH = 6
/** An entity that moves by fewer steps of a field in a tick does not show well when it was drawn. */
const MIN_WAY = 8

export class PlayerViewHistory implements EventSource {
  /** The result of `compose`. It has no inputs of players. */
  readonly world: World
  /** How long before the composed tick the screen drew its own entities, and all others. In 256ths of a tick. */
  ownLag = 0
  viewLag = 0
  /** True if the player has pressed something in that tick, or if the screen has an event that it has caused. */
  acts = false
  readonly blocks: CollectionBlockStore | undefined
  readonly #game: CompiledGame
  readonly #layout: SnapshotLayout
  readonly #sim: Simulation
  readonly #past: DelayBuffer
  readonly #lifetimes: HistoryLifetimes
  readonly #stamps: SnapshotRing
  /** For each tick: the length of the origins of its shots, and the origins. */
  readonly #origins: RecordRing
  readonly #interest: Interest | undefined
  readonly #views: ClientSnapshotRewind | undefined
  readonly #seen: World
  /** The view stamp of `#seen`. */
  readonly #seenStamp = new Int32Array(STAMP_WIDTH)
  /** `#seen` before its riders were moved. Made when it is first needed. */
  #played: Int32Array | undefined
  /** The platforms of the riders in `#seen`. */
  readonly #platforms: Int32Array
  readonly #present: World
  /** A screen is drawn from two snapshots. */
  readonly #snapshots: readonly Int32Array[]
  readonly #source = { find: (tick: number) => this.#snapshotOf(tick) }
  readonly #mixed: Int32Array
  /** For each entity type: where the fields are that a screen draws between two ticks. */
  readonly #drawnFields: readonly (readonly number[])[]
  /** The events of the composed frame, as those of tick 0. */
  readonly #events: EventLog
  readonly #unusedSlides: KillCamSmoothing[] = []
  readonly #times = { viewTick: 0.5, presentTick: 0.5 }
  #isLagKnown = false
  /** With interest, the last snapshot that the player was sent up to the composed tick. */
  #newestSent: Int32Array | undefined
  /** The room's own snapshot of that tick. */
  #newestTruth: Int32Array | undefined
  #tick = 0
  readonly #eventFrame: EventFrame = {
    shownTickOf: (emitter, isOwn) => this.#shownTickOf(emitter, isOwn),
    addEvent: (tick, n, isOwn) => this.#addEvent(tick, n, isOwn),
  }
  #turn = 0
  #screen: Screen | undefined

  constructor({ game, sim, history, lifetimes }: Match, ticks: number, interest: Interest | undefined) {
    this.#game = game
    this.#layout = layoutOf(game)
    this.#sim = sim
    this.#past = new DelayBuffer(sim, history, ticks, 'everything')
    this.#lifetimes = lifetimes.over(this.#past)
    this.#events = new EventLog(game, 1)
    this.#stamps = new SnapshotRing(ticks, game.seatRows * WIDTH)
    this.#origins = new RecordRing(ticks)
    this.#interest = interest
    this.#views = interest?.viewsIn(this.#past)
    this.blocks = this.#past.blocks
    this.world = new World(game)
    this.#seen = makePastWorld(game, false, true, this.blocks)
    this.#present = makePastWorld(game, false, true, this.blocks)
    this.#snapshots = [new Int32Array(game.worldInts), new Int32Array(game.worldInts)]
    this.#platforms = new Int32Array(game.worldInts)
    this.#mixed = new Int32Array(game.worldInts)
    this.#drawnFields = game.entities.map(drawnFieldsOf)
  }

  get hasInterest(): boolean {
    return this.#interest !== undefined
  }

  /** The memory of the events. */
  get ints(): Int32Array {
    return this.#events.ints
  }

  /** Adds the tick that has just run. `hasInputs` is false for a tick that an idle period has left out. */
  keep(tick: number, hasInputs: boolean): void {
    const { inputs } = this.#sim
    const row = this.#stamps.slotFor(tick)
    this.#past.keep(tick)
    const length = hasInputs ? Math.min(this.#game.maxPlayers * MAX_ORIGIN_INTS, inputs.origins?.length ?? 0) : 0
    const start = this.#origins.add(tick, 1 + length)
    const origins = this.#origins.intsOf(tick)
    origins[start] = length
    for (let n = 0; n < length; n++) origins[start + 1 + n] = inputs.origins?.[n] ?? 0
    row.fill(-1)
    for (let seat = 1; hasInputs && seat < this.#game.seatRows; seat++) {
      for (let n = 0; n < STAMP_WIDTH; n++) row[seat * WIDTH + n] = inputs.stamps[seat * STAMP_WIDTH + n] ?? -1
      row[seat * WIDTH + PRESSED] = inputs.hasPress(seat) ? 1 : 0
      const lag = inputs.hasPress(seat) ? (inputs.frameLags[seat] ?? -1) : -1
      if (lag >= 0) row[seat * WIDTH + FRAME_LAG] = lag + (inputs.lateTicks[seat] ?? 0) * FRACTION_ONE
    }
    for (let seat = 1; seat < this.#game.seatRows; seat++)
      row[seat * WIDTH + IS_DIRECT_BOT] = inputs.isDirectBot[seat] ?? 0
  }

  /**
   * Composes the screen from which the player made its input for `tick`, and lists the events that are new on it. Returns
   * false if the player had no snapshots then, or if they are no longer kept.
   */
  compose(screen: Screen, tick: number): boolean {
    const truth = tick < screen.firstTick ? undefined : this.#past.find(tick)
    const stamps = this.#stamps.find(tick)
    if (truth === undefined || stamps === undefined) return false
    const at = screen.seat * WIDTH
    this.#screen = screen
    const isDirectBot = stamps[at + IS_DIRECT_BOT] === 1
    this.#seen.lifetimes = isDirectBot ? undefined : this.#lifetimes.of(screen.seat)
    this.#seen.level = this.#sim.world.level
    if (!this.#see(tick, stamps[at + OLDER] ?? -1, stamps[at + NEWER] ?? -1, stamps[at + FRACTION] ?? 0)) {
      let newest = tick
      while (!this.#see(tick, newest, newest, 0)) if (tick - --newest > MAX_WINDOW_TICKS) return false
    }
    this.acts = stamps[at + PRESSED] === 1
    this.#estimateOwnLag(screen, stamps[at + FRAME_LAG] ?? -1)
    this.#times.viewTick = tick - this.viewLag / FRACTION_ONE
    this.#times.presentTick = tick - this.ownLag / FRACTION_ONE
    if (isDirectBot) this.#platforms.fill(0)
    const played = isDirectBot ? this.#seen.ints : this.#carryRiders(tick)
    copyWorld(this.#game, truth, this.#present.ints)
    this.#present.adopt()
    this.#present.level = this.#seen.level
    this.#newestSent = this.#findNewestSent(tick)
    this.#copySeats(truth)
    const maySwitch = this.#interest ? this.#newestSent !== undefined : typeof this.#game.predict === 'function'
    if (this.#game.attachments || this.#sim.world.riders || maySwitch)
      screen.slides ??= (this.#unusedSlides.pop() ?? new KillCamSmoothing(this.world, this.#sim.world)).start(
        screen.seat,
      )
    for (let index = 0; index < this.#layout.types.length; index++)
      this.#mergeTable(this.#layout.types[index] as TypePlan, truth, screen, tick)
    this.world.level = this.#seen.level
    if (screen.slides !== undefined) {
      screen.slides.snapshotTick = this.#seenStamp[OLDER] as number
      screen.slides.pastTick = tick - this.viewLag / FRACTION_ONE
      screen.slides.presentTick = tick - this.ownLag / FRACTION_ONE
      screen.slides.finish(played, this.#drawnPresent(tick) ?? truth, truth)
    }
    this.#listEvents(screen, tick)
    return true
  }

  /** Call this when a screen is no longer shown, so that the next one reuses its memory. */
  release(screen: Screen | undefined): void {
    if (screen?.slides === undefined) return
    this.#unusedSlides.push(screen.slides)
    screen.slides = undefined
  }

  #see(tick: number, older: number, newer: number, fraction: number): boolean {
    if (older < 0 || !worldAtStamp(this.#source, older, newer, fraction, this.#seen)) return false
    const beyond = older === newer ? fraction * FRACTION_ONE : fraction * (newer - older)
    this.viewLag = Math.max(0, (tick - older) * FRACTION_ONE - beyond)
    this.#seenStamp[OLDER] = older
    this.#seenStamp[NEWER] = newer
    this.#seenStamp[FRACTION] = fraction
    return true
  }

  /** Moves riders with their platforms, as the screen did. Returns the world from before, which has their children's offsets. */
  #carryRiders(tick: number): Int32Array {
    const { riders } = this.#sim.world
    if (riders === undefined) return this.#seen.ints
    this.#played ??= new Int32Array(this.#game.worldInts)
    copyWorld(this.#game, this.#seen.ints, this.#played)
    riders.carryAll(this.#seen, this.#seenStamp, tick - this.ownLag / FRACTION_ONE, this.#platforms)
    return this.#played
  }

  /**
   * A screen draws its own entities somewhere within the tick before that of its next input. The view stamp shows how that
   * varies from tick to tick, because the two moments of a display frame keep their distance.
   */
  #estimateOwnLag(screen: Screen, reported: number): void {
    this.#isLagKnown = reported >= 0
    if (this.#isLagKnown) {
      this.ownLag = reported
      this.viewLag = Math.max(this.viewLag, reported)
      screen.gap = this.viewLag - reported
      return
    }
    const min = this.#game.inputDelayTicks * FRACTION_ONE
    const lag = screen.gap < 0 ? min + FRACTION_ONE / 2 : this.viewLag - screen.gap
    this.ownLag = Math.min(this.viewLag, min + FRACTION_ONE, Math.max(min, lag))
    // The stamp of a press may be older, and says nothing about the next ones.
    if (!this.acts) screen.gap = this.viewLag - this.ownLag
  }

  /** Returns a snapshot as the player's client had it. The next call does not overwrite it. */
  #snapshotOf(tick: number): Int32Array | undefined {
    const { seat, firstTick, viewer } = this.#screen as Screen
    const truth = tick < firstTick ? undefined : this.#past.find(tick)
    this.#turn = 1 - this.#turn
    const snapshot = this.#snapshots[this.#turn] as Int32Array
    if (truth === undefined) return undefined
    if (this.#views === undefined) copyWorld(this.#game, truth, snapshot)
    else if (viewer === undefined || !this.#views.fill(viewer.sent, tick, snapshot)) return undefined
    else this.#views.shiftTeleports(viewer.sent, tick, snapshot)
    // The codec sends by owners and teams as they are now. Values from before a change must not slip through.
    for (let index = 0; index < this.#layout.types.length; index++)
      hideSecrets(this.#game, this.#layout.types[index] as TypePlan, snapshot, seat)
    return snapshot
  }

  #copySeats(truth: Int32Array): void {
    const { seatBase, seatRows, teams } = this.#game
    const { ints } = this.world
    const present = seatBase + SEAT_PRESENT * seatRows
    ints[HEADER_SEED] = truth[HEADER_SEED] ?? 0
    for (let seat = 0; seat < seatRows; seat++) {
      ints[present + seat] = truth[present + seat] ?? 0
      if (teams !== undefined) ints[teams.base + seat] = teams.of(truth, seat)
    }
  }

  /** Takes each entity of one type from the present if the client predicted it, or else from its snapshots. */
  #mergeTable({ type, index, ids, owners }: TypePlan, present: Int32Array, screen: Screen, tick: number): void {
    const seen = this.#seen.ints
    const { ints } = this.world
    const seenCount = seen[HEADER_COUNTS + index] ?? 0
    const presentCount = present[HEADER_COUNTS + index] ?? 0
    let surplus = type.grid !== undefined ? 0 : surplusOf(type, this.#seen, this.#present, this.#predicts)
    let to = 0
    for (let old = 0, now = 0; (old < seenCount || now < presentCount) && to < type.max;) {
      const order =
        old === seenCount ? 1 : now === presentCount ? -1 : (seen[ids + old] ?? 0) - (present[ids + now] ?? 0)
      const entity = order >= 0 ? this.#present.table(index).viewAt(now) : this.#seen.table(index).viewAt(old)
      const timeline = type.grid !== undefined ? INTERPOLATED : this.#timelineOf(entity)
      if (timeline === RELEASED) {
        const moment = releasedTick(this.#heldUntil(entity), this.#times)
        if (sampleRow(type, entity.id, this.#past, moment, ints, to)) {
          this.#shiftTeleports(type, entity.id, to)
          screen.slides?.note(index, to)
          to++
        }
      } else if (order >= 0 && timeline === PREDICTED) {
        copyRow(type, present, now, ints, to)
        type.timers?.advanceRow(ints, to, tick, -this.ownLag / FRACTION_ONE)
        const id = present[ids + now] ?? 0
        this.#placeAsDrawn(type, id, tick, to)
        if (present[owners + now] === screen.seat && id < FIRST_KEYED_ID) this.#placeAsShot(type, id, tick, to, screen)
        this.#shiftTeleports(type, id, to)
        screen.slides?.note(index, to)
        to++
      } else if (order <= 0 && timeline === INTERPOLATED && (order === 0 || surplus-- <= 0)) {
        copyRow(type, seen, old, ints, to)
        type.timers?.advanceRow(ints, to, this.#seen.tick, 0)
        screen.slides?.note(index, to, this.#platforms[type.base + old])
        to++
      }
      if (order >= 0) now++
      if (order <= 0) old++
    }
    ints[HEADER_COUNTS + index] = to
  }

  #timelineOf(entity: View): Timeline {
    const { seat } = this.#screen as Screen
    if (!this.#showsPresentOf(entity)) return entity.owner === seat ? PREDICTED : INTERPOLATED
    return timelineOf(entity, seat, this.#present, this.#heldUntil(entity), this.#times)
  }

  /** With interest, the present of an entity may be a secret. That of an unowned one in the player's view is not. */
  #showsPresentOf(entity: View): boolean {
    if (this.#interest === undefined) return true
    if (this.#newestSent === undefined || entity.owner !== 0) return false
    const { type } = this.#seen.byName[entity.type] as Table
    const truth = this.#newestTruth as Int32Array
    if (rowById(type, this.#newestSent, entity.id) < 0) return false
    return teleportsOf(type, truth, rowById(type, truth, entity.id)) === teleportsOf(type, entity.ints, entity.row)
  }

  /** The row `to` has come from the room's own snapshots. Gives it the player's count of teleports, as the others have. */
  #shiftTeleports(type: CompiledEntity, id: number, to: number): void {
    const sent = this.#newestSent
    const row = sent === undefined ? -1 : rowById(type, sent, id)
    if (sent === undefined || row < 0) return
    const truth = this.#newestTruth as Int32Array
    const shift = teleportsOf(type, truth, rowById(type, truth, id)) - teleportsOf(type, sent, row)
    const at = type.base + COLUMN_FLAGS * type.rows + to
    this.world.ints[at] = shiftedFlags(this.world.ints[at] as number, shift)
  }

  #findNewestSent(tick: number): Int32Array | undefined {
    const { predict, ticksPerSnapshot } = this.#game
    if (this.#interest === undefined || predict === 'own') return undefined
    let sent: Int32Array | undefined
    for (let at = tick; sent === undefined && at >= tick - ticksPerSnapshot; at--) {
      sent = this.#snapshotOf(at)
      this.#newestTruth = this.#past.find(at)
    }
    return sent
  }

  readonly #predicts = (entity: View): boolean => this.#timelineOf(entity) === PREDICTED

  #heldUntil({ id }: View): number {
    return this.#sim.world.releases?.heldUntil(id, (this.#screen as Screen).seat) ?? -1
  }

  /** The world at the moment of the screen's predicted entities. Only attachments need it. */
  #drawnPresent(tick: number): Int32Array | undefined {
    const newer = tick - Math.floor(this.ownLag / FRACTION_ONE)
    const after = this.#past.find(newer)
    const before = this.#past.find(newer - 1)
    if (this.#game.attachments === undefined || after === undefined || before === undefined) return undefined
    interpolate(this.#game, after, before, this.ownLag % FRACTION_ONE, this.#present)
    return this.#present.ints
  }

  /** Moves the entity in the row `to` back to where the screen drew it. */
  #placeAsDrawn(type: CompiledEntity, id: number, tick: number, to: number): void {
    const wholeTicks = Math.floor(this.ownLag / FRACTION_ONE)
    const after = this.#past.find(tick - wholeTicks)
    const before = this.#past.find(tick - wholeTicks - 1)
    if (after === undefined || before === undefined) return
    const { ints } = this.world
    const rowAfter = findRow(type, after, after[HEADER_COUNTS + type.index] ?? 0, id)
    const rowBefore = findRow(type, before, before[HEADER_COUNTS + type.index] ?? 0, id)
    if (rowAfter < 0 || rowBefore < 0 || teleportsOf(type, after, rowAfter) !== teleportsOf(type, ints, to)) return
    lerpRow(type, after, rowAfter, before, rowBefore, this.ownLag % FRACTION_ONE, this.#mixed, 0)
    const offsets = this.#drawnFields[type.index] as readonly number[]
    for (let n = 0; n < offsets.length; n++) ints[(offsets[n] ?? 0) + to] = this.#mixed[offsets[n] ?? 0] ?? 0
  }

  /**
   * If the entity in the row `to` has shot in this tick, its client has said where it drew it. That also corrects the estimate
   * for the ticks that follow, so that the camera does not jerk with each shot.
   */
  #placeAsShot(type: CompiledEntity, id: number, tick: number, to: number, screen: Screen): void {
    const start = this.#origins.find(tick)
    const origins = start < 0 ? undefined : this.#origins.intsOf(tick)
    const before = this.#past.find(tick - 1)
    const after = this.#past.find(tick)
    if (origins === undefined || origins[start] === 0 || before === undefined || after === undefined) return
    const { ints } = this.world
    const key = originKey(type, ints, to)
    const rowBefore = findRow(type, before, before[HEADER_COUNTS + type.index] ?? 0, id)
    const rowAfter = findRow(type, after, after[HEADER_COUNTS + type.index] ?? 0, id)
    const maxLag = (this.#game.inputDelayTicks + 2) * FRACTION_ONE
    let longest = MIN_WAY
    for (let at = start + 1; at < start + (origins[start] ?? 0); at += 2) {
      const drawn = type.fields[(origins[at] ?? 0) - key]
      if (drawn === undefined || !this.#drawnFields[type.index]?.includes(drawn.offset)) continue
      const raw = origins[at + 1] ?? 0
      ints[drawn.offset + to] = raw
      const end = after[drawn.offset + rowAfter] ?? 0
      const way = rowBefore < 0 || drawn.field.kind === 'float32' ? 0 : end - (before[drawn.offset + rowBefore] ?? 0)
      if (this.#isLagKnown || Math.abs(way) < longest) continue
      const lag = Math.round(((end - raw) * FRACTION_ONE) / way)
      if (lag < 0 || lag > Math.min(maxLag, this.viewLag)) continue
      longest = Math.abs(way)
      this.ownLag = lag
      screen.gap = this.viewLag - lag
    }
  }

  #listEvents(screen: Screen, tick: number): void {
    const isAllPresent = this.#game.predict === 'all' && this.#interest === undefined
    const otherTo = isAllPresent ? tick : tick - Math.ceil(this.viewLag / FRACTION_ONE)
    this.#events.begin(0)
    this.#tick = tick
    screen.events ??= new KillCamEvents(this.#game, this.#past.events, screen.seat)
    screen.events.list(this.#eventFrame, screen.firstTick, otherTo, tick)
  }

  /** Returns false if the frame is full. */
  #addEvent(tick: number, n: number, isOwn: boolean): boolean {
    const { seat, firstTick } = this.#screen as Screen
    const from = this.#past.events
    const to = this.#events
    const count = to.count(0)
    if (count === MAX_EVENTS_PER_TICK) return false
    if (this.#interest === undefined) {
      const at = to.add(0, 0, 0)
      copyInts(from.ints, from.at(tick, n), to.ints, at, from.stride)
      // In the tick of the join, the seat may have been another player's.
    } else if (tick > firstTick) this.#interest.audiences.copyHeard(seat, from, tick, n, n + 1, to, 0)
    if (to.count(0) === count) return true
    // The server has timed the event, so the watcher needs no emitter.
    const at = to.at(0, count)
    to.ints[at + emitterOffset(this.#game.events[to.ints[at + EVENT_INDEX] ?? 0] as CompiledGame['events'][number])] = 0
    // A true key counts its seat's presses. The watcher needs to know only which events are the watched player's.
    to.ints[at + EVENT_KEY] = isOwn ? makeKey(seat, false, SNAPSHOT_TICK, 0) : 0
    this.acts ||= isOwn
    return true
  }

  /** The tick up to which `#mergeTable` shows an entity's life, or -1 for the tick of playback. */
  #shownTickOf(emitter: number, isOwn: boolean): number {
    const entity = this.#present.find(emitter) ?? this.#seen.find(emitter)
    if (entity === undefined) return isOwn ? this.#tick : -1
    const timeline = this.#timelineOf(entity)
    if (timeline === INTERPOLATED) return -1
    return timeline === PREDICTED ? this.#tick : Math.floor(releasedTick(this.#heldUntil(entity), this.#times)) + 1
  }

  /** The codec asks for one tick only, which stands for the whole packet. */
  count(): number {
    return this.#events.count(0)
  }

  at(_tick: number, n: number): number {
    return this.#events.at(0, n)
  }
}

/**
 * Of an entity with a hitbox, only the place is drawn between two ticks. Its other fields are those after the tick, because
 * a client turns its camera at once, and the tick has shot with that aim. A character has the parent that goes with its place.
 */
function drawnFieldsOf({ fields, hitbox, grounded }: CompiledEntity): number[] {
  const place = hitbox && [hitbox.x, hitbox.y, hitbox.dimensions === 3 ? hitbox.z : '']
  const isCharacter = grounded !== undefined
  return fields
    .filter(({ field }) => field.visibility === 'public')
    .filter(({ name, field }) => ('parent' in field ? isCharacter : field.smooth && (place?.includes(name) ?? true)))
    .map(({ offset }) => offset)
}

/** Gives the fields that the player in `seat` does not get their initial values. */
function hideSecrets({ teams }: CompiledGame, plan: TypePlan, snapshot: Int32Array, seat: number): void {
  const { ownerFields, owners, teamFrom, index } = plan
  const count = ownerFields.length === 0 ? 0 : (snapshot[HEADER_COUNTS + index] ?? 0)
  for (let row = 0; row < count; row++) {
    const owner = snapshot[owners + row] ?? 0
    const hidden = owner === seat ? 0 : teams?.together(snapshot, seat, owner) ? teamFrom : ownerFields.length
    for (let n = 0; n < hidden; n++) snapshot[(ownerFields[n]?.offset ?? 0) + row] = ownerFields[n]?.initial ?? 0
  }
}
