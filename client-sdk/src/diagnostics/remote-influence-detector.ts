/**
 * Says whether other players may be the cause of a wrong prediction. A client cannot know that for certain, because their
 * steps, commands and rules run on the server. In doubt, they are the cause.
 */
import {
  COLUMN_ID,
  COLUMN_OWNER,
  type CompiledEntity,
  type CompiledField,
  type CompiledGame,
  fromRaw,
  HEADER_COUNTS,
  predictsAll,
  SEAT_PRESENT,
} from '@tickmesh/shared/internal'
import { RowWalk } from './row-walk.ts'

/** Two snapshots in a row, and what the client has predicted from the first for the tick of the second. */
export interface Comparison {
  readonly earlier: Int32Array
  readonly predicted: Int32Array
  readonly snapshot: Int32Array
  readonly ticks: number
}

/** An entity, and its row in each world of a comparison. */
export interface Rows {
  readonly type: CompiledEntity
  readonly id: number
  readonly owner: number
  readonly earlier: number
  readonly predicted: number
  readonly snapshot: number
}

/**
 * The entities of the snapshot. A row is -1 in a world that lacks the entity. Those that have no owner and are the same in
 * all three worlds explain nothing, and may be thousands. So they are left out, unless `includesStill` is true.
 */
export function rowsOf(
  game: CompiledGame,
  { earlier, predicted, snapshot }: Comparison,
  includesStill = false,
): Rows[] {
  const all: Rows[] = []
  for (const type of game.entities) {
    if (type.grid !== undefined) continue
    const count = snapshot[HEADER_COUNTS + type.index] ?? 0
    const [inEarlier, inPredicted] = [new RowWalk(type, snapshot, earlier), new RowWalk(type, snapshot, predicted)]
    for (let row = 0; row < count; row++) {
      inEarlier.moveTo(row)
      inPredicted.moveTo(row)
      const owner = snapshot[type.base + COLUMN_OWNER * type.rows + row] ?? 0
      if (!includesStill && owner === 0 && inEarlier.isEqual && inPredicted.isEqual) continue
      const id = snapshot[type.base + COLUMN_ID * type.rows + row] ?? 0
      all.push({ type, id, owner, earlier: inEarlier.row, predicted: inPredicted.row, snapshot: row })
    }
  }
  return all
}

/** Empty if the entity has no position. */
export function positionOf(rows: Rows, comparison: Comparison, world: 'earlier' | 'predicted' | 'snapshot'): number[] {
  return rows.type.position
    .filter((axis) => axis !== undefined)
    .map(({ field, offset }) => Number(fromRaw(field, comparison[world][offset + rows[world]] ?? 0)))
}

/** Compares only the axes that both positions have. */
export function distanceBetween(a: readonly number[], b: readonly number[]): number {
  return Math.hypot(...a.map((value, axis) => value - (b[axis] ?? value)))
}

/** Other players, and entities that only the server moves, between two snapshots. */
export class RemoteInfluenceDetector {
  /** True if there are none. */
  readonly isAbsent: boolean
  /** True if none of them has changed, as far as the client sees. */
  readonly isIdle: boolean
  /** True if the client computes the entities of other players, and did so with the wrong inputs. */
  readonly hasNewInputs: boolean
  readonly #positions: readonly number[][]

  /** `unpredicted`: the entities for which this client runs no step. */
  constructor(game: CompiledGame, seat: number, comparison: Comparison, all: Rows[], unpredicted: Set<Rows>) {
    const { earlier, snapshot } = comparison
    const { seatBase, seatRows } = game
    const seats = Array.from({ length: game.maxPlayers }, (_, n) => n + 1).filter(
      (other) => other !== seat && snapshot[seatBase + SEAT_PRESENT * seatRows + other] !== 0,
    )
    const hasChanged = (rows: Rows, only: (field: CompiledField) => boolean = () => true) =>
      rows.earlier < 0 ||
      rows.type.fields.some((f) => only(f) && earlier[f.offset + rows.earlier] !== snapshot[f.offset + rows.snapshot])
    const others = all.filter((rows) =>
      rows.owner === 0
        ? unpredicted.has(rows) && hasChanged(rows, (field) => rows.type.position.includes(field))
        : rows.owner !== seat,
    )
    const columns = Array.from({ length: 1 + game.inputWidth }, (_, column) => seatBase + column * seatRows)
    const hasNewInputs = seats.some((other) => columns.some((at) => earlier[at + other] !== snapshot[at + other]))
    this.#positions = others.map((rows) => positionOf(rows, comparison, 'snapshot')).filter(({ length }) => length > 0)
    this.isAbsent = seats.length === 0 && this.#positions.length === 0
    this.isIdle = !hasNewInputs && !others.some((rows) => hasChanged(rows))
    this.hasNewInputs = hasNewInputs && predictsAll(game)
  }

  /** The distance to the nearest of them. 0 if that is unknown. */
  distanceTo(position: readonly number[]): number {
    const min = this.#positions.reduce((max, other) => Math.min(max, distanceBetween(position, other)), Infinity)
    return min === Infinity ? 0 : min
  }
}
