/** Runs each ray or circle of `ctx.seenBy` on only the entities that it may touch. */
import type { Hit, RayQuery, World } from '../collision/hit-finder.ts'
import { cos, sin } from '../math/trig.ts'
import type { Finder, Shooter, Visit } from '../sim/lag-compensation/rewound-world.ts'
import { hitboxTargetsOf } from '../sim/lag-compensation/searchable-world.ts'
import type { LazyRewoundTables } from './lazy-rewound-tables.ts'
import { PartiallyRewoundWorld } from './partially-rewound-world.ts'
import type { TargetType } from './query-volume.ts'
import { RewindCandidates } from './rewind-candidates.ts'

/** A callback may start another query. Queries that are nested deeper than this use whole tables. */
const MAX_DEPTH = 2
/** Stands for a ray without an end. It is beyond any 32-bit float. */
const ENDLESS = 1e100

export class LazyHitFinder implements Finder {
  readonly #finder: Finder
  readonly #tables: LazyRewoundTables
  readonly #near: (RewindCandidates | undefined)[]
  readonly #queries: PartiallyRewoundWorld[] = []
  #depth = 0

  constructor(finder: Finder, tables: LazyRewoundTables) {
    const { game } = tables.world
    this.#finder = finder
    this.#tables = tables
    this.#near = game.entities.map(() => undefined)
    for (const target of hitboxTargetsOf(game))
      this.#near[target.type.index] = new RewindCandidates(target as TargetType, tables)
  }

  forget(tick: number): void {
    for (const near of this.#near) near?.forget(tick)
  }

  /** A running query needs the whole tables of the next view. */
  get isInQuery(): boolean {
    return this.#depth > 0
  }

  /** Call this before the view changes. */
  leaveView(): void {
    for (let depth = 0; depth < this.#depth; depth++) this.#queries[depth]?.switchToTable()
  }

  raycast(moment: World, from: Shooter, angle: number, query: RayQuery): Hit | undefined {
    const world = this.#openRay(moment, from, query)
    if (world !== undefined) {
      world.probe.dx = cos(angle)
      world.probe.dy = sin(angle)
      world.probe.dz = 0
    }
    this.#depth++
    try {
      return this.#finder.raycast(world ?? moment, from, angle, query)
    } finally {
      this.#depth--
    }
  }

  raycast3(moment: World, from: Shooter, dx: number, dy: number, dz: number, query: RayQuery): Hit | undefined {
    const world = this.#openRay(moment, from, query)
    if (world !== undefined) {
      const length = Math.sqrt(dx * dx + dy * dy + dz * dz)
      world.probe.dx = dx / length
      world.probe.dy = dy / length
      world.probe.dz = dz / length
      // The square of such a length is inexact, so the direction does not get the length 1.
      if (length < 1e-150) world.probe.dx = Number.NaN
    }
    this.#depth++
    try {
      return this.#finder.raycast3(world ?? moment, from, dx, dy, dz, query)
    } finally {
      this.#depth--
    }
  }

  within(moment: World, x: number, y: number, radius: number, visit: Visit, z: number): void {
    const world = this.#open(moment)
    if (world !== undefined) {
      const { probe } = world
      world.kind = 'circle'
      probe.x = x
      probe.y = y
      probe.z = z
      probe.radius = radius
      probe.dx = probe.dy = probe.dz = probe.length = 0
    }
    this.#depth++
    try {
      this.#finder.within(world ?? moment, x, y, radius, visit, z)
    } finally {
      this.#depth--
    }
  }

  #openRay(moment: World, from: Shooter, query: RayQuery): PartiallyRewoundWorld | undefined {
    const world = this.#open(moment)
    if (world === undefined) return undefined
    const { probe } = world
    const origin = query.origin ?? from
    world.kind = query.skip || query.immune ? 'ray with callbacks' : 'ray'
    world.shooter = from.id
    probe.x = origin.x ?? Number.NaN
    probe.y = origin.y ?? Number.NaN
    probe.z = origin.z ?? 0
    probe.length = Math.min(query.maxDistance ?? ENDLESS, ENDLESS)
    probe.radius = 0
    return world
  }

  /** Returns undefined if the query can use `moment` itself. */
  #open(moment: World): PartiallyRewoundWorld | undefined {
    const { world } = this.#tables
    if (moment !== world) return undefined
    if (this.#depth >= MAX_DEPTH) {
      for (let index = 0; index < this.#near.length; index++) if (this.#near[index]) world.rewindTable?.(index)
      return undefined
    }
    this.#queries[this.#depth] ??= new PartiallyRewoundWorld(this.#tables, this.#near)
    return this.#queries[this.#depth]
  }
}
