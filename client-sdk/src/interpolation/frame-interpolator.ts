/**
 * Composes the world for each display frame. Predicted entities are drawn from the present: between two predicted
 * ticks. All others are drawn from the past: between two snapshots of the server. An entity that changes from one to
 * the other (a ball that came near, a vehicle that was boarded) slides there instead of jumping.
 */
import {
  COLUMN_ID,
  COLUMN_OWNER,
  type CollectionBlockStore,
  type CompiledEntity,
  type CompiledGame,
  copyRow,
  copyRows,
  copyWorld,
  FRACTION_ONE,
  HEADER_COUNTS,
  INTERPOLATED,
  interpolate,
  LOCKED_SHOWN,
  makePastWorld,
  PREDICTED,
  RELEASED,
  type SnapshotSource,
  saveWorld,
  surplusOf,
  type View,
  World,
  worldAtStamp,
} from '@tickmesh/shared/internal'
import type { CorrectionSmoothing } from './correction-smoothing.ts'
import type { ViewStamp } from './interpolation-clock.ts'
import type { PredictedToInterpolatedBlend } from './predicted-to-interpolated-blend.ts'
import type { RivalBlends } from './rival-blends.ts'

export class FrameInterpolator {
  /** Undefined for a spectator, who predicts nothing. */
  leaving: PredictedToInterpolatedBlend | undefined
  /** Set while rivals are blended. */
  blends: RivalBlends | undefined
  /** Has the ids of the entities that predicted steps have despawned. Frames leave them out, although playback has them. */
  despawned: ReadonlyMap<number, unknown> | undefined
  /** Called for each entity that a frame takes from the prediction. */
  onPredicted: ((id: number) => void) | undefined
  /** Set if the entities of this seat are predicted, and no others. Frames then pass over the others in runs. */
  onlySeat: number | undefined
  readonly world: World
  /** Moves the bodies, children and riders of a composed frame. `next` is the newer predicted world. */
  drawBodies: ((next: Int32Array) => void) | undefined
  readonly #game: CompiledGame
  readonly past: World
  readonly present: World
  readonly #predicts: (view: View, world: World) => boolean
  /**
   * The world of the last display frame. For each of its entities, `#previousModes` says whether it was
   * PREDICTED, INTERPOLATED, or RELEASED. `#modes` says the same for the frame that is being composed.
   */
  readonly drawn: Int32Array
  #previousModes: Uint8Array
  #modes: Uint8Array

  /** With `strict`, writing to an entity of `world` throws an error. Otherwise it has no effect. */
  constructor(
    game: CompiledGame,
    predicts: (view: View, world: World) => boolean,
    strict = false,
    blocks?: CollectionBlockStore,
  ) {
    this.#game = game
    this.#predicts = predicts
    this.world = new World(game, { strict, viewsLocked: LOCKED_SHOWN, isDrawn: true, blocks })
    blocks?.pin(this.world.ints)
    this.past = makePastWorld(game, false, true, blocks)
    this.present = makePastWorld(game, false, true, blocks)
    this.drawn = new Int32Array(game.worldInts)
    let rows = 0
    for (const type of game.entities) rows += type.rows
    this.#previousModes = new Uint8Array(rows)
    this.#modes = new Uint8Array(rows)
  }

  /** All of them need the room's level. */
  get worlds(): readonly World[] {
    return [this.world, this.past, this.present]
  }

