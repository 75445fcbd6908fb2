/** Puts the children of a display frame on their parents. */

import { COLUMN_ID, type CompiledEntity, type CompiledField, HEADER_COUNTS } from '../game/compiled-game.ts'
import { fieldOrAxis } from '../game/position.ts'
import type { NearDrawing, NearFrame } from '../sim/near-prediction.ts'
import { teleportsOf } from '../world/entity-rows.ts'
import type { World } from '../world/world.ts'
import type { HierarchyPredictionPolicy } from './hierarchy-prediction-policy.ts'
import {
  columnOf,
  type HierarchyType,
  type ParentRefField,
  parentIdOf,
  parentIn,
  refOf,
  rowIn,
} from './hierarchy-schema.ts'
import { FADE_MS, MovingPlatformOffsets, supportOf } from './moving-platform-offsets.ts'
import { PARENT, type ParentHistories, type ParentHistory, SINCE, SPAN, TURNS } from './parent-history.ts'
import { PlatformRiderPoses, type Ride } from './platform-rider-poses.ts'
import { PoseDelta } from './pose.ts'
import type { AttachmentDisplay } from './render-frame-api.ts'
import type { WorldHierarchy } from './world-hierarchy.ts'

/** The timelines. A child is `CAUGHT` if it is not predicted, but has its parent only in the prediction so far. */
const PAST = 0
const PRESENT = 1
const CAUGHT = 2

export class ChildRenderPoses implements NearDrawing, Ride {
  /** The ride of the entity that is being drawn, its index, and the world that has its place on the parent. */
  support = 0
  timeline = PAST
  snaps = false
  readonly fade = { isActive: false, key: 0, shift: new Float64Array(3), shiftBefore: new Float64Array(3) }
  #at = 0
  #source: Int32Array
  readonly #policy: HierarchyPredictionPolicy
  readonly #display: AttachmentDisplay
  readonly #near: NearDrawing | undefined
  readonly #riders: PlatformRiderPoses
  readonly #histories: ParentHistories
  readonly #fades: MovingPlatformOffsets
  /** The moments of `PAST` and `PRESENT`, in this frame and the last. */
  readonly #ticks = new Float64Array(2)
  readonly #lastTicks = new Float64Array(2)
  readonly #poseDelta = new PoseDelta()
  readonly #uncorrected: Int32Array
  /** By an entity's index: 1 once this frame has come to it. */
  readonly #isDrawn: Uint8Array

  constructor(policy: HierarchyPredictionPolicy, display: AttachmentDisplay, near: NearDrawing | undefined) {
    const { screen, prediction, smoothing } = display
    this.#policy = policy
    this.#display = display
    this.#near = near
    this.#poseDelta.keepsSign = true
    this.#riders = new PlatformRiderPoses(display)
    this.#histories = policy.keepHistories(prediction.worlds)
    this.#fades = new MovingPlatformOffsets(policy.schema)
    this.#source = screen.past.ints
    this.#uncorrected = new Int32Array(screen.drawn.length)
    this.#isDrawn = new Uint8Array(policy.schema.total)
    smoothing.onRiders = (before, after, confirmed) => {
      for (const kind of policy.schema.attachable) this.#smooth(kind, before, after, confirmed)
    }
  }

  draw(world: World, frame: NearFrame, after: Int32Array): void {
    const { snapshots, playback, prediction } = this.#display
    const older = snapshots.find(playback.stamp.older)
    if (older !== undefined) this.#histories.past.note(older, playback.stamp.older)
    const newer = snapshots.find(playback.stamp.newer)
    if (newer !== undefined) this.#histories.past.note(newer, playback.stamp.newer)
    this.#lastTicks.set(this.#ticks)
    this.#ticks[PAST] = playback.viewTick
    this.#ticks[PRESENT] = frame.drawnTick
    this.#histories.present.note(prediction.present, prediction.tick)
    this.#histories.present.note(after, prediction.tick + 1)
    this.#near?.draw(world, frame, after)
    this.#riders.begin()
    this.#isDrawn.fill(0)
    const links = this.#policy.linksOf(world)
    const count = links.listAttachable(true)
    for (let n = 0; n < count; n++) this.#drawEntity(links, links.attachable[n] as number, after)
  }

  tickOfBody(id: number): number | undefined {
    return this.#near?.tickOfBody?.(id)
  }

