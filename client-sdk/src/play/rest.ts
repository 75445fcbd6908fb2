/**
 * While the world is still, the server sends no snapshots, and the client no inputs. Both treat the still world as the
 * snapshot of each later tick that would have had one (PROTOCOL.md, "Rests").
 */
import { type CompiledGame, type FrameHead, type InputRing, isSameInput, packControl } from '@tickmesh/shared/internal'
import type { Outlet } from '../connection/current-link.ts'
import type { InputLatch } from '../input/input-latch.ts'
import type { Playback } from '../interpolation/playback.ts'
import type { ReceivedSnapshots } from './received-snapshots.ts'

/**
 * A client stays awake if its interpolation delay exceeds two snapshot intervals by more than this. The delay can only
 * shrink while snapshots come.
 */
const MAX_EXTRA_DELAY_MS = 500

export class Rest {
  /** The server sends no snapshot after this tick until the rest is over; -1: snapshots come. */
  tick = -1
  /** True while no inputs are sent. */
  isOn = false
  /** The newest input tick that the last rest has covered. The client never gives up presses of this tick or earlier ones. */
  inputTick = -1
  readonly #every: number
  readonly #maxDelayMs: number
  readonly #link: Outlet
  readonly #snapshots: ReceivedSnapshots
  readonly #playback: Playback
  readonly #inputs: InputRing
  /** The last tick before the player's input changed. After it, the client must wait for real snapshots. */
  #lastTick = 0

  constructor(game: CompiledGame, link: Outlet, snapshots: ReceivedSnapshots, playback: Playback, inputs: InputRing) {
    this.#every = game.ticksPerSnapshot
    this.#maxDelayMs = MAX_EXTRA_DELAY_MS + 2000 / game.snapshotRate
    this.#link = link
    this.#snapshots = snapshots
    this.#playback = playback
    this.#inputs = inputs
  }

  /** Returns false if the client must go on: its input has changed since the server decided, or its delay is long. */
  begin(tick: number): boolean {
    const inputs = this.#inputs
    const { newestTick, head } = this.#snapshots
    // Over datagrams, the snapshots after a rest can overtake its announcement.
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
  isEndedBy(latch: InputLatch): boolean {
    if (latch.pressStamp() !== undefined) return true
    const { levels } = latch
    const inputs = this.#inputs
    const newest = inputs.rowOffset(inputs.find(inputs.newestTick))
    for (let i = 0; i < levels.length; i++) if (levels[i] !== inputs.rows[newest + i]) return true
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
    return this.#assumeUpTo(Math.min(this.#lastTick, Math.floor(viewTick) + this.#every))
  }

  /** Assumes at most the last three snapshots. The screen is past the earlier ones. */
  #assumeUpTo(tick: number): boolean {
    const every = this.#every
    const last = tick - (tick % every)
    const after = Math.max(this.tick, this.#snapshots.newestTick)
    for (let at = last - 2 * every; at <= last; at += every) {
      if (at <= after) continue
      this.#snapshots.assume(at)
      this.#playback.assume(at)
    }
    return last > after
  }

  /** Call this with the first snapshot after the rest, before it is decoded. */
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
