/**
 * Remembers which parents the players' entities had. A character that jumps off a parent keeps it here until it lands or
 * passes the parent's `platformRadius`, because screens go on drawing it relative to that parent. Clients and the server
 * each keep a history.
 */
import { COLUMN_ID, COLUMN_OWNER, type CompiledGame, HEADER_COUNTS } from '../game/compiled-game.ts'
import { teleportsOf } from '../world/entity-rows.ts'
import { columnOf, type HierarchySchema, type HierarchyType, refOf, rowIn } from './hierarchy-schema.ts'
import { POSE_LENGTH, readField } from './pose.ts'

/** A character that is in the air for longer has left its parent. */
const MAX_JUMP_SECONDS = 2
/** Older spans of an entity are forgotten. Before the oldest, it is drawn by its `parentRef` alone. */
const MAX_SPANS = 32
/** The first tick of an entity's first span. */
const LONG_AGO = -0x3fffffff

/** The integers of a span: the ticks from `SINCE` on, up to the next span. */
export const SINCE = 0
export const PARENT = 1
export const TURNS = 2
export const TELEPORTS = 3
export const IN_AIR = 4
export const SPAN = 5

/** The poses of an entity and of its parent, and then the parent's radius. */
const RADIUS = 2 * POSE_LENGTH
const measured = /* @__PURE__ */ new Float64Array(RADIUS + 1)

class ParentTickRanges {
  /** The newest span comes first. */
  readonly ints = new Int32Array(MAX_SPANS * SPAN)
  end = 0
  notedTick = 0

  /** The index of the span that has `tick`; `end` if none has. */
  indexAt(tick: number): number {
    let at = 0
    while (at < this.end && (this.ints[at + SINCE] as number) > tick) at += SPAN
    return at
  }
}

export class ParentHistory {
  /** By the index of an entity type: 1 if it has had a parent among its entities. */
  readonly parentTypes: Uint8Array
  /** The ticks between two notes. A span has really begun up to this long before `SINCE`. */
  readonly interval: number
  readonly #schema: HierarchySchema
  readonly #kinds: readonly HierarchyType[]
  readonly #maxJumpTicks: number
  readonly #spans = new Map<number, ParentTickRanges>()
  readonly #unused: ParentTickRanges[] = []
  #tick = 0

  constructor(schema: HierarchySchema, kinds: readonly HierarchyType[], game: CompiledGame, interval: number) {
    this.interval = interval
    this.#kinds = kinds
    this.#schema = schema
    this.#maxJumpTicks = MAX_JUMP_SECONDS * game.tickRate
    this.parentTypes = new Uint8Array(schema.kinds.length)
  }

  of(id: number): ParentTickRanges | undefined {
    return this.#spans.get(id)
  }

  /** Adds the world after `tick`. It replaces what was noted for that tick and later ones. */
  note(ints: Int32Array, tick: number): void {
    this.#tick = tick
    for (let n = 0; n < this.#kinds.length; n++) {
      const kind = this.#kinds[n] as HierarchyType
      for (let row = 0; row < (ints[HEADER_COUNTS + kind.type.index] ?? 0); row++)
        if (columnOf(kind, COLUMN_OWNER, ints, row) !== 0) this.#noteRow(kind, ints, row)
    }
    if (this.#spans.size > 2 * this.#schema.maxChildren) this.#spans.forEach(this.#forgetIfGone)
  }

  readonly #forgetIfGone = (spans: ParentTickRanges, id: number): void => {
    if (spans.notedTick === this.#tick) return
    spans.end = 0
    this.#spans.delete(id)
    this.#unused.push(spans)
  }

  #noteRow(kind: HierarchyType, world: Int32Array, row: number): void {
    const spans = this.#spansBefore(columnOf(kind, COLUMN_ID, world, row))
    const { ints } = spans
    const ref = refOf(kind, world, row)
    const teleports = teleportsOf(kind.type, world, row)
    const continues = spans.end > 0 && ints[TELEPORTS] === teleports
    const isInAir = ref === undefined && kind.grounded !== undefined && world[kind.grounded + row] === 0
    const inAir = isInAir ? 1 : 0
    let parent = ref === undefined ? 0 : (world[ref.offset + row] as number)
    if (continues && isInAir && this.#keepsParent(ints, world)) parent = ints[PARENT] as number
    const parentKind = this.#schema.kindOf(world, parent)
    if (isInAir && parentKind && hasLeft(kind, row, parentKind, rowIn(parentKind, world, parent), world)) parent = 0
    if (continues && ints[PARENT] === parent && ints[IN_AIR] === inAir) return
    ints.copyWithin(SPAN, 0)
    ints[SINCE] = spans.end === 0 ? LONG_AGO : this.#tick
    ints[PARENT] = parent
    ints[TELEPORTS] = teleports
    ints[IN_AIR] = inAir
    if (ref !== undefined) ints[TURNS] = ref.turns ? 1 : 0
    spans.end = Math.min(ints.length, spans.end + SPAN)
    if (parentKind !== undefined) this.parentTypes[parentKind.type.index] = 1
  }

  /** A character that another has thrown must not follow the thrower's moves. */
  #keepsParent(newest: Int32Array, world: Int32Array): boolean {
    if ((newest[IN_AIR] === 1 ? this.#tick - (newest[SINCE] as number) : 0) >= this.#maxJumpTicks) return false
    const parent = this.#schema.kindOf(world, newest[PARENT] as number)
    return parent !== undefined && parent.grounded === undefined
  }

  #spansBefore(id: number): ParentTickRanges {
    let spans = this.#spans.get(id)
    if (spans === undefined) {
      spans = this.#unused.pop() ?? new ParentTickRanges()
      this.#spans.set(id, spans)
    }
    const replaced = spans.indexAt(this.#tick - 1)
    if (replaced > 0) spans.ints.copyWithin(0, replaced)
    spans.end -= replaced
    spans.notedTick = this.#tick
    return spans
  }
}

/** True if the entity is beyond the parent's `platformRadius`, so that its jump is no longer relative to the parent. */
function hasLeft(
  kind: HierarchyType,
  row: number,
  parent: HierarchyType,
  parentRow: number,
  world: Int32Array,
): boolean {
  const { platformRadius } = parent.type
  if (platformRadius === undefined) return false
  kind.pose.read(world, row, false, measured)
  parent.pose.read(world, parentRow, false, measured, POSE_LENGTH)
  let squares = 0
  for (let axis = 0; axis < 3; axis++) {
    const gap = (measured[axis] as number) - (measured[POSE_LENGTH + axis] as number)
    if (axis !== kind.pose.upAxis) squares += gap * gap
  }
  if (typeof platformRadius === 'number') measured[RADIUS] = platformRadius
  else readField(parent.radiusField, world, parentRow, measured, RADIUS)
  return Math.sqrt(squares) > (measured[RADIUS] as number)
}

/** A screen sees each tick of what it predicts, but only the snapshots of the rest. */
export interface ParentHistories {
  readonly present: ParentHistory
  readonly past: ParentHistory
}
