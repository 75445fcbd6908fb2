/**
 * Computes what is added to a player's place on its parent: a jump is relative to the parent that it started from, and one
 * parent fades into the next. Screens, lag compensation and kill cams all use this, so they agree.
 */
import { COLUMN_ID, COLUMN_OWNER } from '../game/compiled-game.ts'
import { teleportsOf } from '../world/entity-rows.ts'
import type { World } from '../world/world.ts'
import { columnOf, type HierarchySchema, type HierarchyType, parentIdOf, refOf, rowIn } from './hierarchy-schema.ts'
import { IN_AIR, PARENT, type ParentHistory, SINCE, SPAN, TELEPORTS, TURNS } from './parent-history.ts'
import { PoseDelta } from './pose.ts'

/** A fade has a constant speed. It is as slow as can still end within an ordinary jump. */
export const FADE_MS = 350
/** A character that stands must not float or sink, so its height takes only this long, or one snapshot interval. */
const LANDING_MS = 50

export class MovingPlatformOffsets {
  /** The entity's own moment, with its fraction. Set it before `add`. */
  tick = 0.5
  /**
   * The tick of any snapshot of the client, if the history has every tick; else -1. A client learns of a new parent with
   * its next snapshot, and not all clients get the same ticks.
   */
  snapshotTick = -1
  /** The result of `measure`: x, y and z. */
  readonly shift = new Float64Array(3)
  /** A hash of the spans and parents behind `shift`. While it stays the same, `shift` is continuous. */
  key = 0
  readonly #schema: HierarchySchema
  readonly #poseDelta = new PoseDelta()
  /** How far one parent shifts the entity. */
  readonly #byParent = new Float64Array(3)
  /** Each has a horizontal and a vertical share: how far a span has faded in, and the weight of the next parent. */
  readonly #progress = new Float64Array(2)
  readonly #weights = new Float64Array(2)

  constructor(schema: HierarchySchema) {
    this.#schema = schema
  }

  /**
   * Shifts the entity in `row` of `out`, which is already on its parent if it has one. `own` is the world at its own
   * moment, and `shown` has the parents as drawn, unless `elsewhere` returns another world. Returns true if it has moved.
   */
  add(
    history: ParentHistory,
    kind: HierarchyType,
    out: Int32Array,
    row: number,
    own: Int32Array,
    shown: World,
    elsewhere?: (parent: number) => Int32Array | undefined,
  ): boolean {
    const parent = parentIdOf(kind, out, row)
    const support = supportOf(parent, refOf(kind, out, row)?.turns === true)
    return (
      this.measure(history, kind, out, row, support, own, shown, elsewhere) && kind.pose.translate(out, row, this.shift)
    )
  }

  /** Like `add`, for an entity that is placed on `support`, but only sets `shift`. Returns false if nothing fades. */
  measure(
    history: ParentHistory | undefined,
    kind: HierarchyType,
    out: Int32Array,
    row: number,
    support: number,
    own: Int32Array,
    shown: World,
    elsewhere?: (parent: number) => Int32Array | undefined,
  ): boolean {
    this.shift.fill(0)
    this.key = 0
    const id = columnOf(kind, COLUMN_ID, out, row)
    const spans = columnOf(kind, COLUMN_OWNER, out, row) === 0 ? undefined : history?.of(id)
    const ownRow = spans === undefined ? -1 : rowIn(kind, own, id)
    if (history === undefined || spans === undefined || ownRow < 0) return false
    const { ints, end } = spans
    const progress = this.#progress.fill(0)
    const weights = this.#weights
    const teleports = teleportsOf(kind.type, out, row)
    let fades = false
    for (let at = spans.indexAt(Math.floor(this.tick) + history.interval); at < end; at += SPAN) {
      if (ints[at + TELEPORTS] !== teleports) continue
      weights.set(progress)
      if (at + SPAN === end || ints[at + SPAN + TELEPORTS] !== teleports) progress.fill(1)
      else this.#fadeIn(ints, at, history.interval, kind, shown)
      for (let n = 0; n < 2; n++) weights[n] = (progress[n] as number) - (weights[n] as number)
      this.#hash(ints[at + SINCE] as number)
      const other = ints[at + PARENT] as number
      const parent = Math.abs(support)
      if (other !== parent && (weights[0] !== 0 || weights[1] !== 0)) {
        fades = true
        this.#addParent(
          kind,
          own,
          ownRow,
          elsewhere?.(other) ?? shown.ints,
          supportOf(other, ints[at + TURNS] === 1),
          1,
        )
        this.#addParent(kind, own, ownRow, elsewhere?.(parent) ?? shown.ints, support, -1)
      }
      if (progress[0] === 1 && progress[1] === 1) break
    }
    return fades
  }

  /** Raises `progress` to that of the span at `at`. */
  #fadeIn(spans: Int32Array, at: number, interval: number, kind: HierarchyType, { game }: World): void {
    const progress = this.#progress
    const tickMs = 1000 / game.tickRate
    let since = spans[at + SINCE] as number
    if (this.snapshotTick >= 0) since += (((this.snapshotTick - since) % interval) + interval) % interval
    const ageMs = Math.max(0, this.tick - since + interval) * tickMs
    const stands = kind.grounded !== undefined && spans[at + IN_AIR] === 0
    const verticalMs = stands ? Math.max(LANDING_MS, interval * tickMs) : FADE_MS
    progress[0] = Math.min(1, ageMs / FADE_MS)
    progress[1] = Math.max(progress[1] as number, Math.min(1, ageMs / verticalMs))
  }

  #addParent(
    kind: HierarchyType,
    own: Int32Array,
    row: number,
    shown: Int32Array,
    support: number,
    sign: 1 | -1,
  ): void {
    const parent = this.#schema.readMove(Math.abs(support), support < 0, own, shown, this.#poseDelta)
    if (parent === undefined || this.#poseDelta.isTeleport) return
    this.#hash(sign * support)
    kind.pose.readShift(parent.pose, own, row, this.#poseDelta, this.#byParent)
    for (let axis = 0; axis < 3; axis++) {
      const weight = sign * (this.#weights[axis === kind.pose.upAxis ? 1 : 0] as number)
      this.shift[axis] = (this.shift[axis] as number) + weight * (this.#byParent[axis] as number)
    }
  }

  #hash(value: number): void {
    this.key = (Math.imul(this.key, 8191) + value) & 0x3fffffff
  }
}

/** A support is the parent's id, negated if the child turns with it. */
export const supportOf = (parent: number, turns: boolean): number => (turns ? 0 - parent : parent)
