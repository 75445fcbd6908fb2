/** Knows which addresses and accounts are banned: by the lobby, or in the database. */
import { type CloseReason, NetError } from '@tickmesh/shared'
import { accountOf } from '../store/account.ts'
import type { ActiveBan, StoredBans } from '../store/stored-bans.ts'
import { countedAs, parseAddress } from './address.ts'

const FOR_EVER: ActiveBan = { untilMs: Number.POSITIVE_INFINITY, reason: '' }

export class Bans {
  /** Undefined while the server has no database. */
  stored: StoredBans | undefined
  readonly #source: (() => ReadonlySet<string> | undefined) | undefined
  readonly #clock: { nowMs(): number }
  #known: ReadonlySet<string> | undefined
  #ofLobby: ReadonlySet<string> = new Set()

  /** `source` returns the lobby's bans: a new set object when they change, until then the same one. */
  constructor(source: (() => ReadonlySet<string> | undefined) | undefined, clock: { nowMs(): number }) {
    this.#source = source
    this.#clock = clock
  }

  /** Each change gives a new set. */
  get ofLobby(): ReadonlySet<string> {
    const known = this.#source?.()
    if (known !== this.#known) {
      this.#known = known
      this.#ofLobby = new Set([...(known ?? [])].map(subjectOf))
    }
    return this.#ofLobby
  }

  get isEmpty(): boolean {
    return this.ofLobby.size === 0 && !this.stored?.list?.size
  }

  /** Throws JOIN_REFUSED if this address or identity is banned. */
  refuse(who: unknown): void {
    const reason = this.against(who)
    if (reason !== undefined) throw new NetError('JOIN_REFUSED', reason.message, '')
  }

  /** Returns why a client with this address or identity must leave, if it is banned. */
  against(who: unknown): CloseReason | undefined {
    const subject = this.isEmpty ? '' : subjectOf(who)
    if (subject === '') return undefined
    const ban = this.ofLobby.has(subject) ? FOR_EVER : this.stored?.list?.get(subject)
    const leftMs = ban === undefined ? 0 : ban.untilMs - this.#clock.nowMs()
    if (leftMs <= 0) return undefined
    const why = ban?.reason ? `: ${ban.reason.replace(/[.!?]$/, '')}` : ''
    return { code: 'KICKED', message: `you are banned from this game${why}. ${remedyOf(leftMs)}` }
  }
}

/** The account of an identity, or an address; empty if it is neither. An IPv6 address stands for its /64 network. */
export function subjectOf(who: unknown): string {
  const subject = accountOf(who) ?? ''
  const groups = parseAddress(subject.replace(/\/64$/, ''))
  return groups === undefined ? subject : countedAs(groups)
}

function remedyOf(leftMs: number): string {
  if (!Number.isFinite(leftMs)) return 'Ask its operators to lift the ban.'
  const minutes = Math.ceil(leftMs / 60_000)
  if (minutes < 120) return `The ban ends in ${minutes} min.`
  const hours = Math.ceil(minutes / 60)
  return `The ban ends in ${hours < 48 ? `${hours} hours` : `${Math.ceil(hours / 24)} days`}.`
}
