/**
 * Moves an entity that the player has released, such as a thrown item, from predicted time back to interpolated time. The
 * entity stays predicted until interpolation has passed the tick of the release. Then its time runs slower until
 * interpolation catches up. Smoothing it to its interpolated position instead would move it backwards.
 */
import {
  COLUMN_OWNER,
  type CompiledEntity,
  type CompiledGame,
  copyRow,
  FRACTION_ONE,
  findRow,
  HEADER_COUNTS,
  lerpRow,
  type NearFrame,
} from '@tickmesh/shared/internal'

/** The share by which the entity's time runs slower. */
const SLOWER = 0.25
/** No two worlds that a client keeps are further apart. */
const MAX_TICKS = 64

type Frame = NearFrame & { readonly prediction: { readonly seat: number } }

export class PredictedToInterpolatedBlend {
  readonly #game: CompiledGame
  readonly #frame: Frame
  /**
   * The entities that are returning from predicted to interpolated time, by id. `since` is the tick at which the player
   * let go of the entity. `last` and `moment` are its render ticks in the previous and the current display frame.
   */
  readonly entities = new Map<number, { readonly since: number; last: number; moment: number }>()
  #next: Int32Array | undefined
  #lastTick = 0
  #tick = 0

  constructor(game: CompiledGame, frame: Frame) {
    this.#game = game
    this.#frame = frame
  }

  /** Call this for each frame. `next` is the tick after the newest predicted one. */
  begin(next: Int32Array): void {
    const { drawnTick, playback } = this.#frame
    this.#next = next
    this.#lastTick = this.#tick
    this.#tick = drawnTick
    if (this.entities.size === 0) return
    for (const [id, entity] of this.entities) {
      entity.last = entity.moment
      entity.moment = drawnTick - SLOWER * Math.max(0, playback.viewTick - entity.since)
      if (entity.moment <= playback.viewTick) this.entities.delete(id)
    }
  }

  /** Call this for an entity that is not predicted. `wasPredicted` is about the last frame. */
  has(type: CompiledEntity, id: number, wasPredicted: boolean): boolean {
    if (wasPredicted && this.#isLetGo(type, id))
      this.entities.set(id, { since: this.#tick, last: this.#lastTick, moment: this.#tick })
    return this.entities.has(id)
  }

  /** Without a `parentRef`, an entity is let go only if a predicted step has given it away. Others slide. */
  #isLetGo(type: CompiledEntity, id: number): boolean {
    const { snapshots, prediction } = this.#frame
    const known = snapshots.find(snapshots.newestTick)
    if (this.#game.attachments || !known) return !!known
    const row = rowOf(type, known, id)
    return (
      row >= 0 && known[type.base + COLUMN_OWNER * type.rows + row] === prediction.seat && this.#game.predict === 'own'
    )
  }

  /** Writes the entity at its moment in this frame, or in the last one, to a row. Returns false if it does not exist then. */
  sample(type: CompiledEntity, id: number, out: Int32Array, to: number, isLast: boolean): boolean {
    const moment = this.entities.get(id)?.[isLast ? 'last' : 'moment'] ?? 0
    let from = Math.floor(moment)
    let until = from + 1
    while (!this.#worldAt(from) && moment - from < MAX_TICKS) from--
    while (!this.#worldAt(until) && until - moment < MAX_TICKS) until++
    const older = this.#worldAt(from)
    const newer = this.#worldAt(until) ?? older
    const row = newer ? rowOf(type, newer, id) : -1
    if (!newer || row < 0) return false
    const olderRow = older ? rowOf(type, older, id) : -1
    const rest = Math.ceil(((until - moment) / (until - from)) * FRACTION_ONE)
    // As in the present, fields that cannot change gradually come from the newer world.
    if (older && olderRow >= 0) lerpRow(type, newer, row, older, olderRow, rest, out, to)
    else copyRow(type, newer, row, out, to)
    return true
  }

  #worldAt(tick: number): Int32Array | undefined {
    const { snapshots, prediction } = this.#frame
    if (tick >= prediction.tick) return tick > prediction.tick ? this.#next : prediction.present
    return (tick > snapshots.newestTick ? prediction.history : snapshots).find(tick)
  }
}

function rowOf(type: CompiledEntity, ints: Int32Array, id: number): number {
  return findRow(type, ints, ints[HEADER_COUNTS + type.index] ?? 0, id)
}
