/** The way from the shards to a simulated store, and back: an authority, or the game's database. */
import type { SeededRandom } from '@tickmesh/shared'
import type { VirtualScheduler } from '@tickmesh/shared/internal'

/** What goes wrong with requests at the moment. Each field but `delayMs` is a share of all requests, from 0 to 1. */
export interface StoreWeather {
  /** The longest additional delay of a request, and of an answer. Requests overtake each other. */
  delayMs: number
  lostRequests: number
  /** The store has done what was asked, but its answer does not arrive. */
  lostAnswers: number
  /** The request arrives once more, up to 8 s later. */
  doubled: number
  staleReads: number
  /** The store's clock jumps forward before the request. */
  clockJumps: number
}

const FAIR: Readonly<StoreWeather> = {
  delayMs: 0,
  lostRequests: 0,
  lostAnswers: 0,
  doubled: 0,
  staleReads: 0,
  clockJumps: 0,
}
const DOUBLED_WITHIN_MS = 8_000
/** A request that was lost has timed out by then. */
const RECENT_MS = 5_000

export class StoreConnection {
  weather: StoreWeather = { ...FAIR }
  /** The store's outages of the moment. While it `refuses`, requests fail at once. Otherwise they get no answer. */
  readonly #outages = new Set<{ readonly refuses: boolean; readonly machine: number | undefined }>()
  /** For each machine: when a request or an answer was last lost, delayed or doubled. */
  readonly troubledMs = new Map<number, number>()
  readonly #time: VirtualScheduler
  readonly #random: SeededRandom

  constructor(time: VirtualScheduler, random: SeededRandom) {
    this.#time = time
    this.#random = random
  }

  get isRecentlyTroubled(): boolean {
    return [...this.troubledMs.values()].some((atMs) => this.#time.now() - atMs < RECENT_MS)
  }

  /** Takes the store away from one machine, or from all. Returns a function that ends this outage. */
  takeAway(refuses: boolean, machine?: number): () => void {
    const outage = { refuses, machine }
    this.#outages.add(outage)
    return () => this.#outages.delete(outage)
  }

  heal(): void {
    this.weather = { ...FAIR }
    this.#outages.clear()
  }

  /** Calls `serve` when a request arrives. `deliver` gets the answer, or undefined if the connection breaks. */
  carry<Answer>(machine: number, serve: () => Answer, deliver: (answer: Answer | undefined) => void): void {
    const [time, random] = [this.#time, this.#random]
    const noteTrouble = () => this.troubledMs.set(machine, time.now())
    const fail = (refuses: boolean) => {
      noteTrouble()
      if (refuses) this.#later(() => deliver(undefined))
    }
    const travel = (lostShare: number, arrive: () => void) =>
      this.#later(() => {
        const outage = [...this.#outages].find((one) => (one.machine ?? machine) === machine)
        if (this.weather.delayMs > 0) noteTrouble()
        if (outage !== undefined) fail(outage.refuses)
        else if (random.next() < lostShare) fail(random.next() < 0.5)
        else arrive()
      })
    travel(this.weather.lostRequests, () => {
      const answer = serve()
      const { doubled, lostAnswers } = this.weather
      if (doubled > 0 && random.next() < doubled)
        time.at(time.now() + DOUBLED_WITHIN_MS * random.next() ** 2, () => {
          noteTrouble()
          serve()
        })
      travel(lostAnswers, () => deliver(answer))
    })
  }

  #later(run: () => void): void {
    this.#time.at(this.#time.now() + 0.5 + (4 + this.weather.delayMs) * this.#random.next() ** 2, run)
  }
}
