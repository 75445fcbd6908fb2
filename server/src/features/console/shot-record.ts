/** A shot: what a step has asked of `ctx.seenBy`, and where the entities near it were, on the screen and on the server. */
import {
  COLUMN_ID,
  type CompiledEntity,
  type CompiledField,
  centreOf,
  findRow,
  fromRaw,
  HEADER_COUNTS,
  type World,
} from '@tickmesh/shared/internal'

export type Place = readonly [x: number, y: number, z: number]

/** A ray, or else a circle or sphere, which has no direction, and whose `length` is its radius. */
export interface Query {
  readonly from: Place
  readonly direction: Place
  readonly length: number
}

export interface ShotTarget {
  readonly type: string
  readonly id: number
  /** The part of the hitbox that was hit, or '' if it has no parts. Undefined if the entity was not hit. */
  readonly hit: string | undefined
  readonly seen: Place
  /** Where the target was when the shot's tick began. Undefined if it was gone. */
  readonly real: Place | undefined
  /** The integers of the entity as it was seen, column by column. */
  readonly row: readonly number[]
}

export interface Shot {
  readonly tick: number
  /** The moment that the shooter's screen showed. */
  readonly seenTick: number
  readonly seat: number
  /** The entity that shot. */
  readonly by: { readonly type: string; readonly id: number }
  /** Empty if the step has only read the seen world, or has given it to physics. */
  readonly queries: readonly Query[]
  /** Targets that were hit come first, and then the nearest. */
  readonly targets: readonly ShotTarget[]
}

/** Entities that were not hit are listed only up to this number of targets. */
const NEAREST = 3

interface Candidate {
  readonly type: CompiledEntity
  readonly row: number
  readonly id: number
  readonly gap: number
}

/**
 * Returns the entities of `seen` that were hit, and those nearest to the queries. Without queries, those nearest to the
 * shooter. `real` is the world when the tick began. `hits` has the part that was hit, by id.
 */
export function targetsOf(
  seen: World,
  real: Int32Array,
  { by, queries }: Pick<Shot, 'by' | 'queries'>,
  hits: ReadonlyMap<number, string>,
): ShotTarget[] {
  const { game, ints } = seen
  const own = game.entities.find(({ name }) => name === by.type)
  const from = own && (placeIn(own, real, by.id) ?? placeIn(own, ints, by.id))
  const ways = queries.length > 0 || from === undefined ? queries : [{ from, direction: [0, 0, 0] as const }]
  const max = Math.max(NEAREST, hits.size)
  const best: Candidate[] = []
  for (const type of game.entities) {
    const [x, y, z] = axesOf(type)
    if (x === undefined || (queries.length > 0 && type.hitbox === undefined)) continue
    for (let row = 0; row < (ints[HEADER_COUNTS + type.index] ?? 0); row++) {
      const id = ints[type.base + COLUMN_ID * type.rows + row] ?? 0
      const gap = hits.has(id) ? -1 : gapOf(ways, valueAt(x, ints, row), valueAt(y, ints, row), valueAt(z, ints, row))
      if (id === by.id || gap >= (best[max - 1]?.gap ?? Number.MAX_VALUE)) continue
      best.push({ type, row, id, gap })
      best.sort((a, b) => a.gap - b.gap).splice(max)
    }
  }
  return best.map(({ type, row, id }) => ({
    ...{ type: type.name, id, hit: hits.get(id), seen: placeAt(type, ints, row), real: placeIn(type, real, id) },
    row: Array.from({ length: type.columns }, (_, column) => ints[type.base + column * type.rows + row] ?? 0),
  }))
}

/** The square of the distance to the nearest ray or centre. Here a ray does not end, so it also finds who stood behind a wall. */
function gapOf(ways: readonly Pick<Query, 'from' | 'direction'>[], x: number, y: number, z: number): number {
  let min = Number.POSITIVE_INFINITY
  for (const { from, direction } of ways) {
    const dx = x - from[0]
    const dy = y - from[1]
    const dz = z - from[2]
    const along = Math.max(0, dx * direction[0] + dy * direction[1] + dz * direction[2])
    min = Math.min(min, Math.max(0, dx * dx + dy * dy + dz * dz - along * along))
  }
  return min
}

function axesOf(type: CompiledEntity): (CompiledField | undefined)[] {
  return centreOf(type).map((axis) => (axis?.field.block ? undefined : axis))
}

function valueAt(axis: CompiledField | undefined, ints: Int32Array, row: number): number {
  return axis === undefined ? 0 : Number(fromRaw(axis.field, ints[axis.offset + row] ?? 0))
}

function placeAt(type: CompiledEntity, ints: Int32Array, row: number): Place {
  const [x, y, z] = axesOf(type)
  return [valueAt(x, ints, row), valueAt(y, ints, row), valueAt(z, ints, row)]
}

function placeIn(type: CompiledEntity, ints: Int32Array, id: number): Place | undefined {
  const row = findRow(type, ints, ints[HEADER_COUNTS + type.index] ?? 0, id)
  return row < 0 ? undefined : placeAt(type, ints, row)
}

/** Returns a world that has only the targets, as the shooter saw them, without their lists and texts. */
export function seenTargets({ entities, worldInts }: World['game'], { targets }: Shot): Int32Array {
  const ints = new Int32Array(worldInts)
  for (const type of entities) {
    const rows = targets.filter((target) => target.type === type.name).sort((a, b) => a.id - b.id)
    ints[HEADER_COUNTS + type.index] = rows.length
    for (const [at, { row }] of rows.entries()) {
      for (const [column, value] of row.entries()) ints[type.base + column * type.rows + at] = value
      for (const { field, offset } of type.fields) if (field.block !== undefined) ints[offset + at] = 0
    }
  }
  return ints
}
