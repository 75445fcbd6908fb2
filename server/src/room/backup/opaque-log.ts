/** Decides which records carry the game's `opaque` state, and keeps that of the newest one. */
import { NetError } from '@tickmesh/shared'
import { type Simulation, saveOpaque } from '@tickmesh/shared/internal'
import type { SavesService } from '../extension/room-feature.ts'

/** In a room that saves nothing, a larger state skips ticks, so that it takes about this much for each. */
const BYTES_PER_TICK = 16_384
/** The limit in a persistent room, because each logged tick must fit into a save. */
const MAX_SAVED_BYTES = 33_554_432

export class OpaqueLog {
  /** The newest state that a copy has got, or from which the room has resumed. */
  bytes: Uint8Array | undefined
  /** Whether `bytes` is the state of the newest record. */
  isCurrent: boolean
  readonly #sim: Simulation
  readonly #saves: SavesService | undefined
  #dueTick = 0
  /** Whether only the copy that got the last keyframe has `bytes`. */
  #doCopiesDiffer = false

  constructor(sim: Simulation, saves: SavesService | undefined, resumedFrom?: Uint8Array) {
    this.#sim = sim
    this.#saves = saves
    this.bytes = resumedFrom
    this.isCurrent = resumedFrom !== undefined
  }

  isDue(tick: number): boolean {
    return tick >= this.#dueTick
  }

  /** Returns the state as it is now, which is `bytes` itself if all copies have it. Throws TOO_LARGE, or what `opaque.save` throws. */
  read(): Uint8Array {
    const now = saveOpaque(this.#sim)
    if (now.length > MAX_SAVED_BYTES && this.#saves?.head.world !== undefined)
      throw new NetError(
        'TOO_LARGE',
        `opaque.save returned ${now.length} bytes, but a persistent room may have ${MAX_SAVED_BYTES}.`,
        'Keep less in that state.',
      )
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
    // If the room saves, an item could be both in an older state and in a save.
    if (this.#saves === undefined)
      this.#dueTick = tick + Math.min(this.#sim.game.tickRate, bytes.length / BYTES_PER_TICK)
  }
}

function isSame(a: Uint8Array, b: Uint8Array): boolean {
  if (a.length !== b.length) return false
  for (let at = 0; at < a.length; at++) if (a[at] !== b[at]) return false
  return true
}
