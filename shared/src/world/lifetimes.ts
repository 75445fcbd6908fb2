/** What is known of an entity that is in only one of two snapshots: when it was spawned or despawned, and where. */
import type { AnyField } from '../fields/field.ts'
import { wrapRawAngle } from '../fields/quantize.ts'
import {
  COLUMN_FLAGS,
  type CompiledEntity,
  type CompiledField,
  type CompiledGame,
  FLAG_ASLEEP,
  MAX_TICKS_PER_SNAPSHOT,
} from '../game/compiled-game.ts'

/** A spawn or a despawn. */
export interface LifeEvent {
  /** How many ticks before the newer snapshot it happened. */
  age: number
  /** The raw values at that tick, by the index of the field. A field without one follows `movedRaw`. */
  readonly values: (number | undefined)[]
}

export interface Lifetimes {
  readonly game: CompiledGame
  /** True if any two worlds are one tick apart, whatever their headers say. */
  readonly isPerTick?: boolean
  /** `tick` is that of the newer snapshot. The next call may overwrite the result. */
  find(type: CompiledEntity, id: number, isSpawn: boolean, tick: number): LifeEvent | undefined
}

const BEFORE_OLDER: LifeEvent = { age: MAX_TICKS_PER_SNAPSHOT, values: [] }
const AT_NEWER: LifeEvent = { age: 0, values: [] }

/** What holds for an entity that a player's packet does not list: it exists and moves for the whole interval. */
export function unlistedEvent(isSpawn: boolean): LifeEvent {
  return isSpawn ? BEFORE_OLDER : AT_NEWER
}

/** Lifetimes count only between snapshots that are at most this many ticks apart. */
export function lifetimeWindow({ ticksPerSnapshot }: CompiledGame): number {
  return Math.min(MAX_TICKS_PER_SNAPSHOT, 4 * ticksPerSnapshot)
}

/** Replays and kill cams have a world for each tick, so every spawn and despawn happens at the newer one. */
export function perTickLifetimes(game: CompiledGame): Lifetimes {
  return { game, isPerTick: true, find: () => AT_NEWER }
}

/** True if a `LifeEvent` can have a value for this field. */
export function isDrawnByAll({ smooth, visibility }: AnyField): boolean {
  return smooth && visibility === 'public'
}

/** Wraps an angle, and clamps any other number to its field's range. */
function fitRaw(field: AnyField, raw: number): number {
  return field.kind === 'angle' ? wrapRawAngle(field, raw) : Math.min(field.rawMax, Math.max(field.rawMin, raw))
}

/** Returns field number `index` of a row after its `linear` motion has run for `ticks`, which may be negative. */
export function movedRaw(
  { tickRate }: CompiledGame,
  type: CompiledEntity,
  ints: Int32Array,
  row: number,
  index: number,
  ticks: number,
): number {
  const { field, offset } = type.fields[index] as CompiledField
  let raw = ints[offset + row] as number
  if ((ints[type.base + COLUMN_FLAGS * type.rows + row] as number) & FLAG_ASLEEP) return raw
  for (let n = 0; n < type.linear.length; n++) {
    const pair = type.linear[n]
    if (pair?.position !== index) continue
    const velocity = type.fields[pair.velocity] as CompiledField
    const speed = (ints[velocity.offset + row] as number) * velocity.field.step
    raw = fitRaw(field, raw + ticks * Math.round(speed / tickRate / field.step))
  }
  return raw
}
