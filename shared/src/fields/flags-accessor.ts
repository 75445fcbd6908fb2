/** The property of a `flags` field. */
import { FULL_TEXTS } from '#texts'
import { defineObjectField, type FieldSource } from './compound-field-view.ts'
import { addHidden, showFields } from './enumerable-fields.ts'
import { type Column, store } from './field-column.ts'
import { type PartMaker, refuse } from './row-view.ts'
import { printAsPlain } from './to-plain.ts'

/** What game code gets for a flags field: an object with one property per flag. */
class FlagSet {
  declare readonly _source: FieldSource
  constructor(source: FieldSource) {
    addHidden(this, { _source: source })
    showFields(this)
  }
}

/** Defines a flags field. Assigning an object to it changes only the flags that the object names. */
export function defineFlags(proto: object, name: string, { place, field, offset }: Column, makers: PartMaker[]): void {
  class Flags extends FlagSet {}
  if (FULL_TEXTS) printAsPlain(Flags.prototype)
  field.names.forEach((flag, bit) => {
    const mask = 1 << bit
    Object.defineProperty(Flags.prototype, flag, {
      enumerable: true,
      get(this: FlagSet) {
        const { ints, row } = this._source.view
        return ((ints[offset + row] ?? 0) & mask) !== 0
      },
      set(this: FlagSet, value: boolean) {
        const { view } = this._source
        if (view.locked && refuse(view, `${place}.${flag}`)) return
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
      view.world.watchWrite?.(view, place, value)
      let bits = view.ints[offset + view.row] ?? 0
      for (let bit = 0; bit < field.names.length; bit++) {
        const wanted = value[field.names[bit] ?? '']
        if (wanted !== undefined) bits = wanted ? bits | (1 << bit) : bits & ~(1 << bit)
      }
      store(view, offset, bits)
    },
  })
}
