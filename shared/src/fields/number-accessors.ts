/**
 * Defines the properties of `int`, `fixed`, `entityRef` and `angle` fields. A written value is rounded to the field's
 * step at once, half to even.
 *
 * The getters and setters of numbers are tiny on purpose: V8 always inlines functions of up to 27 bytes of bytecode,
 * and only inlined ones return numbers without allocating. Everything else is in functions of its own.
 */

import { type Column, store } from './field-column.ts'
import { angleShift, ROUNDING, rangeError } from './quantize.ts'
import { type RowView, refuse } from './row-view.ts'

interface NumberColumn extends Column {
  readonly step: number
  readonly rawMin: number
  readonly rawMax: number
  readonly shift: number
  /**
   * A setter stores the new number here for `writeNumber` or `writeAngle`. V8 might allocate memory for a number that
   * is passed as an argument.
   */
  readonly written: Float64Array
}

function numberColumn({ place, field, offset }: Column, shift: number): NumberColumn {
  const { rawMin, rawMax, step } = field
  return { place, field, offset, step, rawMin, rawMax, shift, written: new Float64Array(1) }
}

/** Handles the rare cases of a write: the entity is read-only, or the value is out of range or not a number. */
function writeRarely(view: RowView, { place, field, offset }: Column, raw: number): void {
  if (view.locked && refuse(view, place)) return
  if (raw >= field.rawMin && raw <= field.rawMax) return store(view, offset, raw)
  if (view.world.strict && !(view.world.clamping && !Number.isNaN(raw)))
    throw rangeError(field, place, 'was set to', raw * field.step)
  if (raw < field.rawMin) store(view, offset, field.rawMin)
  else if (raw > field.rawMax) store(view, offset, field.rawMax)
}

function writeNumber(view: RowView, column: NumberColumn): void {
  const raw = (column.written[0] as number) / column.step + ROUNDING - ROUNDING
  if (!view.locked && raw >= column.rawMin && raw <= column.rawMax) view.ints[column.offset + view.row] = raw
  else {
    view.world.watchWrite?.(view, column.place, column.written[0])
    writeRarely(view, column, raw)
  }
}

function writeNumberThen(onWrite: (view: RowView) => void): typeof writeNumber {
  return (view, column) => {
    writeNumber(view, column)
    onWrite(view)
  }
}

export function defineNumber(proto: object, name: string, given: Column): void {
  const column = numberColumn(given, 0)
  const write = given.onWrite !== undefined ? writeNumberThen(given.onWrite) : writeNumber
  Object.defineProperty(proto, name, accessors(column.offset, column.step, write, column, column.written))
}

/**
 * Makes the getter and the setter of a number. They must use only the parameters of this function. Any other variable
 * would make the getter's compiled code longer, and V8 would no longer always inline it.
 */
function accessors(
  offset: number,
  step: number,
  write: (view: RowView, column: NumberColumn) => void,
  column: NumberColumn,
  value: Float64Array,
): PropertyDescriptor {
  return {
    enumerable: true,
    get(this: RowView) {
      return (this.ints[offset + this.row] as number) * step
    },
    set(this: RowView, number: number) {
      value[0] = number
      write(this, column)
    },
  }
}

function writeAngleRarely(view: RowView, column: NumberColumn, value: number): void {
  const { place, field, offset, step, shift } = column
  if (view.locked && refuse(view, place)) return
  const raw = value / step + ROUNDING - ROUNDING
  if (raw - raw === 0) store(view, offset, (raw << shift) >> shift)
  else if (view.world.strict) throw rangeError(field, place, 'was set to', value)
}

function writeAngle(view: RowView, column: NumberColumn): void {
  const value = column.written[0] as number
  const raw = value / column.step + ROUNDING - ROUNDING
  if (!view.locked && raw - raw === 0) view.ints[column.offset + view.row] = (raw << column.shift) >> column.shift
  else writeAngleRarely(view, column, value)
}

export function defineAngle(proto: object, name: string, { place, field, offset }: Column): void {
  const column = numberColumn({ place, field, offset }, angleShift(field))
  Object.defineProperty(proto, name, accessors(offset, field.step, writeAngle, column, column.written))
}
