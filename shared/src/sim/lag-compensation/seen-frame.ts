/**
 * The display frame from which a player made this tick's input. Both rewinds first rebuild its playback. This class then
 * moves each entity to the time that `timelineOf` gives it.
 */
import { COLUMN_ID, COLUMN_OWNER, type CompiledEntity, HEADER_COUNTS } from '../../game/compiled-game.ts'
import { clearRows, copyRow, findRow } from '../../world/entity-rows.ts'
import { FRACTION_ONE, lerpRow } from '../../world/interpolation.ts'
import type { View, World } from '../../world/world.ts'
import { type NearLagCompensator, nearPredictionOf } from '../near-prediction.ts'
import { STAMP_WIDTH, type TickInputs } from '../tick-inputs.ts'
import {
  INTERPOLATED,
  isReturning,
  PREDICTED,
  RELEASED,
  releasedTick,
  rowById,
  sampleRow,
  type Timeline,
  timelineOf,
} from '../timeline.ts'
import { pastOlder } from './blend-report.ts'
import { DrawnPresent } from './drawn-present.ts'
import { makePastWorld, type SeatViews, type SnapshotSource } from './rewound-world.ts'
import type { ShotOrigin } from './shot-origin.ts'

export class SeenFrame {
  /** 0 if all seats with the same times see the same. */
  seat = -1
  readonly stamp = new Int32Array(STAMP_WIDTH).fill(-1)
  /** What the frame adds to its stamp, for `PlaybackBlender`. */
  blends: ShotOrigin | undefined
  views: SeatViews | undefined
  lifetimes: World['lifetimes']
  viewTick = 0.5
  presentTick = 0.5
  readonly present: DrawnPresent
  /** Has the result of each tick, which on a client is predicted. */
  readonly ticks: SnapshotSource
  /** False once the tick for which the frame was opened is over. */
  isCurrent = false
  /** True if the seat may draw an entity that it has released. */
  hasReleased = false
  readonly #live: World
  readonly #inputs: TickInputs
  readonly #snapshots: SnapshotSource
  readonly #usualLag: number
  /** True if a seat predicts just what it owns. */
  readonly #isByOwner: boolean
  #tick = 0
  #lag = 0
  #near: NearLagCompensator | undefined
  /** The stamp's two snapshots and their ticks, to ask the rule about an entity that is gone in the present. */
  readonly #played: World[] = []
  readonly #playedTicks = new Int32Array(2).fill(-1)
  /** The entities that playback does not have yet. */
  #added: Int32Array | undefined

