/**
 * Removes the players, spectators and lobby visitors of erased accounts. An erasure changes the revision of the bans, which
 * each server polls. The server then asks which of its accounts are erased. An account that has joined since may stay.
 * The kicks of erased accounts become anonymous.
 */
import type { CloseReason } from '@tickmesh/shared'
import { ACCOUNT_ERASED } from '@tickmesh/shared/internal'
import type { ServerRoom } from '../features/server-room.ts'
import { accountOf } from '../store/account.ts'
import type { Erasure, Store } from '../store/store-api.ts'

interface Client {
  readonly identity: unknown
  /** On the server's clock. */
  readonly openedMs: number
  drop(code: CloseReason['code'], message: string): void
}

interface ErasuresParts {
  readonly database: Store
  readonly clients: Iterable<Client>
  readonly rooms: ReadonlyMap<string, ServerRoom>
  readonly clock: { nowMs(): number }
}

const ERASED: CloseReason = { code: 'REPLACED', message: ACCOUNT_ERASED }

export class Erasures {
  readonly #parts: ErasuresParts
  readonly #checkedRooms = new WeakSet<ServerRoom>()
  #mustCheckAll = false
  #isAsking = false

  constructor(parts: ErasuresParts) {
    this.#parts = parts
  }

  /** Call this after each poll of the bans. */
  check(hasRevisionChanged: boolean): void {
    this.#mustCheckAll ||= hasRevisionChanged
    if (this.#isAsking) return
    const accounts = this.#takeUnchecked()
    if (accounts.length === 0) return
    this.#isAsking = true
    this.#parts.database.ask('erasures', { accounts }, (answer) => {
      this.#isAsking = false
      if (!answer.ok) this.#mustCheckAll = true
      else if (answer.result.length > 0) this.#remove(answer.result)
    })
  }

  #takeUnchecked(): string[] {
    const { clients, rooms } = this.#parts
    const identities = this.#mustCheckAll ? Array.from(clients, ({ identity }) => identity) : []
    for (const room of rooms.values()) {
      if (!this.#mustCheckAll && (!mayHaveMissedErasure(room) || this.#checkedRooms.has(room))) continue
      // A room that still wakes has yet to get its saved seats.
      if (room.saves?.isWaking !== true) this.#checkedRooms.add(room)
      for (const { who } of room.seats.players) identities.push(who.identity)
      for (const { account } of room.kicks.rows.values()) identities.push(account)
    }
    this.#mustCheckAll = false
    return [...new Set(identities.flatMap((identity) => accountOf(identity) ?? []))]
  }

  #remove(erasures: readonly Erasure[]): void {
    const { clients, rooms, clock } = this.#parts
    const byAccount = new Map(erasures.map((erasure) => [erasure.account, erasure]))
    const erasureOf = (identity: unknown) => byAccount.get(accountOf(identity) ?? '')
    const isErased = (identity: unknown, joinedMs = Number.NEGATIVE_INFINITY) => {
      const erasure = erasureOf(identity)
      return erasure !== undefined && joinedMs <= erasure.atMs
    }
    for (const { seats, kicks, time } of rooms.values()) {
      if (kicks.erase(({ account, joinedMs }) => isErased(account, joinedMs))) time.handle.markActive()
      for (const { who, connection } of [...seats.players]) {
        if (!isErased(who.identity, who.joinedMs)) continue
        time.handle.markActive()
        connection.end(ERASED)
      }
    }
    for (const client of clients) {
      const erasure = erasureOf(client.identity)
      if (erasure !== undefined && erasure.agoMs <= clock.nowMs() - client.openedMs)
        client.drop(ERASED.code, ERASED.message)
    }
  }
}

/** True for a room that has migrated or restarted, and for one that has woken, and may have saved seats or kicks. */
function mayHaveMissedErasure({ lifecycle, saves, kicks }: ServerRoom): boolean {
  if (lifecycle.hasResumed) return true
  return saves?.run.world !== undefined && !saves.isWaking && (saves.characters === undefined || kicks.rows.size > 0)
}
