/**
 * Moves the bans of `server.lobby.ban` into the database. That call cannot wait, so the lobby's own list keeps a ban in
 * force until every shard can have read it from the database.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import { NetError } from '@tickmesh/shared'
import { subjectOf } from './connections/ip-range-set.ts'
import type { DurableBans } from './lobby/state/bans.ts'
import { failureLine } from './log/game-error-log-line.ts'
import type { Log } from './log/log-line.ts'
import type { AuditLog } from './store/audit-log.ts'

interface BanStore {
  /** False in a cluster that shares no database. */
  readonly canStore: boolean
  subjects(): readonly string[]
  store(subject: string, isBanned: boolean): Promise<void>
}

interface Change {
  readonly isBanned: boolean
  readonly forget: (() => void) | undefined
}

/** Other shards read the database's bans twice a second. */
const OVERLAP_MS = 2_000
const RETRY_MS = 500

export class LobbyBanWriter implements DurableBans {
  readonly #record: AuditLog
  readonly #log: Log
  readonly #bans: () => BanStore
  /** The newest change of each subject, until it is complete. */
  readonly #changes = new Map<string, Change>()
  /** Changes are written in the order of their calls. */
  #written: Promise<void> = Promise.resolve()
  #isClosing = false

  constructor(record: AuditLog, log: Log, bans: () => BanStore) {
    this.#record = record
    this.#log = log
    this.#bans = bans
  }

  add(subject: string, isNew: boolean, forget: () => void): void {
    if (isNew) this.#record.addLobbyBan(subject, true)
    this.#change(subject, true, forget)
  }

  remove(subject: string, wasListed: boolean): void {
    if (wasListed || this.subjects().includes(subjectOf(subject))) this.#record.addLobbyBan(subject, false)
    this.#change(subject, false)
  }

  subjects(): readonly string[] {
    return this.#bans()
      .subjects()
      .filter((subject) => this.#changes.get(subject)?.isBanned !== false)
  }

  /** Gives up a waiting change, because `server.ban` or `server.unban` has stored a later one. */
  supersede(subject: string): void {
    this.#changes.get(subject)?.forget?.()
    this.#changes.delete(subject)
  }

  /** Gives each waiting change a last try. */
  close(): Promise<void> {
    this.#isClosing = true
    return this.#written
  }

  #change(given: string, isBanned: boolean, forget?: () => void): void {
    if (!this.#bans().canStore) return
    const subject = subjectOf(given)
    const change = { isBanned, forget }
    this.#changes.set(subject, change)
    const complete = (): void => {
      if (this.#changes.get(subject) !== change) return
      this.#changes.delete(subject)
      if (!this.#isClosing) forget?.()
    }
    this.#written = this.#written.then(async () => {
      try {
        await this.#write(subject, change)
        if (isBanned) setTimeout(complete, OVERLAP_MS).unref()
        else complete()
      } catch (error) {
        if (this.#changes.get(subject) === change) this.#changes.delete(subject)
        const problem = `the database lacks lobby.${isBanned ? 'ban' : 'unban'}(${JSON.stringify(subject)}). The cause`
        this.#log(failureLine('bans-failed', problem, error, {}))
      }
    })
  }

  async #write(subject: string, change: Change): Promise<void> {
    while (this.#changes.get(subject) === change) {
      try {
        return await this.#bans().store(subject, change.isBanned)
      } catch (error) {
        const isOutage = error instanceof NetError && error.code === 'NOT_READY'
        if (!isOutage || this.#isClosing) throw error
        await sleep(RETRY_MS)
      }
    }
  }
}
