/**
 * Decides which inputs a client leaves out on an ordered link: those that the server can compute from the last one that
 * was sent (docs/decisions/034-unchanged-inputs-are-left-out.md). Runs in every tick and allocates nothing.
 */
import {
  type CompiledGame,
  FRACTION_ONE,
  holdTicks,
  type InputRing,
  isSameInput,
  type SnapshotRing,
  TICK_STAMP,
} from '@tickmesh/shared/internal'

/** On a new link, this many inputs are all sent, so that both sides soon know the clock, the lead and the round trip. */
const WARMUP_INPUTS = 30
/** The moment that the server assumes may differ from the screen by this much: a little more than a display frame. */
const VIEW_TOLERANCE_MS = 18
/** The same while a slow screen still shows the frame of the tick before. The server would correct so old a stamp. */
const STALE_FRAME_MS = 50

export class InputDeduplicator {
  /** True if the server on the current link has said that inputs may hold. */
  isAllowed = false
  /** The newest tick whose input is sent. */
  sentTick = -1
  /** True if the input of `sentTick` holds. */
  holds = false
  readonly #game: CompiledGame
  readonly #inputs: InputRing
  readonly #snapshots: Pick<SnapshotRing, 'find' | 'newestTick'>
  #warmupInputsLeft = WARMUP_INPUTS
  #wasChanged = false
  /** The moment that the screen showed at the last input, in ticks. */
  #lastViewTick = 0
  #isStaleFrame = false

  constructor(game: CompiledGame, inputs: InputRing, snapshots: Pick<SnapshotRing, 'find' | 'newestTick'>) {
    this.#game = game
    this.#inputs = inputs
    this.#snapshots = snapshots
  }

  /** Call this for a new link, which gets the inputs up to `newestTick` again. */
  restart(newestTick: number): void {
    this.#warmupInputsLeft = WARMUP_INPUTS
    this.mustSend(newestTick)
  }

  /** The input of `tick` is sent, and does not hold. */
  mustSend(tick: number): void {
    this.sentTick = tick
    this.holds = false
  }

  /**
   * Call this once the input of `tick` is made, and before the tick is simulated: an input that is left out gets the view
   * stamp that the server will use. Afterwards `sentTick` says whether it is sent. `isUrgent`: it must be, and the next too.
   * `isNeeded`: only this input must be, because it may shoot, or the message with an earlier input waits for it.
   */
  decide(tick: number, isUrgent: boolean, isNeeded = false): void {
    const inputs = this.#inputs
    const isChanged = !isSameInput(inputs, tick, tick - 1)
    const mayHold = this.isAllowed && !isUrgent && this.#warmupInputsLeft === 0
    const isCovered = this.holds && tick < this.sentTick + holdTicks(this.#game, inputs, inputs.find(tick))
    // A player who aims changes its input in each tick. If none of these inputs holds, the server notices each missing input.
    const keepsChanging = isChanged && this.#wasChanged
    this.#wasChanged = isChanged
    this.#recordViewTick(tick)
    if (mayHold && isCovered && !isChanged && !isNeeded && this.#tryExtrapolateStamp(tick)) return
    if (this.#warmupInputsLeft > 0) this.#warmupInputsLeft--
    this.sentTick = tick
    this.holds = mayHold && !keepsChanging
  }

  #recordViewTick(tick: number): void {
    const view = this.#viewTickAt(tick)
    this.#isStaleFrame = view === this.#lastViewTick
    this.#lastViewTick = view
  }

  /**
   * The server assumes that the screen has moved on by one tick in each tick. If that is nearly true, makes it the view
   * stamp of `tick`, and returns true. This must give the same numbers as `continueFrom` in the server's lag-compensation.ts.
   */
  #tryExtrapolateStamp(tick: number): boolean {
    const snapshots = this.#snapshots
    const view = this.#viewTickAt(this.sentTick) + (tick - this.sentTick)
    const offMs = (Math.abs(view - this.#lastViewTick) * 1000) / this.#game.tickRate
    if (!(offMs <= (this.#isStaleFrame ? STALE_FRAME_MS : VIEW_TOLERANCE_MS) && view < snapshots.newestTick))
      return false
    let older = Math.floor(view)
    let newer = older + 1
    while (older >= 0 && view - older < this.#inputs.capacity && snapshots.find(older) === undefined) older--
    while (newer < snapshots.newestTick && snapshots.find(newer) === undefined) newer++
    if (snapshots.find(older) === undefined) return false
    const fraction = Math.ceil(((view - older) * FRACTION_ONE) / (newer - older))
    const isBetween = fraction < FRACTION_ONE
    this.#inputs.setStamp(
      this.#inputs.find(tick),
      TICK_STAMP,
      isBetween ? older : newer,
      newer,
      isBetween ? fraction : 0,
    )
    return true
  }

  /** The moment that the screen showed at an input, in ticks. NaN if it showed nothing. */
  #viewTickAt(tick: number): number {
    const inputs = this.#inputs
    const at = inputs.stampOffset(inputs.find(tick), TICK_STAMP)
    const older = inputs.stamps[at] ?? -1
    const span = (inputs.stamps[at + 1] ?? -1) - older
    const fraction = inputs.stamps[at + 2] ?? 0
    if (older < 0) return Number.NaN
    return older + (span === 0 ? fraction : (span * fraction) / FRACTION_ONE)
  }
}