  constructor(live: World, inputs: TickInputs, snapshots: SnapshotSource, ticks = snapshots) {
    const { inputDelayTicks, predict, attachments } = live.game
    this.#live = live
    this.#inputs = inputs
    this.#snapshots = snapshots
    this.ticks = ticks
    this.#usualLag = (1 + inputDelayTicks) * FRACTION_ONE
    this.#isByOwner = (predict === 'own' || predict === 'near') && !attachments
    this.present = new DrawnPresent(this.#makeWorld(), ticks)
  }

  #makeWorld(): World {
    return makePastWorld(this.#live.game, false, true, this.#live.blocks)
  }

  /** Call this when a tick begins, because the stored ticks may have changed. */
  forget(): void {
    this.isCurrent = false
    this.#playedTicks[0] = this.#playedTicks[1] = -1
  }

  /** The snapshots of the frame's playback. The next call overwrites the result. */
  get source(): SnapshotSource {
    return this.#sourceOf(this.seat, this.views)
  }

  #sourceOf(seat: number, views: SeatViews | undefined): SnapshotSource {
    return views?.of(seat) ?? (this.#live.game.predict === 'all' ? this.ticks : this.#snapshots)
  }

  /**
   * Selects the frame of a seat. It is `missing` if the input has no view stamp, or if its snapshots are no longer stored.
   * `queries` learns of a change while the last frame is still selected.
   */
  open(owner: number, given: SeatViews | undefined, queries?: { leaveView(): void }): 'missing' | 'same' | 'new' {
    const { game, tick } = this.#live
    const { stamp } = this
    const { stamps } = this.#inputs
    const lag = this.#lagOf(owner)
    // With 'all', a frame has no playback, so the tick of its present stands in for it.
    const isAll = game.predict === 'all' && owner !== 0 && !game.former?.rewindsToStamp
    const older = isAll ? tick - Math.max(1, lag >> 8) : (stamps[owner * STAMP_WIDTH] ?? -1)
    const newer = isAll ? older : (stamps[owner * STAMP_WIDTH + 1] ?? -1)
    const fraction = isAll ? 0 : (stamps[owner * STAMP_WIDTH + 2] ?? 0)
    const views = isAll ? undefined : given
    const seat = isAll && !game.attachments ? 0 : owner
    if (lag !== this.#usualLag && game.predict !== 'own') this.#inputs.isRepeatable = false
    if (older < 0) return 'missing'
    const blends = this.#inputs.blends[owner]
    if (blends) this.#inputs.isRepeatable = false
    const hasSameStamp = stamp[0] === older && stamp[1] === newer && stamp[2] === fraction && this.blends === blends
    const lifetimes = this.#snapshots.lifetimes ?? this.#inputs.lifetimesOf(owner)
    if (this.isCurrent && this.seat === seat && this.lifetimes === lifetimes && this.#lag === lag && hasSameStamp)
      return 'same'
    queries?.leaveView()
    const source = this.#sourceOf(seat, views)
    const playback = source.find(older) && source.find(newer)
    if (playback === undefined) return 'missing'
    this.seat = seat
    this.blends = blends
    this.views = views
    this.lifetimes = lifetimes
    this.#tick = tick
    this.#lag = lag
    stamp[0] = older
    stamp[1] = newer
    stamp[2] = fraction
    this.viewTick = this.presentTick = tick - lag / FRACTION_ONE
    if (!isAll) this.viewTick = older + pastOlder(older, newer, fraction) / FRACTION_ONE
    this.#openPresent(playback)
    this.isCurrent = true
    return 'new'
  }

  /** Without a press, the frame counts as showing the last tick that the client had predicted. */
  #lagOf(seat: number): number {
    const inputs = this.#inputs
    const reported = inputs.frameLags[seat] ?? -1
    const lateTicks = inputs.hasPress(seat) ? (inputs.lateTicks[seat] ?? 0) : 0
    return (reported < 0 ? this.#usualLag : reported) + lateTicks * FRACTION_ONE
  }

  #openPresent(playback: Int32Array): void {
    const { present } = this
    const { game, level, releases } = this.#live
    if (!this.isCurrent) present.lag = -1
    present.moveTo(this.#tick, this.#lag, playback)
    present.world.level = level
    this.hasReleased = isReturning(releases?.newestOf(this.seat) ?? -1, this)
    if (this.hasReleased) this.#inputs.isRepeatable = false
    for (let index = 0; game.predict !== 'own' && index < game.entities.length; index++)
      present.fill(game.entities[index] as CompiledEntity)
  }

  /** Moves near bodies and the riders of a mesh's platforms. `seen` has the playback. */
  moveBodies(seen: World): void {
    const live = this.#live
    live.game.attachments?.keepPlayback(seen)
    this.#near ??= nearPredictionOf(live.game)?.hitsFor(live.game)
    this.#near?.show(seen, this, live, this.#inputs)
    live.riders?.rewind(seen, this, this.#inputs)
  }

  /** Moves the entities of a table from playback to their timelines. Call `adopt` afterwards. */
  retimeTable(type: CompiledEntity, { ints }: World): void {
    const before = ints[HEADER_COUNTS + type.index] as number
    if (!this.mayRetime(type, ints, before)) return
    const count = this.#addNew(type, ints, this.retimeRows(type, ints, before))
    clearRows(type, ints, count, before)
    ints[HEADER_COUNTS + type.index] = count
  }

  /** False if the frame has interpolated these rows, and has predicted no other entity of their type. */
  mayRetime(type: CompiledEntity, ints: Int32Array, count: number): boolean {
    const { present } = this
    const { former, physics } = this.#live.game
    if (former?.rewindsToStamp || (this.#near && physics?.bodies[type.index])) return false
    const mayPredict = type.grid
      ? type.grid.predict
      : !this.#isByOwner || this.hasReleased || this.hasOwned(type, present) || hasOwner(type, ints, count)
    if (!mayPredict) return false
    if (this.#lag !== this.#usualLag) this.#inputs.isRepeatable = false
    present.fill(type)
    return true
  }

  protected hasOwned(type: CompiledEntity, { before, after }: DrawnPresent): boolean {
    return hasOwner(type, after) || (before !== after && hasOwner(type, before))
  }

  /** Replaces the rows that are not interpolated, or removes them if their entity is gone. Returns how many are left. */
  retimeRows(type: CompiledEntity, ints: Int32Array, count: number): number {
    let to = 0
    for (let row = 0; row < count; row++) {
      const id = ints[type.base + COLUMN_ID * type.rows + row] as number
      const timeline = this.timelineOf(type, id, ints[type.base + COLUMN_OWNER * type.rows + row])
      if (timeline === INTERPOLATED && to < row) copyRow(type, ints, row, ints, to)
      if (timeline === INTERPOLATED || this.#sample(type, id, timeline, ints, to)) to++
    }
    return to
  }

  /** `lastOwner` is the entity's owner in playback. */
  timelineOf(type: CompiledEntity, id: number, lastOwner = 0): Timeline {
    const row = this.present.world.table(type.index).rowOf(id)
    if (row >= 0) return this.timelineAt(type, row)
    if (type.grid) return INTERPOLATED
    const entity =
      this.#isByOwner && !this.hasReleased ? undefined : (this.#find(type, id, 0) ?? this.#find(type, id, 1))
    if (entity) return this.#ask(entity)
    return lastOwner === this.seat ? PREDICTED : INTERPOLATED
  }

  /** Returns the timeline of a row of the present. */
  timelineAt(type: CompiledEntity, row: number): Timeline {
    const { world } = this.present
    if (type.grid) return PREDICTED
    const isOthers = this.#isByOwner && world.ints[type.base + COLUMN_OWNER * type.rows + row] !== this.seat
    return isOthers && !this.hasReleased ? INTERPOLATED : this.#ask(world.table(type.index).viewAt(row))
  }

  #ask(entity: View): Timeline {
    return timelineOf(entity, this.seat, this.present.world, this.#heldUntil(entity.id), this)
  }

  #heldUntil(id: number): number {
    return this.hasReleased ? (this.#live.releases?.heldUntil(id, this.seat) ?? -1) : -1
  }

  #find(type: CompiledEntity, id: number, which: 0 | 1): View | undefined {
    const tick = this.stamp[which] as number
    const snapshot = this.#snapshots.find(tick)
    if (!snapshot) return undefined
    this.#played[which] ??= this.#makeWorld()
    const world = this.#played[which]
    if (this.#playedTicks[which] !== tick) world.load(snapshot)
    this.#playedTicks[which] = tick
    return world.table(type.index).get(id)
  }

  #sample(type: CompiledEntity, id: number, timeline: Timeline, out: Int32Array, to: number): boolean {
    const { ints } = this.present.world
    const row = rowById(type, ints, id)
    const tick = releasedTick(this.#heldUntil(id), this)
    if (timeline === RELEASED && tick < this.presentTick) {
      if (!sampleRow(type, id, this.ticks, Math.min(tick, this.#tick - 1 - 1 / FRACTION_ONE), out, to)) return false
      const share = (tick - this.#tick + 1) / (this.presentTick - this.#tick + 1)
      if (tick > this.#tick - 1 && row >= 0)
        lerpRow(type, out, to, ints, row, Math.round(share * FRACTION_ONE), out, to)
      return true
    }
    if (row >= 0) copyRow(type, ints, row, out, to)
    return row >= 0
  }

  /** Sorts in the entities that are too young for playback. Returns the new count. */
  #addNew(type: CompiledEntity, ints: Int32Array, count: number): number {
    const present = this.present.world.ints
    const ids = type.base + COLUMN_ID * type.rows
    this.#added ??= new Int32Array(ints.length)
    const added = this.#added
    let news = 0
    for (let row = 0; row < (present[HEADER_COUNTS + type.index] as number); row++) {
      const id = present[ids + row] as number
      const timeline = findRow(type, ints, count, id) < 0 ? this.timelineAt(type, row) : INTERPOLATED
      if (
        timeline !== INTERPOLATED &&
        !this.#isHidden(type, id, present[type.base + COLUMN_OWNER * type.rows + row]) &&
        this.#sample(type, id, timeline, added, news)
      )
        news++
    }
    let kept = count
    // A full table makes room as `surplusOf` says.
    for (let row = 0; row < count && count + news > type.max; row++) {
      if (kept + news > type.max && rowById(type, present, ints[ids + row] as number) < 0) kept--
      else copyRow(type, ints, row, ints, row - count + kept)
    }
    const total = kept + news
    for (let to = total - 1; news > 0; to--) {
      if (kept > 0 && (ints[ids + kept - 1] as number) > (added[ids + news - 1] as number))
        copyRow(type, ints, --kept, ints, to)
      else copyRow(type, added, --news, ints, to)
    }
    return total
  }

  /** True if interest hides this entity of the present from the seat's shots. */
  #isHidden(type: CompiledEntity, id: number, owner: number | undefined): boolean {
    const { views } = this
    if (!views || views.hidden?.has(type) || owner === this.seat) return false
    const newer = this.stamp[1] as number
    let sent: Int32Array | undefined
    for (let tick = this.#live.tick - 1; !sent && tick >= newer; tick--) sent = this.source.find(tick)
    return !sent || rowById(type, sent, id) < 0
  }
}

/** True if a player owns one of the first `count` rows. */
export function hasOwner(
  type: CompiledEntity,
  ints: Int32Array,
  count = ints[HEADER_COUNTS + type.index] ?? 0,
): boolean {
  for (let row = 0; row < count; row++) if (ints[type.base + COLUMN_OWNER * type.rows + row] !== 0) return true
  return false
}
