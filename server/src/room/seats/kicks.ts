/** The people whom the rules or an operator have kicked from this room, and who may not return. */
import { type CloseReason, NetError } from '@tickmesh/shared'
import { ACCOUNT_ERASED, cutText } from '@tickmesh/shared/internal'
import { accountOf } from '../../store/account.ts'
import { hashedAccount } from '../../store/guest-account.ts'
import type { Kick } from '../api/rules-api.ts'
import type { Commit, LoggedAction } from '../match/commit.ts'
import type { RoomOptions } from '../match/room-options.ts'
import type { Transaction } from '../match/transaction.ts'
import { personOf } from '../players/joiner.ts'
import type { ServerPlayer } from '../players/player.ts'
import type { StateNote } from '../state/replicated-state-api.ts'
import { ReplicatedTable } from '../state/replicated-table.ts'
import { anonymousKick, KICKS, type KickRow, listedKick } from './kicks-state.ts'
import type { PlayerName } from './player-name.ts'

type KickOptions = Pick<RoomOptions, 'id' | 'log' | 'hashOf' | 'clock' | 'wallMs'>

interface KickParts {
  readonly commit: Pick<Commit, 'afterLogged'>
  readonly transaction: Pick<Transaction, 'onCommit' | 'onUndo'>
}

/** A refused return repeats this much of the kick's message. */
const MAX_MESSAGE_LENGTH = 300

/** An id that is undefined by mistake must not lift all kicks. */
export function checkedKickId(id: unknown): string {
  if (typeof id === 'string') return id
  throw new NetError('BAD_ARGUMENT', 'the id of the kick is no string.', 'Pass the `id` of a listed kick.')
}

export class Kicks {
  readonly rows = new ReplicatedTable(KICKS)
  /** The kicks that a failover may still undo. */
  readonly #unlogged = new WeakSet<KickRow>()
  /** What the running call has changed. It reads that already, but `rows` gets it at the commit. */
  readonly #uncommitted: StateNote[] = []
  readonly #parts: KickParts
  readonly #options: KickOptions

  constructor(parts: KickParts, options: KickOptions) {
    this.#parts = parts
    this.#options = options
  }

  /** The oldest comes first. */
  list(): Kick[] {
    return this.#rowsInCall().map(listedKick)
  }

  add({ who, leaveReason, connection }: ServerPlayer, reason: CloseReason, name: PlayerName): void {
    const { commit, transaction } = this.#parts
    // A client whose connection is lost does not hear of the kick. Without the reason, it would join again by itself.
    transaction.onCommit(() => commit.afterLogged((isLogged) => isLogged && who.pass?.bar(reason)))
    const person = this.#keyOf(personOf(who))
    if (person === undefined || reason.mayReturn === true) return
    const { wallMs, clock } = this.#options
    const named = {
      person,
      message: cutText(reason.message, MAX_MESSAGE_LENGTH),
      id: who.id,
      atMs: wallMs?.() ?? clock.nowMs(),
      account: accountOf(who.identity) || undefined,
      joinedMs: who.joinedMs,
      ...(name.name !== undefined && name),
    }
    const kick = (leaveReason ?? connection.endReason)?.message === ACCOUNT_ERASED ? anonymousKick(named) : named
    this.#change(KICKS.noteOf(kick), () => {
      this.rows.delete(person)
      if (this.rows.size >= KICKS.max) this.#forgetOldest()
      this.rows.set(kick)
      this.#unlogged.add(kick)
      commit.afterLogged(() => this.#unlogged.delete(kick))
    })
  }

  /** Without an id, it lifts all kicks. Returns those that it has lifted. */
  lift(id?: string): Kick[] {
    const lifted = this.#rowsInCall().filter((row) => id === undefined || listedKick(row).id === id)
    for (const { person } of lifted) this.#remove(person)
    return lifted.map(listedKick)
  }

  allowReturn(person: string): void {
    this.#remove(this.#keyOf(person))
  }

  /** Waits until the room's journal and standbys have all changes so far. */
  afterLogged(action: LoggedAction): void {
    this.#parts.commit.afterLogged(action)
  }

  /** Makes the kicks of erased accounts anonymous. Returns whether there were any. */
  erase(isErased: (kick: KickRow) => boolean): boolean {
    const kicks = [...this.rows.values()]
    if (!kicks.some(isErased)) return false
    // A copy moves a changed row to the end, so all are set again in their order.
    for (const kick of kicks) this.rows.set(isErased(kick) ? anonymousKick(kick) : kick)
    return true
  }

  #remove(person: string | undefined): void {
    this.#change(KICKS.offNoteOf(person), () => this.rows.delete(person))
  }

  #change(note: StateNote, apply: () => void): void {
    const { transaction } = this.#parts
    this.#uncommitted.push(note)
    transaction.onUndo(() => this.#uncommitted.pop())
    transaction.onCommit(() => {
      this.#uncommitted.shift()
      apply()
    })
  }

  #rowsInCall(): KickRow[] {
    const rows = new Map<unknown, KickRow>(Array.from(this.rows.values(), (row) => [row.person, row]))
    for (const note of this.#uncommitted) KICKS.fold(rows, note)
    return [...rows.values()]
  }

  #keyOf(person: string | undefined): string | undefined {
    return person === undefined ? undefined : hashedAccount(this.#options.hashOf, 'kick', person)
  }

  #forgetOldest(): void {
    this.rows.delete(this.rows.values().next().value?.person)
    const message = `a room remembers ${KICKS.max} kicks, so the player who was kicked first may return. To keep a player out for good, use server.ban.`
    this.#options.log({ level: 'warn', event: 'kick-forgotten', message, room: this.#options.id })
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
