/** The people whom the rules or an operator have kicked from this room, and who may not return. */
import { type CloseReason, NetError } from '@tickmesh/shared'
import { cutText } from '@tickmesh/shared/internal'
import { hashedAccount } from '../../store/guest-account.ts'
import type { Commit } from '../match/commit.ts'
import type { RoomOptions } from '../match/room-options.ts'
import { personOf } from '../players/joiner.ts'
import type { ServerPlayer } from '../players/player.ts'
import { ReplicatedTable, table } from '../state/replicated-table.ts'
import { NAME, STRING } from '../state/state-change-validators.ts'

export interface Kick {
  /** A hash, because a kick outlasts the erasure of its account. */
  readonly person: string
  readonly message: string
}

type KickOptions = Pick<RoomOptions, 'id' | 'log' | 'hashOf'>

const MAX_KICKS = 1_000
/** A refused return repeats this much of the kick's message. */
const MAX_MESSAGE_LENGTH = 300

export const KICKS = table<Kick>({
  kind: 'kick',
  lasts: 'world',
  fields: { person: STRING, message: NAME },
  max: MAX_KICKS,
  forgetsOldest: true,
})

export class Kicks {
  readonly rows = new ReplicatedTable(KICKS)
  /** The kicks that a failover may still undo. */
  readonly #unlogged = new WeakSet<Kick>()
  readonly #commit: Pick<Commit, 'afterLogged'>
  readonly #options: KickOptions

  constructor(commit: Pick<Commit, 'afterLogged'>, options: KickOptions) {
    this.#commit = commit
    this.#options = options
  }

  /** Call this when the call that has kicked the player commits. */
  add({ who }: ServerPlayer, reason: CloseReason): void {
    // A client whose connection is lost does not hear of the kick. Without the reason, it would join again by itself.
    this.#commit.afterLogged((isLogged) => isLogged && who.pass?.bar(reason))
    const person = this.#keyOf(personOf(who))
    if (person === undefined || reason.mayReturn === true) return
    const kick = { person, message: cutText(reason.message, MAX_MESSAGE_LENGTH) }
    this.rows.delete(person)
    if (this.rows.size >= MAX_KICKS) this.#forgetOldest()
    this.rows.set(kick)
    this.#unlogged.add(kick)
    this.#commit.afterLogged(() => this.#unlogged.delete(kick))
  }

  #keyOf(person: string | undefined): string | undefined {
    return person === undefined ? undefined : hashedAccount(this.#options.hashOf, 'kick', person)
  }

  #forgetOldest(): void {
    this.rows.delete(this.rows.values().next().value?.person)
    const message = `a room remembers ${MAX_KICKS} kicks, so the player who was kicked first may return. To keep a player out for good, use server.ban.`
    this.#options.log({ level: 'warn', event: 'kick-forgotten', message, room: this.#options.id })
  }

  /** Without a person, all may return. */
  allowReturn(person?: string): void {
    if (person !== undefined) return void this.rows.delete(this.#keyOf(person))
    for (const kick of this.rows.values()) this.rows.delete(kick.person)
  }

  /** Returns the error for a join of this person, or undefined if it may join. */
  refusalOf(person: string | undefined): NetError | undefined {
    const kick = this.rows.size === 0 ? undefined : this.rows.get(this.#keyOf(person))
    if (kick === undefined) return undefined
    if (!this.#unlogged.has(kick)) return new NetError('KICKED', kick.message)
    return new NetError('NOT_READY', 'your place in the match is changing.', 'Try again in a moment.')
  }

  /** Throws KICKED or NOT_READY. */
  refuse(person: string | undefined): void {
    const refusal = this.refusalOf(person)
    if (refusal !== undefined) throw refusal
  }
}
