/** A store in another thread or process. If the channel to it breaks, a later request opens a new one. */
import type { Rpc } from '../rpc/rpc.ts'
import type { Answer, Given, Operation, Store } from '../store/store-api.ts'
import { failure, type Outcome, type Request, type StoreCalls } from './thread-messages.ts'

interface Channel {
  readonly rpc: Rpc<StoreCalls>
  close(): Promise<unknown>
}

type OpenChannel = (broken: (cause: unknown) => void) => Promise<Channel>

/** Further requests fail at once. */
const MAX_WAITING = 4_096
/** Rooms repeat their saves, so more requests to a store that hangs would only fill the memory. */
const STUCK_MS = 15_000
const REOPEN_MS = 1_000

export class StoreRpcClient implements Store {
  /** How many requests have ended, with or without success. */
  answered = 0
  readonly #openChannel: OpenChannel
  #channel: Promise<Channel> | undefined
  #refusal: { readonly outcome: Outcome; readonly untilMs: number } | undefined
  #silentSinceMs = 0
  #waiting = 0

  constructor(openChannel: OpenChannel) {
    this.#openChannel = openChannel
  }

  async open(): Promise<this> {
    await this.#connect()
    return this
  }

  ask<Name extends Operation>(name: Name, given: Given<Name>, done: (answer: Answer<Name>) => void): void {
    this.#send(name, given, done as (outcome: Outcome) => void)
  }

  /** Has the owner of an SQLite file copy it to this absolute path. */
  backUp(copy: string): Promise<Outcome> {
    return new Promise((resolve) => this.#send('backUp', copy, resolve))
  }

  async close(): Promise<void> {
    this.#refusal = { outcome: failure('the server has stopped'), untilMs: Number.POSITIVE_INFINITY }
    await (await this.#channel?.catch(() => undefined))?.close()
  }

  #send(name: Request['name'], given: unknown, done: (outcome: Outcome) => void): void {
    const nowMs = performance.now()
    if (this.#refusal !== undefined && nowMs < this.#refusal.untilMs) return done(this.#refusal.outcome)
    if (this.#waiting === 0) this.#silentSinceMs = nowMs
    if (this.#waiting >= MAX_WAITING || nowMs - this.#silentSinceMs > STUCK_MS)
      return done(failure(`${this.#waiting} requests wait for it already`))
    this.#waiting++
    void this.#connect()
      .then(({ rpc }) => rpc.ask('handle', { name, given }))
      .catch(failure)
      .then((outcome) => {
        this.#waiting--
        this.#silentSinceMs = performance.now()
        this.answered++
        done(outcome)
      })
  }

  #connect(): Promise<Channel> {
    if (this.#channel !== undefined) return this.#channel
    const broken = (cause: unknown): void => {
      if (this.#channel !== channel) return
      const outcome = failure(cause)
      this.#channel = undefined
      this.#refusal = { outcome, untilMs: Math.max(this.#refusal?.untilMs ?? 0, performance.now() + REOPEN_MS) }
      channel.then(({ rpc }) => rpc.rejectPending(outcome.problem)).catch(() => {})
    }
    const channel = this.#openChannel(broken)
    this.#channel = channel
    channel.catch(broken)
    return channel
  }
}
