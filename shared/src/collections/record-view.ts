/** The object that game code gets for a field that is a record: one property for each of its parts. */
import { FULL_TEXTS } from '#texts'
import { fromRaw, toRaw } from '../fields/quantize.ts'
import type { PartMaker } from '../fields/row-view.ts'
import { printAsPlain } from '../fields/to-plain.ts'
import type { ListColumn } from '../wire/blocks/list-block-type.ts'
import { defineObjectField, type FieldSource } from '../world/compound-field-view.ts'
import { blockOf, draftOf } from './field-block-lookup.ts'

const GET_VIEW = /* @__PURE__ */ Symbol('getView')

interface RecordView {
  /** This is a function, because a reactive proxy around the record would also wrap an object. */
  [GET_VIEW](): FieldSource['view']
}

/** Assigning an object to the field changes only the parts that the object names, as with flags. */
export function defineRecord(proto: object, name: string, column: ListColumn, makers: PartMaker[]): void {
  const accessors = accessorsOf(column)
  defineObjectField(proto, name, makers, {
    ...column,
    block: column.type,
    make: (source) => recordOf(source, accessors),
    assign(_, value, view) {
      const words = column.type.items.convert(value, view.world, column.place, blockOf(view, column).words)
      draftOf(view, column, 1)?.words.set(words)
    },
  })
}

/** The properties are the object's own, so that `{ ...hero.home }` and `JSON.stringify` see them. */
function recordOf(source: FieldSource, accessors: PropertyDescriptorMap): object {
  const record = Object.defineProperty({}, GET_VIEW, { value: () => source.view })
  if (FULL_TEXTS) printAsPlain(record)
  Object.defineProperties(record, accessors)
  // In a room, an undeclared part throws. A record must stay a plain object, so its prototype cannot do that.
  return source.view.world.policy ? Object.preventExtensions(record) : record
}

/** All records of a field share these functions. Otherwise, V8 would store each record as a dictionary. */
function accessorsOf(column: ListColumn): PropertyDescriptorMap {
  const accessors: PropertyDescriptorMap = {}
  for (const [at, { name, field }] of column.type.items.parts.entries()) {
    accessors[name] = {
      enumerable: true,
      get(this: RecordView) {
        return Object.freeze(fromRaw(field, blockOf(this[GET_VIEW](), column).words[at] ?? 0))
      },
      set(this: RecordView, value: unknown) {
        const view = this[GET_VIEW]()
        const raw = toRaw(field, value, view.world, column.place, name)
        const draft = draftOf(view, column, 1)
        if (draft !== undefined) draft.words[at] = raw
      },
    }
  }
  return accessors
}
