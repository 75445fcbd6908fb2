/** Changes the bans in the database, and follows the changes that other shards make. */
import { NetError } from '@tickmesh/shared'
import type { TickTimer } from '../tick/tick-timer.ts'
import { isStorableName } from './account.ts'
import type { Database } from './database.ts'
import type { Patience } from './patient-request.ts'
import { type Ban, databaseAway } from './store-api.ts'

export interface BanOptions {
  /** How long the ban lasts, in ms; for ever by default. */
  readonly ms?: number | undefined
  /** What the player is told: at most 200 characters. */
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
  /** By subject. Each change gives a new map. Undefined until the database has answered once. */
  list: ReadonlyMap<string, ActiveBan> | undefined
  onChange = (): void => {}
  readonly #database: Database
  readonly #timer: TickTimer
  readonly #waiting = new Set<() => void>()
  #revision = ''
  /** Undefined once the server has stopped. */
  #cancel: (() => void) | undefined

  constructor(database: Database, timer: TickTimer) {
    this.#database = database
    this.#timer = timer
    this.#readIn(0)
  }

  /** Waits for the first list. Rejects with NOT_READY when the time is over. */
  whenRead({ untilMs }: Patience): Promise<void> {
    return new Promise((resolve, reject) => {
      const end = (): void => {
        cancel()
        this.#waiting.delete(end)
        if (this.list === undefined) reject(databaseAway())
        else resolve()
      }
      const cancel = this.#timer.wakeAt(untilMs, end, false, true)
      this.#waiting.add(end)
    })
  }

  /** Resolves when the ban is durable, and in force on this server. */
  async write(ban: Ban): Promise<void> {
    await this.#database.request('ban', ban)
    if (this.list === undefined) return
    this.#revision = ''
    this.#take(new Map(this.list).set(ban.subject, this.#active(ban)))
  }

  close(): void {
    this.#cancel?.()
    this.#cancel = undefined
    for (const end of this.#waiting) end()
  }

  #readIn(ms: number): void {
    this.#cancel = this.#timer.wakeAt(this.#timer.nowMs() + ms, () => this.#read(), false, true)
  }

  #read(): void {
    const { list } = this
    this.#database.ask('bans', { revision: this.#revision }, (answer) => {
      if (this.#cancel === undefined) return
      this.#readIn(READ_MS)
      // If `write` has changed the list meanwhile, this answer may be older than that change.
      if (!answer.ok || answer.result === null || list !== this.list) return
      this.#revision = answer.result.revision
      this.#take(new Map(answer.result.bans.map((ban) => [ban.subject, this.#active(ban)])))
    })
  }

  #active({ ms, reason }: Ban): ActiveBan {
    return { untilMs: this.#timer.nowMs() + (ms ?? Number.POSITIVE_INFINITY), reason }
  }

  #take(list: ReadonlyMap<string, ActiveBan>): void {
    this.list = list
    this.onChange()
    for (const end of this.#waiting) end()
  }
}

/** Throws BAD_ARGUMENT. */
export function checkedBan(subject: string, { ms = Number.POSITIVE_INFINITY, reason = '' }: BanOptions): Ban {
  const refusal = (problem: string, remedy: string) => new NetError('BAD_ARGUMENT', problem, remedy)
  if (!isStorableName(subject))
    throw refusal('this is no account or address.', "Pass a player's identity, or a text of 1 to 200 characters.")
  if (typeof ms !== 'number' || !(ms > 0))
    throw refusal(`a ban cannot last ${ms} ms.`, 'Pass a number above 0, or leave `ms` out to ban for ever.')
  if (typeof reason !== 'string' || (reason !== '' && !isStorableName(reason)))
    throw refusal("the ban's reason cannot be stored.", 'Pass a text of at most 200 characters.')
  return { subject, ms: ms > CENTURY_MS ? null : Math.ceil(ms), reason }
}
