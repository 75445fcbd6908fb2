/**
 * Simulates the external service that stores the effects of a match, such as scores. It answers after a while.
 * Sometimes it fails, before or after it has stored the effect. If an effect comes again with the same id, it is not
 * stored twice.
 */
import type { TickTimer } from '@tickmesh/server/host'
import type { SeededRandom } from '@tickmesh/shared'

interface Effect {
  readonly id: string
  readonly room: string
  readonly data: unknown
}

const MAX_MS = 150
const FAILS = 0.08

export class ExternalService {
  /** While this is set, each request fails at once. */
  isAway = false
  readonly #random: SeededRandom
  readonly #take: (effect: Effect) => void
  readonly #maxMs: number

  /** `maxMs` is the longest delay of a request, and also of its answer. */
  constructor(random: SeededRandom, take: (effect: Effect) => void, maxMs = MAX_MS) {
    this.#maxMs = maxMs
    this.#random = random
    this.#take = take
  }

  /**
   * Stores an effect, such as a score. Resolves when the shard gets the answer. A shard that has died never gets it.
   */
  carryOut(effect: Effect, timer: TickTimer): Promise<void> {
    const [wayMs, backMs] = [this.#maxMs * this.#random.next(), this.#maxMs * this.#random.next()]
    const fate = this.#random.next()
    return new Promise((resolve, reject) => {
      if (this.isAway || fate < FAILS / 2)
        return reject(new Error('the simulated service is unreachable. The shard will try again.'))
      timer.wakeAt(timer.nowMs() + wayMs, () => {
        this.#take(effect)
        timer.wakeAt(
          timer.nowMs() + backMs,
          fate < FAILS
            ? () => reject(new Error('the answer of the simulated service was lost. The shard will try again.'))
            : resolve,
        )
      })
    })
  }
}
