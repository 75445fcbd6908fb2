/** The SQL with which operators find accounts, look after leaderboards, and keep their audit log. */
import { type FoundAccount, folded, type OperatorOperations, RECORD_ENTRIES, SEASON_STEP } from '../store/admin-api.ts'
import { NOTED } from '../store/store-api.ts'
import { ISSUERS } from './account-sql.ts'
import { IN_BOARD } from './leaderboard-sql.ts'
import { IS_PLACEHOLDER, LAST_SEASON_OF, PLACEHOLDER } from './save-session-sql.ts'
import { type Transactions, typed } from './transaction.ts'

const LIMIT = 'LIMIT CAST(:limit AS integer)'
const NEWEST_FIRST = 'ORDER BY at_ms DESC, id DESC'
/** `moved_to` is the last account whose score has moved. It is NULL when all have. */
const MOVING = 'FROM tickmesh_seasons WHERE board = :board AND season = :season + 1 AND moved_to IS NOT NULL'
const UNMOVED = `account > (SELECT moved_to ${MOVING})`
const STEP = `account > (SELECT moved_to ${MOVING}) AND account <= (SELECT step_to ${MOVING})`
const IS_MOVED = `${IN_BOARD} AND NOT ${IS_PLACEHOLDER}`

const NAME_OF_FOUND = `COALESCE((SELECT MAX(player_name) FROM tickmesh_saved WHERE account = hit.account COLLATE "C"),
  (SELECT MAX(name) FROM tickmesh_scores WHERE account = hit.account COLLATE "C"), '')`

function byName(table: string, column: string): string {
  const lower = `lower(${column} COLLATE "C")`
  return `SELECT account, ${column} AS name FROM ${table}
          WHERE ${column} IS NOT NULL AND ${lower} >= :first AND ${lower} < :last ORDER BY ${lower} ${LIMIT}`
}

