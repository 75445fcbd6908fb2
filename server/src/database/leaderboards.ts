/** The part of `server.accounts` that looks after leaderboards. */
import { NetError } from '@tickmesh/shared'
import { checkOptions, MAX_BOARD_ENTRIES } from '@tickmesh/shared/internal'
import type { Season } from '../store/admin-api.ts'
import type { BoardEntry } from '../store/store-api.ts'
import { type AccountContext, checked } from './account-context.ts'

export interface Leaderboard extends Season {
  /** True for the entries of a season that is over. */
  readonly isPast: boolean
}

export interface SeasonOptions {
  /** Whether only that counts which a character gains from now on, as for kills. False by default. */
  readonly countsGain?: boolean | undefined
  /** The number of the new season. With it, a repeated call, such as that of each shard, begins no further season. */
  readonly season?: number | undefined
}

export interface Leaderboards {
  /** The first 1,000 leaderboards by name, also those of past seasons. */
  boards(): Promise<readonly Leaderboard[]>
  /** The best 100 entries with their accounts, and 100 of those that were removed. */
  board(board: string): Promise<{ readonly top: readonly BoardEntry[]; readonly removed: readonly BoardEntry[] }>
  /** Hides an account's entry until `restoreScore`, whatever saves, matches and seasons follow. */
  removeScore(board: string, account: string): Promise<void>
  restoreScore(board: string, account: string): Promise<void>
  /**
   * Moves all entries into the leaderboard `BOARD@SEASON`, and returns that name. Ratings begin anew. A character returns when
   * its score changes. After a failure, call it again.
   */
  newSeason(board: string, options?: SeasonOptions): Promise<string>
}

const MAX_BOARDS = 1_000

export function leaderboardsOf({ database, record, onScores }: AccountContext, by: string): Leaderboards {
  async function boards(): Promise<Leaderboard[]> {
    const all = await database.request('boards', { limit: MAX_BOARDS })
    const seasons = new Map(all.map(({ board, season }) => [board, season]))
    return all.map((one) => {
      const [, name = '', season] = /^(.*)@(\d+)$/s.exec(one.board) ?? []
      return { ...one, isPast: Number(season) < (seasons.get(name) ?? 0) }
    })
  }
  const setRemoved = (isRemoved: boolean, action: string) => async (board: string, account: string) => {
    const given = { board: checked(board, 'leaderboard'), account: checked(account), isRemoved }
    if (!(await database.request('removeScore', given)))
      throw new NetError('BAD_ARGUMENT', `"${account}" has no entry in "${board}".`, 'Pass an account, not a name.')
    onScores?.()
    await record.add({ by, action, account, detail: board })
  }
  return {
    boards,
    async board(board) {
      const given = { board: checked(board, 'leaderboard'), limit: MAX_BOARD_ENTRIES, account: null }
      const { top } = await database.request('board', given)
      return { top, removed: await database.request('removedScores', given) }
    },
    removeScore: setRemoved(true, 'remove-score'),
    restoreScore: setRemoved(false, 'restore-score'),
    async newSeason(board, options = {}) {
      checkOptions('leaderboards.newSeason', options)
      const countsGain = options.countsGain === true
      const season = endingSeason(await boards(), board)
      const { season: wanted = season + 1 } = options
      if (!Number.isInteger(wanted) || wanted < 2 || wanted > season + 1)
        throw new NetError('BAD_ARGUMENT', `the season is ${wanted}.`, `The next season is ${season + 1}.`)
      if (wanted <= season) return `${board}@${wanted - 1}`
      const step = () => database.request('endSeason', { board, season, countsGain })
      let isDone = await step()
      await record.add({
        by,
        action: 'new-season',
        detail: `${board}, season ${season + 1}${countsGain ? ', gains' : ''}`,
      })
      while (!isDone) isDone = await step()
      onScores?.()
      return `${board}@${season}`
    },
  }
}

function endingSeason(all: readonly Leaderboard[], board: string): number {
  const named = (name: string) => all.find((one) => one.board === name)
  const { season, isUnfinished, isPast } = named(board) ?? {}
  if (season === undefined || isPast)
    throw new NetError(
      'BAD_ARGUMENT',
      `"${board}" is no present leaderboard.`,
      'Choose one from the list of leaderboards.',
    )
  if (isUnfinished) return season - 1
  if (named(`${board}@${season}`) === undefined) return season
  throw new NetError(
    'BAD_STATE',
    `the game has its own leaderboard "${board}@${season}".`,
    'A past season needs that name.',
  )
}
