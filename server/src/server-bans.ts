/** `server.ban` and `server.unban`. A server without a database opens the default file at its first ban, or if it exists. */

import { existsSync, unwatchFile, watchFile } from 'node:fs'
import { resolve } from 'node:path'
import { NetError } from '@tickmesh/shared'
import { checkOptions } from '@tickmesh/shared/internal'
import { subjectOf } from '#ban-subject'
import type { BanFile } from './database/ban-file.ts'
import { DEFAULT_DATABASE } from './database/default-database.ts'
import type { DatabaseOptions } from './database/server-database.ts'
import type { Bans } from './host/bans.ts'
import type { LobbyBanWriter } from './lobby-ban-writer.ts'
import { failureLine } from './log/game-error-log-line.ts'
import type { Log } from './log/log-line.ts'
import { RealTickTimer } from './real-timer.ts'
import { type AuditLog, SERVER_CODE } from './store/audit-log.ts'
import type { Ban } from './store/store-api.ts'
import type { BanOptions } from './store/stored-bans.ts'

const POLL_MS = 500

interface LobbyBans {
  readonly writer: LobbyBanWriter
  /** Lifts a ban that the lobby's own list still has. */
  unlist(subject: string): void
}

export class ServerBans {
  readonly #path: string
  readonly #bans: Bans
  readonly #options: DatabaseOptions
  readonly #log: Log
  readonly #record: AuditLog
  readonly #lobby: LobbyBans
  #file: Promise<BanFile> | undefined
  #isClosed = false

  private constructor(bans: Bans, options: DatabaseOptions, log: Log, record: AuditLog, lobby: LobbyBans) {
    this.#lobby = lobby
    this.#path = resolve(options.supervisorFolder ?? '', DEFAULT_DATABASE)
    this.#bans = bans
    this.#options = options
    this.#log = log
    this.#record = record
  }

  /** Call this before the server listens. Throws BAD_STATE if the file exists, but cannot be used. */
  static async start(
    bans: Bans,
    options: DatabaseOptions,
    log: Log,
    record: AuditLog,
    lobby: LobbyBans,
  ): Promise<ServerBans> {
    const made = new ServerBans(bans, options, log, record, lobby)
    if (bans.stored !== undefined || !made.#mayUseFile) return made
    if (existsSync(made.#path)) await made.#open()
    else if (options.shareDatabase !== undefined)
      watchFile(made.#path, { interval: POLL_MS, persistent: false }, made.#fileChanged)
    return made
  }

  async ban(subject: unknown, options: BanOptions = {}, by = SERVER_CODE): Promise<void> {
    checkOptions('server.ban', options)
    await this.#change(await banOf(subject, true, options), by)
  }

  async unban(subject: unknown, by = SERVER_CODE): Promise<void> {
    const ban = await banOf(subject, false)
    await this.#change(ban, by)
    this.#lobby.unlist(ban.subject)
  }

  get canStore(): boolean {
    return this.#bans.stored !== undefined || this.#mayUseFile
  }

  subjects(): readonly string[] {
    return this.#bans.stored?.subjects() ?? []
  }

  /** For the lobby, which notes its changes in the audit log itself. */
  async store(subject: string, isBanned: boolean): Promise<void> {
    await this.#write(await banOf(subject, isBanned))
  }

  async #change(ban: Ban, by: string): Promise<void> {
    if (!(await this.#write(ban))) return
    this.#lobby.writer.supersede(ban.subject)
    await this.#record.addBan(by, ban)
  }

  /** Returns false if there is no database, and so no ban to lift. */
  async #write(ban: Ban): Promise<boolean> {
    const hasNone = this.#bans.stored === undefined && this.#file === undefined
    if (ban.ms === 0 && hasNone && !existsSync(this.#path)) return false
    await this.#open()
    await this.#bans.stored?.write(ban)
    return true
  }

  async close(): Promise<void> {
    await this.#lobby.writer.close()
    this.#isClosed = true
    unwatchFile(this.#path, this.#fileChanged)
    const file = await this.#file?.catch(() => undefined)
    this.#bans.stored?.close()
    await file?.close()
  }

  get #mayUseFile(): boolean {
    return this.#options.cluster === undefined || this.#options.shareDatabase !== undefined
  }

  /** Another shard of the same supervisor may have made the first ban. */
  readonly #fileChanged = (): void => {
    if (!existsSync(this.#path)) return
    this.#open().catch((error: unknown) =>
      this.#log(failureLine('bans-failed', 'this shard cannot read the bans', error, {})),
    )
  }

  async #open(): Promise<void> {
    if (this.#isClosed) throw new NetError('BAD_STATE', 'the server has stopped.', 'Change bans while it runs.')
    if (this.#bans.stored !== undefined) return
    if (!this.#mayUseFile)
      throw new NetError(
        'BAD_STATE',
        'the shards of this cluster share no database, so they cannot keep a ban.',
        'Give them PostgreSQL by --database, or use server.lobby.ban, which lasts while the cluster runs.',
      )
    this.#file ??= import('./database/ban-file.ts').then(({ openBanFile }) =>
      openBanFile(this.#path, this.#options, new RealTickTimer({ precisionMs: 0 }), this.#log),
    )
    try {
      const { bans, requests } = await this.#file
      this.#bans.follow(bans)
      this.#record.database = requests
    } catch (error) {
      this.#file = undefined
      throw error
    }
    unwatchFile(this.#path, this.#fileChanged)
  }
}

async function banOf(subject: unknown, isBanned: boolean, options: BanOptions = {}): Promise<Ban> {
  const { checkedBan } = await import('./store/stored-bans.ts')
  const ban = checkedBan(subjectOf(subject), options)
  return isBanned ? ban : { ...ban, ms: 0 }
}