export const OPERATOR_SQL: Transactions<keyof OperatorOperations> = {
  findAccounts: {
    parameters: { text: 'text', first: 'text', last: 'text', limit: 'number' },
    isDurable: false,
    derive: ({ text }) => ({ first: folded(text), last: `${folded(text)}\u{10ffff}` }),
    steps: [
      {
        as: 'id',
        sql: `SELECT account, ${NAME_OF_FOUND} AS name FROM (SELECT :text AS account) AS hit
              WHERE ${['saved', 'scores', 'logins'].map((table) => `EXISTS (SELECT 1 FROM tickmesh_${table} WHERE account = :text)`).join(' OR ')}
              OR EXISTS (SELECT 1 FROM tickmesh_bans WHERE subject = :text AND (until_ms IS NULL OR until_ms > :now))`,
      },
      {
        as: 'login',
        sql: `${ISSUERS} SELECT account, ${NAME_OF_FOUND} AS name FROM (
                SELECT (SELECT substr(account, CASE WHEN issuer LIKE '${NOTED}%' THEN ${NOTED.length + 1} ELSE 1 END)
                        FROM tickmesh_logins WHERE issuer = seen.name AND subject = :text) AS account FROM seen) AS hit
              WHERE account IS NOT NULL`,
      },
      { as: 'characters', sql: byName('tickmesh_saved', 'player_name') },
      { as: 'scores', sql: byName('tickmesh_scores', 'name') },
    ],
    result({ id, login, characters = [], scores = [] }) {
      const found = (by: FoundAccount['by'], rows = id) => typed<FoundAccount>(rows).map((one) => ({ ...one, by }))
      return [...found('id'), ...found('login', login), ...found('name', [...characters, ...scores])]
    },
  },
  boards: {
    parameters: { limit: 'number' },
    isDurable: false,
    steps: [
      {
        as: 'boards',
        // This jumps through the index from one leaderboard to the next.
        sql: `WITH RECURSIVE seen (name, count) AS (SELECT MIN(board), 1 FROM tickmesh_scores UNION ALL
                SELECT (SELECT MIN(board) FROM tickmesh_scores WHERE board > seen.name), count + 1 FROM seen
                WHERE seen.name IS NOT NULL AND count < :limit)
              SELECT name, season, counts_gain, moved_to
              FROM (SELECT name FROM seen WHERE name IS NOT NULL UNION SELECT board FROM tickmesh_seasons) AS named
              LEFT JOIN tickmesh_seasons ON board = name ORDER BY name ${LIMIT}`,
      },
    ],
    result: ({ boards = [] }) =>
      boards.map(({ name, season, counts_gain, moved_to }) => ({
        board: String(name),
        season: Number(season ?? 1),
        countsGain: counts_gain === 1,
        isUnfinished: moved_to !== null,
      })),
  },
  removedScores: {
    parameters: { board: 'text', limit: 'number' },
    isDurable: false,
    steps: [
      {
        as: 'removed',
        sql: `SELECT account, name, score FROM tickmesh_scores WHERE is_removed = 1 AND ${IN_BOARD} ${LIMIT}`,
      },
    ],
    result: ({ removed }) => typed(removed),
  },
  removeScore: {
    parameters: { board: 'text', account: 'text', removed: 'number' },
    isDurable: true,
    derive: ({ isRemoved }) => ({ removed: Number(isRemoved) }),
    steps: [
      {
        as: 'entries',
        sql: `UPDATE tickmesh_scores SET is_removed = :removed WHERE account = :account AND ${IN_BOARD} RETURNING account`,
      },
      `DELETE FROM tickmesh_scores WHERE account = :account AND ${IN_BOARD} AND is_removed = 0 AND ${IS_PLACEHOLDER}`,
    ],
    result: ({ entries }) => entries?.length === 1,
  },
  // The statement goes through the accounts in their order, so no score of the new season can move a second time.
  endSeason: {
    parameters: { board: 'text', past: 'text', season: 'number', gain: 'number' },
    isDurable: true,
    derive: ({ board, season, countsGain }) => ({ past: `${board}@${season}`, gain: Number(countsGain) }),
    steps: [
      'INSERT INTO tickmesh_seasons (board) VALUES (:board) ON CONFLICT DO NOTHING',
      `UPDATE tickmesh_seasons SET season = season + 1, counts_gain = :gain, moved_to = ''
       WHERE board = :board AND season = :season AND moved_to IS NULL`,
      { as: 'locked', sql: `SELECT board ${MOVING} FOR UPDATE`, endsIf: 'none' },
      `UPDATE tickmesh_seasons SET step_to = (SELECT MAX(account) FROM (
         SELECT account FROM tickmesh_scores WHERE ${UNMOVED} ORDER BY account LIMIT ${SEASON_STEP}) AS next) WHERE board = :board`,
      `UPDATE tickmesh_scores AS past SET source = '' WHERE ${STEP} AND source = ${LAST_SEASON_OF} :board
       AND EXISTS (SELECT 1 FROM tickmesh_scores WHERE account = past.account AND ${IS_MOVED})`,
      `UPDATE tickmesh_scores SET board = :past, source = ${LAST_SEASON_OF} :board WHERE ${STEP} AND ${IS_MOVED}`,
      `INSERT INTO tickmesh_scores (board, account, name, score, source, is_removed)
       SELECT :board, account, name, 0, ${PLACEHOLDER}, 1 FROM tickmesh_scores
       WHERE ${STEP} AND COALESCE(board, '') = :past AND is_removed = 1 ON CONFLICT DO NOTHING`,
      { as: 'moving', sql: 'UPDATE tickmesh_seasons SET moved_to = step_to WHERE board = :board RETURNING moved_to' },
    ],
    result: ({ moving }) => (moving?.[0]?.moved_to ?? null) === null,
  },
  addRecord: {
    parameters: { id: 'text', by: 'text', action: 'text', account: 'text', detail: 'text' },
    isDurable: true,
    steps: [
      `INSERT INTO tickmesh_record (id, at_ms, operator, action, account, detail)
       VALUES (:id, :now, :by, :action, :account, :detail) ON CONFLICT DO NOTHING`,
      `DELETE FROM tickmesh_record
       WHERE (at_ms, id) <= (SELECT at_ms, id FROM tickmesh_record ${NEWEST_FIRST} LIMIT 1 OFFSET ${RECORD_ENTRIES})`,
    ],
    result: () => null,
  },
  record: {
    parameters: { account: 'text', skip: 'number', limit: 'number' },
    isDurable: false,
    steps: [
      {
        as: 'entries',
        sql: `SELECT at_ms AS "atMs", operator AS "by", action, account, detail FROM tickmesh_record
              WHERE :account IS NULL OR account = :account ${NEWEST_FIRST} ${LIMIT} OFFSET CAST(:skip AS integer)`,
      },
    ],
    result: ({ entries }) => typed(entries),
  },
}
