/**
 * Finds the entities near a point. The grid is built once per snapshot and then used for each client, without
 * allocating memory. Its cells are hashed into buckets, so the world can have any size. Two distant cells may share a
 * bucket, which only costs a little time. Cells that are side by side get consecutive buckets, so one loop reads them.
 *
 * Entities with an extent have a second set of buckets, by the middle of their box, and a search looks a little further
 * in that set. Boxes that are too large for this are in one last bucket, which every search reads.
 */
import { HEADER_COUNTS, type World } from '@tickmesh/shared/internal'
import { addBit, hasBit } from './bit-set.ts'
import type { CompiledInterest, InterestTable } from './compiled-interest.ts'
import { EntitiesByKey } from './entities-by-key.ts'
import { BOX_WIDTH, EntityBoundsReader } from './entity-bounds.ts'
import type { Viewpoints } from './viewpoints.ts'

/** Two to four buckets for each entity, and at least 64. */
function maskFor(entities: number): number {
  return -1 >>> Math.clz32(2 * Math.max(32, entities) - 1)
}

export class SpatialGrid {
  /** The coordinates of each entity, by the entity's index. NaN if it has none: it is then near nothing. */
  readonly x: Float64Array
  readonly y: Float64Array
  /** BOX_WIDTH numbers for each entity, valid if it has an extent. Empty if the game has no extents. */
  private readonly boxes: Float64Array
  private readonly reader = new EntityBoundsReader()
  /** How far a box may reach from its middle, unless it is in the last bucket. */
  private readonly reach: number
  private readonly setup: CompiledInterest
  /** The number of buckets for points, minus 1. It follows the number of entities. */
  private mask: number
  private readonly buckets: EntitiesByKey
  /** The coordinates again, x and y in turn, in the order of `buckets.items`. */
  private readonly sorted: Float64Array
  /** The x, y and radius of the current search. As arguments, these numbers would allocate memory. */
  private readonly circle = new Float64Array(3)
  /** During `markClusters`: its arguments, and the node of the current cluster. */
  private many: Viewpoints | undefined = undefined
  private had: Int32Array = new Int32Array(0)
  private cluster = 0

  constructor(setup: CompiledInterest) {
    const { total } = setup
    this.setup = setup
    this.mask = maskFor(total)
    this.x = new Float64Array(total).fill(Number.NaN)
    this.y = new Float64Array(total).fill(Number.NaN)
    this.sorted = new Float64Array(2 * total)
    const hasBoxes = setup.tables.some(({ extent }) => extent !== undefined)
    this.boxes = new Float64Array(hasBoxes ? BOX_WIDTH * total : 0)
    this.reach = setup.leaveRadius / 2
    this.buckets = new EntitiesByKey(setup, this.bucketCount)
  }

  private get bucketCount(): number {
    return this.boxes.length > 0 ? 2 * (this.mask + 1) + 1 : this.mask + 1
  }

  build(world: World): void {
    const { cell, tables } = this.setup
    const { groupOf } = this.buckets
    let entities = 0
    for (let t = 0; t < tables.length; t++)
      entities += world.ints[HEADER_COUNTS + (tables[t] as InterestTable).index] ?? 0
    this.mask = maskFor(entities)
    for (let t = 0; t < tables.length; t++) {
      const table = tables[t] as InterestTable
      const { x, y, first, index, always, extent } = table
      if (extent !== undefined) this.readBoxes(table, world)
      if (x === undefined || y === undefined) continue
      const end = first + (world.ints[HEADER_COUNTS + index] ?? 0)
      readColumn(world, x.offset, x.field.kind === 'float32' ? 0 : x.field.step, this.x, first, end)
      readColumn(world, y.offset, y.field.kind === 'float32' ? 0 : y.field.step, this.y, first, end)
      if (always || extent !== undefined) continue
      for (let at = first; at < end; at++)
        groupOf[at] = this.bucketOf(Math.floor((this.x[at] ?? 0) / cell), Math.floor((this.y[at] ?? 0) / cell))
    }
    this.buckets.build(world.ints, this.bucketCount)
    this.sortCoordinates()
  }

