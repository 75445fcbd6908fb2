/** The bodies and the scenery of a game, or of one of its levels, in the form that the runtime uses. It never changes. */
import {
  COLUMN_FLAGS,
  COLUMN_ID,
  type CompiledBody,
  type CompiledEntity,
  type CompiledField,
  type Contact,
  FLAG_DEAD,
} from '@tickmesh/shared/internal'
import type { AnyShape, Joint2, Joint3 } from './body-declarations.ts'
import type { BodyStateCodec } from './body-state.ts'
import type { Extent } from './bounds.ts'
import type { ConvexParts } from './convex-parts.ts'
import type { Engine, Inertia, Settings, Solid } from './engine-interface.ts'
import type { SceneryTree } from './scenery-tree.ts'

/** What bodies and scenery have in common. */
export interface Collidable {
  /** What contacts and rays give as its `type`. */
  readonly name: string
  readonly solid: Solid<unknown>
  readonly parts: ConvexParts
  readonly extent: Extent
  readonly isSensor: boolean
  readonly groups: number
}

export interface StaticCollider extends Collidable {
  readonly shape: AnyShape
  readonly state: Float64Array
  readonly box: Float64Array
}

export interface BodyType extends Collidable, CompiledBody {
  readonly entity: CompiledEntity
  readonly extent: Extent
  /** DYNAMIC, KINEMATIC or FIXED. */
  readonly mode: number
  readonly sleeps: boolean
  /** True if its position is the middle of its one shape. */
  readonly isCentred: boolean
  /** Takes the place of `solid` for a kinematic body. */
  readonly pivoted: Solid<unknown>
  /** How fast gravity speeds the body up, in units per second squared. */
  readonly gravity: number
  readonly inertia: Inertia
  /** Where the columns of the state start in a world's memory, in the order of the codec. */
  readonly offsets: Int32Array
  readonly calm: CompiledField
  readonly ignoresWhile: readonly { readonly field: CompiledField; readonly bits: number }[]
  readonly joints: readonly {
    readonly to: CompiledField
    readonly joint: unknown
    readonly declared: Joint2 | Joint3
  }[]
  readonly onContact: ((entity: object, contact: Contact, ctx: object) => void) | undefined
}

export interface Model {
  readonly engine: Engine
  readonly settings: Settings
  readonly codec: BodyStateCodec
  /** By the index of the entity type. */
  readonly bodies: readonly (BodyType | undefined)[]
  readonly types: readonly BodyType[]
  readonly scenery: readonly StaticCollider[]
  readonly sceneryTree: SceneryTree
  /** How many bodies there can be. */
  readonly max: number
  /** A hash of the settings, the scenery and the declarations of the bodies. */
  readonly hash: number
}

/** The groups of the body in this row, with those that it ignores at the moment. */
export function groupsOf({ groups, ignoresWhile }: BodyType, ints: Int32Array, row: number): number {
  let now = groups
  for (let i = 0; i < ignoresWhile.length; i++) {
    const rule = ignoresWhile[i]
    if (rule !== undefined && ints[rule.field.offset + row] !== 0) now &= ~rule.bits
  }
  return now
}

export function idOf({ entity }: BodyType, ints: Int32Array, row: number): number {
  return ints[entity.base + COLUMN_ID * entity.rows + row] ?? 0
}

export function flagsOf({ entity }: BodyType, ints: Int32Array, row: number): number {
  return ints[entity.base + COLUMN_FLAGS * entity.rows + row] ?? 0
}

export function isDespawned(type: BodyType, ints: Int32Array, row: number): boolean {
  return (flagsOf(type, ints, row) & FLAG_DEAD) !== 0
}
