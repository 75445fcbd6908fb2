/** Finds the box that an entity covers, by the game's option `interest.extents`. */
import type { CompiledField, View } from '@tickmesh/shared/internal'
import type { InterestTable } from './compiled-interest.ts'
import type { ExtentBox } from './interest-api.ts'

/** A box in an array is this many numbers: least x, least y, greatest x, greatest y. */
export const BOX_WIDTH = 4

export class EntityBoundsReader implements ExtentBox {
  /** The result of `read`. If the entity is nowhere, the least values are +Infinity, so the box is far from everything. */
  readonly box = new Float64Array(BOX_WIDTH)
  /** The entity's x, y, width and height. Returning them from a function would allocate memory. */
  private readonly values = new Float64Array(4)

  /** Without an extent, the box is the entity's position. */
  read({ x, y, extent }: InterestTable, entity: View): void {
    const { box, values } = this
    box.fill(Number.POSITIVE_INFINITY, 0, 2)
    box.fill(Number.NEGATIVE_INFINITY, 2)
    if (x !== undefined && y !== undefined) {
      readNumber(x, entity, values, 0)
      readNumber(y, entity, values, 1)
      readNumber(typeof extent === 'object' ? extent.width : 0, entity, values, 2)
      readNumber(typeof extent === 'object' ? extent.height : 0, entity, values, 3)
      for (let axis = 0; axis < 2; axis++) {
        const half = Math.abs(values[2 + axis] ?? 0) / 2
        box[axis] = (values[axis] ?? 0) - half
        box[2 + axis] = (values[axis] ?? 0) + half
      }
    }
    if (typeof extent === 'function') extent(entity, this)
  }

  /** A comparison with NaN is false, so such a coordinate changes nothing. */
  add(x: number, y: number, radius = 0): void {
    const { box } = this
    if (x - radius < (box[0] ?? 0)) box[0] = x - radius
    if (y - radius < (box[1] ?? 0)) box[1] = y - radius
    if (x + radius > (box[2] ?? 0)) box[2] = x + radius
    if (y + radius > (box[3] ?? 0)) box[3] = y + radius
  }
}

/** Writes a number, or an entity's value of a numeric field, to `out[at]`. */
function readNumber(from: CompiledField | number, entity: View, out: Float64Array, at: number): void {
  if (typeof from === 'number') out[at] = from
  else if (from.field.kind === 'float32') out[at] = entity.floats[from.offset + entity.row] ?? 0
  else out[at] = (entity.ints[from.offset + entity.row] ?? 0) * from.field.step
}
