/** The property of a `float32` field. */
import type { Column } from './field-column.ts'
import { fitsFloat, rangeError } from './quantize.ts'
import { mirrorOf, type RowView, refuse } from './row-view.ts'

function mirrorFloat(view: RowView, offset: number, value: number): void {
  const mirror = mirrorOf(view, offset)
  if (mirror !== undefined && fitsFloat(value)) mirror.floats[offset + mirror.row] = value
}

export function defineFloat(proto: object, name: string, { place, field, offset, onWrite }: Column): void {
  Object.defineProperty(proto, name, {
    enumerable: true,
    get(this: RowView) {
      return this.floats[offset + this.row]
    },
    set(this: RowView, value: number) {
      if (this.locked && refuse(this, place)) return
      if (this.locked) mirrorFloat(this, offset, value)
      if (fitsFloat(value)) this.floats[offset + this.row] = value
      else if (this.world.strict) throw rangeError(field, place, 'was set to', value)
      onWrite?.(this)
    },
  })
}
