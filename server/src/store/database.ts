/** A server's connection to its store: gives each request a time limit, and knows whether the database is away. */
import type { Log } from '../log/log-line.ts'
import type { TickTimer } from '../tick/tick-timer.ts'
import {
  type Answer,
  databaseUnavailable,
  type Given,
  type Operation,
  type Result,
  type Save,
  type Store,
} from './store-api.ts'

const ANSWER_MS = 3_000
const PROBE_MS = 1_000
/** Rooms and readers repeat a failed request within this time. After it, nothing waits for that request any more. */
const REPEAT_MS = ANSWER_MS + 1_000

export type Requests = Pick<Database, 'request'>

export class Database implements Store {
  readonly counts = { requests: 0, failures: 0 }
  /**
   * Why the newest failed request has failed; undefined if the database works. Reads prove nothing, because a full disk and
   * a standby still answer them. So the database is back when a write works, and no other request goes on failing.
   */
  problem: string | undefined
  /** Set this before the store closes. That fails the requests under way, which is no outage. */
  isClosed = false
  readonly #store: Store
  readonly #timer: TickTimer
  readonly #log: Log
  /**
   * When each kind of request has last failed. Each run's saves are a kind: a small save may fit where a large save
   * does not.
   */
  readonly #failedMs = new Map<string, number>()
  #awaySinceMs = 0
  #probedMs = Number.NEGATIVE_INFINITY

  constructor(store: Store, timer: TickTimer, log: Log) {
    this.#store = store
    this.#timer = timer
    this.#log = log
  }

  /** For how long requests have failed; 0 if the database works. */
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
      const kind = name === 'save' ? `save ${(given as Save).run}` : name
      if (answer.ok) this.#worked(kind, name === 'openRun' || answer.result === 'saved')
      else if (!this.isClosed) this.#failed(kind, answer.problem)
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
      this.ask(name, given, (answer) => (answer.ok ? resolve(answer.result) : reject(databaseUnavailable()))),
    )
  }

  #failed(kind: string, problem: string): void {
    this.counts.failures++
    this.#forgetOldFailures()
    this.#failedMs.set(kind, this.#timer.nowMs())
    if (this.problem === undefined) {
      this.#awaySinceMs = this.#timer.nowMs()
      const message = `the database is away: ${problem}. Matches continue, but nothing is saved, and players cannot join.`
      this.#log({ level: 'error', event: 'database-away', message })
    }
    this.problem = problem
  }

  #worked(kind: string, hasWritten: boolean): void {
    if (this.problem === undefined) return
    this.#failedMs.delete(kind)
    this.#forgetOldFailures()
    if (!hasWritten) return this.#probe()
    if (this.#failedMs.size > 0) return
    const message = `the database works again, after ${Math.ceil(this.awayMs / 1000)} s.`
    this.#log({ level: 'info', event: 'database-back', message })
    this.problem = undefined
  }

  #forgetOldFailures(): void {
    const oldMs = this.#timer.nowMs() - REPEAT_MS
    for (const [kind, atMs] of this.#failedMs) if (atMs < oldMs) this.#failedMs.delete(kind)
  }

  /** A server without players has nothing to write, so it opens a run, and ends it. */
  #probe(): void {
    const nowMs = this.#timer.nowMs()
    if (nowMs - this.#probedMs < PROBE_MS) return
    this.#probedMs = nowMs
    this.ask('openRun', null, (answer) => answer.ok && this.ask('endRun', { run: answer.result, save: '' }, () => {}))
  }
}
