/**
 * Defines the properties through which game code reads and writes fields. A written value is rounded to the field's
 * step at once, half to even.
 *
 * The getters and setters of numbers are tiny on purpose: V8 always inlines functions of up to 30 bytes of bytecode,
 * and only inlined ones return numbers without allocating. Everything else is in functions of its own.
 */

import { FULL_TEXTS } from '#texts'
import { usageError } from '../errors/usage-error.ts'
import { addHidden, showFields } from '../fields/enumerable-fields.ts'
import type { AnyField } from '../fields/field.ts'
import { angleShift, checkFlags, fitsFloat, ROUNDING, rangeError } from '../fields/quantize.ts'
import { isRefused, noteMove, noteWrite, type PartMaker, type RowView } from '../fields/row-view.ts'
import { printAsPlain } from '../fields/to-plain.ts'
import { refuses } from '../fields/write-policy.ts'
import { defineObjectField, type FieldSource } from './compound-field-view.ts'
import type { ServerField } from './server-only-field.ts'

interface Column {
  /** The field's name in error messages, such as `player.x`. */
  readonly place: string
  readonly field: AnyField
  /** Where this field's values start in `World.ints`. There is one value for each row. */
  readonly offset: number
  /** Set for the two fields that `within` measures. Their setters add a function that makes them report each write. */
  readonly moveWatchers?: (() => void)[] | undefined
}

