/** A simulated authority: one text with a revision, and the shards' connections to it. */

import type { AuthorityAnswer, AuthorityLink, AuthorityRequest, Stored } from '@tickmesh/server/cluster'
import type { SeededRandom } from '@tickmesh/shared'
import type { ProcessHost } from '../process-host.ts'
import type { SimEnvironment } from '../sim-environment.ts'
import { StoreConnection } from '../store-connection.ts'

export interface Version {
  readonly value: string | undefined
  readonly revision: number
  readonly atMs: number
}

/** A stale read returns one of this many newest versions. */
const STALE_VERSIONS = 12
/** A shard may send five requests a second, on average over ten seconds. */
const RATE = { requests: 50, withinMs: 10_000 } as const

export class SimStore {
  readonly line: StoreConnection
  requests = 0
  /** All that was ever stored, the oldest first. A restored backup is appended as well. */
  readonly versions: Version[] = []
  #now: Version = { value: undefined, revision: 0, atMs: 0 }
  readonly #around: Pick<SimEnvironment, 'time' | 'trace' | 'invariants'>
  readonly #random: SeededRandom

  constructor(around: Pick<SimEnvironment, 'time' | 'trace' | 'invariants'>, random: SeededRandom) {
    this.#around = around
    this.#random = random
    this.line = new StoreConnection(around.time, random)
    this.versions.push(this.#now)
  }

  /** Connects the process that starts on this machine now. */
  link(machine: ProcessHost): AuthorityLink {
    const { boot, index } = machine
    const askedMs: number[] = []
    return {
      name: 'the simulated store',
      ask: (request, done) => {
        this.#count(askedMs, index)
        const serve = () => this.#answer(request, index)
        this.line.carry<AuthorityAnswer>(
          index,
          serve,
          (answer = { kind: 'failed', problem: 'the connection broke' }) => {
            if (machine.boot === boot) machine.accept(({ node }, nowMs) => node.call(nowMs, () => done(answer, nowMs)))
          },
        )
      },
    }
  }

  /** Goes back to an earlier version. As in etcd, the revisions after it are then used a second time. */
  restore(backup: Version): void {
    const { time, trace } = this.#around
    trace.add(time.now(), 'the store is restored from', -1, backup.atMs)
    this.#store(backup.value, backup.revision)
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

  #answer(request: AuthorityRequest, machine: number): AuthorityAnswer {
    if (request.kind === 'read') return { kind: 'stored', stored: this.#read() }
    if (request.before.revision !== String(this.#now.revision)) return { kind: 'conflict' }
    const { time, trace } = this.#around
    trace.add(time.now(), 'stores', machine, request.value)
    this.#store(request.value, this.#now.revision + 1)
    return { kind: 'replaced' }
  }

  #read(): Stored {
    const back = this.#random.next() < this.line.weather.staleReads ? this.#random.int(1, STALE_VERSIONS) : 1
    const { value, revision } = this.versions.at(-back) ?? this.#now
    return { value, revision: String(revision) }
  }

  #store(value: string | undefined, revision: number): void {
    this.#now = { value, revision, atMs: this.#around.time.now() }
    this.versions.push(this.#now)
  }
}
