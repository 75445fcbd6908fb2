/**
 * Simulates the external service that stores the effects of a match, such as scores. It answers after a while.
 * Sometimes it fails, before or after it has stored the effect. If an effect comes again with the same id, it is not
 * stored twice.
 */
import type { TickTimer } from '@tickmesh/server/advanced'
import type { SeededRandom } from '@tickmesh/shared'

interface Effect {
  readonly id: string
  readonly room: string
  readonly data: unknown
}

const MAX_MS = 150
const FAILS = 0.08

export class ExternalService {
  readonly #random: SeededRandom
  readonly #take: (room: string, id: string, number: number) => void

  constructor(random: SeededRandom, take: (room: string, id: string, number: number) => void) {
    this.#random = random
    this.#take = take
  }

  /**
   * Stores an effect, such as a score. Resolves when the shard gets the answer. A shard that has died never gets it.
   */
  carryOut({ room, id, data }: Effect, timer: TickTimer): Promise<void> {
    const { number } = data as { readonly number: number }
    const [wayMs, backMs, fate] = [MAX_MS * this.#random.next(), MAX_MS * this.#random.next(), this.#random.next()]
    return new Promise((resolve, reject) => {
      if (fate < FAILS / 2) return reject(new Error('the simulated service is unreachable. The shard will try again.'))
      timer.wakeAt(timer.nowMs() + wayMs, () => {
        this.#take(room, id, number)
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
