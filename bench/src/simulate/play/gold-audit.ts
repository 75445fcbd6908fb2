/** Holds the database of a run with the feature `bank` against its ledger, and knows which differences are excused. */
import { purseIn } from '../../saves/coins/coin-census.ts'
import type { FeatureContext } from '../game/feature-context.ts'
import type { SimDatabase } from '../sim-database.ts'
import type { Finding, GoldLedger, Holdings, Transfer, Wallet } from './gold-ledger.ts'
import { ownerOf } from './owners.ts'

export class GoldAudit {
  /** The ids of the players whose clients the ferry has sent on. */
  readonly travelled = new Set<string>()
  /** How many transfers have made or lost gold with an excuse, at the last report. */
  excused = 0
  readonly #stage: FeatureContext
  readonly #database: SimDatabase
  readonly #ledger: GoldLedger

  constructor(stage: FeatureContext, database: SimDatabase, ledger: GoldLedger) {
    this.#stage = stage
    this.#database = database
    this.#ledger = ledger
  }

  /** Lists each problem with the rule that it violates. Saves and effects that are under way look like problems, too. */
  problems(): (readonly [rule: string, what: string])[] {
    const [ledger, holdings] = [this.#ledger, this.#holdings]
    const unexcused = (all: readonly Finding[]) =>
      all.flatMap(({ transfer, problem }) => (this.#isExcused(transfer) ? [] : problem))
    return Object.entries({
      'gold is not constant': [...unexcused(ledger.unbalanced(holdings)), ...ledger.wrongBags(holdings)],
      'answer lost or repeated': unexcused(ledger.misanswered(holdings)),
      'travel without its tick': this.#wrongTravels(holdings),
    }).flatMap(([rule, all]) => all.map((what) => [rule, what] as const))
  }

  report(): void {
    this.excused = this.#ledger.unbalanced(this.#holdings).filter(({ transfer }) => this.#isExcused(transfer)).length
    for (const [rule, what] of this.problems()) this.#stage.accuse(rule, what)
  }

  get #holdings(): Holdings {
    const { census, rows, outbox } = this.#database
    // No server delivers the effects of a match that has gone back to its last save, so they carry no gold.
    const transfers = outbox.filter(
      ({ name, parkedBecause }) => ['transfer', 'order'].includes(name) && parkedBecause !== 'unsaved',
    )
    return {
      wallets: census.accounts.map((account) => purseIn(rows, account) as Wallet),
      outbox: transfers.map(({ data }) => Number(data)),
    }
  }

  #isExcused({ kind, atMs, match, run }: Transfer): boolean {
    const { restoredMs, undone, deleted } = this.#database
    const { matches, machines } = this.#stage
    // A restored backup undoes saves, but not the bank's books.
    if (atMs <= restoredMs || undone.has(run)) return true
    // The database takes an order or a deposit together with its gold, and before its first call.
    if (kind === 'order' || kind === 'deposit') return false
    // An evicted save session may be unable to save ticks whose effects have run.
    if (deleted.has(run)) return true
    return matches.excuseForGold(match, (room) => ownerOf(machines, room) !== undefined) !== undefined
  }

  #wrongTravels({ wallets }: Holdings): string[] {
    const saved = new Set(wallets.flatMap(({ transfers = [] }) => transfers))
    const tolls = this.#ledger.transfers.filter(({ kind }) => kind === 'toll')
    const seated = new Set(this.#stage.running().flatMap(({ players }) => [...players.values()].map(({ id }) => id)))
    return [...new Set(tolls.map(({ player }) => player))].flatMap((player) => {
      const all = tolls.filter((toll) => toll.player === player)
      if (all.some((toll) => this.#isExcused(toll))) return []
      const [paid, from] = [all.filter(({ serial }) => saved.has(serial)).length, all[0]?.match]
      if (paid > 0 && seated.has(player)) return `${player} has paid a toll, and is still in ${from}`
      return this.travelled.has(player) && paid !== 1 ? `${player} has left ${from}, and paid ${paid} tolls` : []
    })
  }
}
