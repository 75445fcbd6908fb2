/** The object that game code gets for a field that is a record: one property for each of its parts. */
import { FULL_TEXTS } from '#texts'
import { fromRaw, toRaw } from '../fields/quantize.ts'
import type { PartMaker } from '../fields/row-view.ts'
import { printAsPlain } from '../fields/to-plain.ts'
import type { ListColumn } from '../wire/blocks/list-block-type.ts'
import { defineObjectField, type FieldSource } from '../world/compound-field-view.ts'
import { blockOf, draftOf } from './field-block-lookup.ts'

/** Assigning an object to the field changes only the parts that the object names, as with flags. */
export function defineRecord(proto: object, name: string, column: ListColumn, makers: PartMaker[]): void {
  defineObjectField(proto, name, makers, {
    ...column,
    block: column.type,
    make: (source) => recordOf(source, column),
    assign(_, value, view) {
      view.world.watchWrite?.(view, column.place, value)
      const words = column.type.items.convert(value, view.world.strict, column.place, blockOf(view, column).words)
      draftOf(view, column, 1)?.words.set(words)
    },
  })
}

/** The properties are the object's own, so that `{ ...hero.home }` and `JSON.stringify` see them. */
function recordOf(source: FieldSource, column: ListColumn): object {
  const record = {}
  if (FULL_TEXTS) printAsPlain(record)
  for (const [at, { name, field }] of column.type.items.parts.entries()) {
    const place = `${column.place}.${name}`
    Object.defineProperty(record, name, {
      enumerable: true,
      get: () => Object.freeze(fromRaw(field, blockOf(source.view, column).words[at] ?? 0)),
      set(value: unknown) {
        const { view } = source
        view.world.watchWrite?.(view, place, value)
        const raw = toRaw(field, value, view.world.strict, place)
        const draft = draftOf(view, column, 1)
        if (draft !== undefined) draft.words[at] = raw
      },
    })
  }
  return record
}
