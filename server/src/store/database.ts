/** A server's connection to its store: gives each request a time limit, and knows whether the database is away. */
import type { Log } from '../log/log-line.ts'
import type { TickTimer } from '../tick/tick-timer.ts'
import { type Answer, databaseAway, type Given, type Operation, type Result, type Store } from './store-api.ts'

const ANSWER_MS = 3_000

export class Database implements Store {
  readonly counts = { requests: 0, failures: 0 }
  /** Why the newest request has failed; undefined if it has not. */
  problem: string | undefined
  readonly #store: Store
  readonly #timer: TickTimer
  readonly #log: Log
  #awaySinceMs = 0

  constructor(store: Store, timer: TickTimer, log: Log) {
    this.#store = store
    this.#timer = timer
    this.#log = log
  }

  /** For how long requests have failed; 0 if the database answers. */
  get awayMs(): number {
    return this.problem === undefined ? 0 : Math.max(1, this.#timer.nowMs() - this.#awaySinceMs)
  }

  /** Calls `done` exactly once. */
  ask<Name extends Operation>(name: Name, given: Given<Name>, done: (answer: Answer<Name>) => void): void {
    let isOver = false
    const end = (answer: Answer<Name>): void => {
      if (isOver) return
      isOver = true
      cancel()
      this.#note(answer.ok ? undefined : answer.problem)
      done(answer)
    }
    const giveUp = () => end({ ok: false, problem: `no answer came within ${ANSWER_MS} ms` })
    const cancel = this.#timer.wakeAt(this.#timer.nowMs() + ANSWER_MS, giveUp, false, true)
    this.counts.requests++
    this.#store.ask(name, given, end)
  }

  /** Like `ask`. Rejects with NOT_READY, whose text a player may see. */
  request<Name extends Operation>(name: Name, given: Given<Name>): Promise<Result<Name>> {
    return new Promise((resolve, reject) =>
      this.ask(name, given, (answer) => (answer.ok ? resolve(answer.result) : reject(databaseAway()))),
    )
  }

  #note(problem: string | undefined): void {
    if (problem !== undefined) this.counts.failures++
    if (problem !== undefined && this.problem === undefined) {
      this.#awaySinceMs = this.#timer.nowMs()
      const message = `the database is away: ${problem}. Matches go on, but nothing is saved, and players cannot join.`
      this.#log({ level: 'error', event: 'database-away', message })
    } else if (problem === undefined && this.problem !== undefined) {
      const message = `the database answers again, after ${Math.ceil(this.awayMs / 1000)} s.`
      this.#log({ level: 'info', event: 'database-back', message })
    }
    this.problem = problem
  }
}
