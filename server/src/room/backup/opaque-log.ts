/** Decides which records carry the game's `opaque` state, and keeps that of the newest one. */
import { type Simulation, saveOpaque } from '@tickmesh/shared/internal'

/** In a room that saves nothing, a larger state skips ticks, so that it takes about this much for each. */
const BYTES_PER_TICK = 16_384

export class OpaqueLog {
  /** The newest state that a copy has got, or from which the room has resumed. */
  bytes: Uint8Array | undefined
  /** Whether `bytes` is the state of the newest record. */
  isCurrent: boolean
  readonly #sim: Simulation
  readonly #maySkip: boolean
  #dueTick = 0
  /** Whether only the copy that got the last keyframe has `bytes`. */
  #doCopiesDiffer = false

  constructor(sim: Simulation, maySkip: boolean, resumedFrom?: Uint8Array) {
    this.#sim = sim
    this.#maySkip = maySkip
    this.bytes = resumedFrom
    this.isCurrent = resumedFrom !== undefined
  }

  isDue(tick: number): boolean {
    return tick >= this.#dueTick
  }

  /** Returns the state as it is now, which is `bytes` itself if all copies have it. Throws what `opaque.save` throws. */
  read(): Uint8Array {
    const now = saveOpaque(this.#sim)
    // The game may reuse its buffer.
    return this.bytes !== undefined && !this.#doCopiesDiffer && isSame(now, this.bytes)
      ? this.bytes
      : new Uint8Array(now)
  }

  readForKeyframe(): void {
    const bytes = this.read()
    this.#doCopiesDiffer = this.bytes !== undefined
    this.bytes = bytes
    this.isCurrent = true
  }

  /** The record of `tick` has `bytes`, or without them, leaves the copies with an older state. */
  logged(tick: number, bytes: Uint8Array | undefined): void {
    this.isCurrent = bytes !== undefined
    if (bytes === undefined) return
    this.bytes = bytes
    this.#doCopiesDiffer = false
    if (this.#maySkip) this.#dueTick = tick + Math.min(this.#sim.game.tickRate, bytes.length / BYTES_PER_TICK)
  }
}

function isSame(a: Uint8Array, b: Uint8Array): boolean {
  if (a.length !== b.length) return false
  for (let at = 0; at < a.length; at++) if (a[at] !== b[at]) return false
  return true
}
