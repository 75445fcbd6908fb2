/** Holds the database of a run with the feature `bank` against its ledger, and knows which differences are excused. */
import { purseIn, type SavedRow } from '../../../restart/coin-census.ts'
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
  readonly #resumes: { readonly match: string; readonly tick: number; readonly atMs: number }[] = []

  constructor(stage: FeatureContext, database: SimDatabase, ledger: GoldLedger) {
    this.#stage = stage
    this.#database = database
    this.#ledger = ledger
  }

  /** Call this for each new room of a match. `tick` is the last one that it has. */
  resumed(match: string, tick: number): void {
    this.#resumes.push({ match, tick, atMs: this.#stage.time.now() })
  }

  /** Call this when the effect of a transfer begins. */
  effectRuns(id: string, serial: number): void {
    const { account = '', kind } = this.#ledger.transfers[serial] ?? {}
    if (!this.#database.hasEverSaved(account, (own) => (own as Wallet).transfers?.includes(serial) === true))
      this.#stage.accuse('effect of an unsaved tick', `${id}, of ${kind} ${serial} of ${account}`)
  }

  /** Lists each problem with the rule that it violates. Saves and effects that are under way look like problems, too. */
  problems(): (readonly [rule: string, what: string])[] {
    const [ledger, holdings] = [this.#ledger, this.#holdings]
    const unexcused = (all: readonly Finding[]) =>
      all.flatMap((finding) => (this.#isExcused(finding) ? [] : finding.problem))
    return Object.entries({
      'gold is not constant': [...unexcused(ledger.unbalanced(holdings)), ...ledger.wrongBags(holdings)],
      'answer lost or repeated': unexcused(ledger.misanswered(holdings)),
      'travel without its tick': this.#wrongTravels(holdings),
    }).flatMap(([rule, all]) => all.map((what) => [rule, what] as const))
  }

  report(): void {
    this.excused = this.#ledger.unbalanced(this.#holdings).filter((finding) => this.#isExcused(finding)).length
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

  /** A restored backup undoes saves and drops orders, but the bank keeps its books. Nothing else is an excuse. */
  #isExcused({ transfer, kind }: Pick<Finding, 'transfer' | 'kind'>): boolean {
    if (kind === 'repeated') return false
    const laterRestores = this.#database.restores.filter(({ atMs }) => atMs >= transfer.atMs)
    return laterRestores.some(({ rows }) => this.#isIn(rows, transfer) === (kind === 'undelivered'))
  }

  /** A travel waits only until its tick is logged. So a match that loses that tick or its save lets a player travel free. */
  #mayLackSave(toll: Transfer): boolean {
    const { deleted, undone } = this.#database
    return deleted.has(toll.run) || undone.has(toll.run) || this.#hasLostTick(toll)
  }

  #isIn(rows: readonly SavedRow[], { account, serial }: Transfer): boolean {
    return (purseIn(rows, account) as Wallet | undefined)?.transfers?.includes(serial) === true
  }

  /** Whether the match has lost its copies after the transfer, and has then resumed before its tick, or never. */
  #hasLostTick({ match, run, atMs, tick }: Transfer): boolean {
    const { matches, machines } = this.#stage
    if (matches.hasLostAllCopies(match, (room) => ownerOf(machines, room) !== undefined)) return true
    const resumes = this.#resumes.filter((resume) => resume.match === match && resume.atMs >= atMs)
    return matches.excuses.timesOf(match, 'ticks').some((lostMs) => {
      const next = resumes.find((resume) => resume.atMs >= lostMs)
      return lostMs >= atMs && (next === undefined || next.tick < tick || this.#database.refused.has(run))
    })
  }

  #wrongTravels({ wallets }: Holdings): string[] {
    const saved = new Set(wallets.flatMap(({ transfers = [] }) => transfers))
    const tolls = this.#ledger.transfers.filter(({ kind }) => kind === 'toll')
    const seated = new Set(this.#stage.running().flatMap(({ players }) => [...players.values()].map(({ id }) => id)))
    return [...new Set(tolls.map(({ player }) => player))].flatMap((player) => {
      const all = tolls.filter((toll) => toll.player === player)
      const [paid, from] = [all.filter(({ serial }) => saved.has(serial)).length, all[0]?.match]
      const isExcused = (kind: Finding['kind']) => all.some((transfer) => this.#isExcused({ transfer, kind }))
      if (paid > 0 && seated.has(player) && !isExcused('undelivered'))
        return `${player} has paid a toll, and is still in ${from}`
      if (paid === 0 && (isExcused('unsaved') || all.some((toll) => this.#mayLackSave(toll)))) return []
      return this.travelled.has(player) && paid !== 1 ? `${player} has left ${from}, and paid ${paid} tolls` : []
    })
  }
}
