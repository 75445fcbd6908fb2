/**
 * The rule for the time at which a seat draws an entity. Display frames, both rewinds and kill cams all ask it, and it reads
 * only the game's declarations and replicated state. A child or rider has its place on its support from its own timeline,
 * and the support's place from the support's timeline.
 */
import { COLUMN_ID, type CompiledEntity, HEADER_COUNTS } from '../game/compiled-game.ts'
import { equalRun, findRow } from '../world/entity-rows.ts'
import { FRACTION_ONE, lerpRow } from '../world/interpolation.ts'
import type { View, World } from '../world/world.ts'

/** The entity is drawn at the view stamp, between two snapshots. */
export const INTERPOLATED = 0
/** The entity is drawn at the frame's present, between two predicted ticks. */
export const PREDICTED = 1
/** The player has thrown or left the entity, which is drawn at `releasedTick`. */
export const RELEASED = 2
export type Timeline = typeof INTERPOLATED | typeof PREDICTED | typeof RELEASED

/** The two times of a display frame, in ticks. */
export interface FrameTimes {
  readonly viewTick: number
  readonly presentTick: number
}

/** The share by which a released entity's time runs slower. */
const SLOWER = 0.25
/** No two stored worlds are further apart. */
const MAX_GAP_TICKS = 64

/**
 * `entity` is from `present`, or from playback if it is gone by then. With 'near', the physics then moves each
 * interpolated body towards the present.
 */
export function timelineOf(entity: View, seat: number, present: World, heldUntil = -1, times?: FrameTimes): Timeline {
  const { predict, attachments } = present.game
  const isPredicted =
    typeof predict === 'function'
      ? predict(entity, seat, present.byName, present.level)
      : predict === 'all' || (attachments?.isAhead(entity, seat, present) ?? (entity.owner === seat && seat !== 0))
  if (isPredicted) return PREDICTED
  return times && heldUntil < times.presentTick && isReturning(heldUntil, times) ? RELEASED : INTERPOLATED
}

/** True until playback has caught up with an entity that was held until this tick. -1 stands for no release. */
export function isReturning(heldUntil: number, times: FrameTimes): boolean {
  return heldUntil >= 0 && releasedTick(heldUntil, times) > times.viewTick
}

/**
 * A released entity stays in the present until playback has passed the release. Then its time runs slower until playback
 * catches up. Smoothing it to its interpolated position instead would move it backwards.
 */
export function releasedTick(heldUntil: number, { viewTick, presentTick }: FrameTimes): number {
  return presentTick - SLOWER * Math.max(0, viewTick - heldUntil)
}

export function rowById(type: CompiledEntity, ints: Int32Array, id: number): number {
  return findRow(type, ints, ints[HEADER_COUNTS + type.index] ?? 0, id)
}

/** Writes an entity, as it is at a fractional tick, to row `to` of `out`. Returns false if it does not exist then. */
export function sampleRow(
  type: CompiledEntity,
  id: number,
  worlds: { find(tick: number): Int32Array | undefined },
  tick: number,
  out: Int32Array,
  to: number,
): boolean {
  let from = Math.floor(tick)
  let until = from + 1
  while (!worlds.find(from) && tick - from < MAX_GAP_TICKS) from--
  while (!worlds.find(until) && until - tick < MAX_GAP_TICKS) until++
  const older = worlds.find(from)
  const newer = worlds.find(until) ?? older
  const row = newer ? rowById(type, newer, id) : -1
  if (!newer || row < 0) return false
  const olderRow = older ? rowById(type, older, id) : -1
  const rest = Math.ceil(((until - tick) / (until - from)) * FRACTION_ONE)
  // As in the present, fields that cannot change gradually come from the newer world.
  if (older && olderRow >= 0) lerpRow(type, newer, row, older, olderRow, rest, out, to)
  else lerpRow(type, newer, row, newer, row, 0, out, to)
  return true
}

/**
 * The entities of two times can be more than a table holds. Returns how many a frame must leave out. It takes those with
 * the lowest ids that are gone in the present.
 */
export function surplusOf(
  type: CompiledEntity,
  seen: World,
  present: World,
  predicts: (entity: View, present: World) => boolean,
): number {
  const { index, max, base } = type
  const past = seen.table(index)
  const now = present.table(index)
  let surplus = past.count - max
  if (surplus + now.count <= 0) return 0
  const ids = base + COLUMN_ID * type.rows
  const pastIds = seen.ints
  const nowIds = present.ints
  let gone = 0
  for (let rowPast = 0, rowNow = 0, countPast = past.count, countNow = now.count; ;) {
    const run = equalRun(pastIds, ids + rowPast, nowIds, ids + rowNow, Math.min(countPast - rowPast, countNow - rowNow))
    rowPast += run
    rowNow += run
    if (rowPast === countPast && rowNow === countNow) break
    const isNew =
      rowPast === countPast ||
      (rowNow < countNow && (nowIds[ids + rowNow] as number) < (pastIds[ids + rowPast] as number))
    if (isNew && predicts(now.viewAt(rowNow), present)) surplus++
    if (!isNew && predicts(past.viewAt(rowPast), present)) gone++
    if (isNew) rowNow++
    else rowPast++
  }
  return Math.max(Math.min(surplus, 0), surplus - gone)
}
