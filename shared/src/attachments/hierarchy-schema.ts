/** A game's `parentRef` fields, and the numbering of its entities. It never changes. */

import { definitionError } from '../fields/definition-assertions.ts'
import type { Up } from '../fields/up-axis.ts'
import { type CompiledEntity, type CompiledField, HEADER_COUNTS } from '../game/compiled-game.ts'
import type { ParentField } from '../game/parent-field.ts'
import { findRow, teleportsOf } from '../world/entity-rows.ts'
import { slidesOnSupport } from './platform-rider-poses.ts'
import { type PoseDelta, PoseFields } from './pose.ts'

export interface ParentRefField {
  readonly offset: number
  readonly steers: boolean
  readonly turns: boolean
}

export interface HierarchyType {
  readonly type: CompiledEntity
  /** The index of the entity in row 0. */
  readonly first: number
  readonly refs: readonly ParentRefField[]
  readonly pose: PoseFields
  /** The fields of its position and rotation that slide on a parent. */
  readonly sliding: readonly CompiledField[]
  /** True if the type rides only the platforms of a mesh, by a `platformRef`. */
  readonly easesIn: boolean
  /** The offset of the `groundedFlag`, which makes the type a character. */
  readonly grounded: number | undefined
  /** The field that `platformRadius` names. */
  readonly radiusField: CompiledField | undefined
}

export class HierarchySchema {
  /** By the index of the entity type. */
  readonly kinds: readonly HierarchyType[]
  /** The types that have a `parentRef`. */
  readonly attachable: readonly HierarchyType[]
  /** How many entities there can be, and how many of them can have a parent. */
  readonly total: number
  readonly maxChildren: number
  readonly #typeOf: Uint16Array

  constructor(entities: readonly CompiledEntity[], up: Up) {
    let total = 0
    this.kinds = entities.map((type) => {
      total += type.max
      const pose = new PoseFields(type, up)
      const known = type.fields.filter(({ field }) => field.visibility === 'public')
      const posed = [...pose.axes, ...pose.quaternion]
      const sliding = known.filter(
        (one) => slidesOnSupport(type, one) && (one.field.kind === 'angle' || posed.includes(one)),
      )
      const grounded = known.find((one) => one === type.grounded)?.offset
      const radiusField = known.find(({ name }) => name === type.platformRadius)
      const refs = refsOf(type)
      const easesIn = refs.length === 0 && known.some(({ field }) => 'compileRefs' in field)
      return { type, first: total - type.max, refs, pose, sliding, easesIn, grounded, radiusField }
    })
    this.attachable = this.kinds.filter(({ refs }) => refs.length > 0)
    this.total = total
    this.maxChildren = this.attachable.reduce((sum, { type }) => sum + type.max, 0)
    this.#typeOf = new Uint16Array(total)
    for (const { type, first } of this.kinds) this.#typeOf.fill(type.index, first, first + type.max)
  }

  kindAt(at: number): HierarchyType {
    return this.kinds[this.#typeOf[at] ?? 0] as HierarchyType
  }

  /** Undefined if the entity is not in `ints`. */
  kindOf(ints: Int32Array, id: number): HierarchyType | undefined {
    for (let n = 0; id !== 0 && n < this.kinds.length; n++) {
      const kind = this.kinds[n] as HierarchyType
      if (kind.type.grid === undefined && rowIn(kind, ints, id) >= 0) return kind
    }
    return undefined
  }

  /** Reads the poses of an entity in two worlds into `poseDelta`. Returns its kind, or undefined if either lacks it. */
  readMove(
    id: number,
    turns: boolean,
    from: Int32Array,
    to: Int32Array,
    poseDelta: PoseDelta,
  ): HierarchyType | undefined {
    const kind = this.kindOf(from, id)
    const toRow = kind === undefined ? -1 : rowIn(kind, to, id)
    if (kind === undefined || toRow < 0) return undefined
    const fromRow = rowIn(kind, from, id)
    kind.pose.read(from, fromRow, turns, poseDelta.from)
    kind.pose.read(to, toRow, turns, poseDelta.to)
    poseDelta.isTeleport = teleportsOf(kind.type, from, fromRow) !== teleportsOf(kind.type, to, toRow)
    return kind
  }
}

function refsOf(type: CompiledEntity): ParentRefField[] {
  return type.fields.flatMap(({ name, field, offset }) => {
    const { parent } = field as ParentField
    if (parent !== undefined && field.visibility !== 'public')
      throw definitionError([
        `${type.name}.${name} is a parentRef that is ownerOnly, teamOnly or serverOnly, but every client needs it.`,
        'Declare it as parentRef().',
      ])
    return parent === undefined ? [] : { offset, steers: parent.steers, turns: parent.turns }
  })
}

/** The first `parentRef` of a row that is set. */
export function refOf({ refs }: HierarchyType, ints: Int32Array, row: number): ParentRefField | undefined {
  for (let n = 0; n < refs.length; n++) if (ints[(refs[n] as ParentRefField).offset + row] !== 0) return refs[n]
  return undefined
}

/** 0 if the row has no parent. */
export function parentIdOf(kind: HierarchyType, ints: Int32Array, row: number): number {
  const ref = refOf(kind, ints, row)
  return ref === undefined ? 0 : (ints[ref.offset + row] ?? 0)
}

export function columnOf({ type }: HierarchyType, column: number, ints: Int32Array, row: number): number {
  return ints[type.base + column * type.rows + row] ?? 0
}

export const rowIn = ({ type }: HierarchyType, ints: Int32Array, id: number): number =>
  findRow(type, ints, ints[HEADER_COUNTS + type.index] ?? 0, id)

/** The id of the parent that the entity `id` has in `ints`; -1 if the entity is not there. */
export function parentIn(kind: HierarchyType, ints: Int32Array, id: number): number {
  const row = rowIn(kind, ints, id)
  return row < 0 ? -1 : parentIdOf(kind, ints, row)
}