interface NumberColumn extends Column {
  readonly step: number
  readonly rawMin: number
  /** Below `rawMin` once a table of this type has a spatial index. So only then does a write pay for `noteMove`. */
  rawMax: number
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

function store(view: RowView, offset: number, raw: number): void {
  view.ints[offset + view.row] = raw
}

/** Handles the rare cases of a write: the entity is read-only, or the value is out of range or not a number. */
function writeRarely(view: RowView, { place, field, offset }: Column, raw: number): void {
  if (isRefused(view, place)) return
  if (raw >= field.rawMin && raw <= field.rawMax) return store(view, offset, raw)
  const clamps = (view.world.clamping || field.saturates === true) && !Number.isNaN(raw)
  if (!clamps && refuses(view.world, place)) throw rangeError(field, place, 'was set to', raw * field.step)
  if (raw < field.rawMin) store(view, offset, field.rawMin)
  else if (raw > field.rawMax) store(view, offset, field.rawMax)
}

/** `ROUNDING` is spelt out: reading an import takes more bytecode, and V8 would then inline fewer setters into a step. */
function writeNumber(column: NumberColumn, view: RowView): void {
  const raw = (column.written[0] as number) / column.step + 6755399441055744 - 6755399441055744
  noteWrite(view, column.place)
  if (!view.locked && raw >= column.rawMin && raw <= column.rawMax) view.ints[column.offset + view.row] = raw
  else writeSlowly(view, column, raw)
}

function writeSlowly(view: RowView, column: NumberColumn, raw: number): void {
  if (!view.locked && raw >= column.rawMin && raw <= column.field.rawMax) store(view, column.offset, raw)
  else writeRarely(view, column, raw)
  noteMove(view)
}

function defineNumber(proto: object, name: string, given: Column): void {
  const column = numberColumn(given, 0)
  given.moveWatchers?.push(() => {
    column.rawMax = column.rawMin - 1
  })
  Object.defineProperty(
    proto,
    name,
    accessors(column.offset, column.step, writeNumber.bind(undefined, column), column.written),
  )
}

/**
 * Makes the getter and the setter of a number. They must use only the parameters of this function. Any other variable
 * would make the getter's compiled code longer, and V8 would no longer always inline it.
 *
 * V8 also counts what it has inlined into the setter itself. All setters share that code, so with another bound function
 * for each field, it inlines none there. It can still inline `write` into a step, where it knows the field.
 */
function accessors(
  offset: number,
  step: number,
  write: (view: RowView) => void,
  value: Float64Array,
): PropertyDescriptor {
  return {
    enumerable: true,
    get(this: RowView) {
      return (this.ints[offset + this.row] as number) * step
    },
    set(this: RowView, number: number) {
      value[0] = number
      write(this)
    },
  }
}

function writeAngleRarely(view: RowView, column: NumberColumn, value: number): void {
  const { place, field, offset, step, shift } = column
  if (isRefused(view, place)) return
  const raw = value / step + ROUNDING - ROUNDING
  if (raw - raw === 0) store(view, offset, (raw << shift) >> shift)
  else if (refuses(view.world, place)) throw rangeError(field, place, 'was set to', value)
}

function writeAngle(column: NumberColumn, view: RowView): void {
  const value = column.written[0] as number
  const raw = value / column.step + ROUNDING - ROUNDING
  noteWrite(view, column.place)
  if (!view.locked && raw - raw === 0) view.ints[column.offset + view.row] = (raw << column.shift) >> column.shift
  else writeAngleRarely(view, column, value)
}

function defineAngle(proto: object, name: string, { place, field, offset }: Column): void {
  const column = numberColumn({ place, field, offset }, angleShift(field))
  Object.defineProperty(proto, name, accessors(offset, field.step, writeAngle.bind(undefined, column), column.written))
}

function defineBool(proto: object, name: string, { place, offset }: Column): void {
  Object.defineProperty(proto, name, {
    enumerable: true,
    get(this: RowView) {
      return this.ints[offset + this.row] === 1
    },
    set(this: RowView, value: boolean) {
      if (!isRefused(this, place)) store(this, offset, value ? 1 : 0)
    },
  })
}

function defineFloat(proto: object, name: string, { place, field, offset, moveWatchers }: Column): void {
  Object.defineProperty(proto, name, {
    enumerable: true,
    get(this: RowView) {
      return this.floats[offset + this.row]
    },
    set(this: RowView, value: number) {
      if (isRefused(this, place)) return
      if (fitsFloat(value)) this.floats[offset + this.row] = value
      else if (refuses(this.world, place)) throw rangeError(field, place, 'was set to', value)
      if (moveWatchers) noteMove(this)
    },
  })
}

function defineEnumeration(proto: object, name: string, { place, field, offset }: Column): void {
  const { names } = field
  const rawOf = new Map(names.map((each, raw) => [each, raw]))
  Object.defineProperty(proto, name, {
    enumerable: true,
    get(this: RowView) {
      return names[this.ints[offset + this.row] ?? 0]
    },
    set(this: RowView, value: string) {
      if (isRefused(this, place)) return
      const raw = rawOf.get(value)
      if (raw !== undefined) store(this, offset, raw)
      else if (refuses(this.world, place)) {
        throw usageError(
          'OUT_OF_RANGE',
          place,
          FULL_TEXTS && [`${place} was set to "${value}".`, `Use one of: ${names.join(', ')}.`],
        )
      }
    },
  })
}

/** What game code gets for a flags field: an object with one property per flag. */
export class FlagSet {
  declare readonly _source: FieldSource
  constructor(source: FieldSource) {
    addHidden(this, { _source: source })
    showFields(this)
  }
}

/** Defines a flags field. Assigning an object to it changes only the flags that the object names. */
function defineFlags(proto: object, name: string, { place, field, offset }: Column, makers: PartMaker[]): void {
  class Flags extends FlagSet {}
  if (FULL_TEXTS) printAsPlain(Flags.prototype)
  field.names.forEach((flag, bit) => {
    const mask = 1 << bit
    const flagPlace = `${place}.${flag}`
    Object.defineProperty(Flags.prototype, flag, {
      enumerable: true,
      get(this: FlagSet) {
        const { ints, row } = this._source.view
        return ((ints[offset + row] ?? 0) & mask) !== 0
      },
      set(this: FlagSet, value: boolean) {
        const { view } = this._source
        if (isRefused(view, flagPlace)) return
        const bits = view.ints[offset + view.row] ?? 0
        store(view, offset, value ? bits | mask : bits & ~mask)
      },
    })
  })
  defineObjectField(proto, name, makers, {
    place,
    offset,
    make: (source) => new Flags(source),
    assign(_, value: Readonly<Record<string, boolean | undefined>>, view) {
      checkFlags(field, value, view.world, place)
      let bits = view.ints[offset + view.row] ?? 0
      for (let bit = 0; bit < field.names.length; bit++) {
        const wanted = value[field.names[bit] ?? '']
        if (wanted !== undefined) bits = wanted ? bits | (1 << bit) : bits & ~(1 << bit)
      }
      store(view, offset, bits)
    },
  })
}

/**
 * Defines the property through which game code reads and writes a field. `offset` is where the field's values start in
 * `World.ints`. When all fields are defined, pass `makers` to the constructor of RowView.
 */
export function defineFieldAccessor(
  proto: object,
  makers: PartMaker[],
  name: string,
  place: string,
  field: AnyField,
  offset: number,
  moveWatchers?: Column['moveWatchers'],
): void {
  const column = { place, field, offset, moveWatchers, saturates: field.saturates }
  const { hide } = field as ServerField
  const target = hide ? {} : proto
  if (field.block !== undefined) field.block.define(target, name, column, makers)
  else if (field.timer) field.timer.define(target, name, column)
  else if (field.kind === 'angle') defineAngle(target, name, column)
  else if (field.kind === 'bool') defineBool(target, name, column)
  else if (field.kind === 'float32') defineFloat(target, name, column)
  else if (field.kind === 'enumeration') defineEnumeration(target, name, column)
  else if (field.kind === 'flags') defineFlags(target, name, column, makers)
  else defineNumber(target, name, column)
  hide?.(proto, makers, name, place, target)
}
