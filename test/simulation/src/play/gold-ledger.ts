/**
 * Counts the gold of the feature `bank`. Each transfer takes gold from a character's bag, and an effect carries it to the
 * bank. Both note the transfer's serial, so a wrong sum can be traced to the match that has caused it.
 */

export const FIRST_GOLD = 1_000

/** What the feature adds to a character. Each field is missing until its first use. */
export interface Wallet {
  bag?: number
  /** The serials of the transfers that have left the bag, and were not refunded. */
  transfers?: number[]
  /** The serials of the orders whose answers the rules have handled. */
  answered?: number[]
}

/** One run of the code that moves gold. A hook that runs again makes a new transfer. */
export interface Transfer {
  readonly serial: number
  readonly kind: 'deposit' | 'fee' | 'toll' | 'order'
  readonly gold: number
  readonly atMs: number
  readonly tick: number
  readonly account: string
  readonly player: string
  /** See `matchKey`. */
  readonly match: string
  /** The id of the match's save session. */
  readonly run: string
}

/** Where the gold is, apart from the bank. */
export interface Holdings {
  /** The saved characters. */
  readonly wallets: readonly Wallet[]
  /** The transfers in the database's outbox. */
  readonly outbox: readonly number[]
}

export interface Finding {
  readonly transfer: Transfer
  /** `unsaved`: the bags lack the transfer, but its effect exists. `undelivered`: the reverse. `repeated`: one of them has it twice. */
  readonly kind: 'unsaved' | 'undelivered' | 'repeated'
  readonly problem: string
}

export class GoldLedger {
  readonly transfers: Transfer[] = []
  /** The bank knows only effect ids. It books the first transfer that arrives under each. */
  readonly #booked = new Map<string, number>()

  add(transfer: Omit<Transfer, 'serial'>): number {
    return this.transfers.push({ ...transfer, serial: this.transfers.length }) - 1
  }

  book(id: string, serial: number): void {
    if (!this.#booked.has(id)) this.#booked.set(id, serial)
  }

  get bookedCount(): number {
    return this.#booked.size
  }

  /** Lists the transfers that have made or destroyed gold. A booked transfer may still be in the outbox, and counts once. */
  unbalanced({ wallets, outbox }: Holdings): Finding[] {
    const taken = wallets.flatMap(({ transfers = [] }) => transfers)
    const booked = [...this.#booked.values()]
    return this.transfers.flatMap((transfer) => {
      const { serial, kind, gold, account, match } = transfer
      const [left, arrived] = [timesIn(taken, serial), timesIn(booked, serial) || timesIn(outbox, serial)]
      if (left === arrived && left <= 1) return []
      const outcome = `${Math.abs(arrived - left) * gold} gold ${arrived > left ? 'too much' : 'missing'}`
      const counts = `left the bag ${left} times, and is in the bank or the outbox ${arrived} times`
      const found = Math.max(left, arrived) > 1 ? 'repeated' : arrived > left ? 'unsaved' : 'undelivered'
      return { transfer, kind: found, problem: `${outcome}: ${kind} ${serial} of ${account} in ${match} ${counts}` }
    })
  }

  /** Lists the saved orders that do not have exactly one answer, handled or still to come. */
  misanswered({ wallets, outbox }: Holdings): Finding[] {
    const taken = wallets.flatMap(({ transfers = [] }) => transfers)
    const handled = wallets.flatMap(({ answered = [] }) => answered)
    return this.transfers.flatMap((transfer) => {
      const { serial, kind, account, match } = transfer
      const [done, due] = [timesIn(handled, serial), timesIn(outbox, serial)]
      if (kind !== 'order' || done + due === 1 || done + timesIn(taken, serial) === 0) return []
      const problem = `order ${serial} of ${account} in ${match} has ${done} answers, and awaits ${due}`
      return { transfer, kind: done + due > 1 ? 'repeated' : 'undelivered', problem }
    })
  }

  /** Lists the bags that do not have what their transfers have left of the first gold. */
  wrongBags({ wallets }: Holdings): string[] {
    return wallets.flatMap(({ bag = FIRST_GOLD, transfers = [] }) => {
      const expected = transfers.reduce((left, serial) => left - (this.transfers[serial]?.gold ?? 0), FIRST_GOLD)
      return bag === expected ? [] : `a bag has ${bag} gold instead of ${expected}`
    })
  }
}

function timesIn(serials: readonly number[], serial: number): number {
  return serials.filter((other) => other === serial).length
}
