/** A room's players, timers, effects and so on as of its last complete tick. A tick that throws leaves the parts half changed. */
import type { StateNote } from '../state/replicated-state-api.ts'
import { unfit } from '../state/replicated-state-registry.ts'
import { packNotes, unpackNotes } from './state-change-codec.ts'

/** Beyond either, the whole state replaces the changes. A journal's keyframes usually do that sooner. */
const MAX_CHANGES = 1_024
const MAX_CHANGED_BYTES = 262_144

export class SessionLog {
  readonly #all: () => StateNote[]
  /** The whole state, and each later tick's changes. These bytes were packed for the copies anyway. */
  #packed: Uint8Array[] = []
  #changedBytes = 0

  constructor(all: () => StateNote[]) {
    this.#all = all
    this.restart()
  }

  /** Returns the whole state as it is now. */
  restart(): Uint8Array {
    const whole = packNotes(this.#all())
    this.#packed = [whole]
    this.#changedBytes = -whole.length
    return whole
  }

  add(changes: Uint8Array): void {
    if (changes.length === 0) return
    this.#changedBytes += changes.length
    if (this.#packed.push(changes) > MAX_CHANGES || this.#changedBytes > MAX_CHANGED_BYTES) this.restart()
  }

  /** Returns the `session` of a keyframe. */
  pack(): Uint8Array {
    return packNotes(
      this.#packed.flatMap((bytes) => {
        const notes = unpackNotes(bytes)
        if (notes === undefined) throw unfit('its players, timers or effects cannot be read')
        return notes
      }),
    )
  }
}
