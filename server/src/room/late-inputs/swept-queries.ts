/** Lets `within` and `around` of a table find an entity at each position that it has skipped in a catch-up. */
import { CIRCLE, type Finder, type PathSweep, RadiusQuery, type View, type World } from '@tickmesh/shared/internal'
import type { SeenPath } from './seen-path.ts'
import type { SkippedPaths } from './skipped-paths.ts'
import { SweptHitFinder } from './swept-hit-finder.ts'

export class SweptQueries implements PathSweep {
  readonly #world: World
  readonly #skipped: SkippedPaths
  /** Caches one query for each entity type, at the type's index. */
  readonly #queries: RadiusQuery[] = []
  /** The x, y and radius that `#meets` tests. */
  readonly #circle = new Float64Array(3)

  constructor(world: World, skipped: SkippedPaths) {
    this.#world = world
    this.#skipped = skipped
  }

  sweeping(finder: Finder): Finder {
    return new SweptHitFinder(finder, this.#world, this.#skipped)
  }

  visit(query: RadiusQuery, visit: (entity: View) => void, around: View | undefined): boolean {
    if (this.#skipped.count === 0) return false
    const circle = this.#circle
    circle.set(CIRCLE)
    const x = circle[0] as number
    const y = circle[1] as number
    const radius = circle[2] as number
    const centrePath = around && this.#pathOf(around)
    if (centrePath === undefined && !this.#hasSkippedIntoCircle(query)) {
      CIRCLE.set(circle)
      return false
    }
    const { table } = query
    const { count } = table
    const reused = table.reusedRows.length
    for (let row = 0; row < count; row++) {
      if (!table.isListed(row, reused)) continue
      const entity = table.viewAt(row)
      // The last visit may have run other queries.
      circle[0] = x
      circle[1] = y
      circle[2] = radius
      if (
        this.#meets(query, entity) ||
        this.#hasPassed(query, this.#pathOf(entity)) ||
        this.#wasPassed(query, entity, centrePath)
      )
        visit(entity)
    }
    return true
  }

  #pathOf({ id }: View): SeenPath | undefined {
    for (let i = 0; i < this.#skipped.count; i++) {
      const path = this.#skipped.at(i)
      if (path?.view.id === id) return path
    }
    return undefined
  }

  #hasSkippedIntoCircle(query: RadiusQuery): boolean {
    for (let i = 0; i < this.#skipped.count; i++) {
      const path = this.#skipped.at(i)
      if (path?.type === query.table.type && this.#hasPassed(query, path)) return true
    }
    return false
  }

  /** True if the path has a skipped position in the circle. */
  #hasPassed(query: RadiusQuery, path: SeenPath | undefined): boolean {
    let isFound = false
    for (let skip = 0; path !== undefined && skip < path.skipped && !isFound; skip++) {
      path.swap(skip)
      isFound = this.#meets(query, path.view)
      path.swap(skip)
    }
    return isFound
  }

  /** True if the circle has the entity while it is around a skipped position of the path. This moves the circle. */
  #wasPassed(query: RadiusQuery, entity: View, path: SeenPath | undefined): boolean {
    if (path === undefined) return false
    query.centreOn(entity)
    this.#circle[0] = CIRCLE[0] as number
    this.#circle[1] = CIRCLE[1] as number
    const { index } = path.type
    this.#queries[index] ??= new RadiusQuery(this.#world.table(index), this.#world, this.#world.game.up)
    return this.#hasPassed(this.#queries[index], path)
  }

  #meets(query: RadiusQuery, entity: View): boolean {
    const circle = this.#circle
    query.centreOn(entity)
    const dx = (CIRCLE[0] as number) - (circle[0] as number)
    const dy = (CIRCLE[1] as number) - (circle[1] as number)
    return dx * dx + dy * dy <= (circle[2] as number) ** 2
  }
}
