/**
 * While the world is still, the server sends no snapshots, and the client no inputs. Both treat the still world as the
 * snapshot of each later tick that would have had one (PROTOCOL.md, "Rests").
 */
import { type CompiledGame, type FrameHead, type InputRing, isSameInput, packControl } from '@tickmesh/shared/internal'
import type { LinkSender } from '../connection/swappable-link.ts'
import type { InputAccumulator } from '../input/input-accumulator.ts'
import type { InterpolationClock } from '../interpolation/interpolation-clock.ts'
import type { SnapshotBuffer } from './snapshot-buffer.ts'

/**
 * A client stays awake if its interpolation delay exceeds two snapshot intervals by more than this. The delay can only
 * shrink while snapshots come.
 */
const MAX_EXTRA_DELAY_MS = 500

export class IdleMode {
  /** The server sends no snapshot after this tick until the idle period is over; -1: snapshots come. */
  tick = -1
  /** True while no inputs are sent. */
  isOn = false
  /** The newest input tick that the last idle period has covered. The client never gives up presses of this tick or earlier ones. */
  inputTick = -1
  readonly #ticksPerSnapshot: number
  readonly #maxDelayMs: number
  readonly #link: LinkSender
  readonly #snapshots: SnapshotBuffer
  readonly #playback: InterpolationClock
  readonly #inputs: InputRing
  /** The last tick before the player's input changed. After it, the client must wait for real snapshots. */
  #lastTick = 0

  constructor(
    game: CompiledGame,
    link: LinkSender,
    snapshots: SnapshotBuffer,
    playback: InterpolationClock,
    inputs: InputRing,
  ) {
    this.#ticksPerSnapshot = game.ticksPerSnapshot
    this.#maxDelayMs = MAX_EXTRA_DELAY_MS + 2000 / game.snapshotRate
    this.#link = link
    this.#snapshots = snapshots
    this.#playback = playback
    this.#inputs = inputs
  }

  /** Returns false if the client must stay awake: its input has changed since the server decided, or its delay is long. */
  begin(tick: number): boolean {
    const inputs = this.#inputs
    const { newestTick, head } = this.#snapshots
    // Over datagrams, the snapshots after an idle period can overtake its announcement.
    if (newestTick > tick) return true
    this.tick = tick
    this.isOn = true
    this.#lastTick = Number.POSITIVE_INFINITY
    const from = Math.min(newestTick, head.newestInputTick)
    for (let at = from; at < inputs.newestTick; at++) {
      if (inputs.find(at) < 0 ? at === from : !isSameInput(inputs, at, inputs.newestTick)) return false
    }
    this.inputTick = inputs.newestTick
    return this.#playback.delayMs <= this.#maxDelayMs
  }

  /** True if the player has pressed something, or holds something else than in its newest input. */
  isEndedBy(accumulator: InputAccumulator): boolean {
    if (accumulator.pressStamp() !== undefined) return true
    const { held } = accumulator
    const inputs = this.#inputs
    const newest = inputs.rowOffset(inputs.find(inputs.newestTick))
    for (let i = 0; i < held.length; i++) if (held[i] !== inputs.rows[newest + i]) return true
    return false
  }

  /** Asks for snapshots again. `inputTick` is the last tick with the old input. */
  end(inputTick: number): void {
    if (!this.isOn) return
    this.isOn = false
    this.#lastTick = inputTick
    this.#link.send('reliable', packControl({ t: 'wake' }))
  }

  /** Adds the snapshots that the screen needs to show `viewTick`. Returns true if there is a new one. */
  follow(viewTick: number): boolean {
    return this.#assumeUpTo(Math.min(this.#lastTick, Math.floor(viewTick) + this.#ticksPerSnapshot))
  }

  /** Assumes at most the last three snapshots. The screen is past the earlier ones. */
  #assumeUpTo(tick: number): boolean {
    const every = this.#ticksPerSnapshot
    const last = tick - (tick % every)
    const after = Math.max(this.tick, this.#snapshots.newestTick)
    for (let at = last - 2 * every; at <= last; at += every) {
      if (at <= after) continue
      this.#snapshots.assume(at)
      this.#playback.assume(at)
    }
    return last > after
  }

  /** Call this with the first snapshot after the idle period, before it is decoded. */
  endWith({ tick, baselineTick }: FrameHead): void {
    // If the snapshot was held up, the client has assumed too much.
    const stillTick = baselineTick < 0 ? tick - 1 : Math.max(this.tick, baselineTick)
    this.#snapshots.clear(stillTick)
    this.#playback.forgetAfter(stillTick)
    this.#assumeUpTo(stillTick)
    this.forget()
  }

  /** Call this when snapshots come again, as over a new link. */
  forget(): void {
    this.tick = -1
    this.isOn = false
  }
}
