/**
 * Edition 3 guesses which predicted entities a client should interpolate, because it lacks a field that moves them, such
 * as a rival's `ownerOnly` goal. Most hidden fields do not affect movement, so it judges by results: it compares each
 * snapshot with the prediction. The entities are still simulated, which shows when prediction works again.
 */
import { type CompiledEntity, type CompiledField, HEADER_COUNTS, HEADER_TICK } from '../../game/compiled-game.ts'
import { findRow } from '../../world/entity-rows.ts'
import { heldInputOffset } from '../../world/input-view.ts'
import type { Simulation } from '../simulation.ts'

/** Longer than a dash or a knockback. */
const WRONG_SECONDS = 0.5
const RIGHT_SECONDS = 2
/** One snapshot after an outage must not decide. */
const MIN_SNAPSHOTS = 3
/** A prediction is right if its error is at most this share of the entity's movement. */
const TOLERANCE = 1 / 8

/** `wrong`: the entity has not moved in the predicted direction, or the prediction is no better than standing still. */
type Verdict = 'wrong' | 'unclear' | 'right'

/** A field brings the class, so that games without hidden fields do not load it. */
export interface HiddenField {
  readonly Unpredictable?: typeof UnpredictableEntities
}

/** Undefined in other editions, and in a game without hidden fields. */
export function unpredictableEntitiesOf(sim: Simulation): UnpredictableEntities | undefined {
  if (!sim.game.defaults.interpolatesHiddenMoves) return undefined
  for (const { fields } of sim.game.entities)
    for (const { field } of fields) {
      const { Unpredictable } = field as HiddenField
      if (Unpredictable) return new Unpredictable(sim)
    }
  return undefined
}

interface Candidate {
  readonly type: CompiledEntity
  readonly axes: readonly CompiledField[]
  readonly hasOwnerOnly: boolean
}

export class UnpredictableEntities {
  readonly #sim: Simulation
  readonly #candidates: readonly Candidate[]
  /** By id. Above 0: the score of its wrong predictions in a row. Below 0: the entity is interpolated, and needs this many right ones. */
  readonly #streaks = new Map<number, number>()
  /** One coordinate in the previous snapshot, the prediction and the new snapshot. */
  readonly #ints = new Int32Array(3)
  readonly #floats = new Float32Array(this.#ints.buffer)

  constructor(sim: Simulation) {
    const { entities, predict, physics } = sim.game
    this.#sim = sim
    // With 'own' and 'near', the entities of others are interpolated anyway, unless they are bodies.
    this.#candidates = (predict === 'own' || predict === 'near' ? [] : entities).flatMap((type) => {
      const has = (visibility: string) => type.fields.some(({ field }) => field.visibility === visibility)
      if (physics?.bodies[type.index] !== undefined || !(has('owner') || has('team'))) return []
      const smooth = type.fields.filter(
        ({ field }) => field.smooth && field.visibility === 'public' && field.kind !== 'angle',
      )
      const named = smooth.filter((field) => type.position.includes(field))
      return { type, axes: named.length > 0 ? named : smooth, hasOwnerOnly: has('owner') }
    })
  }

  has(id: number): boolean {
    return (this.#streaks.get(id) ?? 0) < 0
  }

  /** `predicted` is what the client has computed from the snapshot `previous`, for the tick of `snapshot`. */
  compare(previous: Int32Array | undefined, predicted: Int32Array | undefined, snapshot: Int32Array): void {
    if (!previous || !predicted || (previous[HEADER_TICK] ?? 0) >= (snapshot[HEADER_TICK] ?? 0)) return
    const sim = this.#sim
    const { game, world, seat } = sim
    const streaks = this.#streaks
    let alive = 0
    for (let n = 0; n < this.#candidates.length; n++) {
      const candidate = this.#candidates[n] as Candidate
      const table = world.table(candidate.type.index)
      for (let row = 0; row < table.count; row++) {
        const view = table.viewAt(row)
        const { id, owner } = view
        const driver = game.attachments?.seatOf(view) ?? owner
        const isKnown = !candidate.hasOwnerOnly && game.teams?.together(snapshot, seat, owner)
        if ((seat !== 0 && driver === seat) || isKnown || !sim.predicts(view)) streaks.delete(id)
        else
          this.#count(
            id,
            this.#judge(candidate, id, previous, predicted, snapshot),
            this.#holdsSame(driver, predicted, snapshot),
          )
        if (streaks.has(id)) alive++
      }
    }
    if (alive < streaks.size) for (const id of streaks.keys()) if (!world.has(id)) streaks.delete(id)
  }

  #count(id: number, verdict: Verdict, holdsSame: boolean): void {
    const { snapshotRate } = this.#sim.game
    const streaks = this.#streaks
    const streak = streaks.get(id) ?? 0
    if (verdict === 'wrong') {
      // After a change of input, a wrong prediction is normal. It counts half, because some players aim all the time.
      const score = streak + (holdsSame ? 2 : 1)
      const givesUp = streak < 0 || score >= 2 * Math.max(MIN_SNAPSHOTS, WRONG_SECONDS * snapshotRate)
      streaks.set(id, givesUp ? -Math.ceil(RIGHT_SECONDS * snapshotRate) : score)
    } else if (streak > 0) streaks.set(id, 0)
    else if (streak < 0 && verdict === 'right') streaks.set(id, streak + 1)
  }

  #holdsSame(seat: number, predicted: Int32Array, snapshot: Int32Array): boolean {
    const { game } = this.#sim
    for (let level = 0; level < game.levels.length; level++) {
      const at = heldInputOffset(game, level) + seat
      if (predicted[at] !== snapshot[at]) return false
    }
    return true
  }

  #judge(
    { type, axes }: Candidate,
    id: number,
    previous: Int32Array,
    predicted: Int32Array,
    snapshot: Int32Array,
  ): Verdict {
    const previousRow = rowOf(type, previous, id)
    const predictedRow = rowOf(type, predicted, id)
    const row = rowOf(type, snapshot, id)
    if (previousRow < 0 || predictedRow < 0 || row < 0) return 'unclear'
    const ints = this.#ints
    let error = 0
    let moved = 0
    let along = 0
    let predictsMove = false
    for (let n = 0; n < axes.length; n++) {
      const { offset, field } = axes[n] as CompiledField
      ints[0] = previous[offset + previousRow] ?? 0
      ints[1] = predicted[offset + predictedRow] ?? 0
      ints[2] = snapshot[offset + row] ?? 0
      const values = field.kind === 'float32' ? this.#floats : ints
      moved += Math.abs((values[2] ?? 0) - (values[0] ?? 0)) * field.step
      error += Math.abs((values[2] ?? 0) - (values[1] ?? 0)) * field.step
      along += ((values[1] ?? 0) - (values[0] ?? 0)) * ((values[2] ?? 0) - (values[0] ?? 0)) * field.step * field.step
      predictsMove ||= ints[0] !== ints[1]
    }
    if (predictsMove && along <= 0) return 'wrong'
    // An entity that stands still proves nothing.
    if (moved === 0) return 'unclear'
    if (error >= moved) return 'wrong'
    return error <= moved * TOLERANCE ? 'right' : 'unclear'
  }
}

function rowOf(type: CompiledEntity, ints: Int32Array, id: number): number {
  return findRow(type, ints, ints[HEADER_COUNTS + type.index] ?? 0, id)
}
