/**
 * Hides corrections, so that nothing jumps on the screen. If a correction moves an entity, the entity is still drawn in
 * its old place, and then slides to the new one: it is drawn with an offset that shrinks to zero. Each of a type's
 * `sliding` fields has its own offset, in the units of `gapBetween`. Other fields show their new value at once.
 */
import {
  COLUMN_ID,
  type CompiledEntity,
  type CompiledGame,
  gapBetween,
  gapUnitOf,
  HEADER_COUNTS,
  rowById,
  shiftRaw,
  teleportsOf,
  type World,
} from '@tickmesh/shared/internal'

/** After a correction, an entity slides to its new place. After this time, 37 % (1/e) of the distance is left. */
const DECAY_MS = 80
/** Smaller offsets are dropped. The unit is the smallest step that a field can store. */
const NEGLIGIBLE = 0.5

interface Offsets {
  readonly typeIndex: number
  /** For each field, the difference between the drawn and the real value. */
  readonly raw: Float64Array
  /** True if the entity is drawn from the server's snapshots, not from the prediction. */
  past: boolean
  /** The offsets count only while the entity is drawn with this teleport counter. */
  readonly teleports: number
}

export class CorrectionSmoothing {
  readonly #game: CompiledGame
  readonly #offsets = new Map<number, Offsets>()
  /** With more offsets than this, all are dropped. That happens while no frames are drawn, as in a hidden tab. */
  readonly #max: number
  /** The greatest distance by which the last correction moved an entity, in the units of its fields. */
  lastCorrection = 0
  /** How many of the player's own entities the last correction changed. */
  ownMoved = 0
  /** Also gets each correction, to smooth the places of children on their parents. */
  onRiders: ((before: Int32Array, after: Int32Array, confirmed: Int32Array) => void) | undefined
  #maxCorrection = 0
  /** The share of each offset that the last `decay` has left. */
  #decayFactor = 1

  constructor(game: CompiledGame) {
    this.#game = game
    this.#max = 2 * game.entities.reduce((sum, { max }) => sum + max, 0)
  }

  get size(): number {
    return this.#offsets.size
  }

