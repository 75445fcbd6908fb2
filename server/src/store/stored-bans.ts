/** Changes the bans in the database, and follows the changes that others make, as long as the server has clients. */
import { NetError } from '@tickmesh/shared'
import type { TickTimer } from '../tick/tick-timer.ts'
import { isStorableName } from './account.ts'
import type { Database } from './database.ts'
import type { LeaderboardCache } from './leaderboard-cache.ts'
import type { RetryOptions } from './retry-request.ts'
import { type Ban, databaseUnavailable } from './store-api.ts'

export interface BanOptions {
  /** How long the ban lasts, in ms; for ever by default. */
  readonly ms?: number | undefined
  /** The reason that the player sees: at most 200 characters. */
  readonly reason?: string | undefined
}

export interface ActiveBan {
  /** On this server's clock. */
  readonly untilMs: number
  readonly reason: string
}

const READ_MS = 500
const CENTURY_MS = 100 * 365 * 86_400_000

export class StoredBans {
  onChange = (): void => {}
  /** The database's time at the last poll. */
  polledMs: number | undefined
  /** Called after each poll. An erasure changes the revision, too. */
  onRead = (_hasChanged: boolean): void => {}
  /** While this returns false, the list is not read, so that a serverless database can sleep. */
  isNeeded = (): boolean => true
  readonly #database: Database
  readonly #timer: TickTimer
  /** Leaderboards leave out banned accounts, so a change outdates their kept answers. */
  readonly #boards: LeaderboardCache | undefined
  readonly #waiting = new Set<() => void>()
  /** `paused`: the last list may be out of date, and no read is under way. `unknown`: a new one is being read. */
  #state: 'unknown' | 'following' | 'paused' = 'unknown'
  #list: ReadonlyMap<string, ActiveBan> = new Map()
  #wasRead = false
  #revision = ''
  /** Undefined once the server has stopped. */
  #cancel: (() => void) | undefined

  constructor(database: Database, timer: TickTimer, boards?: LeaderboardCache) {
    this.#boards = boards
    this.#database = database
    this.#timer = timer
    this.#readIn(0)
  }

  /** By subject. Each change gives a new map. Undefined until the database has answered, also after a pause. */
  get list(): ReadonlyMap<string, ActiveBan> | undefined {
    return this.#state === 'following' ? this.#list : undefined
  }

  /** The subjects of the last list, also during a pause. */
  subjects(): string[] {
    const nowMs = this.#timer.nowMs()
    return [...this.#list].flatMap(([subject, { untilMs }]) => (untilMs > nowMs ? subject : []))
  }

  /** Waits for the list. When the time is over, the last one stays in force. Rejects with NOT_READY if there is none. */
  whenRead({ untilMs }: RetryOptions): Promise<void> {
    return new Promise((resolve, reject) => {
      const end = (): void => {
        cancel()
        this.#waiting.delete(end)
        if (!this.#wasRead) return reject(databaseUnavailable())
        this.#state = 'following'
        resolve()
      }
      const cancel = this.#timer.wakeAt(untilMs, end, false, true)
      this.#waiting.add(end)
      if (this.#state !== 'paused' || this.#cancel === undefined) return
      this.#cancel()
      this.#read()
    })
  }

  /** Resolves when the ban is durable, and in force on this server. */
  async write(ban: Ban): Promise<void> {
    await this.#database.request('ban', ban)
    this.#boards?.forget()
    this.#revision = ''
    this.#list = new Map(this.#list).set(ban.subject, this.#active(ban))
    this.onChange()
  }

  close(): void {
    this.#cancel?.()
    this.#cancel = undefined
    for (const end of this.#waiting) end()
  }

  #readIn(ms: number): void {
    this.#cancel = this.#timer.wakeAt(this.#timer.nowMs() + ms, this.#readIfNeeded, false, true)
  }

  readonly #readIfNeeded = (): void => {
    if (this.#state === 'unknown' || this.#database.problem !== undefined || this.isNeeded()) return this.#read()
    this.#state = 'paused'
    this.#readIn(READ_MS)
  }

  #read(): void {
    if (this.#state === 'paused') this.#state = 'unknown'
    const list = this.#list
    this.#database.ask('bans', { revision: this.#revision }, (answer) => {
      if (this.#cancel === undefined) return
      this.#readIn(READ_MS)
      // If `write` has changed the list meanwhile, this answer may be older than that change.
      if (!answer.ok || list !== this.#list) return
      const { nowMs, revision, bans } = answer.result
      this.polledMs = nowMs
      if (bans !== undefined) {
        this.#boards?.forget()
        this.#revision = revision
        this.#list = new Map(bans.map((ban) => [ban.subject, this.#active(ban)]))
      }
      const before = this.#state === 'following' ? list : undefined
      this.#state = 'following'
      this.#wasRead = true
      if (this.#list !== before) this.onChange()
      this.onRead(bans !== undefined)
      for (const end of this.#waiting) end()
    })
  }

  #active({ ms, reason }: Ban): ActiveBan {
    return { untilMs: this.#timer.nowMs() + (ms ?? Number.POSITIVE_INFINITY), reason }
  }
}

/** Throws BAD_ARGUMENT. */
export function checkedBan(subject: string, { ms = Number.POSITIVE_INFINITY, reason = '' }: BanOptions): Ban {
  const refusal = (problem: string, remedy: string) => new NetError('BAD_ARGUMENT', problem, remedy)
  if (!isStorableName(subject))
    throw refusal('this is no account or address.', "Pass a player's identity, or a string of 1 to 200 characters.")
  if (typeof ms !== 'number' || !(ms > 0))
    throw refusal(`a ban cannot last ${ms} ms.`, 'Pass a number above 0, or leave `ms` out to ban for ever.')
  if (typeof reason !== 'string' || (reason !== '' && !isStorableName(reason)))
    throw refusal("the ban's reason cannot be stored.", 'Pass a string of at most 200 characters.')
  return { subject, ms: ms > CENTURY_MS ? null : Math.ceil(ms), reason }
}
