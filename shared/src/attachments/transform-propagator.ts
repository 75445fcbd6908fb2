/**
 * Moves the children of one world with their parents. It notes where both are, lets game code run, and then moves each
 * child as far as its parent has moved. A child that this code has moved itself stays where it was put.
 *
 * Each tick begins with new notes, so nothing older changes its result.
 */
import type { Propagator } from '../game/attachments.ts'
import { COLUMN_FLAGS, TELEPORT_MASK, TELEPORT_UNIT } from '../game/compiled-game.ts'
import { teleportsOf } from '../world/entity-rows.ts'
import type { World } from '../world/world.ts'
import { type HierarchySchema, type HierarchyType, parentIdOf, refOf } from './hierarchy-schema.ts'
import type { ParentHistories } from './parent-history.ts'
import { POSE_LENGTH, PoseDelta } from './pose.ts'
import type { WorldHierarchy } from './world-hierarchy.ts'

/** The integers of a note. Rows change when a world settles, so it has types and ids. */
const CHILD_TYPE = 0
const CHILD_ID = 1
const CHILD_TELEPORTS = 2
const PARENT_TYPE = 3
const PARENT_ID = 4
const PARENT_TELEPORTS = 5
const TURNS = 6
const PLACE = 7
const NOTE_LENGTH = 10

export class TransformPropagator implements Propagator {
  readonly #schema: HierarchySchema
  readonly #world: World
  readonly #links: WorldHierarchy
  readonly #notes: Int32Array
  readonly #poses: Float64Array
  #count = 0
  #loads = -1
  /** The children at the start of the tick, their depths, and 1 at the index of each. */
  readonly #order: Int32Array
  readonly #depths: Int32Array
  readonly #waits: Uint8Array
  readonly poseDelta = new PoseDelta()
  readonly #histories: ParentHistories | undefined

  /** The carrier fills the server's `histories`. A client's display fills its own. */
  constructor(schema: HierarchySchema, world: World, links: WorldHierarchy, histories: ParentHistories | undefined) {
    const { maxChildren, total } = schema
    this.#schema = schema
    this.#world = world
    this.#links = links
    this.#histories = histories
    this.poseDelta.isReversible = this.poseDelta.keepsSign = true
    this.#notes = new Int32Array(maxChildren * NOTE_LENGTH)
    this.#poses = new Float64Array(maxChildren * POSE_LENGTH)
    this.#order = new Int32Array(maxChildren)
    this.#depths = new Int32Array(maxChildren)
    this.#waits = new Uint8Array(total)
  }

