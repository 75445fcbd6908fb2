/**
 * Copies one world again and again, as `copyWorld` would. That function loops over the rows of a world with many unused
 * ones, because `set` needs a view of each column, which allocates. This class keeps such views.
 */
import { type CompiledEntity, HEADER_COUNTS, isCopiedWhole, tablesBase, type World } from '@tickmesh/shared/internal'

/** The views cover this many more rows than are in use, and a quarter, so that they are rarely replaced. */
const SPARE_ROWS = 64
/** A loop copies this many rows sooner than a call of `set`. */
const FEW_ROWS = 24

export class WorldCopier {
  readonly #world: World
  readonly #header: Int32Array
  /** Indexed by entity type, then by column: cached subarrays that cover the used rows, so that a copy allocates nothing. */
  readonly #columns: (readonly Int32Array[] | undefined)[] = []

  constructor(world: World) {
    this.#world = world
    this.#header = world.ints.subarray(0, tablesBase(world.game))
  }

  /** The world must be settled. `to` must be new, or hold a settled world of the same game. */
  copyTo(to: Int32Array): void {
    const { game, ints } = this.#world
    if (isCopiedWhole(game, ints)) return to.set(ints)
    for (let index = 0; index < game.entities.length; index++) {
      const type = game.entities[index] as CompiledEntity
      const count = ints[HEADER_COUNTS + index] as number
      const oldCount = to[HEADER_COUNTS + index] as number
      if (count <= FEW_ROWS && oldCount <= FEW_ROWS) {
        copyRows(type, Math.max(count, oldCount), ints, to)
        continue
      }
      const views = this.#viewsOf(type, count)
      for (let column = 0; column < views.length; column++) {
        const start = type.base + column * type.rows
        const view = views[column] as Int32Array
        to.set(view, start)
        if (oldCount > view.length) to.fill(0, start + view.length, start + oldCount)
      }
    }
    to.set(this.#header)
  }

  #viewsOf(type: CompiledEntity, count: number): readonly Int32Array[] {
    const views = this.#columns[type.index]
    const covered = views?.[0]?.length ?? 0
    if (views !== undefined && count <= covered && covered <= 2 * (count + SPARE_ROWS)) return views
    return this.#makeViews(type, Math.min(type.rows, count + (count >> 2) + SPARE_ROWS))
  }

  #makeViews({ index, base, rows, columns }: CompiledEntity, length: number): readonly Int32Array[] {
    const starts = Array.from({ length: columns }, (_, column) => base + column * rows)
    const views = starts.map((start) => this.#world.ints.subarray(start, start + length))
    this.#columns[index] = views
    return views
  }
}

function copyRows({ base, rows, columns }: CompiledEntity, count: number, from: Int32Array, to: Int32Array): void {
  for (let column = 0; count > 0 && column < columns; column++)
    for (let at = base + column * rows, end = at + count; at < end; at++) to[at] = from[at] as number
}
