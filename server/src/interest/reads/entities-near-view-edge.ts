/** Tells which of a player's entities are so far from its centres that they touch things beyond its view. */
import { type CompiledEntity, fromRaw } from '@tickmesh/shared/internal'
import type { CompiledInterest } from '../compiled-interest.ts'
import type { Viewpoints } from '../viewpoints.ts'

/** An entity within this part of the view's radius is near. */
const NEAR_SHARE = 1 / 2

export type IsFar = (type: CompiledEntity, ints: Int32Array, row: number) => boolean

/** Copies the centres, which are overwritten for the next player. */
export function farFrom(viewpoints: Viewpoints, { tables, radius }: CompiledInterest): IsFar {
  const copy = viewpoints.clone()
  return (type, ints, row) => {
    const { x, y } = tables[type.index] ?? {}
    if (x === undefined || y === undefined) return false
    copy.target.set([x, y].map(({ field, offset }) => Number(fromRaw(field, ints[offset + row] ?? 0))))
    copy.measurePoint()
    return (copy.squared[0] ?? 0) > (radius * NEAR_SHARE) ** 2
  }
}
