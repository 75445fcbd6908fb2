/** Finds the entities of a world whose hitboxes a ray or a circle hits. */
import type { AnyField } from '../fields/field.ts'
import type { Queries, Queries2, Queries3 } from './hitbox-query.ts'
import { type RayStop, rayStop } from './ray-obstacles.ts'
import type { SpatialIndex } from './spatial-index.ts'

/** What this file needs of a world. */
export interface World {
  readonly ints: Int32Array
  readonly floats: Float32Array
  table(index: number): Table
}

export interface Table {
  readonly count: number
  spatialIndex(): Pick<SpatialIndex, 'openForHitbox' | 'close'> | undefined
  livesAt(row: number): boolean
  viewAt(row: number): object
}

/** A step's `ctx`. Pages and the checks of development notice when its `world` is read. */
export interface Present {
  readonly tick: number
  readonly dt: number
  readonly world: Readonly<Record<string, unknown>>
}

/** Says whether the entity `id`, which is in this row of a rewound world, has teleported since. */
export type TeleportCheck = (typeIndex: number, id: number, ints: Int32Array, row: number) => boolean

/** The entity that shoots. */
interface Shooter {
  readonly id: number
}

/** A field, and where its values start in a world's memory. */
export interface Column {
  readonly field: AnyField
  readonly offset: number
}

/** Finds a field of one entity type by its name. */
export type FieldOf = (name: string | undefined) => Column | undefined

export interface Findable {
  /** @internal A hitbox brings its `HitboxRewind`, so that games without hitboxes do not load that code. */
  rewind(): object
  /** @internal */
  finder(targets: readonly Target[], present?: Present, hasTeleported?: TeleportCheck): HitFinder
}

/** Like the queries of one shape, for the parts of the entity in a row. hitbox-part-finder.ts implements them. */
export interface PartQueries extends Queries {
  readonly dimensions: 2 | 3
  /** The name of the part that the last query has found. */
  readonly part: string
  ray(world: World, row: number, ...ray: Parameters<Queries3['ray']>): number
  touches(world: World, row: number, angle: number, x: number, y: number, z: number, radius: number): boolean
}

type ShapeQueries = (Queries2 & { readonly dimensions: 2 }) | (Queries3 & { readonly dimensions: 3 })

/** An entity type that has a hitbox. */
export interface Target {
  readonly type: { readonly name: string; readonly index: number }
  /** Where the ids of its entities start in a world's memory. */
  readonly ids: number
  readonly hitbox: (ShapeQueries & { readonly part?: undefined }) | PartQueries
  readonly isZUp: boolean
  /** Distance from the entity's position to the furthest point that its hitbox can have. */
  readonly radius: number
  readonly x: Column | undefined
  readonly y: Column | undefined
  readonly z: Column | undefined
  readonly angle: Column | undefined
}

export interface RayQuery {
  readonly maxDistance?: number
  readonly types?: readonly string[]
  readonly origin?: { readonly x: number; readonly y: number; readonly z?: number }
  readonly stopAt?: RayStop | undefined
  readonly skip?: ((entity: object) => boolean) | undefined
  readonly immune?: ((entity: object) => boolean) | undefined
}

/** A hit of the level has the id 0 and no type. */
export interface Hit {
  id: number
  type: string | undefined
  part: string | undefined
  /** It is never false, so that a usual hit still equals one that a game's test has written out without it. */
  teleported: true | undefined
  distance: number
  x: number
  y: number
  z: number
}

/** Returns the value of a number field of the entity in this row. 0 if the entity type has no such field. */
export function numberAt(world: World, compiled: Column | undefined, row: number): number {
  if (compiled === undefined) return 0
  const { field, offset } = compiled
  if (field.kind === 'float32') return world.floats[offset + row] ?? 0
  return (world.ints[offset + row] ?? 0) * field.step
}

export function finder(targets: readonly Target[], present?: Present, hasTeleported?: TeleportCheck): HitFinder {
  return new HitFinder(targets, present, hasTeleported)
}

