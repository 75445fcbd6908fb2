/** Plays the coin game with the real client: acts, travels, leaves, and opens second tabs. */
import type { Room } from '@tickmesh/client'
import { NetError, type SeededRandom } from '@tickmesh/shared'
import { type Coins, coinGame, OUTCOMES, ROOMS, TOWN } from './coin-game.ts'

export interface CoinHost {
  join(room: string): Promise<Room<Coins>>
  after(ms: number, run: () => void): void
  /** The mean time between two things that the player does. */
  readonly stepMs: number
}

/** An act whose answer has reached the player. */
export interface Accepted {
  readonly act: number
  readonly isDurable: boolean
}

const SHARES = { travel: 0.06, secondTab: 0.03, leave: 0.01, durable: 0.1, pause: 0.03 } as const
/** Without pauses, each save would write all characters of its room, and would hide a lost or late one. */
const PAUSE_STEPS = 10
const MAX_UNANSWERED = 8

export class CoinPlayer {
  readonly account: string
  readonly accepted: Accepted[] = []
  readonly counts = { joins: 0, trades: 0, drops: 0, pickUps: 0, durableActs: 0, travels: 0, tabsReplaced: 0 }
  /** The open tabs, each with the number of its unanswered acts. */
  readonly tabs = new Map<Room<Coins>, { unanswered: number }>()
  /** `resting`: the player only tries to get into the room that it wanted last. */
  state: 'playing' | 'resting' | 'gone' = 'playing'
  readonly #host: CoinHost
  readonly #random: SeededRandom
  #wanted = TOWN
  #joining = 0
  #joinError = ''
  #acts = 0

  constructor(account: string, host: CoinHost, random: SeededRandom) {
    this.account = account
    this.#host = host
    this.#random = random
  }

  /** Undefined if the player plays in exactly one tab. */
  get problem(): string | undefined {
    const states = [...this.tabs.keys()].map(({ connection }) => connection.state).join()
    if (states === 'connected' && this.#joining === 0) return undefined
    return `${this.account} has the tabs [${states}], and wants ${this.#wanted}. Its last refusal: ${this.#joinError}`
  }

  play(): void {
    if (this.state === 'gone') return
    const steps = this.state === 'playing' && this.#happens(SHARES.pause) ? PAUSE_STEPS : 1
    this.#host.after(steps * this.#host.stepMs * (0.5 + this.#random.next()), () => this.play())
    const opensTab = this.tabs.size === 0 || (this.state === 'playing' && this.#happens(SHARES.secondTab))
    if (opensTab && this.#joining === 0) {
      if (this.state === 'playing') this.#wanted = ROOMS[this.#drawRoom()] ?? TOWN
      this.#enter(this.#host.join(this.#wanted), 'joins')
    }
    if (this.state !== 'playing') return
    for (const [tab, waits] of this.tabs) {
      if (!tab.open || waits.unanswered >= MAX_UNANSWERED) continue
      if (this.#happens(SHARES.travel)) tab.send('travel', { to: this.#drawRoom() })
      else if (this.#happens(SHARES.leave)) void tab.leave()
      else this.#act(tab, waits)
    }
  }

  async leave(): Promise<void> {
    this.state = 'gone'
    await Promise.all([...this.tabs.keys()].map((tab) => tab.leave()))
  }

  #happens(share: number): boolean {
    return this.#random.next() < share
  }

  /** The last room is the rarest, so that it is often empty and ends. */
  #drawRoom(): number {
    return Math.floor(this.#random.next() * (ROOMS.length - 0.7))
  }

  #act(tab: Room<Coins>, waits: { unanswered: number }): void {
    const asked = { act: ++this.#acts, isDurable: this.#happens(SHARES.durable) }
    waits.unanswered++
    void tab
      .request('act', asked)
      .then((answer) => {
        const outcome = OUTCOMES[answer.outcome] ?? 'refusals'
        if (outcome === 'refusals') return
        this.accepted.push(asked)
        if (asked.isDurable) this.counts.durableActs++
        if (outcome !== 'passes') this.counts[outcome]++
      }, refusalOf)
      .finally(() => waits.unanswered--)
  }

  #enter(joined: Promise<Room<Coins>>, counted: 'joins' | 'travels'): void {
    this.#joining++
    void joined
      .then(
        (tab) => {
          this.counts[counted]++
          if (this.state === 'gone' || !tab.open) return void tab.leave()
          this.tabs.set(tab, { unanswered: 0 })
          tab.onClose(({ code }) => {
            this.tabs.delete(tab)
            if (code === 'REPLACED') this.counts.tabsReplaced++
            if (code === 'TRAVEL') this.#enter(tab.joinDestination(coinGame), 'travels')
          })
        },
        (error: unknown) => {
          this.#joinError = refusalOf(error)
        },
      )
      .finally(() => this.#joining--)
  }
}

function refusalOf(error: unknown): string {
  if (error instanceof NetError) return error.message
  throw error
}
