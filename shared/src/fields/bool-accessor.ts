/** The property of a `bool` field. */
import { type Column, store } from './field-column.ts'
import { type RowView, refuse } from './row-view.ts'

export function defineBool(proto: object, name: string, { place, offset }: Column): void {
  Object.defineProperty(proto, name, {
    enumerable: true,
    get(this: RowView) {
      return this.ints[offset + this.row] === 1
    },
    set(this: RowView, value: boolean) {
      if (!this.locked) this.ints[offset + this.row] = value ? 1 : 0
      else if (!refuse(this, place)) store(this, offset, value ? 1 : 0)
    },
  })
}