  private readBoxes(table: InterestTable, world: World): void {
    const { boxes, reader, reach } = this
    const { box } = reader
    const { cell } = this.setup
    const entities = world.table(table.index)
    const buckets = this.mask + 1
    for (let row = 0; row < entities.count; row++) {
      const at = table.first + row
      reader.read(table, entities.viewAt(row))
      for (let n = 0; n < BOX_WIDTH; n++) boxes[BOX_WIDTH * at + n] = box[n] ?? 0
      const halfX = ((box[2] ?? 0) - (box[0] ?? 0)) / 2
      const halfY = ((box[3] ?? 0) - (box[1] ?? 0)) / 2
      const cellX = Math.floor(((box[0] ?? 0) + halfX) / cell)
      const cellY = Math.floor(((box[1] ?? 0) + halfY) / cell)
      const bucket = halfX <= reach && halfY <= reach ? this.bucketOf(cellX, cellY) : buckets
      this.buckets.groupOf[at] = table.always || halfX < 0 || halfY < 0 ? -1 : buckets + bucket
    }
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

  /** Adds the entities within the radius of centre number `n` to the set `near`. */
  mark(viewpoints: Viewpoints, n: number, near: Int32Array): void {
    const { circle } = this
    circle[0] = viewpoints.x[n] ?? 0
    circle[1] = viewpoints.y[n] ?? 0
    circle[2] = viewpoints.radius[n] ?? 0
    this.searchAll(near)
  }

  /**
   * Adds the entities within the radius of any centre to `near`, and those of the set `had` that are within `leaveRadius`.
   * It searches once for each cluster of `centres.tree`, however many centres crowd there.
   */
  markClusters(viewpoints: Viewpoints, had: Int32Array, near: Int32Array): void {
    const { tree } = viewpoints
    this.many = viewpoints
    this.had = had
    for (let n = 0; tree !== undefined && n < tree.clusterCount; n++) {
      this.cluster = tree.clusters[n] ?? 0
      tree.surround(this.cluster, this.circle)
      this.searchAll(near)
    }
    this.many = undefined
  }

  /** Writes the box of an entity into `target`. Returns false if it has no extent: both corners are then its position. */
  readBox(at: number, target: Float64Array): boolean {
    const { tables, typeOf } = this.setup
    if (this.boxes.length > 0 && tables[typeOf[at] ?? 0]?.extent !== undefined) {
      for (let n = 0; n < BOX_WIDTH; n++) target[n] = this.boxes[BOX_WIDTH * at + n] ?? 0
      return true
    }
    target[0] = target[2] = this.x[at] ?? 0
    target[1] = target[3] = this.y[at] ?? 0
    return false
  }

  private searchAll(near: Int32Array): void {
    this.search(false, near)
    if (this.boxes.length === 0) return
    this.search(true, near)
    this.markRange(true, this.mask + 1, this.mask + 2, near)
  }

  /** Reads the buckets of all cells around `circle`: either those with points, or those with boxes. */
  private search(forBoxes: boolean, near: Int32Array): void {
    const { circle } = this
    const { cell } = this.setup
    const x = circle[0] ?? 0
    const y = circle[1] ?? 0
    let radius = circle[2] ?? 0
    if (forBoxes) radius += this.reach
    const buckets = this.mask + 1
    const firstX = Math.floor((x - radius) / cell)
    const firstY = Math.floor((y - radius) / cell)
    const width = Math.floor((x + radius) / cell) - firstX + 1
    const height = Math.floor((y + radius) / cell) - firstY + 1
    if (!(width * height < buckets)) return this.markRange(forBoxes, 0, buckets, near)
    for (let line = 0; line < height; line++) {
      const first = this.bucketOf(firstX, firstY + line)
      const end = (first + width) | 0
      this.markRange(forBoxes, first, Math.min(end, buckets), near)
      if (end > buckets) this.markRange(forBoxes, 0, end - buckets, near)
    }
  }

  private markRange(forBoxes: boolean, first: number, end: number, near: Int32Array): void {
    if (this.many !== undefined) this.markForCluster(this.many, forBoxes ? this.mask + 1 : 0, first, end, near)
    else if (forBoxes) this.markBoxes(first, end, near)
    else this.markPoints(first, end, near)
  }

  private markForCluster(
    { tree, target }: Viewpoints,
    offset: number,
    first: number,
    end: number,
    near: Int32Array,
  ): void {
    const { starts, items } = this.buckets
    const endItem = starts[offset + end] ?? 0
    for (let item = starts[offset + first] ?? 0; item < endItem; item++) {
      const at = items[item] ?? 0
      if (hasBit(near, at)) continue
      this.readBox(at, target)
      if (tree?.sees(this.cluster, hasBit(this.had, at))) addBit(near, at)
    }
  }

  private markBoxes(first: number, end: number, near: Int32Array): void {
    const { boxes, circle } = this
    const { starts, items } = this.buckets
    const x = circle[0] ?? 0
    const y = circle[1] ?? 0
    const radius = circle[2] ?? 0
    const endItem = starts[this.mask + 1 + end] ?? 0
    for (let item = starts[this.mask + 1 + first] ?? 0; item < endItem; item++) {
      const at = items[item] ?? 0
      const box = BOX_WIDTH * at
      const dx = Math.max((boxes[box] ?? 0) - x, 0, x - (boxes[box + 2] ?? 0))
      const dy = Math.max((boxes[box + 1] ?? 0) - y, 0, y - (boxes[box + 3] ?? 0))
      near[at >> 5] = (near[at >> 5] ?? 0) | (Number(dx * dx + dy * dy <= radius * radius) << at)
    }
  }

  /** The loop has no `if`: about half of the entities are near, so the processor would often guess it wrongly. */
  private markPoints(first: number, end: number, near: Int32Array): void {
    const { sorted, circle } = this
    const { starts, items } = this.buckets
    const x = circle[0] ?? 0
    const y = circle[1] ?? 0
    const radius = circle[2] ?? 0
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
