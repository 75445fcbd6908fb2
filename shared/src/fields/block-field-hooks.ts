/** The engine reaches all code for blocks through the fields that need it, so the clients of other games do not load it. */

import type { BlockTable, BlockType } from '../blocks/collection-block.ts'
import type { CollectionFieldRegistry } from '../blocks/collection-field-registry.ts'
import type { PartMaker } from './row-view.ts'

export interface BlockPlace {
  /** The field's name in error messages, such as `hero.bag`. */
  readonly place: string
  /** Where the field's handles start in a world's memory. */
  readonly offset: number
  /** True if the field clamps or cuts what does not fit. */
  readonly saturates?: boolean | undefined
}

export interface BlockFieldHooks extends BlockType {
  /** About how many bits the largest block takes on the wire. */
  readonly maxBits: number
  /** What belongs into the game's schema. `textOf` gives the same for a number field. */
  schema(textOf: (field: never) => unknown): unknown[]
  /** Defines the property through which game code reaches the field. */
  define(proto: object, name: string, where: BlockPlace, makers: PartMaker[]): void
  /** `tables` are all entity types of the game. */
  compile(tables: readonly BlockTable[]): CollectionFieldRegistry
}
