/**
 * Keeps the seats of erased accounts out of the saves of one world, and their kicks in the same way.
 *
 * A save names the accounts of its seats. The database refuses it if it has missed an erasure of one. The save is then
 * repeated, with the seats from before that erasure made anonymous. So a seat is either saved before the erasure, which
 * then finds it, or never.
 */
import type { IncrementalWork } from '@tickmesh/shared/internal'
import { unpackNotes } from '../../room/backup/state-change-codec.ts'
import type { SavedSeat } from '../../room/seats/saved-seats-state.ts'
import { accountOf } from '../../store/account.ts'
import type { Erasure, Save } from '../../store/store-api.ts'
import { peopleIn, withErasedSeats } from './erased-seats.ts'
import { keyframeOf, lineOf, type PackedWorld, type WorldPeople } from './stored-world.ts'

export class SeatErasures {
  /** Maps each erased account to the time of its erasure, on the database's clock. */
  readonly #known = new Map<string, number>()
  readonly #onErased: ((playerId: string) => void) | undefined

  constructor(onErased?: (playerId: string) => void) {
    this.#onErased = onErased
  }

  learn(erasures: readonly Erasure[]): void {
    for (const { account, atMs } of erasures) this.#known.set(account, atMs)
  }

  seated(accounts: Iterable<string>): Save['seated'] {
    return [...accounts].map((account) => ({ account, erasedMs: this.#known.get(account) }))
  }

  /** Returns the world without the seats and kicks that are known to be erased, and the accounts of the others. */
  *cleaned(world: PackedWorld): IncrementalWork<{ world: PackedWorld; accounts: string[] }> {
    const isErased = (account: string, { joinedMs = Number.NEGATIVE_INFINITY }: Pick<SavedSeat, 'joinedMs'>) => {
      const erasedMs = this.#known.get(account)
      return erasedMs !== undefined && joinedMs <= erasedMs
    }
    const accounts: string[] = []
    const erased: string[] = []
    const { seats, kicks } = world.people ?? (yield* peopleOf(world.data))
    for (const seat of seats) {
      const account = seat.isErased === true ? undefined : accountOf(seat.who.identity)
      if (account === undefined) continue
      if (isErased(account, seat)) erased.push(seat.who.id)
      else accounts.push(account)
    }
    let hasErasedKick = false
    for (const kick of kicks) {
      if (kick.account === undefined) continue
      if (isErased(kick.account, kick)) hasErasedKick = true
      else accounts.push(kick.account)
    }
    if (erased.length === 0 && !hasErasedKick) return { world, accounts }
    const { bytes, ...rest } = world
    const content = yield* withErasedSeats(bytes === undefined ? world.data : yield* lineOf(bytes), isErased)
    for (const id of erased) this.#onErased?.(id)
    return { world: { ...rest, ...content }, accounts }
  }
}

function* peopleOf(text: string): IncrementalWork<WorldPeople> {
  try {
    return peopleIn(unpackNotes((yield* keyframeOf(text)).session) ?? [])
  } catch {
    // No room can wake a damaged world, or read its seats.
    return peopleIn([])
  }
}
