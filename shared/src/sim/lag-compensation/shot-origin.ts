/**
 * An origin says where a player's screen drew the player's own entities, so that rays can start at that place. It is a
 * list of pairs: the key of a field, and its raw value. The client claims it, and the server limits it (shot-origin-validator.ts).
 */

import type { AnyField } from '../../fields/field.ts'
import { COLUMN_ID, type CompiledEntity } from '../../game/compiled-game.ts'
import { teleportsOf } from '../../world/entity-rows.ts'

export type ShotOrigin = readonly number[]

/** An origin has at most 12 fields. Further ones keep their present values. */
export const MAX_ORIGIN_INTS = 24

/**
 * The key of an entity's first field. The keys of its other fields follow. A teleport changes them, so an origin from before
 * the teleport no longer counts.
 */
export function originKey(type: CompiledEntity, ints: Int32Array, row: number): number {
  return ((ints[type.base + COLUMN_ID * type.rows + row] ?? 0) << 8) + (teleportsOf(type, ints, row) << 4)
}

/** Angles are left out, because a player aims by its input, which is newer than the drawn angle. */
export function isOriginField({ smooth, kind, visibility }: AnyField): boolean {
  return smooth && kind !== 'angle' && visibility !== 'server'
}
