/** The space that one query searches: all points within `radius` of a segment. For a circle, the segment is a point. */

import { type Column, SPARE, type Target } from '../collision/hit-finder.ts'
import { floatOfBits } from '../fields/quantize.ts'
import type { CompiledEntity } from '../game/compiled-game.ts'

export type TargetType = Target & { readonly type: CompiledEntity }

/** A probe grows by this share of its distances, so that rounding never loses a hit. */
const SLACK = 1e-5

export function coordinate(column: Column | undefined, ints: Int32Array, row: number): number {
  if (column === undefined) return 0
  const raw = ints[column.offset + row] as number
  return column.field.kind === 'float32' ? floatOfBits(raw) : raw * column.field.step
}

export class QueryVolume {
  x = 0.5
  y = 0.5
  z = 0.5
  /** The direction has the length 1, or 0 for a circle. */
  dx = 0.5
  dy = 0.5
  dz = 0.5
  length = 0.5
  radius = 0.5
  /** Set by `aimAt`: an entity whose x is outside of this range is not touched. */
  minX = 0.5
  maxX = 0.5
  #reach = 0.5

  /** Returns false if the query's numbers are so unusual that it must test every entity. */
  aimAt(target: Target): boolean {
    const size = Math.abs(this.x) + Math.abs(this.y) + Math.abs(this.z)
    this.#reach = (this.radius + target.radius) * SPARE + size * SLACK
    const end = this.x + this.dx * this.length
    const margin = this.#reach + this.length * SLACK
    this.minX = Math.min(this.x, end) - margin
    this.maxX = Math.max(this.x, end) + margin
    return this.radius >= 0 && this.length >= 0 && Number.isFinite(margin + end + this.dy + this.dz)
  }

  /** False only if the hitbox is out of reach everywhere between its places in two snapshots. */
  mayTouch(target: Target, a: Int32Array, rowA: number, b: Int32Array, rowB: number): boolean {
    const ax = coordinate(target.x, a, rowA)
    const bx = coordinate(target.x, b, rowB)
    if ((ax < this.minX && bx < this.minX) || (ax > this.maxX && bx > this.maxX)) return false
    const ay = coordinate(target.y, a, rowA)
    const az = coordinate(target.z, a, rowA)
    const moved =
      Math.abs(bx - ax) + Math.abs(coordinate(target.y, b, rowB) - ay) + Math.abs(coordinate(target.z, b, rowB) - az)
    let x = ax - this.x
    let y = ay - this.y
    let z = 0
    if (target.hitbox.dimensions === 3) z = az - this.z
    const along = Math.max(0, Math.min(this.length, x * this.dx + y * this.dy + z * this.dz))
    x -= along * this.dx
    y -= along * this.dy
    z -= along * this.dz
    const reach = this.#reach + moved * SPARE + along * SLACK
    return !(x * x + y * y + z * z > reach * reach)
  }
}
