/** Converts the timers of one entity type between their encodings, for sleep, interpolation and extrapolation. */
import type { EntityTimers, TimerColumn } from '../fields/timer-hooks.ts'
import { COLUMN_FLAGS, type CompiledEntity, FLAG_ASLEEP, HEADER_COUNTS, HEADER_TICK } from '../game/compiled-game.ts'
import { FRACTION_ONE } from '../world/interpolation.ts'
import { isAgedMark, isMark, withoutTick } from './seen-timer.ts'
import { heldTimer, isHeld, startedTimer, ticksUntilEnd, timeLeft } from './stored-timer.ts'

/** If the time left differs by more between two worlds, the timer was restarted or cancelled, and is not interpolated. */
const MAX_GAP = 64 * FRACTION_ONE

export class TableTimers implements EntityTimers {
  readonly offsets: readonly number[]
  readonly columns: ReadonlyMap<string, TimerColumn>
  readonly #countAt: number
  readonly #flagsAt: number

  constructor({ name: type, fields, index, base, rows }: CompiledEntity) {
    const timers = fields.filter(({ field }) => field.timer)
    this.columns = new Map(
      timers.map(({ name, offset }) => [name, { place: `${type}.${name}`, offset, isAwaited: false }]),
    )
    this.offsets = timers.map(({ offset }) => offset)
    this.#countAt = HEADER_COUNTS + index
    this.#flagsAt = base + COLUMN_FLAGS * rows
  }

  #isAsleep(ints: Int32Array, row: number): boolean {
    return ((ints[this.#flagsAt + row] as number) & FLAG_ASLEEP) !== 0
  }

  endsNow(ints: Int32Array, row: number): boolean {
    const { offsets } = this
    for (let n = 0; n < offsets.length; n++) if (ints[(offsets[n] as number) + row] === ints[HEADER_TICK]) return true
    return false
  }

  beginTick(ints: Int32Array, tick: number): void {
    const { offsets } = this
    const count = ints[this.#countAt] as number
    for (let n = 0; n < offsets.length; n++) {
      const offset = offsets[n] as number
      for (let row = 0; row < count; row++) {
        const stored = ints[offset + row] as number
        if (stored === 0) continue
        if (isAgedMark(stored, tick)) ints[offset + row] = withoutTick(stored)
        const isAsleep = this.#isAsleep(ints, row)
        if (isAsleep ? ticksUntilEnd(stored, tick) > 0 : isHeld(stored))
          ints[offset + row] = startedTimer(Math.ceil(timeLeft(stored, tick) / FRACTION_ONE), tick, isAsleep)
      }
    }
  }

  interpolate(
    a: Int32Array,
    rowA: number,
    b: Int32Array,
    rowB: number,
    fraction: number,
    out: Int32Array,
    to: number,
  ): void {
    const { offsets } = this
    const tickA = a[HEADER_TICK] as number
    const tickB = b[HEADER_TICK] as number
    const passed = this.#isAsleep(a, rowA) ? 0 : (tickB - tickA) * fraction
    for (let n = 0; n < offsets.length; n++) {
      const offset = offsets[n] as number
      const stored = a[offset + rowA] as number
      if (stored === 0 || isMark(stored)) {
        out[offset + to] = 0
        continue
      }
      const other = rowB < 0 ? 0 : (b[offset + rowB] as number)
      let left = timeLeft(stored, tickA)
      if (isHeld(stored)) {
        const change = timeLeft(other, tickB) - left
        const countedDown = tickA > tickB ? change : -change
        if (rowB >= 0 && countedDown > 0 && countedDown <= MAX_GAP)
          left += Math.round((change * fraction) / FRACTION_ONE)
      } else if (passed >= 0) left -= passed
      // A timer that the older world lacks shows at once, but never with more time than it was started with.
      else if (stored === other) left = ((stored - tickA) | 0) * FRACTION_ONE - passed
      out[offset + to] = heldTimer(left)
    }
  }

  advanceRow(ints: Int32Array, row: number, tick: number, ticks: number): void {
    const { offsets } = this
    const passed = this.#isAsleep(ints, row) ? 0 : Math.round(ticks * FRACTION_ONE)
    for (let n = 0; n < offsets.length; n++) {
      const at = (offsets[n] as number) + row
      const stored = ints[at] as number
      if (stored === 0) continue
      const left = isHeld(stored) ? timeLeft(stored, tick) : ((stored - tick) | 0) * FRACTION_ONE
      ints[at] = isMark(stored) ? 0 : heldTimer(left - passed)
    }
  }

  advance(ints: Int32Array): void {
    for (let row = 0; row < (ints[this.#countAt] as number); row++)
      this.advanceRow(ints, row, ints[HEADER_TICK] as number, 1)
  }
}
