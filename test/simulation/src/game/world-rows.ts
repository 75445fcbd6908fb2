/** Turns worlds into plain rows, to compare them between shards, pages and versions. */
import { toPlain } from '@tickmesh/shared'
import { World } from '@tickmesh/shared/internal'
import { CELLS, type SimWorld } from './schema.ts'

/** An entity, or the grid. */
export interface Row {
  readonly type: string
  readonly id: number
  readonly owner: number
  /** Whether a page must have the row. `either`: the entity is at the edge of its view. */
  shown?: 'no' | 'either'
  [field: string]: unknown
}

/** An upgrade may add, drop or change these fields. */
const OF_ONE_BUILD: ReadonlySet<string> = new Set(['mana', 'mark', 'plan', 'calm', 'gold'])

/** `ints` is the present state of `live`, or one of its snapshots. */
export function worldOf(live: World, ints?: Int32Array): SimWorld {
  if (ints === undefined) return live.byName as unknown as SimWorld
  const world = new World(live.game, { blocks: live.blocks })
  world.load(ints)
  return worldOf(world)
}

export function cellsOf(marks: SimWorld['marks']): number[][] {
  return [0, 1].map((y) => Array.from({ length: CELLS }, (_, x) => marks.get(x, y)))
}

/** Leaves out the timer fields, which differ from tick to tick even in an idle room. The feature `fuses` checks them. */
function plainOf(entity: object): object {
  const { wick: _wick, ...fields }: { readonly wick?: number } = toPlain(entity)
  return fields
}

export function rowsOf(world: SimWorld): Row[] {
  const { hero, table, spark, crate, coin, ghost, hopper, pellet, marks } = world
  const entities = [hero, table, spark, crate, coin, ghost, hopper, pellet].flatMap((all) =>
    [...(all ?? [])].map(plainOf),
  )
  const grid = marks === undefined ? [] : { type: 'marks', id: 0, owner: 0, cells: cellsOf(marks) }
  return (entities as unknown as Row[]).concat(grid).sort((a, b) => a.id - b.id)
}

/** Writes what all builds have in common. So an upgrade must not change this text. */
export function textOf(rows: readonly Row[]): string {
  return JSON.stringify(rows, (name, value) => (OF_ONE_BUILD.has(name) ? undefined : value))
}
