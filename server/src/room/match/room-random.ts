/**
 * A room's secret random numbers: one stream for the rules, and one for `ctx.secretRandom`. A throw does not take the
 * rules' stream back, so no number comes twice, even if the undone call has shown it to a player.
 */
import { MAX_LOGGED_DRAWS, SecretDraws, type SecretSource } from '@tickmesh/shared/internal'
import type { KeyedHash, RoomKey } from './room-key.ts'

const TWO_32 = 2 ** 32

/** What a tick has drawn: the rules' bits in their order, and the log of `SecretDraws`. */
export interface TickDraws {
  readonly rules: readonly number[]
  readonly steps: readonly number[]
}

/** Numbers that a tick gets in place of the room's own. */
export interface RepeatedDraws {
  readonly rules: readonly number[]
  /** Gets the room's own source, for the draws that it lacks. */
  steps(own: SecretSource): SecretSource
}

export class RoomRandom {
  readonly key: RoomKey
  readonly steps: SecretDraws
  readonly #ofSteps: KeyedHash
  readonly #ofRules: KeyedHash
  /** How many numbers the rules have drawn, in all and before the newest tick. */
  #drawn = 0
  #drawnBeforeTick = 0
  #repeatedNext: RepeatedDraws | undefined = undefined
  #repeated: RepeatedDraws | undefined = undefined

  constructor(key: RoomKey) {
    this.key = key
    this.#ofRules = key.derive('rules')
    this.#ofSteps = key.derive('steps')
    this.steps = new SecretDraws(this.#ofSteps)
  }

  beginTick(): void {
    this.#drawnBeforeTick = this.#drawn
    this.#repeated = this.#repeatedNext
    this.#repeatedNext = undefined
    this.steps.source = this.#repeated?.steps(this.#ofSteps) ?? this.#ofSteps
  }

  /** A number from 0 up to, but not including, 1. */
  next(): number {
    return (this.#bitsAt(this.#drawn++) >>> 0) / TWO_32
  }

  /** A whole number from 0 to `count - 1`, each equally likely. `count` is from 1 to 2^32. */
  below(count: number): number {
    // The last, incomplete run of `count` values would favour the low results, so a draw in it is rejected.
    const limit = TWO_32 - (TWO_32 % count)
    for (;;) {
      const bits = this.#bitsAt(this.#drawn++) >>> 0
      if (bits < limit) return bits % count
    }
  }

  #bitsAt(position: number): number {
    const repeated = this.#repeated?.rules[position - this.#drawnBeforeTick]
    return repeated ?? this.#ofRules.bitsAt((position / TWO_32) | 0, 0, position | 0)
  }

  /** What the newest tick, `tick`, has drawn so far. It tells nothing about other numbers. */
  drawsOf(tick: number): TickDraws {
    const length = Math.min(MAX_LOGGED_DRAWS, this.#drawn - this.#drawnBeforeTick)
    const rules = Array.from({ length }, (_, n) => this.#bitsAt(this.#drawnBeforeTick + n))
    return { rules, steps: [...this.steps.logOf(tick)] }
  }

  /** Lets the next tick draw what the tick of a crash file has drawn. */
  repeat(draws: RepeatedDraws): void {
    this.#repeatedNext = draws
  }
}