export type Finder = Pick<HitFinder, keyof HitFinder>

/** The next ray changes the returned hit. */
export class HitFinder {
  readonly #targets: readonly Target[]
  readonly #present: Present | undefined
  readonly #hasTeleported: TeleportCheck | undefined
  readonly #hit: Hit = { id: 0, type: '', part: undefined, teleported: undefined, distance: 0, x: 0, y: 0, z: 0 }
  /** The x, y, z and radius of the query that starts next. */
  readonly #sphere = new Float64Array(4)

  constructor(targets: readonly Target[], present?: Present, hasTeleported?: TeleportCheck) {
    this.#hasTeleported = hasTeleported
    this.#targets = targets
    this.#present = present
  }

  raycast(moment: World, from: Shooter, angle: number, query: RayQuery): Hit | undefined {
    const hitbox = this.#targets[0]?.hitbox
    return hitbox && this.#cast(moment, from, hitbox.cos(angle), hitbox.sin(angle), 0, 2, query)
  }

  raycast3(moment: World, from: Shooter, dx: number, dy: number, dz: number, query: RayQuery): Hit | undefined {
    const length = Math.sqrt(dx * dx + dy * dy + dz * dz)
    if (!(length > 0)) return undefined
    return this.#cast(moment, from, dx / length, dy / length, dz / length, 3, query)
  }

