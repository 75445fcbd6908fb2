/**
 * Lets rays and overlap queries hit an entity at each position that it has skipped in a catch-up. That holds only for the
 * present world, as a trap sees it. A player's rewound world has the entity where it was drawn.
 */
import type { Finder, Hit, HitTable, HitWorld, RayQuery, World } from '@tickmesh/shared/internal'
import type { SeenPath } from './seen-path.ts'
import type { SkippedPaths } from './skipped-paths.ts'

type Shooter = Parameters<Finder['raycast']>[1]
type Visit = Parameters<Finder['within']>[4]

export class SweptHitFinder implements Finder {
  readonly #finder: Finder
  readonly #live: World
  readonly #skipped: SkippedPaths
  readonly #lone: LoneEntityWorld
  /** What the last `within` in that world has found. */
  #isTouched = false
  #part: string | undefined = undefined
  readonly #noteTouch: Visit = (_id, _type, part) => {
    this.#isTouched = true
    this.#part = part
  }

  constructor(finder: Finder, live: World, skipped: SkippedPaths) {
    this.#finder = finder
    this.#live = live
    this.#skipped = skipped
    this.#lone = new LoneEntityWorld(live)
  }

  raycast(moment: HitWorld, from: Shooter, angle: number, query: RayQuery): Hit | undefined {
    if (!this.#sweeps(moment)) return this.#finder.raycast(moment, from, angle, query)
    return this.#nearestHit(from, query, 2, angle, 0, 0)
  }

  raycast3(moment: HitWorld, from: Shooter, dx: number, dy: number, dz: number, query: RayQuery): Hit | undefined {
    if (!this.#sweeps(moment)) return this.#finder.raycast3(moment, from, dx, dy, dz, query)
    return this.#nearestHit(from, query, 3, dx, dy, dz)
  }

  within(moment: HitWorld, x: number, y: number, radius: number, visit: Visit, z: number): void {
    for (let i = 0; this.#sweeps(moment) && i < this.#skipped.count; i++) {
      const path = this.#skipped.at(i)
      // The usual query finds an entity that is still in reach.
      if (path === undefined || this.#touches(path, -1, x, y, z, radius)) continue
      let skip = 0
      while (skip < path.skipped && !this.#touches(path, skip, x, y, z, radius)) skip++
      if (skip === path.skipped) continue
      if (this.#part === undefined) visit(path.view.id, path.type.name)
      else visit(path.view.id, path.type.name, this.#part)
    }
    this.#finder.within(moment, x, y, radius, visit, z)
  }

  /** A ray's `skip` may start a query while an entity is at a skipped position. */
  #sweeps(moment: HitWorld): boolean {
    return this.#skipped.count > 0 && moment === this.#live && this.#lone.path === undefined
  }

  #touches(path: SeenPath, skip: number, x: number, y: number, z: number, radius: number): boolean {
    this.#isTouched = false
    this.#lone.enter(path, skip)
    this.#finder.within(this.#lone, x, y, radius, this.#noteTouch, z)
    this.#lone.leave()
    return this.#isTouched
  }

  /** In 2D, `dx` is the angle. */
  #nearestHit(from: Shooter, query: RayQuery, dimensions: 2 | 3, dx: number, dy: number, dz: number): Hit | undefined {
    let nearest = Number.POSITIVE_INFINITY
    let nearestPath: SeenPath | undefined
    let nearestSkip = 0
    for (let i = 0; i < this.#skipped.count; i++) {
      const path = this.#skipped.at(i)
      for (let skip = 0; path !== undefined && skip < path.skipped; skip++) {
        const hit = this.#cast(path, skip, from, query, dimensions, dx, dy, dz)
        if (hit?.id !== path.view.id || hit.distance >= nearest) continue
        nearest = hit.distance
        nearestPath = path
        nearestSkip = skip
      }
    }
    const hit = this.#cast(undefined, 0, from, query, dimensions, dx, dy, dz)
    if (nearestPath === undefined || (hit !== undefined && hit.distance <= nearest)) return hit
    // Each ray overwrites the last hit.
    return this.#cast(nearestPath, nearestSkip, from, query, dimensions, dx, dy, dz)
  }

  /** Without a path, this casts the ray in the present world. */
  #cast(
    path: SeenPath | undefined,
    skip: number,
    from: Shooter,
    query: RayQuery,
    dimensions: 2 | 3,
    dx: number,
    dy: number,
    dz: number,
  ): Hit | undefined {
    const world = path === undefined ? this.#live : this.#lone.enter(path, skip)
    try {
      return dimensions === 2
        ? this.#finder.raycast(world, from, dx, query)
        : this.#finder.raycast3(world, from, dx, dy, dz, query)
    } finally {
      if (path !== undefined) this.#lone.leave()
    }
  }
}

/** The present world with only one entity, at one of its skipped positions. It also serves as each of its tables. */
class LoneEntityWorld implements HitWorld, HitTable {
  readonly ints: Int32Array
  readonly floats: Float32Array
  path: SeenPath | undefined = undefined
  count = 0
  #skip = -1

  constructor({ ints, floats }: World) {
    this.ints = ints
    this.floats = floats
  }

  /** With a `skip` of -1, the entity stays where it is. */
  enter(path: SeenPath, skip: number): this {
    this.path = path
    this.#skip = skip
    if (skip >= 0) path.swap(skip)
    return this
  }

  leave(): void {
    if (this.#skip >= 0) this.path?.swap(this.#skip)
    this.path = undefined
  }

  table(index: number): HitTable {
    const { type, view } = this.path as SeenPath
    this.count = index === type.index && view.alive ? view.row + 1 : 0
    return this
  }

  spatialIndex(): undefined {}

  livesAt(row: number): boolean {
    return row === this.count - 1
  }

  viewAt(): object {
    return (this.path as SeenPath).view
  }
}
