/** Finds a `list` of points that follows its entity like a snake's body. Unless it is a `trail`, screens draw the two apart. */
import {
  type CollectionBlockStore,
  type CompiledEntity,
  type CompiledField,
  type CompiledGame,
  fromRaw,
  type ListBlockType,
} from '@tickmesh/shared/internal'
import type { Finding } from './dev-warning.ts'
import { type Comparison, distanceBetween, positionOf, type Rows, rowsOf } from './remote-influence-detector.ts'

/** A list is reported once it has followed for this long. */
const FOLLOWS_S = 1.5
/** The newest point is at most this far behind the entity, in seconds of its movement. */
const NEAR_S = 0.25

export class MissingTrailDetector {
  readonly #game: CompiledGame
  readonly #blocks: CollectionBlockStore | undefined
  /** The lists of points that have not been reported. */
  readonly #suspects: Set<CompiledField>
  /** For how many ticks each list has followed, and whether its far end has moved. The key is `<entity id> <field> <end>`. */
  #streaks = new Map<string, { readonly ticks: number; readonly hasTailMoved: boolean }>()

  constructor(game: CompiledGame, blocks: CollectionBlockStore | undefined) {
    this.#game = game
    this.#blocks = blocks
    this.#suspects = new Set(game.entities.flatMap((type) => type.fields.filter((field) => isPointList(type, field))))
  }

  find(comparison: Comparison): Finding | undefined {
    if (this.#suspects.size === 0) return undefined
    const before = this.#streaks
    this.#streaks = new Map()
    for (const rows of rowsOf(this.#game, comparison)) {
      const lists = rows.earlier < 0 ? [] : rows.type.fields.filter((field) => this.#suspects.has(field))
      for (const field of lists)
        for (const isFirst of [true, false]) {
          const point = this.#endOf(rows, field, comparison, 'snapshot', isFirst)
          if (point === undefined || !this.#isJustBehind(point, rows, comparison)) continue
          const key = `${rows.id} ${field.name} ${isFirst}`
          const [oldTail, tail] = (['earlier', 'snapshot'] as const).map((world) =>
            String(this.#endOf(rows, field, comparison, world, !isFirst)),
          )
          const ticks = (before.get(key)?.ticks ?? 0) + comparison.ticks
          // A line that stays on the ground keeps its far end, and must not slide.
          const hasTailMoved = before.has(key) && (before.get(key)?.hasTailMoved || oldTail !== tail)
          this.#streaks.set(key, { ticks, hasTailMoved })
          if (!hasTailMoved || ticks < FOLLOWS_S * this.#game.tickRate) continue
          this.#suspects.delete(field)
          return findingOf(`${rows.type.name}.${field.name}`, isFirst)
        }
    }
    return undefined
  }

  /** Undefined unless the list has two points. */
  #endOf(
    rows: Rows,
    { field, offset }: CompiledField,
    comparison: Comparison,
    world: 'earlier' | 'snapshot',
    isFirst: boolean,
  ): number[] | undefined {
    const type = field.block as ListBlockType
    const { words, length } = this.#blocks?.read(comparison[world][offset + rows[world]] ?? 0, type) ?? type.blank
    if (length < 2 * type.width) return undefined
    const at = isFirst ? 0 : length - type.width
    return rows.type.position.flatMap((axis) =>
      type.items.parts.flatMap((part, n) =>
        part.name === axis?.name ? Number(fromRaw(part.field, words[at + n] ?? 0)) : [],
      ),
    )
  }

  /** Waypoints are near their entity, too, but ahead of it. */
  #isJustBehind(point: readonly number[], rows: Rows, comparison: Comparison): boolean {
    const [from, to] = [positionOf(rows, comparison, 'earlier'), positionOf(rows, comparison, 'snapshot')]
    const way = distanceBetween(from, to)
    const gap = distanceBetween(point, to)
    const ahead = point.reduce((sum, value, n) => sum + (value - (to[n] ?? 0)) * ((to[n] ?? 0) - (from[n] ?? 0)), 0)
    return way > 0 && ahead <= 0 && gap <= (way / comparison.ticks) * this.#game.tickRate * NEAR_S
  }
}

function isPointList({ position }: CompiledEntity, { field }: CompiledField): boolean {
  const type = field.block as ListBlockType
  if (field.kind !== 'list' || type.drawnFor !== undefined) return false
  const axes = position.filter((axis) => axis !== undefined)
  return (
    axes.length >= 2 &&
    axes.every((axis) => axis.field.smooth && type.items.parts.some(({ name }) => name === axis.name))
  )
}

function findingOf(field: string, isFirst: boolean): Finding {
  return {
    code: 'DRAWN_APART',
    where: `entities.${field}`,
    message: `The points of ${field} follow their entity, but screens draw the two apart, because a list is not interpolated.`,
    remedy: `Declare ${field} as trail(…${isFirst ? ", { head: 'first' }" : ''}) instead of list(…).`,
  }
}
