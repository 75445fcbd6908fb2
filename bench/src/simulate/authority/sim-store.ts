/** A simulated authority: one text with a revision, and the shards' connections to it. */
import type { AuthorityAnswer, AuthorityLink, AuthorityRequest, Stored } from '@tickmesh/server/cluster'
import type { SeededRandom } from '@tickmesh/shared'
import type { ProcessHome, Surroundings } from '../surroundings.ts'

/** What goes wrong with requests at the moment. Each field but `delayMs` is a share of all requests, from 0 to 1. */
export interface StoreWeather {
  /** The longest additional delay of a request, and of an answer. Requests overtake each other. */
  delayMs: number
  lostRequests: number
  /** The store has done what was asked, but its answer does not arrive. */
  lostAnswers: number
  staleReads: number
}

export interface Version {
  readonly value: string | undefined
  readonly revision: number
  readonly atMs: number
}

const FAIR: Readonly<StoreWeather> = { delayMs: 0, lostRequests: 0, lostAnswers: 0, staleReads: 0 }
/** A stale read returns one of this many newest versions. */
const STALE_VERSIONS = 12
/** A shard may send five requests a second, on average over ten seconds. */
const RATE = { requests: 50, withinMs: 10_000 } as const

export class SimStore {
  weather: StoreWeather = { ...FAIR }
  requests = 0
  /** All that was ever stored, the oldest first. A restored backup is appended as well. */
  readonly versions: Version[] = []
  #now: Version = { value: undefined, revision: 0, atMs: 0 }
  /** The store's outages of the moment. While it `refuses`, requests fail at once. Otherwise they get no answer. */
  readonly #outages = new Set<{ readonly refuses: boolean; readonly machine: number | undefined }>()
  readonly #around: Pick<Surroundings, 'time' | 'trace' | 'invariants'>
  readonly #random: SeededRandom

  constructor(around: Pick<Surroundings, 'time' | 'trace' | 'invariants'>, random: SeededRandom) {
    this.#around = around
    this.#random = random
    this.versions.push(this.#now)
  }

  /** Connects the process that starts on this machine now. */
  link(machine: ProcessHome): AuthorityLink {
    const { boot, index } = machine
    const askedMs: number[] = []
    return {
      name: 'the simulated store',
      ask: (request, done) => {
        this.#count(askedMs, index)
        this.#carry(request, index, (answer) => {
          if (machine.boot === boot) machine.accept(({ node }, nowMs) => node.call(nowMs, () => done(answer, nowMs)))
        })
      },
    }
  }

  /** Takes the store away from one machine, or from all. Returns a function that ends this outage. */
  takeAway(refuses: boolean, machine?: number): () => void {
    const outage = { refuses, machine }
    this.#outages.add(outage)
    return () => this.#outages.delete(outage)
  }

  /** Goes back to an earlier version. As in etcd, the revisions after it are then used a second time. */
  restore(backup: Version): void {
    const { time, trace } = this.#around
    trace.add(time.now(), 'the store is restored from', -1, backup.atMs)
    this.#store(backup.value, backup.revision)
  }

  heal(): void {
    this.weather = { ...FAIR }
    this.#outages.clear()
  }

  #count(askedMs: number[], machine: number): void {
    const { invariants, time } = this.#around
    this.requests++
    if (askedMs.push(time.now()) <= RATE.requests) return
    const withinMs = time.now() - (askedMs.shift() ?? 0)
    if (withinMs >= RATE.withinMs) return
    askedMs.length = 0
    const what = `shard ${machine} sent more than ${RATE.requests} in ${Math.round(withinMs)} ms`
    invariants.accuse('too many requests to the authority', what)
  }

  #carry(request: AuthorityRequest, machine: number, deliver: (answer: AuthorityAnswer) => void): void {
    const fail = (refuses: boolean) => {
      if (refuses) this.#later(() => deliver({ kind: 'failed', problem: 'the connection broke' }))
    }
    const travel = (lostShare: number, arrive: () => void) =>
      this.#later(() => {
        const outage = [...this.#outages].find((one) => (one.machine ?? machine) === machine)
        if (outage !== undefined) fail(outage.refuses)
        else if (this.#random.next() < lostShare) fail(this.#random.next() < 0.5)
        else arrive()
      })
    travel(this.weather.lostRequests, () => {
      const answer = this.#answer(request, machine)
      travel(this.weather.lostAnswers, () => deliver(answer))
    })
  }

  #answer(request: AuthorityRequest, machine: number): AuthorityAnswer {
    if (request.kind === 'read') return { kind: 'stored', stored: this.#read() }
    if (request.before.revision !== String(this.#now.revision)) return { kind: 'conflict' }
    const { time, trace } = this.#around
    trace.add(time.now(), 'stores', machine, request.value)
    this.#store(request.value, this.#now.revision + 1)
    return { kind: 'replaced' }
  }

  #read(): Stored {
    const back = this.#random.next() < this.weather.staleReads ? this.#random.int(1, STALE_VERSIONS) : 1
    const { value, revision } = this.versions.at(-back) ?? this.#now
    return { value, revision: String(revision) }
  }

  #store(value: string | undefined, revision: number): void {
    this.#now = { value, revision, atMs: this.#around.time.now() }
    this.versions.push(this.#now)
  }

  #later(run: () => void): void {
    const { time } = this.#around
    time.at(time.now() + 0.5 + (4 + this.weather.delayMs) * this.#random.next() ** 2, run)
  }
}