  /**
   * Composes a display frame. Predicted entities are drawn between the worlds `before` and `after`. All others are
   * drawn from `snapshots`, at the moment `stamp`. Returns false if a snapshot is missing.
   */
  compose(
    snapshots: SnapshotSource,
    stamp: ViewStamp,
    before: Int32Array,
    after: Int32Array,
    fraction: number,
    smoothing: CorrectionSmoothing,
  ): boolean {
    if (!worldAtStamp(snapshots, stamp.older, stamp.newer, stamp.fraction, this.past)) return false
    this.blends?.draw()
    const part = Math.min(FRACTION_ONE, Math.max(0, Math.floor(fraction * FRACTION_ONE)))
    // `interpolate` copies fields that cannot change gradually, such as counters, from the first world that it gets. So
    // pass the newer one first.
    interpolate(this.#game, after, before, FRACTION_ONE - part, this.present)
    saveWorld(this.world, this.drawn)
    const previousModes = this.#previousModes
    this.#previousModes = this.#modes
    this.#modes = previousModes
    copyWorld(this.#game, this.past.ints, this.world.ints)
    this.leaving?.begin(after)
    let firstRow = 0
    for (let index = 0; index < this.#game.entities.length; index++) {
      const type = this.#game.entities[index] as CompiledEntity
      if (type.grid !== undefined) this.#showGrid(type, after)
      else this.#mergeTable(index, firstRow, smoothing)
      firstRow += type.rows
    }
    this.world.adopt()
    smoothing.apply(this.world)
    this.drawBodies?.(after)
    this.world.follow(this.drawn)
    return true
  }

  /** A predicted grid is shown in the present. Spectators predict nothing, and have no chunks in the present. */
  #showGrid(type: CompiledEntity, present: Int32Array): void {
    const count = present[HEADER_COUNTS + type.index] ?? 0
    if (type.grid?.predict !== true || count === 0) return
    this.world.ints[HEADER_COUNTS + type.index] = count
    for (let row = 0; row < count; row++) copyRow(type, present, row, this.world.ints, row)
  }

  /**
   * Copies the entities of one type from the prediction or the snapshots, and lets those slide that have changed modes. All
   * tables are sorted by id.
   */
  #mergeTable(index: number, firstRow: number, smoothing: CorrectionSmoothing): void {
    const { drawn, leaving } = this
    const past = this.past.table(index)
    const present = this.present.table(index)
    const { type } = past
    const out = this.world.ints
    const countThen = drawn[HEADER_COUNTS + index] ?? 0
    let surplus = surplusOf(type, this.past, this.present, this.#predicts)
    let rowPast = 0
    let rowPresent = 0
    let then = 0
    let to = 0
    // `out` began as a copy of the past, and still is one from this row on.
    let unwritten = 0
    const hasRuns = this.onlySeat !== undefined && !leaving?.entities.size && !smoothing.hasPredicted(index)
    while ((rowPast < past.count || rowPresent < present.count) && to < type.max) {
      // Spectators have no present.
      const isPastOnly = present.count === 0 && surplus <= 0 && !this.despawned?.size
      const limit = Math.min(
        past.count - rowPast,
        isPastOnly ? type.max : present.count - rowPresent,
        countThen - then,
        type.max - to,
      )
      const run = hasRuns ? this.#playbackRun(type, firstRow, rowPast, isPastOnly ? -1 : rowPresent, then, limit) : 0
      if (run > 0) {
        copyRows(type, unwritten <= rowPast ? out : this.past.ints, rowPast, out, to, run)
        this.#modes.fill(INTERPOLATED, firstRow + to, firstRow + to + run)
        rowPast += run
        if (!isPastOnly) rowPresent += run
        then += run
        to += run
        unwritten = to
        continue
      }
      unwritten = to + 1
      const idPast = rowPast < past.count ? idAt(type, this.past.ints, rowPast) : Infinity
      const idPresent = rowPresent < present.count ? idAt(type, this.present.ints, rowPresent) : Infinity
      const inPresent = idPresent <= idPast
      const inPast = idPast <= idPresent
      const id = inPresent ? idPresent : idPast
      while (then < countThen && idAt(type, drawn, then) < id) then++
      const was = then < countThen && idAt(type, drawn, then) === id ? this.#previousModes[firstRow + then] : undefined
      // No frame may have shown the entity yet, as when a hidden tab returns.
      const wasPredicted =
        was === undefined ? inPast && this.#predicts(past.viewAt(rowPast), this.present) : was === PREDICTED
      let mode = INTERPOLATED
      let exists = inPast
      if (this.#predicts(inPresent ? present.viewAt(rowPresent) : past.viewAt(rowPast), this.present)) {
        mode = PREDICTED
        this.onPredicted?.(id)
        exists = inPresent
        if (exists) copyRow(type, this.present.ints, rowPresent, out, to)
      } else if (leaving?.has(type, id, wasPredicted)) {
        mode = RELEASED
        // Whatever has changed at the moment of the last frame is a correction.
        if (was !== undefined && leaving.sample(type, id, out, to, true))
          smoothing.onSwitch(type, id, drawn, then, out, to, true, true)
        exists = leaving.sample(type, id, out, to, false)
      } else if (!inPresent && surplus-- > 0) exists = false
      else if (exists) copyRow(type, this.past.ints, rowPast, out, to)
      if (exists && (inPresent || !this.despawned?.has(id))) {
        const hasSwitched =
          mode === PREDICTED ? was !== undefined && was !== PREDICTED : mode === INTERPOLATED && was === PREDICTED
        if (hasSwitched) smoothing.onSwitch(type, id, drawn, then, out, to, mode === INTERPOLATED)
        else if (mode === INTERPOLATED && was !== undefined) smoothing.onPast(id)
        this.#modes[firstRow + to++] = mode
      }
      if (was !== undefined) then++
      if (inPresent) rowPresent++
      if (inPast) rowPast++
    }
    out[HEADER_COUNTS + index] = to
  }

  /** How many entities, from these rows on, are drawn from the snapshots as they were in the last frame. */
  #playbackRun(
    type: CompiledEntity,
    firstRow: number,
    rowPast: number,
    rowPresent: number,
    then: number,
    limit: number,
  ): number {
    const { drawn, onlySeat } = this
    const past = this.past.ints
    const present = rowPresent < 0 ? past : this.present.ints
    const modes = this.#previousModes
    const ids = type.base + COLUMN_ID * type.rows
    const owners = type.base + COLUMN_OWNER * type.rows
    const rowNow = rowPresent < 0 ? rowPast : rowPresent
    for (let n = 0; n < limit; n++) {
      const id = past[ids + rowPast + n]
      if (present[ids + rowNow + n] !== id || drawn[ids + then + n] !== id) return n
      if (present[owners + rowNow + n] === onlySeat || modes[firstRow + then + n] !== INTERPOLATED) return n
    }
    return limit
  }
}

function idAt(type: CompiledEntity, ints: Int32Array, row: number): number {
  return ints[type.base + COLUMN_ID * type.rows + row] ?? 0
}
