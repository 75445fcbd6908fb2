/**
 * Finds the entities near a point. The grid is built once per snapshot and then used for each client, without
 * allocating memory. Its cells are hashed into buckets, so the world can have any size. Two distant cells may share a
 * bucket, which only costs a little time. Cells that are side by side get consecutive buckets, so one loop reads them.
 */
import { HEADER_COUNTS, type World } from '@tickmesh/shared/internal'
import { EntityGroups } from './entity-groups.ts'
import type { InterestGame } from './interest-game.ts'

export class SpatialGrid {
  /** The coordinates of each entity, by the entity's index. NaN if it has none: it is then near nothing. */
  readonly x: Float64Array
  readonly y: Float64Array
  private readonly setup: InterestGame
  private readonly mask: number
  private readonly buckets: EntityGroups
  /** The coordinates again, x and y in turn, in the order of `buckets.items`. */
  private readonly sorted: Float64Array
  /** The point around which `mark` searches. As arguments, its coordinates would allocate memory. */
  private readonly centre = new Float64Array(2)

  constructor(setup: InterestGame) {
    const { total } = setup
    this.setup = setup
    this.mask = (1 << Math.ceil(Math.log2(total * 2))) - 1
    this.x = new Float64Array(total).fill(Number.NaN)
    this.y = new Float64Array(total).fill(Number.NaN)
    this.sorted = new Float64Array(2 * total)
    this.buckets = new EntityGroups(setup, this.mask + 1)
  }

  build(world: World): void {
    const { cell, tables } = this.setup
    const { groupOf } = this.buckets
    for (const { x, y, first, index, always } of tables) {
      if (x === undefined || y === undefined) continue
      const end = first + (world.ints[HEADER_COUNTS + index] ?? 0)
      readColumn(world, x.offset, x.field.kind === 'float32' ? 0 : x.field.step, this.x, first, end)
      readColumn(world, y.offset, y.field.kind === 'float32' ? 0 : y.field.step, this.y, first, end)
      if (always) continue
      for (let at = first; at < end; at++)
        groupOf[at] = this.bucketOf(Math.floor((this.x[at] ?? 0) / cell), Math.floor((this.y[at] ?? 0) / cell))
    }
    this.buckets.build(world.ints)
    this.sortCoordinates()
  }

  private sortCoordinates(): void {
    const { sorted, x, y } = this
    const { starts, items } = this.buckets
    const count = starts[this.mask + 1] ?? 0
    for (let item = 0; item < count; item++) {
      const at = items[item] ?? 0
      sorted[2 * item] = x[at] ?? 0
      sorted[2 * item + 1] = y[at] ?? 0
    }
  }

  private bucketOf(cellX: number, cellY: number): number {
    return ((Math.imul(cellY, 0x9e37_79b1) >>> Math.clz32(this.mask)) + (cellX | 0)) & this.mask
  }

  /** Adds the entities within `radius` of the point `centreX[n]`, `centreY[n]` to the set `near`. */
  mark(centreX: Float64Array, centreY: Float64Array, n: number, near: Int32Array): void {
    const x = centreX[n] ?? 0
    const y = centreY[n] ?? 0
    const { cell, radius } = this.setup
    const buckets = this.mask + 1
    const firstX = Math.floor((x - radius) / cell)
    const firstY = Math.floor((y - radius) / cell)
    const width = Math.min(buckets, Math.floor((x + radius) / cell) - firstX + 1)
    const height = Math.floor((y + radius) / cell) - firstY + 1
    this.centre[0] = x
    this.centre[1] = y
    for (let line = 0; line < height; line++) {
      const first = this.bucketOf(firstX, firstY + line)
      const end = (first + width) | 0
      this.markBuckets(first, Math.min(end, buckets), near)
      if (end > buckets) this.markBuckets(0, end - buckets, near)
    }
  }

  /** The loop has no `if`: about half of the entities are near, so the processor would often guess it wrongly. */
  private markBuckets(first: number, end: number, near: Int32Array): void {
    const { sorted, centre } = this
    const { starts, items } = this.buckets
    const { radius } = this.setup
    const x = centre[0] ?? 0
    const y = centre[1] ?? 0
    const endItem = starts[end] ?? 0
    for (let item = starts[first] ?? 0; item < endItem; item++) {
      const at = items[item] ?? 0
      const dx = (sorted[2 * item] ?? 0) - x
      const dy = (sorted[2 * item + 1] ?? 0) - y
      const squared = dx * dx + dy * dy
      near[at >> 5] = (near[at >> 5] ?? 0) | (Number(squared <= radius * radius) << at)
    }
  }
}

/**
 * Copies the x or y coordinates of a type's entities into `out`. Integer coordinates are multiplied by `step`. If
 * `step` is 0, the coordinates are floats.
 */
function readColumn(world: World, offset: number, step: number, out: Float64Array, first: number, end: number): void {
  const { ints, floats } = world
  const from = offset - first
  if (step === 0) for (let at = first; at < end; at++) out[at] = floats[from + at] ?? 0
  else for (let at = first; at < end; at++) out[at] = (ints[from + at] ?? 0) * step
}