  #drawEntity(links: WorldHierarchy, at: number, after: Int32Array): void {
    const { world, past, present } = this.#display.screen
    const kind = this.#policy.schema.kindAt(at)
    if (this.#isDrawn[at] === 1 || kind.refs.length === 0) return
    this.#isDrawn[at] = 1
    const id = links.idAt(at)
    const parentAt = links.parents[at] as number
    const last = this.#riders.lastRide(id)
    if (parentAt < 0 && last === undefined && links.ownerAt(at) === 0) return
    const lastParent = world.find(Math.abs(last?.support ?? 0))
    if (lastParent !== undefined) this.#drawEntity(links, links.indexOf(lastParent), after)
    if (parentAt >= 0) this.#drawEntity(links, parentAt, after)
    const view = present.table(kind.type.index).get(id)
    const isAhead = view !== undefined && this.#display.prediction.predicts(view, present)
    const history = isAhead ? this.#histories.present : this.#histories.past
    this.#drawFadingParents(links, history, id, isAhead ? PRESENT : PAST, after)
    this.#at = at
    this.#source = isAhead ? present.ints : past.ints
    this.timeline = isAhead ? PRESENT : PAST
    this.support = 0
    this.snaps = false
    if (parentAt >= 0) this.#rideParent(links, kind, after)
    else if (links.ownerAt(at) !== 0) this.#rideFormerParent(history, id)
    this.#measureFade(this.timeline === CAUGHT ? undefined : history, kind, at - kind.first)
    this.#riders.draw(kind, at - kind.first, this)
  }

