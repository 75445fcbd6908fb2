/** Notes which entities the player has released, such as a thrown item, and draws them at their `releasedTick`. */
import {
  COLUMN_OWNER,
  type CompiledEntity,
  type CompiledGame,
  hitboxRewindOf,
  type NearFrame,
  type Releases,
  releasedTick,
  rowById,
  sampleRow,
} from '@tickmesh/shared/internal'

type Frame = Required<NearFrame> & { readonly prediction: { readonly seat: number } }

export class PredictedToInterpolatedBlend implements Releases {
  readonly #game: CompiledGame
  readonly #frame: Frame
  /**
   * The entities that are returning from predicted to interpolated time, by id. `since` is the tick at which the player
   * let go of the entity. `last` and `moment` are its render ticks in the previous and the current display frame.
   */
  readonly entities = new Map<number, { readonly since: number; last: number; moment: number }>()
  #next: Int32Array | undefined
  #lastTick = 0
  #newest = -1
  viewTick = 0
  presentTick = 0

  constructor(game: CompiledGame, frame: Frame) {
    this.#game = game
    this.#frame = frame
  }

  /** Call this for each frame. `next` is the tick after the newest predicted one. */
  begin(next: Int32Array): void {
    const { drawnTick, playback } = this.#frame
    this.#next = next
    this.#lastTick = this.presentTick
    this.presentTick = drawnTick
    this.viewTick = playback.viewTick
    if (this.entities.size === 0) return
    for (const [id, entity] of this.entities) {
      entity.last = entity.moment
      entity.moment = releasedTick(entity.since, this)
      if (entity.moment <= playback.viewTick) this.entities.delete(id)
    }
  }

  /** Call this for an entity that is not predicted. `wasPredicted` is about the last frame. */
  has(type: CompiledEntity, id: number, wasPredicted: boolean): boolean {
    if (wasPredicted && this.#isLetGo(type, id)) {
      // The server knows the tick of a release, but not the time of the frame that first showed it.
      this.#newest = this.#lastHeldTick(id)
      this.entities.set(id, { since: this.#newest, last: this.#lastTick, moment: this.presentTick })
    }
    return this.entities.has(id)
  }

  #lastHeldTick(id: number): number {
    const { prediction, screen } = this.#frame
    const tick = Math.ceil(this.presentTick) - 1
    return (
      hitboxRewindOf(this.#game)?.lastHeldTick(id, prediction.seat, screen.present, this, this.#lastTick, tick) ?? tick
    )
  }

  heldUntil(id: number): number {
    return this.entities.get(id)?.since ?? -1
  }

  newestOf(): number {
    return this.#newest
  }

  /** Without a `parentRef`, an entity is let go only if a predicted step has given it away. Others slide. */
  #isLetGo(type: CompiledEntity, id: number): boolean {
    const { snapshots, prediction } = this.#frame
    const known = snapshots.find(snapshots.newestTick)
    if (this.#game.attachments || !known) return !!known
    const row = rowById(type, known, id)
    return (
      row >= 0 && known[type.base + COLUMN_OWNER * type.rows + row] === prediction.seat && this.#game.predict === 'own'
    )
  }

  /** Writes the entity at its moment in this frame, or in the last one, to a row. Returns false if it does not exist then. */
  sample(type: CompiledEntity, id: number, out: Int32Array, to: number, isLast: boolean): boolean {
    const moment = this.entities.get(id)?.[isLast ? 'last' : 'moment'] ?? 0
    return sampleRow(type, id, this, moment, out, to)
  }

  find(tick: number): Int32Array | undefined {
    const { snapshots, prediction } = this.#frame
    if (tick >= prediction.tick) return tick > prediction.tick ? this.#next : prediction.present
    return (tick > snapshots.newestTick ? prediction.history : snapshots).find(tick)
  }
}
