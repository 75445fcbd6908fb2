/** Where entities were on the server in each tick, and where a screen drew them. */
import {
  AXES,
  COLUMN_ID,
  type CompiledEntity,
  type CompiledField,
  type CompiledGame,
  fromRaw,
  HEADER_COUNTS,
  teleportsOf,
  type World,
} from '@tickmesh/shared/internal'

export interface Point {
  readonly x: number
  readonly y: number
  readonly z: number
}

export interface ServerPoint extends Point {
  /** Changes with each `teleported()`. */
  readonly teleports: number
}

/** An entity type with a position that all clients receive. */
export interface PlacedType {
  readonly type: CompiledEntity
  /** The fields of its position. */
  readonly axes: readonly (CompiledField & { readonly axis: keyof Point })[]
  /** The smallest distance that all of them can store. */
  readonly precision: number
}

/** One entity during a short clip of the match. */
export interface Trajectory {
  readonly of: PlacedType
  /** True if the screen's player owns the entity. */
  readonly isOwn: boolean
  readonly hasOwner: boolean
  /** One point per display frame. */
  readonly drawn: readonly Point[]
  /** One point per tick. They cover the past and the present that the frames show. */
  readonly server: readonly ServerPoint[]
  /** False if the entity was missing in some frames or ticks. The points of two whole tracks match by index. */
  readonly isWhole: boolean
}

/** Floats have no fixed step. Smaller distances than this are taken as rounding. */
const FLOAT_PRECISION = 1e-4
/** Longer than a clip, plus the delays of a good network. */
const KEPT_SECONDS = 4

export function placedTypes({ entities }: CompiledGame): PlacedType[] {
  return entities.flatMap((type) => {
    const axes = type.position
      .flatMap((compiled, n) => (compiled ? { ...compiled, axis: AXES[n] as keyof Point } : []))
      .filter(({ field }) => ['fixed', 'int', 'float32'].includes(field.kind) && field.visibility === 'public')
    const steps = axes.map(({ field }) => (field.kind === 'float32' ? FLOAT_PRECISION : field.step))
    return type.grid !== undefined || axes.length === 0 ? [] : { type, axes, precision: Math.max(...steps) }
  })
}

export function minus(a: Point, b: Point): Point {
  return { x: a.x - b.x, y: a.y - b.y, z: a.z - b.z }
}

export function distance(a: Point, b: Point): number {
  return Math.sqrt((a.x - b.x) ** 2 + (a.y - b.y) ** 2 + (a.z - b.z) ** 2)
}

/** The distance from each point to the next. */
export function stepsOf(points: readonly Point[]): number[] {
  return points.slice(1).map((point, n) => distance(point, points[n] ?? point))
}

export function distanceText(units: number): string {
  return String(Number(units.toPrecision(2)))
}

interface Columns {
  readonly ids: Int32Array
  readonly teleports: Int32Array
  readonly axes: readonly Int32Array[]
}

/** The positions of the server's entities in the last few seconds. */
export class ServerPositionHistory {
  readonly #types: readonly PlacedType[]
  readonly #keptTicks: number
  readonly #ticks = new Map<number, ReadonlyMap<PlacedType, Columns>>()
  #newestTick = 0

  constructor(types: readonly PlacedType[], tickRate: number) {
    this.#types = types
    this.#keptTicks = KEPT_SECONDS * tickRate
  }

  keep({ tick, ints }: World): void {
    if (tick === this.#newestTick) return
    this.#newestTick = tick
    // A later tick is from a room that has closed.
    for (const old of this.#ticks.keys()) if (old < tick - this.#keptTicks || old > tick) this.#ticks.delete(old)
    this.#ticks.set(tick, new Map(this.#types.map((of) => [of, columnsOf(of, ints)])))
  }

  /** Undefined if the entity did not exist, or the tick was not seen. */
  at(tick: number, of: PlacedType, id: number): ServerPoint | undefined {
    const columns = this.#ticks.get(tick)?.get(of)
    const row = columns?.ids.indexOf(id) ?? -1
    if (columns === undefined || row < 0) return undefined
    const point = { x: 0, y: 0, z: 0, teleports: columns.teleports[row] ?? 0 }
    for (const [n, { axis, field }] of of.axes.entries())
      point[axis] = Number(fromRaw(field, columns.axes[n]?.[row] ?? 0))
    return point
  }
}

function columnsOf({ type, axes }: PlacedType, ints: Int32Array): Columns {
  const column = (start: number) => ints.slice(start, start + (ints[HEADER_COUNTS + type.index] ?? 0))
  const ids = column(type.base + COLUMN_ID * type.rows)
  const teleports = ids.map((_, row) => teleportsOf(type, ints, row))
  return { ids, teleports, axes: axes.map(({ offset }) => column(offset)) }
}
