/**
 * Repeats, for lag compensation and kill cams, what a screen adds to a player's place on its parent: it draws a jump
 * relative to the parent that it started from, and slides from one parent to the next.
 */
import { COLUMN_ID, COLUMN_OWNER } from '../game/compiled-game.ts'
import { exp } from '../math/exponential.ts'
import { teleportsOf } from '../world/entity-rows.ts'
import type { World } from '../world/world.ts'
import { columnOf, type HierarchySchema, type HierarchyType, parentIdOf, refOf, rowIn } from './hierarchy-schema.ts'
import { PARENT, type ParentHistory, SINCE, SPAN, TELEPORTS, TURNS } from './parent-history.ts'
import { PoseDelta } from './pose.ts'
import { MAX_SLIDE_MS, SLIDE_MS } from './rider-render-poses.ts'

export class RewoundRiderOffsets {
  /** The entity's own moment, with its fraction. Set it before `add`. */
  tick = 0.5
  readonly #schema: HierarchySchema
  readonly #poseDelta = new PoseDelta()
  /** x, y and z, and the weight of the next parent that is added. */
  readonly #shift = new Float64Array(4)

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
    const id = columnOf(kind, COLUMN_ID, out, row)
    const spans = columnOf(kind, COLUMN_OWNER, out, row) === 0 ? undefined : history.of(id)
    const ownRow = spans === undefined ? -1 : rowIn(kind, own, id)
    if (spans === undefined || ownRow < 0) return false
    const { ints, end } = spans
    const shift = this.#shift.fill(0)
    const parent = parentIdOf(kind, out, row)
    const teleports = teleportsOf(kind.type, out, row)
    let moved = 0
    let left = 1
    for (let at = spans.indexAt(Math.floor(this.tick)); left > 0 && at < end; at += SPAN) {
      if (ints[at + TELEPORTS] !== teleports) break
      const ageMs = ((this.tick - (ints[at + SINCE] as number)) * 1000) / shown.game.tickRate
      const older = ageMs > MAX_SLIDE_MS ? 0 : exp(-ageMs / SLIDE_MS)
      shift[3] = left - older
      left = older
      const other = ints[at + PARENT] as number
      if (other === parent) continue
      moved += shift[3]
      this.#addParent(kind, own, ownRow, elsewhere?.(other) ?? shown.ints, other, ints[at + TURNS] === 1)
    }
    if (moved === 0) return false
    shift[3] = -moved
    this.#addParent(kind, own, ownRow, elsewhere?.(parent) ?? shown.ints, parent, refOf(kind, out, row)?.turns === true)
    return kind.pose.translate(out, row, shift)
  }

  #addParent(kind: HierarchyType, own: Int32Array, row: number, shown: Int32Array, id: number, turns: boolean): void {
    const parent = this.#schema.readMove(id, turns, own, shown, this.#poseDelta)
    if (parent !== undefined && !this.#poseDelta.isTeleport)
      kind.pose.addShift(parent.pose, own, row, this.#poseDelta, this.#shift)
  }
}
