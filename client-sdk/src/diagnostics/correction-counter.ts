/** Counts a client's corrections by entity type and first differing field, and reports a lone player who keeps being moved. */
import {
  type CompiledEntity,
  type CompiledField,
  type CompiledGame,
  SEAT_PRESENT,
  teleportsOf,
} from '@tickmesh/shared/internal'
import type { Report } from './dev-warning.ts'
import { type Rows, rowsOf } from './remote-influence-detector.ts'

/** One row of `room.debug.corrections`. */
export interface CorrectionCount {
  /** The entity type and its first field that differed from the prediction, such as `hero.y`. */
  readonly field: string
  /** How many snapshots corrected such an entity. */
  readonly count: number
  /** How many of them corrected one that this player owns. */
  readonly own: number
}

/** A lone player is reported after this many separate corrections of its position within `WINDOW_S`. */
const OFTEN = 10
const WINDOW_S = 30

/** The three fields with the most corrections of the player's own entities, as in `hero.y (40), hero.hp (2)`. */
export function topOwnCorrections(counts: readonly CorrectionCount[]): string {
  const top = counts.filter(({ own }) => own > 0).sort((a, b) => b.own - a.own)
  return top
    .slice(0, 3)
    .map(({ field, own }) => `${field} (${own})`)
    .join(', ')
}

export class CorrectionCounter {
  readonly #game: CompiledGame
  readonly #seat: number
  readonly #report: Report
  readonly #counts = new Map<string, CorrectionCount>()
  /** Maps an entity's id to its first mispredicted field in the snapshot. Later ticks spread the error to other fields. */
  readonly #causes = new Map<number, CompiledField | undefined>()
  /** The tick of the snapshot, if neither another player nor a late input can explain its difference. */
  #loneTick: number | undefined
  /** Whether the last snapshot corrected the player's position. */
  #wasMoved = false
  #moveTicks: number[] = []
  #mayReport = true

  constructor(game: CompiledGame, seat: number, report: Report) {
    this.#game = game
    this.#seat = seat
    this.#report = report
  }

  /** The most frequent come first. */
  get counts(): CorrectionCount[] {
    return [...this.#counts.values()].sort((a, b) => b.count - a.count)
  }

  onAsPredicted(): void {
    this.#wasMoved = false
  }

  /** Call this before a rollback. */
  onDifference(tick: number, predicted: Int32Array, snapshot: Int32Array, hadAllInputs: boolean): void {
    for (const rows of this.#rowsInBoth(predicted, snapshot))
      this.#causes.set(rows.id, this.#differences(rows, predicted, snapshot)[0])
    const { seatBase, seatRows } = this.#game
    const present = snapshot.subarray(seatBase + SEAT_PRESENT * seatRows).subarray(0, seatRows)
    if (hadAllInputs && present.every((value, seat) => value === 0 || seat === this.#seat)) this.#loneTick = tick
  }

  /** Call this after a rollback, with the present as it was and as it is. */
  onRollback(before: Int32Array, after: Int32Array, counts: (type: CompiledEntity, row: number) => boolean): void {
    const isOwnByField = new Map<string, boolean>()
    let moved: string | undefined
    for (const rows of this.#rowsInBoth(before, after)) {
      const { type, id, owner } = rows
      const changed = counts(type, rows.snapshot) ? this.#differences(rows, before, after) : []
      if (changed[0] === undefined) continue
      const field = `${type.name}.${(this.#causes.get(id) ?? changed[0]).name}`
      const isOwn = owner === this.#seat
      isOwnByField.set(field, isOwn || isOwnByField.get(field) === true)
      const slides = teleportsOf(type, before, rows.predicted) === teleportsOf(type, after, rows.snapshot)
      if (isOwn && slides && changed.some((one) => type.position.includes(one))) moved ??= field
    }
    for (const [field, isOwn] of isOwnByField) {
      const { count = 0, own = 0 } = this.#counts.get(field) ?? {}
      this.#counts.set(field, { field, count: count + 1, own: own + Number(isOwn) })
    }
    if (moved !== undefined && this.#loneTick !== undefined && this.#mayReport) this.#movedAlone(moved, this.#loneTick)
    this.#wasMoved = moved !== undefined
    this.#causes.clear()
    this.#loneTick = undefined
  }

  #rowsInBoth(predicted: Int32Array, snapshot: Int32Array): Rows[] {
    return rowsOf(this.#game, { earlier: predicted, predicted, snapshot, ticks: 0 }).filter(
      (rows) => rows.predicted >= 0,
    )
  }

  /** Leaves out the fields that snapshots never have. */
  #differences(rows: Rows, predicted: Int32Array, actual: Int32Array): CompiledField[] {
    return rows.type.fields.filter(
      ({ offset, field: { visibility } }) =>
        predicted[offset + rows.predicted] !== actual[offset + rows.snapshot] &&
        visibility !== 'server' &&
        (visibility !== 'owner' || rows.owner === this.#seat),
    )
  }

  /** Corrections in consecutive snapshots count as one. If they never end, the `MispredictionDetector` reports them. */
  #movedAlone(field: string, tick: number): void {
    if (this.#wasMoved) return
    const { tickRate } = this.#game
    this.#moveTicks = [...this.#moveTicks.filter((earlier) => tick - earlier < WINDOW_S * tickRate), tick]
    if (this.#moveTicks.length < OFTEN) return
    this.#mayReport = false
    this.#report({
      code: 'OFTEN_CORRECTED',
      where: `entities.${field}`,
      message: `The server corrected a lone player's position ${OFTEN} times within ${WINDOW_S} s, although its inputs were on time. The fields that differed first: ${topOwnCorrections(this.counts)}.`,
      remedy:
        'If a step reads an entity that the client does not predict, include that in `predict`. If the rules move the player, do that in a step, or call teleported().',
    })
  }
}
