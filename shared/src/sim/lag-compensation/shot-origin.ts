/**
 * An origin says where a player's screen drew the player's own entities, so that rays can start at that place. It is a
 * list of pairs: the key of a field, and its raw value. The client claims it, and the server limits it (shot-origin-validator.ts).
 */

import type { AnyField } from '../../fields/field.ts'
import { COLUMN_ID, type CompiledEntity, type CompiledGame } from '../../game/compiled-game.ts'
import { teleportsOf } from '../../world/entity-rows.ts'
import { FRACTION_ONE } from '../../world/interpolation.ts'
import { isBlendKey } from './blend-report.ts'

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

/** The origin of a press may end with this key, which belongs to no entity, and the value for `TickInputs.frameLags`. */
export const FRAME_LAG_KEY = -1
/** The frames of a slower display count as newer than they were. */
const MIN_DISPLAY_HZ = 30

/** Returns the lag that an origin reports, limited to what a display can have shown, or -1. */
export function frameLagOf(origin: ShotOrigin | undefined, game: CompiledGame): number {
  if (!origin || origin[origin.length - 2] !== FRAME_LAG_KEY) return -1
  const min = game.inputDelayTicks * FRACTION_ONE
  const max = min + (1 + Math.ceil(game.tickRate / MIN_DISPLAY_HZ)) * FRACTION_ONE
  return Math.max(min, Math.min(max, origin[origin.length - 1] ?? 0))
}

/** Returns the origin of a press in the input of `tick`. If there is room, it also has the time of its frame. */
export function timedOrigin(origin: ShotOrigin | undefined, tick: number, presentTick = -1): ShotOrigin | undefined {
  // Only the pairs of blends, whose keys are negative, may go beyond the limit.
  const isFull = origin?.length === MAX_ORIGIN_INTS && !isBlendKey(origin[MAX_ORIGIN_INTS - 2] as number)
  if (presentTick < 0 || isFull) return origin
  return [...(origin ?? []), FRAME_LAG_KEY, Math.ceil((tick - presentTick) * FRACTION_ONE) | 0]
}
