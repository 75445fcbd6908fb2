/** The property of an `enumeration` field. */
import { FULL_TEXTS } from '#texts'
import { usageError } from '../errors/usage-error.ts'
import { type Column, store } from './field-column.ts'
import { type RowView, refuse } from './row-view.ts'

export function defineEnumeration(proto: object, name: string, { place, field, offset }: Column): void {
  const { names } = field
  const rawOf = new Map(names.map((each, raw) => [each, raw]))
  Object.defineProperty(proto, name, {
    enumerable: true,
    get(this: RowView) {
      return names[this.ints[offset + this.row] ?? 0]
    },
    set(this: RowView, value: string) {
      if (this.locked && refuse(this, place)) return
      const raw = rawOf.get(value)
      if (raw === undefined) this.world.watchWrite?.(this, place, value)
      if (raw !== undefined) store(this, offset, raw)
      else if (this.world.strict) {
        throw usageError(
          'OUT_OF_RANGE',
          place,
          FULL_TEXTS && [`${place} was set to "${value}".`, `Use one of: ${names.join(', ')}.`],
        )
      }
    },
  })
}
