/** The players of the coin game over real sockets, and the count of their coins and acts. */
import { setTimeout as wait } from 'node:timers/promises'
import { join } from '@tickmesh/client'
import { SeededRandom } from '@tickmesh/shared'
import { eventually } from '../../../scripts/rigs/eventually.ts'
import { sum, sumEach } from '../figures.ts'
import { CoinCensus, purseIn, type SavedRow } from './coins/coin-census.ts'
import { coinGame, hasAct } from './coins/coin-game.ts'
import { CoinPlayer } from './coins/coin-player.ts'

const PLAYERS = 12
const STEP_MS = 100
/** Longer than a room holds the characters of a run that has died. */
const PATIENCE_MS = 60_000
const TRADES_BETWEEN_KILLS = 10

export class Traders {
  readonly census = new CoinCensus(PLAYERS)
  readonly #players: readonly CoinPlayer[]
  readonly #random: SeededRandom
  readonly #found = { censuses: 0, coinsDoubled: 0, coinsMissing: 0 }

  constructor(urls: () => readonly string[], random: SeededRandom) {
    this.#random = random
    this.#players = this.census.accounts.map((auth) => {
      const enter = (room: string) =>
        join(coinGame, urls()[random.int(0, urls().length - 1)] ?? '', { room, auth, development: false })
      const host = { join: enter, after: (ms: number, run: () => void) => setTimeout(run, ms), stepMs: STEP_MS }
      return new CoinPlayer(auth, host, new SeededRandom(random.uint32()))
    })
  }

  get #counts() {
    return sumEach(this.#players.map(({ counts }) => counts))
  }

  start(): void {
    for (const player of this.#players) player.play()
  }

  /** Resolves at a random moment after further trades and a further travel. */
  async inFullSwing(): Promise<void> {
    const { trades, travels } = this.#counts
    const isSo = () => this.#counts.trades >= trades + TRADES_BETWEEN_KILLS && this.#counts.travels > travels
    await eventually('players to trade and travel again', isSo, PATIENCE_MS)
    await wait(2 * STEP_MS * this.#random.next())
  }

  /** Keeps the worst count. */
  countCoins(rows: readonly unknown[]): void {
    const found = this.#found
    const { doubled, missing } = this.census.count(rows as SavedRow[])
    if (doubled.length > found.coinsDoubled || missing.length > found.coinsMissing)
      console.error([...doubled, ...missing].join('\n'))
    found.censuses++
    found.coinsDoubled = Math.max(found.coinsDoubled, doubled.length)
    found.coinsMissing = Math.max(found.coinsMissing, missing.length)
  }

  /** Throws unless every player gets in again. */
  async rest(): Promise<void> {
    for (const player of this.#players) player.state = 'resting'
    const problems = () => this.#players.flatMap(({ problem }) => problem ?? [])
    await eventually('all players', () => problems().length === 0, PATIENCE_MS).catch(() => {
      throw new Error(`not all players got in again:\n${problems().join('\n')}`)
    })
  }

  async leave(): Promise<void> {
    await Promise.all(this.#players.map((player) => player.leave()))
  }

  /** Call this with the rows after the last save. */
  result(rows: readonly unknown[]) {
    this.countCoins(rows)
    const lost = this.#players.flatMap(({ account, accepted }) => {
      const saved = purseIn(rows as SavedRow[], account)
      return accepted.filter(({ act }) => !hasAct(saved, act))
    })
    return {
      ...this.#counts,
      ...this.#found,
      actsAccepted: sum(this.#players.map(({ accepted }) => accepted.length)),
      actsLost: lost.length,
      durableActsLost: lost.filter(({ isDurable }) => isDurable).length,
    }
  }
}
