/** The SQL of leaderboards and ratings. */
import type { BoardEntry, BoardOperations, MatchResult, Rating } from '../store/store-api.ts'
import { type Transactions, tableOf, typed } from './transaction.ts'

const CHANGES = tableOf(':changes', { account: 'text', name: 'text', mu: 'float', sigma: 'float' })
const MU = 'COALESCE(scores.mu, :mu) + given.mu'
const SIGMA = 'GREATEST(0.1, COALESCE(scores.sigma, :sigma) + given.sigma)'
/** `COALESCE` makes the database search by the account, and never through a whole board. */
export const IN_BOARD = `COALESCE(board, '') = :board`
/** With the collation of accounts, PostgreSQL could not use the index of bans. */
const SHOWN = `SELECT account, name, score FROM tickmesh_scores WHERE is_removed = 0 AND NOT EXISTS (
  SELECT 1 FROM tickmesh_bans WHERE subject = account COLLATE "default" AND (until_ms IS NULL OR until_ms > :now))`

export const BOARD_SQL: Transactions<keyof BoardOperations> = {
  board: {
    parameters: { board: 'text', limit: 'number', account: 'text' },
    isDurable: false,
    steps: [
      {
        as: 'top',
        sql: `${SHOWN} AND board = :board ORDER BY score DESC, reached_ms, account LIMIT CAST(:limit AS integer)`,
      },
      { as: 'own', sql: `${SHOWN} AND account = :account AND ${IN_BOARD}` },
    ],
    result: ({ top, own }) => ({ top: typed(top), own: typed<BoardEntry>(own)[0] ?? null }),
  },
  ratings: {
    parameters: { board: 'text', accounts: 'list' },
    isDurable: false,
    steps: [
      {
        as: 'rated',
        sql: `SELECT account, mu, sigma FROM tickmesh_scores
              WHERE account IN (SELECT value FROM jsonb_array_elements_text(:accounts)) AND ${IN_BOARD} AND mu IS NOT NULL`,
      },
    ],
    result({ rated }, { accounts }) {
      const ratings = new Map(
        typed<Rating & { account: string }>(rated).map(({ account, ...rating }) => [account, rating]),
      )
      return accounts.map((account) => ratings.get(account) ?? null)
    },
  },
  rate: {
    parameters: { match: 'text', board: 'text', places: 'text', mu: 'number', sigma: 'number', changes: 'list' },
    isDurable: true,
    derive: ({ initial, places, changes }) => ({
      ...initial,
      places: JSON.stringify(places),
      changes: summed(changes),
    }),
    steps: [
      {
        as: 'counted',
        sql: 'INSERT INTO tickmesh_results VALUES (:match, :places, :now) ON CONFLICT DO NOTHING RETURNING id',
        endsIf: 'none',
      },
      `INSERT INTO tickmesh_scores (board, account, name, score)
       SELECT :board, account, name, 0 FROM ${CHANGES} AS given ORDER BY account COLLATE "C"
       ON CONFLICT (account, board) DO UPDATE SET name = excluded.name`,
      `UPDATE tickmesh_scores AS scores SET mu = ${MU}, sigma = ${SIGMA}, score = ${MU} - 3 * ${SIGMA}, reached_ms = :now
       FROM ${CHANGES} AS given WHERE scores.account = given.account AND ${IN_BOARD}`,
    ],
    result: ({ counted }) => counted?.length === 1,
  },
}

/** One statement cannot change a row twice. */
function summed(changes: MatchResult['changes']): MatchResult['changes'] {
  const sums = new Map<string, (typeof changes)[number]>()
  for (const change of changes) {
    const { mu = 0, sigma = 0 } = sums.get(change.account) ?? {}
    sums.set(change.account, { ...change, mu: mu + change.mu, sigma: sigma + change.sigma })
  }
  return [...sums.values()]
}
