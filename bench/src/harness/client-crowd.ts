import type { Functions } from '../../../tickmesh/src/processes/process-rpc.ts'
import { Child } from '../child.ts'
import type { BenchServer } from './bench-server.ts'
import type { Crowd } from './crowd.ts'

const JOIN_TIMEOUT_MS = 600_000

/** The process answers only once all its players have joined. */
interface Calls<Played> {
  start(): void
  figures(): Played
  leave(): unknown
}

/** Real clients in a process of their own. That process reads `ClientsSetup`, and the bench's `setup`. */
export class ClientCrowd<Theirs extends Functions<Theirs> & Calls<unknown>> implements Crowd {
  readonly child: Child<Theirs>
  readonly #calls: Child<Calls<unknown>>

  constructor({ programs, port }: BenchServer, setup: object) {
    this.child = new Child<Theirs>('players', programs.playersProcess, { ...setup, client: programs.client.href, port })
    this.#calls = this.child as Child<object> as Child<Calls<unknown>>
  }

  async join(): Promise<void> {
    await this.#calls.ask('start', undefined, JOIN_TIMEOUT_MS)
  }

  async count() {
    await this.#calls.ask('start')
    return () => this.#calls.ask('figures') as Promise<Awaited<ReturnType<Theirs['figures']>>>
  }

  /** A server would notice only after seconds that players on WebRTC have gone, so they say goodbye first. */
  async leave(): Promise<void> {
    await Promise.allSettled([this.#calls.ask('leave')])
    await this.child.stop()
  }
}