  #drawFadingParents(
    links: WorldHierarchy,
    history: ParentHistory | undefined,
    id: number,
    timeline: number,
    after: Int32Array,
  ) {
    const { world } = this.#display.screen
    const spans = history?.of(id)
    const oldest = (this.#ticks[timeline] as number) - (FADE_MS * world.game.tickRate) / 1000
    for (let at = 0; spans !== undefined && at < spans.end; at += SPAN) {
      const parent = world.find(spans.ints[at + PARENT] as number)
      if (parent !== undefined) this.#drawEntity(links, links.indexOf(parent), after)
      if ((spans.ints[at + SINCE] as number) < oldest) return
    }
  }

  #measureFade(history: ParentHistory | undefined, kind: HierarchyType, row: number): void {
    const { world } = this.#display.screen
    const { fade, support } = this
    const fades = this.#fades
    const timeline = this.timeline === PAST ? PAST : PRESENT
    fades.tick = this.#lastTicks[timeline] as number
    fades.measure(history, kind, world.ints, row, support, this.#source, world)
    fade.shiftBefore.set(fades.shift)
    fades.tick = this.#ticks[timeline] as number
    fade.isActive = fades.measure(history, kind, world.ints, row, support, this.#source, world)
    fade.shift.set(fades.shift)
    fade.key = fades.key
  }

  #rideParent(links: WorldHierarchy, kind: HierarchyType, after: Int32Array): void {
    const { screen, prediction } = this.#display
    const { ints } = screen.world
    const at = this.#at
    const id = links.idAt(at)
    const ref = refOf(kind, ints, at - kind.first) as ParentRefField
    const parent = parentIdOf(kind, ints, at - kind.first)
    this.snaps = this.#policy.snaps(links, at)
    this.support = supportOf(parent, ref.turns)
    if (this.timeline === PAST && this.#takeSource(screen.past.ints, kind, id, parent)) return
    // In the tick of a grab, the present still has the child on its way to the parent.
    const isNew = this.snaps && parentIn(kind, prediction.present, id) !== parentIn(kind, after, id)
    if (
      this.#takeSource(isNew ? after : screen.present.ints, kind, id, parent) ||
      this.#takeSource(prediction.present, kind, id, parent)
    ) {
      if (this.timeline === PAST) this.timeline = CAUGHT
      return
    }
    // A body at its own moment can still name a parent that it has left both in playback and in the present.
    ints[ref.offset + at - kind.first] = 0
    this.support = 0
  }

  #takeSource(source: Int32Array, kind: HierarchyType, id: number, parent: number): boolean {
    const isThere = parentIn(kind, source, id) === parent && this.#policy.schema.kindOf(source, parent) !== undefined
    if (isThere) this.#source = source
    return isThere
  }

  #rideFormerParent(history: ParentHistory | undefined, id: number): void {
    const { world, leaving } = this.#display.screen
    const spans = history?.of(id)
    if (spans === undefined || leaving?.entities.has(id)) return
    const at = this.timeline === PAST ? spans.indexAt(this.#display.playback.stamp.older) : 0
    const parent = spans.ints[at + PARENT] ?? 0
    if (
      this.#policy.schema.readMove(parent, false, this.#source, world.ints, this.#poseDelta) &&
      !this.#poseDelta.isTeleport
    )
      this.support = supportOf(parent, spans.ints[at + TURNS] === 1)
  }

  placeOn(support: number, asBefore: boolean): boolean {
    const { world, drawn } = this.#display.screen
    const kind = this.#policy.schema.kindAt(this.#at)
    return this.#follow(kind, this.#at - kind.first, support, asBefore ? drawn : this.#source, world.ints, world.ints)
  }

  /** Writes the entity in `row` of `to` to `out`, with the place on its support that it has in `from`. */
  #follow(
    kind: HierarchyType,
    row: number,
    support: number,
    from: Int32Array,
    to: Int32Array,
    out: Int32Array,
  ): boolean {
    const fromRow = rowIn(kind, from, columnOf(kind, COLUMN_ID, to, row))
    const parent = this.#policy.schema.readMove(Math.abs(support), support < 0, from, to, this.#poseDelta)
    if (fromRow < 0 || parent === undefined) return false
    if (this.#poseDelta.isTeleport && parentIdOf(kind, to, row) !== Math.abs(support)) return false
    for (let n = 0; n < kind.sliding.length; n++) {
      const { offset } = kind.sliding[n] as CompiledField
      out[offset + row] = from[offset + fromRow] as number
    }
    kind.pose.follow(parent.pose, from, fromRow, this.#poseDelta, out, row)
    return true
  }

  /** Smooths what a correction has changed in the riders' places on their parents. The parents smooth the rest. */
  #smooth(kind: HierarchyType, before: Int32Array, after: Int32Array, confirmed: Int32Array): void {
    const { type } = kind
    for (let row = 0; row < (after[HEADER_COUNTS + type.index] ?? 0); row++) {
      const id = columnOf(kind, COLUMN_ID, after, row)
      const last = this.#riders.lastRide(id)
      if (last === undefined || last.timeline === PAST) continue
      // The last frame has shown a grab of the next tick, which may put the child anywhere.
      if (last.snaps && parentIn(kind, before, id) !== Math.abs(last.support)) continue
      const known = rowIn(kind, confirmed, id)
      if (known >= 0 && teleportsOf(type, confirmed, known) !== teleportsOf(type, after, row)) continue
      if (this.#follow(kind, row, last.support, before, after, this.#uncorrected))
        this.#riders.slide(kind, id, this.#uncorrected, after, row)
    }
  }

  /** For an event without a recorded emitter. One with a position belongs to the nearest entity. */
  shownTickOf(cause: number, values: Readonly<Record<string, unknown>>): number {
    if (this.#near !== undefined) return this.#near.shownTickOf(cause, values)
    const { ground } = this.#policy
    const { world, present, leaving } = this.#display.screen
    const { seat } = this.#display.prediction
    if (this.#policy.predict === 'all') return Number.POSITIVE_INFINITY
    let tick = -1
    let min = Number.POSITIVE_INFINITY
    const namesOf = (type: CompiledEntity) => ['x', ground].map((axis) => fieldOrAxis(type, axis)?.name ?? '')
    // An event has its position in `x` and `y`, or in the same fields as an entity type.
    const [x = 0, y] =
      [['x', ground], ...world.game.entities.map(namesOf)]
        .map((names) => names.map((name) => values[name]))
        .find((point) => point.every((value) => typeof value === 'number')) ?? []
    for (const table of world.tables) {
      const [nameX = '', nameY = ''] = namesOf(table.type)
      for (const entity of table.type.grid === undefined ? table : []) {
        if (entity.owner === seat) continue
        const gap = y === undefined ? 0 : (Reflect.get(entity, nameX) - x) ** 2 + (Reflect.get(entity, nameY) - y) ** 2
        if (!(gap <= min)) continue
        const shown = this.#policy.isAhead(entity, seat, present)
          ? Infinity
          : (leaving?.entities.get(entity.id)?.moment ?? -1)
        tick = gap < min ? shown : Math.max(tick, shown)
        min = gap
      }
    }
    return tick
  }
}
