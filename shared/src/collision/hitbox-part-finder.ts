/** Finds which part of one entity's hitbox a ray or a circle hits. */

import { cos, sin } from '../math/trig.ts'
import { type Column, type FieldOf, numberAt, type PartQueries, SPARE, type World } from './hit-finder.ts'
import type { Hitbox, Measure, Part } from './hitbox.ts'

const SIZES = ['radius', 'width', 'height', 'depth', 'length'] as const
type SizeName = (typeof SIZES)[number]
type Writable<T> = { -readonly [Key in keyof T]: T[Key] }

/** The value of a column, multiplied by `times`, plus `plus`. A constant has no column. */
interface Term {
  readonly column: Column | undefined
  readonly times: number
  readonly plus: number
}

interface CompiledPart {
  readonly name: string
  /** A copy of the declared shape. It gets the sizes of the entity that is tested. */
  readonly shape: Writable<Hitbox> & Record<SizeName, number>
  readonly sizes: readonly { readonly name: SizeName; readonly term: Term }[]
  readonly x: Term
  readonly y: Term
  readonly z: Term
  readonly angle: Column | undefined
}

function sizesOf(part: Part): [SizeName, Measure][] {
  return SIZES.filter((name) => name in part).map((name) => [name, Reflect.get(part, name)])
}

/** Returns all sizes and offsets of a part. */
export function measuresOf(part: Part): Measure[] {
  const offsets = Object.values(part.at ?? {}).filter((offset) => offset !== undefined)
  return [...sizesOf(part).map(([, size]) => size), ...offsets]
}

function termOf(fieldOf: FieldOf, measure: Measure = 0): Term {
  if (typeof measure === 'number') return { column: undefined, times: 0, plus: measure }
  const { field, times = 1, plus = 0 } = typeof measure === 'string' ? { field: measure } : measure
  return { column: fieldOf(field), times, plus }
}

function valueAt(world: World, { column, times, plus }: Term, row: number): number {
  return numberAt(world, column, row) * times + plus
}

/** The greatest distance from 0 that the range of the term's field allows. */
function limitOf({ column, times, plus }: Term): number {
  if (column === undefined) return Math.abs(plus)
  const { kind, rawMin, rawMax, step } = column.field
  if (kind === 'float32') return Infinity
  return Math.max(Math.abs(rawMin * step * times + plus), Math.abs(rawMax * step * times + plus))
}

function compilePart(name: string, part: Part, fieldOf: FieldOf): CompiledPart {
  const shape = Object.assign(Object.create(Object.getPrototypeOf(part)), part)
  const sizes = sizesOf(part).map(([name, size]) => ({ name, term: termOf(fieldOf, size) }))
  for (const { name, term } of sizes) shape[name] = limitOf(term)
  const { x, y, z } = part.at ?? {}
  return {
    name,
    shape,
    sizes,
    x: termOf(fieldOf, x),
    y: termOf(fieldOf, y),
    z: termOf(fieldOf, z),
    angle: fieldOf(part.angle),
  }
}

/** Call this before a query has changed the shape, which has its greatest sizes at first. */
function reachOf({ shape, x, y, z }: CompiledPart): number {
  return Math.sqrt([x, y, z].map(limitOf).reduce((sum, limit) => sum + limit * limit, 0)) + shape.reach()
}

export class HitboxPartFinder implements PartQueries {
  readonly dimensions: 2 | 3
  readonly cos = cos
  readonly sin = sin
  part = ''
  readonly #parts: readonly CompiledPart[]
  readonly #isZUp: boolean
  readonly #reach: number
  /** The x, y, z and angle of the part that `#pose` has placed last. */
  readonly #at = new Float64Array(4)

  constructor(parts: Readonly<Record<string, Part>>, dimensions: 2 | 3, fieldOf: FieldOf, isZUp: boolean) {
    this.dimensions = dimensions
    this.#parts = Object.entries(parts).map(([name, part]) => compilePart(name, part, fieldOf))
    this.#isZUp = isZUp
    this.#reach = Math.max(...this.#parts.map(reachOf))
  }

  reach(): number {
    return this.#reach
  }

  /** Of equally near parts, the one that was declared first is hit. */
  ray(
    world: World,
    row: number,
    cx: number,
    cy: number,
    cz: number,
    angle: number,
    ox: number,
    oy: number,
    oz: number,
    dx: number,
    dy: number,
    dz: number,
    maxDistance: number,
  ): number {
    const at = this.#at
    let nearest = -1
    for (let index = 0; index < this.#parts.length; index++) {
      const part = this.#parts[index] as CompiledPart
      if (!this.#pose(part, world, row, angle)) continue
      const { shape } = part
      const x = cx + (at[0] as number)
      const y = cy + (at[1] as number)
      const z = cz + (at[2] as number)
      const distance =
        shape.dimensions === 2
          ? shape.ray(x, y, at[3] as number, ox, oy, dx, dy, maxDistance)
          : shape.ray(x, y, z, at[3] as number, ox, oy, oz, dx, dy, dz, maxDistance, this.#isZUp)
      if (distance < 0 || (nearest >= 0 && distance >= nearest)) continue
      nearest = distance
      this.part = part.name
    }
    return nearest
  }

  /** (x, y, z) is the centre of the circle or sphere, measured from the entity's position. */
  touches(world: World, row: number, angle: number, x: number, y: number, z: number, radius: number): boolean {
    const at = this.#at
    const wide = this.#reach * SPARE + radius
    if (x * x + y * y + (this.dimensions === 3 ? z * z : 0) > wide * wide) return false
    for (let index = 0; index < this.#parts.length; index++) {
      const part = this.#parts[index] as CompiledPart
      if (!this.#pose(part, world, row, angle)) continue
      const { shape } = part
      const cx = at[0] as number
      const cy = at[1] as number
      const touches =
        shape.dimensions === 2
          ? shape.touches(cx, cy, at[3] as number, x, y, radius)
          : shape.touches(cx, cy, at[2] as number, at[3] as number, x, y, z, radius, this.#isZUp)
      if (!touches) continue
      this.part = part.name
      return true
    }
    return false
  }

  /** Gives the part's shape the sizes of this entity, and puts its offset into `#at`. False if the part is absent. */
  #pose(part: CompiledPart, world: World, row: number, angle: number): boolean {
    const { shape, sizes } = part
    for (let index = 0; index < sizes.length; index++) {
      const { name, term } = sizes[index] as CompiledPart['sizes'][number]
      const size = valueAt(world, term, row)
      if (!(size > 0)) return false
      shape[name] = size
    }
    // A capsule that is too short for its round ends becomes thinner, so that it never reaches beyond its tips.
    if (shape.kind === 'capsule') shape.radius = Math.min(shape.radius, shape.length / 2)
    if (shape.kind === 'capsule3') shape.radius = Math.min(shape.radius, shape.height / 2)
    const x = valueAt(world, part.x, row)
    const y = valueAt(world, part.y, row)
    const z = valueAt(world, part.z, row)
    const c = cos(angle)
    const s = sin(angle)
    const at = this.#at
    if (this.dimensions === 2 || this.#isZUp) {
      at[0] = c * x - s * y
      at[1] = s * x + c * y
      at[2] = z
    } else {
      at[0] = c * x + s * z
      at[1] = y
      at[2] = c * z - s * x
    }
    at[3] = angle
    if (part.angle !== undefined) at[3] = numberAt(world, part.angle, row)
    return true
  }
}
