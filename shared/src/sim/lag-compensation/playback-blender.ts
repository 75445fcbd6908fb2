/**
 * Moves the entities of a playback to where a display frame drew them: between two extrapolated ticks, and blended after a
 * jump. Clients draw with this class and the server judges shots with it, so both get the same integers.
 *
 * A blend gives a rival an offset that hides its jump, and shrinks at nearly the speed that the `motion` gives that field.
 * A field that does not slide, or that the motion does not change, has no offset.
 */
import {
  COLUMN_ID,
  COLUMN_OWNER,
  type CompiledEntity,
  type CompiledField,
  HEADER_COUNTS,
  HEADER_TICK,
} from '../../game/compiled-game.ts'
import { copyWorld, tablesBase } from '../../world/copy-and-compare.ts'
import { copyRow, teleportsOf } from '../../world/entity-rows.ts'
import { advanceByMotion } from '../../world/extrapolation.ts'
import { FRACTION_ONE, gapBetween, lerpRaw, lerpRow, shiftRaw } from '../../world/interpolation.ts'
import { FIRST_KEYED_ID, type World } from '../../world/world.ts'
import { rowById } from '../timeline.ts'
import {
  BLEND_SPEED,
  type Blend,
  blendTicks,
  extrapolationTicks,
  isBlendKey,
  pastOlder,
  STARVED_KEY,
  SUB_TICK_KEY,
  unpackBlend,
} from './blend-report.ts'
import { makePastWorld, type SnapshotSource } from './rewound-world.ts'
import type { ShotOrigin } from './shot-origin.ts'

/** The blend that is being applied, and the fields of one entity after its moves. All rooms share this memory. */
const blend: Blend = { from: 0, older: 0, newer: 0, start: 0 }
const afterFrom: number[] = []
const afterNewer: number[] = []
const afterOlder: number[] = []
const extrapolated: number[] = []

export class PlaybackBlender {
  readonly #world: World
  /** Moves one entity at a time, in row 0. */
  readonly #scratch: World
  /** With interest, a source has only two snapshots at a time. So this has a copy of a third. */
  readonly #from: Int32Array
  /** Row 0 has the entity before its last move. */
  readonly #before: Int32Array

  constructor(world: World) {
    this.#world = world
    this.#scratch = makePastWorld(world.game, false, world.hidesServerFields, world.blocks)
    this.#from = this.#scratch.ints.slice()
    this.#before = this.#scratch.ints.slice()
  }

