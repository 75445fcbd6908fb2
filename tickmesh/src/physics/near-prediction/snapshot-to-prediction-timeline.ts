/**
 * The match from the past that a screen plays back up to the present, as a row of worlds: first snapshots of the server,
 * then predicted ticks. It gives the state of an entity at any moment in between.
 *
 * A *moment* is a whole number here: 256ths of a tick since the timeline's `zeroTick`.
 */
import { type CompiledEntity, FRACTION_ONE, findRow, HEADER_COUNTS, lerpRow } from '@tickmesh/shared/internal'

/** If more worlds are added, the newest replaces the one before it. Clients keep 128 ticks, and predict fewer. */
const MAX_WORLDS = 320
const NOTHING = new Int32Array(0)

export interface LeapFinder {
  /** True if the game has moved a body far between its rows in two worlds, without `teleported()`. */
  isBetween(typeIndex: number, a: Int32Array, rowA: number, b: Int32Array, rowB: number): boolean
}

export class SnapshotToPredictionTimeline {
  zeroTick = 0
  /** Memory of the size of a world, for samples that are needed only for a moment. */
  readonly scratch: Int32Array
  #count = 0
  readonly #worlds = new Array<Int32Array>(MAX_WORLDS).fill(NOTHING)
  readonly #moments = new Int32Array(MAX_WORLDS)
  /** Worlds after this moment are predicted. */
  #lastKnown = 0
  readonly #leaps: LeapFinder | undefined

  /** With `leaps`, no body is sampled on the way of a leap. */
  constructor(worldInts: number, leaps?: LeapFinder) {
    this.#leaps = leaps
    this.scratch = new Int32Array(worldInts)
  }

  begin(zeroTick: number): void {
    this.zeroTick = zeroTick
    this.#count = 0
  }

  /** Add the worlds in the order of their ticks. Does nothing without a world. */
  add(tick: number, ints: Int32Array | undefined, isKnown: boolean): void {
    if (ints !== undefined) this.addAt(this.momentOf(tick), ints, isKnown)
  }

  addAt(moment: number, ints: Int32Array, isKnown: boolean): void {
    if (this.#count < MAX_WORLDS) this.#count++
    this.#worlds[this.#count - 1] = ints
    this.#moments[this.#count - 1] = moment
    if (isKnown) this.#lastKnown = moment
  }

  momentOf(tick: number): number {
    return (tick - this.zeroTick) * FRACTION_ONE
  }

  get first(): number {
    return this.#moments[0] ?? 0
  }

  /** The index of the last world at or before `moment`, or of the first world. */
  indexAt(moment: number): number {
    let index = this.#count - 1
    while (index > 0 && (this.#moments[index] ?? 0) > moment) index--
    return index
  }

  /** The moment of the first world after `moment`, or of the last world. */
  momentAfter(moment: number): number {
    return this.#moments[Math.min(this.indexAt(moment) + 1, this.#count - 1)] ?? 0
  }

  /** Returns the last world if `index` is beyond it. */
  worldAt(index: number): Int32Array {
    return this.#worlds[Math.min(index, this.#count - 1)] ?? NOTHING
  }

  /**
   * Writes entity `id`, as it is at `moment`, to row `to` of `out`. Returns false if it does not exist then. Between two
   * snapshots, the result is exactly that of `interpolate`, but for leaps.
   */
  sample(type: CompiledEntity, id: number, moment: number, out: Int32Array, to: number): boolean {
    const index = this.indexAt(moment)
    const from = this.#moments[index] ?? 0
    const older = this.worldAt(index)
    const olderRow = rowOf(type, older, id)
    const isBetween = index + 1 < this.#count && moment > from
    const newer = isBetween ? this.worldAt(index + 1) : older
    const newerRow = isBetween ? rowOf(type, newer, id) : -1
    if (olderRow < 0 && newerRow < 0) return false
    if (newerRow < 0) lerpRow(type, older, olderRow, older, olderRow, 0, out, to)
    else if (olderRow < 0) lerpRow(type, newer, newerRow, newer, newerRow, 0, out, to)
    else {
      const until = this.#moments[index + 1] ?? 0
      const fraction = Math.floor(((moment - from) * FRACTION_ONE) / (until - from))
      // Counters and flags come from the world that is passed first. A prediction shows the newer ones at once.
      const leaps = this.#leaps?.isBetween(type.index, older, olderRow, newer, newerRow) === true
      if (until <= this.#lastKnown) lerpRow(type, older, olderRow, newer, newerRow, leaps ? 0 : fraction, out, to)
      else lerpRow(type, newer, newerRow, older, olderRow, leaps ? 0 : FRACTION_ONE - fraction, out, to)
    }
    return true
  }
}

function rowOf(type: CompiledEntity, ints: Int32Array, id: number): number {
  return findRow(type, ints, ints[HEADER_COUNTS + type.index] ?? 0, id)
}
