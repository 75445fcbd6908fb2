/**
 * Owns the bans of a server: says who is banned, keeps them out, and removes those who are inside. It follows two lists:
 * the database's, and the lobby's, which has the bans that no database has yet.
 */
import { type CloseReason, NetError } from '@tickmesh/shared'
import { subjectOf } from '#ban-subject'
import type { ServerRoom } from '../features/server-room.ts'
import type { ActiveBan, StoredBans } from '../store/stored-bans.ts'
import type { HostOptions } from './host-options.ts'

/** A connection of a player, a spectator or a visitor of the lobby. */
interface Client {
  readonly identity: unknown
  readonly info: { readonly address?: string; readonly isBot?: boolean }
  readonly isEntering: boolean
  drop(code: CloseReason['code'], message: string): void
}

const FOR_EVER: ActiveBan = { untilMs: Number.POSITIVE_INFINITY, reason: '' }

export class Bans {
  /** Undefined while the server has no database. */
  stored: StoredBans | undefined
  readonly #options: Pick<HostOptions, 'banned' | 'timer'>
  readonly #clients: Iterable<Client>
  readonly #rooms: ReadonlyMap<string, ServerRoom>
  /** The lobby's list, as it was given and with its subjects normalized. */
  #given: ReadonlySet<string> | undefined
  #ofLobby: ReadonlySet<string> = new Set()
  #mustSweep = false

  constructor(options: HostOptions, clients: Iterable<Client>, rooms: ReadonlyMap<string, ServerRoom>) {
    this.#options = options
    this.#clients = clients
    this.#rooms = rooms
  }

  /** True until the database has given its list, also after a time without clients. No new client may enter before that. */
  get areUnknown(): boolean {
    return this.stored !== undefined && this.stored.list === undefined
  }

  /** Puts the bans of a database in force. */
  follow(stored: StoredBans): void {
    this.stored = stored
    stored.onChange = () => this.#sweep()
    stored.isNeeded = () => this.#hasPeople()
  }

  /** Throws JOIN_REFUSED if this address or identity is banned. */
  refuse(who: unknown): void {
    const reason = this.#areAny() ? this.#against(who) : undefined
    if (reason !== undefined) throw new NetError('JOIN_REFUSED', reason.message, '')
  }

  /** Players may have been banned while their room moved here. The next `check` removes them. */
  roomArrives(): void {
    this.#mustSweep = true
  }

  /** Call this often, because the lobby does not report changes of its bans. */
  check(): void {
    if (this.#areAny() && this.#mustSweep) this.#sweep()
  }

  /** @internal The identities of all clients, and of the players whose seats are kept. */
  *identities(): Generator<unknown> {
    for (const { identity } of this.#clients) yield identity
    for (const { seats } of this.#rooms.values()) for (const { who } of seats.players) yield who.identity
  }

  /** Whether a ban could remove a client, or a player whose seat is kept. Kicks count, because an erasure must reach them. */
  #hasPeople(): boolean {
    for (const { info } of this.#clients) if (info.isBot !== true) return true
    for (const { seats, kicks } of this.#rooms.values())
      if (kicks.rows.size > 0 || seats.players.some(({ who }) => who.isBot !== true)) return true
    return false
  }

  /** Also reads the lobby's list again. */
  #areAny(): boolean {
    const given = this.#options.banned?.()
    if (given !== this.#given) {
      this.#given = given
      this.#ofLobby = new Set([...(given ?? [])].map(subjectOf))
      this.#mustSweep = true
    }
    return this.#ofLobby.size > 0 || Boolean(this.stored?.list?.size)
  }

  #sweep(): void {
    if (!this.#areAny()) return
    this.#mustSweep = false
    for (const { seats, time } of this.#rooms.values())
      for (const { who, connection } of seats.players) {
        const reason = this.#against(who.identity) ?? this.#against(connection.client.address)
        if (reason === undefined) continue
        time.handle.markActive()
        connection.end(reason)
      }
    for (const client of this.#clients) {
      const reason = this.#against(client.identity) ?? this.#against(client.info.address)
      if (reason !== undefined) client.drop(client.isEntering ? 'JOIN_REFUSED' : reason.code, reason.message)
    }
  }

  #against(who: unknown): CloseReason | undefined {
    const subject = subjectOf(who)
    if (subject === '') return undefined
    const ban = this.#ofLobby.has(subject) ? FOR_EVER : this.stored?.list?.get(subject)
    const leftMs = ban === undefined ? 0 : ban.untilMs - this.#options.timer.nowMs()
    if (leftMs <= 0) return undefined
    const why = ban?.reason ? `: ${ban.reason.replace(/[.!?]$/, '')}` : ''
    return { code: 'KICKED', message: `you are banned from this game${why}. ${remedyOf(leftMs)}` }
  }
}

function remedyOf(leftMs: number): string {
  if (!Number.isFinite(leftMs)) return 'Ask its operators to lift the ban.'
  const minutes = Math.ceil(leftMs / 60_000)
  if (minutes < 120) return `The ban ends in ${minutes} min.`
  const hours = Math.ceil(minutes / 60)
  return `The ban ends in ${hours < 48 ? `${hours} hours` : `${Math.ceil(hours / 24)} days`}.`
}