  step(stepRows: (type: number, from: number, to: number) => void, stepBodies: () => void): void {
    const { kinds, attachable } = this.#schema
    const links = this.#links
    const { ints, tick } = this.#world
    this.#note()
    this.#histories?.present.note(ints, tick - 1)
    this.#histories?.past.note(ints, tick - 1)
    const { count } = links
    this.#waits.fill(0)
    for (let n = 0; n < count; n++) {
      const at = links.children[n] as number
      this.#order[n] = at
      this.#depths[n] = links.depths[at] as number
      this.#waits[at] = 1
    }
    // Types that are never children come first, so a passenger boards a van that has moved already.
    for (let n = 0; n < kinds.length; n++)
      if ((kinds[n] as HierarchyType).refs.length === 0) stepRows(n, 0, this.#world.settledCount(n))
    this.#carry(true)
    for (let n = 0; n < attachable.length; n++) {
      const { type, first } = attachable[n] as HierarchyType
      for (let row = 0; row < this.#world.settledCount(type.index); row++)
        if (this.#waits[first + row] === 0) stepRows(type.index, row, row + 1)
    }
    this.#carry(true)
    stepBodies()
    for (let n = 0; n < count; n++) {
      if (n === 0 || this.#depths[n] !== this.#depths[n - 1]) this.#carry(true)
      const at = this.#order[n] as number
      const { type, first } = this.#schema.kindAt(at)
      stepRows(type.index, at - first, at - first + 1)
    }
    this.#carry(true)
  }

  carry(): void {
    this.#carry(false)
  }

  /** With `letsGo`, a child that was just detached follows a last time. So a thrown item leaves from where the hand is. */
  #carry(letsGo: boolean): void {
    // What came into the world with a snapshot is no move.
    if (this.#loads === this.#world.loads) for (let n = 0; n < this.#count; n++) this.#follow(n, letsGo)
    this.#note()
  }

  #follow(n: number, letsGo: boolean): void {
    const notes = this.#notes
    const at = n * NOTE_LENGTH
    const { ints } = this.#world
    const child = this.#schema.kinds[notes[at + CHILD_TYPE] as number] as HierarchyType
    const parent = this.#schema.kinds[notes[at + PARENT_TYPE] as number] as HierarchyType
    const table = this.#world.table(child.type.index)
    const row = table.rowOf(notes[at + CHILD_ID] as number)
    const parentRow = this.#world.table(parent.type.index).rowOf(notes[at + PARENT_ID] as number)
    if (row < 0 || parentRow < 0) return
    const hasJumped = teleportsOf(parent.type, ints, parentRow) !== notes[at + PARENT_TELEPORTS]
    const parentId = parentIdOf(child, ints, row)
    if (parentId !== notes[at + PARENT_ID] && (parentId !== 0 || !letsGo || hasJumped)) return
    if (hasJumped && teleportsOf(child.type, ints, row) === notes[at + CHILD_TELEPORTS]) {
      const place = child.type.base + COLUMN_FLAGS * child.type.rows + row
      const flags = ints[place] ?? 0
      ints[place] = (flags & ~TELEPORT_MASK) | ((flags + TELEPORT_UNIT) & TELEPORT_MASK)
    }
    for (let axis = 0; axis < 3; axis++) {
      const field = child.pose.axes[axis]
      if (field !== undefined && ints[field.offset + row] !== notes[at + PLACE + axis]) return
    }
    const { from, to } = this.poseDelta
    parent.pose.read(ints, parentRow, notes[at + TURNS] === 1, to)
    let hasMoved = false
    for (let i = 0; i < POSE_LENGTH; i++) {
      from[i] = this.#poses[n * POSE_LENGTH + i] as number
      hasMoved ||= from[i] !== to[i]
    }
    if (!hasMoved) return
    child.pose.follow(parent.pose, ints, row, this.poseDelta, ints, row)
    table.places?.moved(row)
  }

  #note(): void {
    const links = this.#links
    const notes = this.#notes
    const { ints, loads } = this.#world
    links.read(true)
    this.#loads = loads
    this.#count = links.count
    for (let n = 0; n < links.count; n++) {
      const childAt = links.children[n] as number
      const parentAt = links.parents[childAt] as number
      const child = this.#schema.kindAt(childAt)
      const parent = this.#schema.kindAt(parentAt)
      const row = childAt - child.first
      const turns = refOf(child, ints, row)?.turns === true
      const at = n * NOTE_LENGTH
      notes[at + CHILD_TYPE] = child.type.index
      notes[at + CHILD_ID] = links.idAt(childAt)
      notes[at + CHILD_TELEPORTS] = teleportsOf(child.type, ints, row)
      notes[at + PARENT_TYPE] = parent.type.index
      notes[at + PARENT_ID] = links.idAt(parentAt)
      notes[at + PARENT_TELEPORTS] = teleportsOf(parent.type, ints, parentAt - parent.first)
      notes[at + TURNS] = turns ? 1 : 0
      for (let axis = 0; axis < 3; axis++) {
        const field = child.pose.axes[axis]
        if (field !== undefined) notes[at + PLACE + axis] = ints[field.offset + row] ?? 0
      }
      parent.pose.read(ints, parentAt - parent.first, turns, this.#poses, n * POSE_LENGTH)
    }
  }
}
