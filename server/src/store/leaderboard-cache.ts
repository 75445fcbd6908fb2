/** Reads leaderboards for clients and rules. It keeps each answer for a moment, and leaves out the accounts. */
import { type Board, NetError } from '@tickmesh/shared'
import { MAX_BOARD_ENTRIES } from '@tickmesh/shared/internal'
import { accountOf, isStorableName } from './account.ts'
import type { Database } from './database.ts'
import type { Content, Given, Result, Score } from './store-api.ts'

const FRESH_MS = 2_000
/** Clients choose the names of boards. Without this bound, their reads could crowd out the saves. */
const MAX_OPEN = 256
const MAX_KEPT = 4_096

export class LeaderboardCache {
  readonly #database: Database
  readonly #clock: { nowMs(): number }
  /** The oldest comes first. */
  readonly #kept = new Map<string, { readonly untilMs: number; readonly result: Promise<Result<'board'>> }>()
  #open = 0

  constructor(database: Database, clock: { nowMs(): number }) {
    this.#database = database
    this.#clock = clock
  }

  /** Rejects with BAD_ARGUMENT or NOT_READY. */
  async read(board: string, identity: unknown, limit = 10): Promise<Board> {
    if (typeof board !== 'string' || !isStorableName(board))
      throw new NetError(
        'BAD_ARGUMENT',
        'this is not a valid leaderboard name.',
        'Use a string of 1 to 200 characters.',
      )
    if (!Number.isInteger(limit) || limit < 1 || limit > MAX_BOARD_ENTRIES)
      throw new NetError('BAD_ARGUMENT', `the leaderboard's limit is ${limit}.`, `Use 1 to ${MAX_BOARD_ENTRIES}.`)
    const account = accountOf(identity) ?? ''
    const best = (await this.#ask({ board, limit: MAX_BOARD_ENTRIES, account: null })).top
    let rank = 0
    const entries = best.map(({ name, score, account: of }, at) => {
      if (score !== best[at - 1]?.score) rank = at + 1
      return { rank, name, score, isOwn: of === account }
    })
    const top = entries.slice(0, limit)
    const listed = entries.find(({ isOwn }) => isOwn)
    if (listed !== undefined) return { top, own: { name: listed.name, score: listed.score, rank: listed.rank } }
    if (best.length < MAX_BOARD_ENTRIES || !isStorableName(account)) return { top, own: null }
    const { own } = await this.#ask({ board, limit: 1, account })
    return { top, own: own && { name: own.name, score: own.score } }
  }

  /** Call this when players expect to see a change at once. */
  forget(): void {
    this.#kept.clear()
  }

  #ask(given: Given<'board'>): Promise<Result<'board'>> {
    const nowMs = this.#clock.nowMs()
    for (const [key, { untilMs }] of this.#kept) {
      if (untilMs > nowMs && this.#kept.size < MAX_KEPT) break
      this.#kept.delete(key)
    }
    const key = JSON.stringify(given)
    const kept = this.#kept.get(key)
    if (kept !== undefined) return kept.result
    if (this.#open >= MAX_OPEN)
      throw new NetError('NOT_READY', 'too many players read leaderboards now.', 'Try again in a moment.')
    this.#open++
    const result = this.#database.request('board', given).finally(() => this.#open--)
    this.#kept.set(key, { untilMs: nowMs + FRESH_MS, result })
    return result
  }
}

/** Whether saving this content would leave the stored scores as they are. A deploy may have changed the function `boards`. */
export function hasScores({ boards }: Content, stored: readonly Score[] = []): boolean {
  if (boards === undefined) return true
  const isSame = ({ board, name, score }: Score) => name === boards.name && score === boards.scores[board]
  const isDeleted = ({ board }: Score) => boards.deleted?.includes(board) ?? !Object.hasOwn(boards.scores, board)
  return stored.filter(isSame).length === Object.keys(boards.scores).length && !stored.some(isDeleted)
}
