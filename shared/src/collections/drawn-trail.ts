/**
 * The points of one entity's `trail` in a display frame. The frame has the list of a whole tick, but a position that is
 * interpolated, extrapolated, blended or smoothed. So the points slide along their own path, keeping their distances, until
 * the first is at that position. This needs nothing but the frame, and runs only when the page reads the trail.
 */
import { CollectionBlock } from '../blocks/collection-block.ts'
import type { AnyField } from '../fields/field.ts'
import { floatBits, floatOfBits } from '../fields/quantize.ts'
import type { RowView } from '../fields/row-view.ts'
import type { CompiledEntity } from '../game/compiled-game.ts'
import type { DrawnList, ListBlockType } from '../wire/blocks/list-block-type.ts'
import type { ItemPart } from '../wire/blocks/list-item-codec.ts'
import { AXES, slide, type TrailPoints } from './slide-trail.ts'

export class DrawnTrail implements DrawnList {
  readonly #type: ListBlockType
  readonly #isHeadFirst: boolean
  readonly #points: TrailPoints
  readonly #drawn = new CollectionBlock()
  /** The stored block, its handle, and the raw position for which `#drawn` was made. Blocks are recycled. */
  #stored: CollectionBlock | undefined
  #handle = 0
  readonly #position = new Int32Array(AXES)

  constructor(type: ListBlockType, isHeadFirst: boolean, points: TrailPoints) {
    this.#points = points
    this.#type = type
    this.#isHeadFirst = isHeadFirst
  }

  blockOf(view: RowView, stored: CollectionBlock): CollectionBlock {
    const { position } = view._type as CompiledEntity
    let isSame = stored === this.#stored && stored.handle === this.#handle
    for (let axis = 0; axis < AXES; axis++) {
      const compiled = position[axis]
      const raw = compiled ? (view.ints[compiled.offset + view.row] as number) : 0
      isSame &&= raw === this.#position[axis]
      this.#position[axis] = raw
    }
    this.#stored = stored
    this.#handle = stored.handle
    if (!isSame) this.#draw(position, stored)
    return this.#drawn
  }

  #draw(position: CompiledEntity['position'], { words, length }: CollectionBlock): void {
    const { width, items } = this.#type
    const { head, path, slid } = this.#points
    const drawn = this.#drawn
    const count = length / width
    if (drawn.words.length < words.length) drawn.words = new Int32Array(words.length)
    drawn.words.set(words)
    drawn.length = length
    const first = this.#isHeadFirst ? 0 : length - width
    const stride = this.#isHeadFirst ? width : -width
    for (let axis = 0; axis < AXES; axis++) {
      const compiled = position[axis]
      const part = indexOfPart(items.parts, compiled?.name)
      const field = items.parts[part]?.field
      // An axis that the points lack counts as 0.
      head[axis] = compiled && field ? numberOf(compiled.field, this.#position[axis] as number) : 0
      for (let n = 0; n < count; n++)
        path[n * AXES + axis] = field ? numberOf(field, words[first + n * stride + part] as number) : 0
    }
    slide(this.#points, count)
    for (let axis = 0; axis < AXES; axis++) {
      const part = indexOfPart(items.parts, position[axis]?.name)
      const field = items.parts[part]?.field
      for (let n = 0; field && n < count; n++) {
        const value = slid[n * AXES + axis] as number
        drawn.words[first + n * stride + part] =
          field.kind === 'float32'
            ? floatBits(value)
            : Math.min(field.rawMax, Math.max(field.rawMin, Math.round(value / field.step)))
      }
    }
  }
}

function indexOfPart(parts: readonly ItemPart[], name: string | undefined): number {
  let index = parts.length - 1
  while (index >= 0 && parts[index]?.name !== name) index--
  return index
}

function numberOf(field: AnyField, raw: number): number {
  return field.kind === 'float32' ? floatOfBits(raw) : raw * field.step
}
