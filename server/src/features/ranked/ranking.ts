/** `@tickmesh/server/ranking`: the ratings of a server. Only servers with a ranked queue load this file, and `openskill`. */

import { rate, rating } from 'openskill'
import { MATCH_ID, RATE_EFFECT } from '../../room/api/ranked-reserved-names.ts'
import type { EffectRules } from '../../room/api/side-effect-api.ts'
import type { RoomOptions } from '../../room/match/room-options.ts'
import type { Database } from '../../store/database.ts'
import type { LeaderboardCache } from '../../store/leaderboard-cache.ts'
import { randomId } from '../../store/random-id.ts'
import type { Rating } from '../../store/store-api.ts'
import { type Outcome, RankedMatch, type RankedParts } from './ranked-match.ts'
import { ARRIVAL_MS, type Member, rosterIn } from './roster.ts'

const INITIAL: Rating = rating()
/** Each match adds this much uncertainty, so that the rating of a player with many matches can still change. */
const TAU = INITIAL.mu / 300

/** The id of a match, and of its room. */
export function drawMatchId(entropy: () => number): string {
  return `ranked-${randomId(entropy, 3)}`
}

export class Ranking {
  /** Rooms run these beside the effects of their rules. */
  readonly effects: EffectRules = { [RATE_EFFECT]: ({ data }) => this.#count(data as Outcome) }
  /** Gets the players who were present when a match of this queue was called off. */
  onCalledOff: ((queue: string, present: readonly Member[]) => void) | undefined
  readonly #database: Database
  readonly #boards: LeaderboardCache

  constructor({ database, boards }: { readonly database: Database; readonly boards: LeaderboardCache }) {
    this.#database = database
    this.#boards = boards
  }

  /** Returns undefined for a room that is not ranked. */
  forRoom({ id, created }: RoomOptions, parts: RankedParts): RankedMatch | undefined {
    // A player who comes after the end of its match opens the room anew. It must not take that for the match.
    const roster = rosterIn(created) ?? (MATCH_ID.test(id) ? { id, queue: '', teams: [] } : undefined)
    return roster && new RankedMatch(roster, parts, (present) => this.onCalledOff?.(roster.queue, present))
  }

  /** The best guess of a player's skill. Rejects with NOT_READY. */
  async skillOf(board: string, account: string): Promise<number> {
    const [known] = await this.#database.request('ratings', { board, accounts: [account] })
    return (known ?? INITIAL).mu
  }

  async #count({ id, queue: board, places, players, beganMs = Number.POSITIVE_INFINITY }: Outcome): Promise<void> {
    const accounts = players.map(({ account }) => account)
    const known = await this.#database.request('ratings', { board, accounts })
    const rated = players.map((player, at) => ({ ...player, ...(known[at] ?? INITIAL) }))
    const teams = places.map((_place, at) => rated.filter(({ team }) => team === at))
    const ratings = teams.map((team) => team.map(({ mu, sigma }) => ({ mu, sigma })))
    const after = (rank: readonly number[]) => rate(ratings, { rank: [...rank], tau: TAU })
    const last = Math.max(...places) + 1
    const played = after(places)
    const changes = teams.flatMap((team, at) => {
      // A leaver is rated as if its team alone had come last.
      const lost = team.some(({ hasLeft }) => hasLeft) ? after(places.with(at, last)) : played
      return team.map(({ account, name, hasLeft, mu, sigma }, member) => {
        const next = (hasLeft ? lost : played)[at]?.[member] ?? { mu, sigma }
        return { account, name, mu: next.mu - mu, sigma: next.sigma - sigma }
      })
    })
    // A rating would bring back the name of an account that was erased since its match was formed.
    const erasures = await this.#database.request('erasures', { accounts })
    const erased = erasures.filter(({ atMs }) => atMs >= beganMs - ARRIVAL_MS).map(({ account }) => account)
    const kept = changes.filter(({ account }) => !erased.includes(account))
    await this.#database.request('rate', { match: id, board, places, initial: INITIAL, changes: kept })
    this.#boards.forget()
  }
}