  #cast(
    moment: World,
    from: Shooter,
    dx: number,
    dy: number,
    dz: number,
    dimensions: 2 | 3,
    query: RayQuery,
  ): Hit | undefined {
    const { origin, types, maxDistance = Infinity } = query
    const hit = this.#hit
    const sphere = this.#sphere
    const targets = this.#targets
    const { x: ox, y: oy, z: oz = 0 } = origin ?? (from as Shooter & { x: number; y: number; z?: number })
    const self = from.id
    const wall = query.stopAt ? rayStop(ox, oy, oz, dx, dy, dz, maxDistance, query.stopAt, this.#present) : -1
    let nearest = maxDistance
    if (wall >= 0) nearest = wall
    // `skip` and `immune` may cast rays themselves, so `hit` is written only at the end.
    let hitId = 0
    let hitType: string | undefined
    let hitPart: string | undefined
    let hitTeleported = false
    for (let index = 0; index < targets.length; index++) {
      const target = targets[index] as Target
      const { type, hitbox } = target
      if (hitbox.dimensions !== dimensions || (types !== undefined && !types.includes(type.name))) continue
      const table = moment.table(type.index)
      const { count } = table
      const places = nearest >= 0 && nearest < Infinity ? table.spatialIndex() : undefined
      const half = nearest / 2
      sphere[0] = ox + dx * half
      sphere[1] = oy + dy * half
      sphere[2] = oz + dz * half
      sphere[3] = (half + target.radius) * SPARE
      const candidates = places?.openForHitbox(sphere)
      try {
        for (let row = candidates?.next(0) ?? 0; row < count; row = candidates?.next(row + 1) ?? row + 1) {
          const id = moment.ints[target.ids + row] ?? 0
          if (id === self || !table.livesAt(row)) continue
          const distance = rayAgainst(moment, target, row, ox, oy, oz, dx, dy, dz, nearest)
          if (distance < 0 || (distance >= nearest && hitId !== 0)) continue
          const { part } = hitbox
          const teleported = this.#hasTeleported?.(type.index, id, moment.ints, row) === true
          if (passes(query, table, row, this.#present, type.name, id)) continue
          nearest = distance
          hitId = id
          hitType = type.name
          hitPart = part
          hitTeleported = teleported
        }
      } finally {
        if (candidates !== undefined) places?.close()
      }
    }
    if (hitId === 0 && wall < 0) return undefined
    hit.id = hitId
    hit.type = hitType
    hit.part = hitPart
    hit.teleported = hitTeleported || undefined
    hit.distance = nearest
    hit.x = ox + dx * nearest
    hit.y = oy + dy * nearest
    hit.z = oz + dz * nearest
    return hit
  }

  within(
    moment: World,
    x: number,
    y: number,
    radius: number,
    visit: (id: number, type: string, part?: string, teleported?: true) => void,
    z: number,
  ): void {
    const targets = this.#targets
    const sphere = this.#sphere
    for (let index = 0; index < targets.length; index++) {
      const target = targets[index] as Target
      const { type, hitbox } = target
      const table = moment.table(type.index)
      const { count } = table
      const places = table.spatialIndex()
      sphere[0] = x
      sphere[1] = y
      sphere[2] = z
      sphere[3] = radius + target.radius * SPARE
      const candidates = radius >= 0 ? places?.openForHitbox(sphere) : undefined
      try {
        for (let row = candidates?.next(0) ?? 0; row < count; row = candidates?.next(row + 1) ?? row + 1) {
          if (!table.livesAt(row) || !touches(moment, target, row, x, y, z, radius)) continue
          const id = moment.ints[target.ids + row] ?? 0
          if (this.#hasTeleported?.(type.index, id, moment.ints, row)) visit(id, type.name, hitbox.part, true)
          else if (hitbox.part === undefined) visit(id, type.name)
          else visit(id, type.name, hitbox.part)
        }
      } finally {
        if (candidates !== undefined) places?.close()
      }
    }
  }
}

/** True if the ray goes through the entity in this row of the seen table. */
function passes(
  { skip, immune }: RayQuery,
  seen: Table,
  row: number,
  present: Present | undefined,
  type: string,
  id: number,
): boolean {
  if (skip?.(seen.viewAt(row))) return true
  if (immune === undefined) return false
  if (immune(seen.viewAt(row))) return true
  const now = (present?.world[type] as ReadonlyMap<number, object> | undefined)?.get(id)
  return now !== undefined && immune(now)
}

/** The quick checks enlarge a hitbox by 1 %, so that rounding errors never lose a hit. */
export const SPARE = 1.01

function rayAgainst(
  world: World,
  target: Target,
  row: number,
  ox: number,
  oy: number,
  oz: number,
  dx: number,
  dy: number,
  dz: number,
  reach: number,
): number {
  const { hitbox, radius } = target
  const x = numberAt(world, target.x, row)
  const y = numberAt(world, target.y, row)
  const z = numberAt(world, target.z, row)
  const fromX = x - ox
  const fromY = y - oy
  const fromZ = hitbox.dimensions === 3 ? z - oz : 0
  const along = fromX * dx + fromY * dy + fromZ * dz
  const squared = fromX * fromX + fromY * fromY + fromZ * fromZ
  const wide = radius * SPARE
  if (along < -wide || along > reach + wide || squared * (1 - 1e-12) - along * along > wide * wide) return -1
  const angle = numberAt(world, target.angle, row)
  if (hitbox.part !== undefined) return hitbox.ray(world, row, x, y, z, angle, ox, oy, oz, dx, dy, dz, reach)
  if (hitbox.dimensions === 2) return hitbox.ray(x, y, angle, ox, oy, dx, dy, reach)
  return hitbox.ray(x, y, z, angle, ox, oy, oz, dx, dy, dz, reach, target.isZUp)
}

function touches(world: World, target: Target, row: number, x: number, y: number, z: number, radius: number): boolean {
  const { hitbox } = target
  const cx = numberAt(world, target.x, row)
  const cy = numberAt(world, target.y, row)
  const cz = numberAt(world, target.z, row)
  const angle = numberAt(world, target.angle, row)
  if (hitbox.part !== undefined) return hitbox.touches(world, row, angle, x - cx, y - cy, z - cz, radius)
  if (hitbox.dimensions === 2) return hitbox.touches(cx, cy, angle, x, y, radius)
  return hitbox.touches(cx, cy, cz, angle, x, y, z, radius, target.isZUp)
}
