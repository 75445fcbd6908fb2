/**
 * Finds the entities near a point. The grid is built once per snapshot and then used for each client, without
 * allocating memory. Its cells are hashed into buckets, so the world can have any size. Two distant cells may share a
 * bucket, which only costs a little time.
 */
import { HEADER_COUNTS, type World } from '@tickmesh/shared/internal'
import { addBit } from './bit-set.ts'
import { EntityGroups } from './entity-groups.ts'
import type { InterestGame } from './interest-game.ts'

export class SpatialGrid {
  /** The coordinates of each entity, by the entity's index. */
  readonly x: Float64Array
  readonly y: Float64Array
  private readonly setup: InterestGame
  private readonly mask: number
  private readonly buckets: EntityGroups

  constructor(setup: InterestGame) {
    const { total } = setup
    this.setup = setup
    this.mask = 2 ** Math.ceil(Math.log2(total * 2)) - 1
    this.x = new Float64Array(total)
    this.y = new Float64Array(total)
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
  }

  private bucketOf(cellX: number, cellY: number): number {
    const hash = Math.imul(cellX, 0x9e37_79b1) ^ Math.imul(cellY, 0x85eb_ca77)
    return (hash ^ (hash >>> 15)) & this.mask
  }

  /**
   * Finds the entities around the point `centreX[n]`, `centreY[n]`. Adds those within `radius` to the set `near`, and
   * those between `radius` and `leaveRadius` to the set `around`.
   */
  mark(centreX: Float64Array, centreY: Float64Array, n: number, near: Int32Array, around: Int32Array): void {
    const x = centreX[n] ?? 0
    const y = centreY[n] ?? 0
    const { cell, leaveRadius, radius } = this.setup
    const { starts, items } = this.buckets
    const nearSquared = radius * radius
    const aroundSquared = leaveRadius * leaveRadius
    const lastX = Math.floor((x + leaveRadius) / cell)
    const lastY = Math.floor((y + leaveRadius) / cell)
    for (let cellY = Math.floor((y - leaveRadius) / cell); cellY <= lastY; cellY++) {
      for (let cellX = Math.floor((x - leaveRadius) / cell); cellX <= lastX; cellX++) {
        const bucket = this.bucketOf(cellX, cellY)
        const end = starts[bucket + 1] ?? 0
        for (let item = starts[bucket] ?? 0; item < end; item++) {
          const at = items[item] ?? 0
          const dx = (this.x[at] ?? 0) - x
          const dy = (this.y[at] ?? 0) - y
          const squared = dx * dx + dy * dy
          if (squared <= aroundSquared) addBit(squared <= nearSquared ? near : around, at)
        }
      }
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