  /**
   * Lets entities slide after a correction of the world. Returns how many predicted entities it changed. `confirmed` is the
   * snapshot from which `before` was predicted. An entity that was teleported since then jumps, because the server may
   * have sent it to quite another place.
   */
  onCorrection(
    before: Int32Array,
    after: Int32Array,
    predicted: (type: CompiledEntity, row: number) => boolean,
    own: (type: CompiledEntity, row: number) => boolean = predicted,
    confirmed = before,
  ): number {
    this.onRiders?.(before, after, confirmed)
    let moved = 0
    this.ownMoved = 0
    this.#maxCorrection = 0
    if (this.#offsets.size > this.#max) this.#offsets.clear()
    for (const type of this.#game.entities) {
      const count = type.grid ? 0 : (after[HEADER_COUNTS + type.index] ?? 0)
      for (let row = 0; row < count; row++) {
        const counts = predicted(type, row)
        // The game's `predict` function chooses which entities are predicted, and may choose others when the frame is
        // drawn. So all entities get an offset here, and `onPast` removes those that are not needed.
        if (!counts && typeof this.#game.predict !== 'function') continue
        const id = after[type.base + COLUMN_ID * type.rows + row] ?? 0
        const old = rowById(type, before, id)
        const greatest = this.#maxCorrection
        if (old < 0 || this.#offsets.get(id)?.past === true || !this.#addOffsets(type, id, before, old, after, row))
          continue
        const known = rowById(type, confirmed, id)
        if (known >= 0 && teleportsOf(type, confirmed, known) !== teleportsOf(type, after, row))
          this.#offsets.delete(id)
        if (!counts) {
          this.#maxCorrection = greatest
          continue
        }
        moved++
        if (own(type, row)) this.ownMoved++
      }
    }
    if (moved > 0) this.lastCorrection = this.#maxCorrection
    return moved
  }

  #addOffsets(
    type: CompiledEntity,
    id: number,
    before: Int32Array,
    old: number,
    after: Int32Array,
    row: number,
  ): boolean {
    const teleports = teleportsOf(type, after, row)
    const teleported = teleportsOf(type, before, old) !== teleports
    let changed = false
    let known = this.#offsets.get(id)
    for (let i = 0; i < type.fields.length; i++) {
      const field = type.fields[i]
      if (field === undefined) continue
      const from = before[field.offset + old] ?? 0
      const to = after[field.offset + row] ?? 0
      if (from === to) continue
      changed = true
      if (teleported || !type.sliding.includes(field)) continue
      const gap = gapBetween(field.field, from, to)
      if (known === undefined) {
        known = { typeIndex: type.index, raw: new Float64Array(type.fields.length), past: false, teleports }
        this.#offsets.set(id, known)
      }
      known.raw[i] = (known.raw[i] ?? 0) + gap
      this.#maxCorrection = Math.max(this.#maxCorrection, Math.abs(gap) * gapUnitOf(field.field))
    }
    if (teleported) this.#offsets.delete(id)
    return changed
  }

  /**
   * Call this when an entity was drawn from the prediction and is now drawn from the server's snapshots, or the
   * reverse. `past` is true if it is now drawn from snapshots. It slides from its place in the world `then` to its
   * place in `now`. With `hasDecayed`, the slide began in the last frame.
   */
  onSwitch(
    type: CompiledEntity,
    id: number,
    then: Int32Array,
    oldRow: number,
    now: Int32Array,
    row: number,
    past: boolean,
    hasDecayed = false,
  ): void {
    this.#offsets.delete(id)
    this.#addOffsets(type, id, then, oldRow, now, row)
    const known = this.#offsets.get(id)
    if (known === undefined) return
    known.past = past
    for (let i = 0; hasDecayed && i < known.raw.length; i++) known.raw[i] = (known.raw[i] ?? 0) * this.#decayFactor
  }

  /** True if `onPast` may have something to do for an entity of this type. */
  hasPredicted(typeIndex: number): boolean {
    if (this.#offsets.size > 0)
      for (const each of this.#offsets.values()) if (each.typeIndex === typeIndex && !each.past) return true
    return false
  }

  /** An entity that is drawn from snapshots must not slide when the prediction is corrected. */
  onPast(id: number): void {
    if (this.#offsets.size > 0 && this.#offsets.get(id)?.past === false) this.#offsets.delete(id)
  }

  /** Ends all slides at once. */
  finish(): void {
    this.#offsets.clear()
  }

  decay(elapsedMs: number): void {
    const factor = Math.exp(-elapsedMs / DECAY_MS)
    this.#decayFactor = factor
    if (this.#offsets.size === 0) return
    for (const [id, { raw }] of this.#offsets) {
      let left = 0
      for (let i = 0; i < raw.length; i++) {
        raw[i] = (raw[i] ?? 0) * factor
        left = Math.max(left, Math.abs(raw[i] ?? 0))
      }
      if (left < NEGLIGIBLE) this.#offsets.delete(id)
    }
  }

  apply(world: World): void {
    for (const [id, { typeIndex, raw, teleports }] of this.#offsets) {
      const table = world.table(typeIndex)
      const row = table.rowOf(id)
      if (row < 0 || teleportsOf(table.type, world.ints, row) !== teleports) {
        this.#offsets.delete(id)
        continue
      }
      for (let i = 0; i < raw.length; i++) {
        const field = table.type.fields[i]
        const offset = raw[i] ?? 0
        if (field === undefined || offset === 0) continue
        const at = field.offset + row
        world.ints[at] = shiftRaw(field.field, world.ints[at] ?? 0, offset)
      }
    }
  }
}
