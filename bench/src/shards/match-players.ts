/**
 * Starts the bots of all matches in several processes, and checks that none of their inputs was lost or applied twice.
 */

import { setTimeout as wait } from 'node:timers/promises'
import { Child } from '../child.ts'
import { sumEach } from '../figures.ts'
import { countInputs } from '../players/lost-inputs.ts'
import type { SeatTally } from './arena-tally.ts'
import type { MatchBots } from './bots-process.ts'
import type { ClientTally } from './match-bot.ts'

/** The bots pause for this long before their inputs are counted, so that those on the way can still arrive. */
const QUIET_MS = 700
const MAX_LOOKS = 8
const JOIN_MS = 90_000

export interface MatchPlayersOptions {
  readonly urls: readonly string[]
  readonly rooms: readonly string[]
  readonly bots: number
  readonly processes: number
  readonly seed: number
}

export type BotGap = ReturnType<MatchBots['gaps']>[number]

export class MatchPlayers {
  readonly #children: Child<MatchBots>[]

  constructor({ urls, rooms, bots, processes, seed }: MatchPlayersOptions) {
    const seats = rooms.flatMap((room) => Array.from({ length: bots }, () => room))
    this.#children = Array.from({ length: processes }, (_, at) => {
      const own = seats.filter((_, seat) => seat % processes === at)
      const setup = { urls, rooms: own, seed: seed + at * 1_000 }
      return new Child<MatchBots>(`bots ${at}`, new URL('./bots-process.ts', import.meta.url), setup)
    })
  }

  async ready(): Promise<void> {
    await Promise.all(this.#children.map((child) => child.ask('ready', undefined, JOIN_MS)))
  }

  /** Returns the pauses in play that the bots noticed since the last call. */
  async gaps(): Promise<BotGap[]> {
    return (await Promise.all(this.#children.map((child) => child.ask('gaps')))).flat()
  }

  /** Returns the longest time for which any bot got no snapshot, since the last call. */
  async longestSilenceMs(): Promise<number> {
    return Math.max(...(await Promise.all(this.#children.map((child) => child.ask('silencesMs')))).flat())
  }

  async tallies(): Promise<ClientTally[]> {
    return (await Promise.all(this.#children.map((child) => child.ask('tallies')))).flat()
  }

  /**
   * Pauses all bots for a moment, then compares the inputs that they made with what the shards have applied. On a busy machine an
   * input may still be on its way, so it looks again before it counts one as lost.
   */
  async account(shards: { tallies(): Promise<SeatTally[]> }): Promise<Account> {
    await this.#setPressing(false)
    for (let looks = 1; ; looks++) {
      await wait(QUIET_MS)
      const account = accountOf(...(await Promise.all([this.tallies(), shards.tallies()])))
      if (account.inputsUnexplained + account.unseated > 0 && looks < MAX_LOOKS) continue
      await this.#setPressing(true)
      return account
    }
  }

  async end(): Promise<void> {
    await Promise.all(this.#children.map((child) => child.stop()))
  }

  async #setPressing(isPressing: boolean): Promise<void> {
    await Promise.all(this.#children.map((child) => child.ask('setPressing', isPressing)))
  }
}

export type Account = ReturnType<typeof accountOf>
type BotInputs = Pick<ClientTally, 'room' | 'seat' | 'presses' | 'messages'>

/** Totals of all players. Inputs are presses and messages. */
export function accountOf(bots: readonly BotInputs[], seats: readonly SeatTally[]) {
  const accounts = bots.map((bot) => {
    const held = seats.find(({ room, seat }) => room === bot.room && seat === bot.seat)
    // The seat's counter includes refused presses. Only the client knows their number across all shards.
    const presses = countInputs(bot.presses, Math.max(0, (held?.presses ?? 0) - bot.presses.refused))
    const messages = countInputs({ made: bot.messages, dropped: 0, refused: 0 }, held?.messages ?? 0)
    return {
      presses: presses.made,
      messages: messages.made,
      inputsLost: presses.lost + messages.lost,
      pressesDropped: presses.dropped,
      pressesRefused: presses.refused,
      inputsUnexplained: presses.unexplained + messages.unexplained,
      inputsTwice: presses.twice + messages.twice,
      unseated: Number(held === undefined),
    }
  })
  return sumEach(accounts)
}