  /**
   * The world must have this table as `worldAtStamp` gives it. `report` is the origin of the frame that `seat` drew. In the
   * result, bit n is set if the blend at index n of the report has moved an entity, or will in a later frame.
   */
  apply(
    type: CompiledEntity,
    source: SnapshotSource,
    stamp: ArrayLike<number>,
    report: ShotOrigin,
    seat: number,
  ): number {
    if (!type.motion) return 0
    let used = 0
    const { game, ints, level, physicsRevision } = this.#world
    const scratch = this.#scratch
    const count = ints[HEADER_COUNTS + type.index] as number
    const older = stamp[0] as number
    let now = older * FRACTION_ONE + pastOlder(older, stamp[1] as number, stamp[2] as number)
    scratch.level = level
    scratch.physicsRevision = physicsRevision
    scratch.ints.fill(0, HEADER_COUNTS, game.seatBase)
    scratch.ints[HEADER_COUNTS + type.index] = 1
    scratch.adopt()
    for (let at = 0; at < report.length; at += 2) {
      const key = report[at] as number
      const value = report[at + 1] as number
      if (key === SUB_TICK_KEY) {
        now += value
        for (let row = 0; row < count; row++) copyRow(type, this.#move(type, ints, row, value, afterFrom), 0, ints, row)
      } else if (isBlendKey(key)) {
        unpackBlend(value, older, blend)
        const from = source.find(blend.from)
        if (from) copyWorld(game, from, this.#from)
        const a = source.find(blend.older)
        const b = source.find(blend.newer)
        const time = now - blend.older * FRACTION_ONE
        for (let row = 0; from && a && b && row < count; row++) {
          const owner = ints[type.base + COLUMN_OWNER * type.rows + row]
          const isRival =
            owner !== 0 && owner !== seat && (ints[type.base + COLUMN_ID * type.rows + row] as number) < FIRST_KEYED_ID
          if (isRival && this.#addOffsets(type, row, a, b, key === STARVED_KEY, time)) used |= 1 << at
        }
      }
    }
    return used
  }

  /** Moves an entity for `time` 256ths of a tick. Writes its fields to `values`, and returns memory that has it in row 0. */
  #move(type: CompiledEntity, ints: Int32Array, row: number, time: number, values: number[]): Int32Array {
    const before = this.#before
    const { game, ints: after } = this.#scratch
    const owner = ints[type.base + COLUMN_OWNER * type.rows + row] as number
    for (let at = game.seatBase + owner; at < tablesBase(game); at += game.seatRows) after[at] = ints[at] as number
    copyRow(type, ints, row, after, 0)
    // The scratch worlds have no tick, so a timer's end tick would mean nothing there.
    type.timers?.advanceRow(after, 0, ints[HEADER_TICK] as number, 0)
    copyRow(type, after, 0, before, 0)
    for (let left = time; left > 0; left -= FRACTION_ONE) {
      advanceByMotion(this.#scratch, 1 / game.tickRate)
      if (left < FRACTION_ONE) lerpRow(type, before, 0, after, 0, left, before, 0)
      else copyRow(type, after, 0, before, 0)
    }
    for (let i = 0; i < type.fields.length; i++) values[i] = before[(type.fields[i] as CompiledField).offset] as number
    return before
  }

  /** `a` and `b` are the blend's snapshots, and the frame is `time` 256ths of a tick past `a`. False if there is no offset. */
  #addOffsets(
    type: CompiledEntity,
    row: number,
    a: Int32Array,
    b: Int32Array,
    isStarved: boolean,
    time: number,
  ): boolean {
    const { game, ints } = this.#world
    const { older, newer, start } = blend
    const from = this.#from
    const rowFrom = sameRow(type, ints, row, from)
    const rowA = sameRow(type, ints, row, a)
    const rowB = sameRow(type, ints, row, b)
    if ((rowFrom | rowA | rowB) < 0) return false
    const ticks = newer - older
    const starved = Math.min(
      (older - blend.from) * FRACTION_ONE + start,
      extrapolationTicks(1000 / game.tickRate) * FRACTION_ONE,
    )
    this.#move(type, from, rowFrom, FRACTION_ONE, afterFrom)
    this.#move(type, b, rowB, FRACTION_ONE, afterNewer)
    this.#move(type, from, rowFrom, isStarved ? starved : 0, extrapolated)
    this.#move(type, a, rowA, ticks ? 0 : start, afterOlder)
    // A guess that was taken back jumps between two snapshots. Its offset grows until the second one.
    const peak = isStarved ? start : ticks * FRACTION_ONE
    let isUsed = false
    for (let i = 0; i < type.fields.length; i++) {
      const compiled = type.fields[i] as CompiledField
      if (!type.sliding.includes(compiled)) continue
      const { field, offset } = compiled
      const last = b[offset + rowB] as number
      const speed = Math.max(
        Math.abs(gapBetween(field, afterFrom[i] as number, from[offset + rowFrom] as number)),
        Math.abs(gapBetween(field, afterNewer[i] as number, last)),
      )
      // A field that is not interpolated keeps the older snapshot's value until the newer one is reached.
      const fraction = field.smooth || !isStarved ? ticks && (peak / ticks) | 0 : 0
      const landed = lerpRaw(field, afterOlder[i] as number, last, fraction)
      const jump = gapBetween(field, extrapolated[i] as number, landed)
      let size = Math.abs(jump)
      if (!isStarved) size = ((size - speed * ticks) * (peak - start)) / peak
      size = Math.min(size, speed * BLEND_SPEED * blendTicks(game))
      size -= (speed * BLEND_SPEED * Math.max(0, time - peak)) / FRACTION_ONE
      // Motion is rounded to a field's step in each tick, so such a difference is no jump.
      if (!(size >= 2)) continue
      isUsed = true
      if (time < peak) size *= field.smooth ? (time - start) / (peak - start) : 0
      ints[offset + row] = shiftRaw(field, ints[offset + row] as number, Math.sign(jump) * Math.floor(size))
    }
    return isUsed
  }
}

/** Returns the entity's row in `other`, or -1 if it is missing there or has teleported since. */
export function sameRow(type: CompiledEntity, ints: Int32Array, row: number, other: Int32Array): number {
  const found = rowById(type, other, ints[type.base + COLUMN_ID * type.rows + row] as number)
  return found >= 0 && teleportsOf(type, other, found) === teleportsOf(type, ints, row) ? found : -1
}
