/**
 * The SQL of runs and their rows. In PostgreSQL, transactions overlap. A row changes its run only while that run is locked,
 * so a save that has locked its run can trust what it checks. Locks are taken in one order: runs by id, rows, scores.
 */
import { causeOf } from '../store/row-key.ts'
import {
  EDIT_WAIT_MS,
  type Hold,
  KEEP_EVERY_MS,
  type RunOperations,
  type Score,
  type Taken,
  type Wanted,
} from '../store/store-api.ts'
import { dropStatesOf } from './earlier-sql.ts'
import { type Transactions, tableOf, typed } from './transaction.ts'

const HOLDS = tableOf(':holds', { key: 'text', hold: 'bigint' })
const FREED = tableOf(':freed', { key: 'text', hold: 'bigint' })
const CONTENTS = tableOf(':contents', { key: 'text', hold: 'bigint', version: 'integer', data: 'text', name: 'text' })
const SCORES = tableOf(':scores', {
  key: 'text',
  hold: 'bigint',
  board: 'text',
  name: 'text',
  score: 'float',
  late: 'float',
})
const BOARDS = tableOf(':written', { key: 'text', hold: 'bigint', boards: 'jsonb', deleted: 'jsonb' })
/** A row that has the version `unless` is not converted. */
const CAUSES = tableOf(':written', { key: 'text', hold: 'bigint', cause: 'text', unless: 'integer', edit: 'text' })
/** `COALESCE` keeps the database from searching by the run, which would compare each of its rows with the whole list. */
const IS_HELD = `saved.key = given.key AND saved.hold = given.hold AND COALESCE(saved.run, '') = :run`
/** Earlier releases noted no source. Such a score is this character's if the account has no other. */
const IS_OWN_SCORE = `scores.account = saved.account AND scores.mu IS NULL AND (scores.source = saved.key OR scores.source IS NULL
  AND NOT EXISTS (SELECT 1 FROM tickmesh_saved WHERE account = saved.account AND key <> saved.key AND data IS NOT NULL))`
const KEPT_MS = 'SELECT at_ms FROM tickmesh_earlier WHERE key = saved.key ORDER BY serial DESC LIMIT 1'
/** The rows whose present state a save must keep, each with the cause. */
const REPLACED = `(SELECT saved.key, saved.account, saved.hold, saved.version, saved.data, given.edit, CASE
    WHEN given.cause IS NOT NULL AND saved.version <> given.unless THEN given.cause
    WHEN given.edit IS NOT NULL THEN 'edit'
    WHEN saved.account IS NOT NULL AND COALESCE(abs(:now - (${KEPT_MS})) >= ${KEEP_EVERY_MS}, true) THEN 'save' END AS cause
  FROM ${CAUSES} AS given CROSS JOIN tickmesh_saved AS saved WHERE ${IS_HELD} AND saved.data IS NOT NULL) AS saved
  WHERE saved.cause IS NOT NULL`
const NEWEST = 'SELECT MAX(serial) FROM tickmesh_earlier WHERE key = saved.key'
/** The keys of the rows that have got a state in this save. */
const JUST_KEPT = `SELECT key FROM ${CAUSES} AS saved WHERE (${KEPT_MS}) = :now`
/** With the name of a leaderboard behind it, this is the `source` of the score with which an account has ended its last season. */
export const LAST_SEASON_OF = `'last season of ' ||`
/** The `source` of a row that keeps a removed account hidden in a new season, until it has a score or a rating there. */
export const PLACEHOLDER = `'placeholder'`
export const IS_PLACEHOLDER = `(COALESCE(source, '') = ${PLACEHOLDER} AND mu IS NULL)`
const BASE = 'COALESCE((past.score + past.base) * seasons.counts_gain, 0)'
const RUNS = '(SELECT value FROM jsonb_array_elements_text(:runs))'
const HOLDER = '(SELECT run FROM tickmesh_saved WHERE key = :key)'
const AWAITS_EDIT = `COALESCE(abs(:now - saved.edit_ms) < ${EDIT_WAIT_MS}, false)`
/** A world's home region is a row of `tickmesh_meta`, because earlier releases refuse to back up a column that they do not know. */
export const HOME = `'home of ' || :key`
export const IS_SILENT = 'seen_ms <= :now - :silentMs'

const holdOf = ({ key, hold }: Hold): Hold => ({ key, hold })

export const RUN_SQL: Transactions<keyof RunOperations> = {
  openRun: {
    parameters: {},
    isDurable: false,
    steps: [{ as: 'runs', sql: `INSERT INTO tickmesh_runs VALUES (:drawn, '', :now) RETURNING id` }],
    result: ({ runs }) => String(runs?.[0]?.id),
  },
  take: {
    parameters: {
      run: 'text',
      key: 'text',
      account: 'text',
      silentMs: 'number',
      name: 'text',
      room: 'text',
      edits: 'number',
      region: 'text',
      moves: 'number',
    },
    derive: ({ isEdit, movesHome }) => ({ edits: isEdit ? 1 : 0, moves: movesHome ? 1 : 0 }),
    // A room outlives a crash of the database, and would then trade with a character that it does not hold.
    isDurable: true,
    steps: [
      {
        as: 'locked',
        sql: `SELECT id FROM tickmesh_runs WHERE id IN (:run, ${HOLDER}) AND (id = :run OR ${IS_SILENT})
              ORDER BY id FOR UPDATE`,
      },
      { as: 'own', sql: 'SELECT id FROM tickmesh_runs WHERE id = :run', endsIf: 'none' },
      {
        as: 'homes',
        sql: `SELECT value FROM tickmesh_meta WHERE name = ${HOME} AND value <> :region AND :moves = 0`,
        endsIf: 'some',
      },
      `DELETE FROM tickmesh_runs WHERE id = ${HOLDER} AND id <> :run AND ${IS_SILENT}`,
      // This locks the row, even if it changes nothing.
      `INSERT INTO tickmesh_saved AS saved (key, account) VALUES (:key, :account)
       ON CONFLICT (key) DO UPDATE SET wanted = 1,
         edit_ms = CASE WHEN :edits = 1 THEN :now WHEN ${AWAITS_EDIT} THEN saved.edit_ms END
       WHERE saved.run <> :run AND (saved.wanted = 0 OR :edits = 1 OR saved.edit_ms IS NOT NULL)`,
      // A new row counts on from all deleted ones, because its key may have existed before.
      {
        as: 'rows',
        sql: `UPDATE tickmesh_saved AS saved SET run = :run, wanted = 0, edit_ms = NULL,
                player_name = COALESCE(:name, player_name), place = :run || ' ' || :room, hold = CASE
                WHEN run = :run THEN hold
                WHEN hold > 0 THEN hold + 1
                ELSE (SELECT CAST(value AS bigint) + 1 FROM tickmesh_meta WHERE name = 'deleted_hold') END
              WHERE key = :key AND COALESCE(run, :run) = :run AND (run = :run OR :edits = 1 OR NOT ${AWAITS_EDIT})
              RETURNING hold, version, data`,
        endsIf: 'none',
      },
      `INSERT INTO tickmesh_meta SELECT ${HOME}, :region WHERE :region IS NOT NULL
       ON CONFLICT (name) DO UPDATE SET value = excluded.value`,
      {
        as: 'scores',
        sql: `SELECT board, name, score + base AS score FROM tickmesh_saved AS saved CROSS JOIN tickmesh_scores AS scores
              WHERE saved.key = :key AND ${IS_OWN_SCORE}`,
      },
    ],
    result({ homes, rows, scores = [] }) {
      const [home] = typed<{ value: string }>(homes)
      if (home !== undefined) return { kind: 'elsewhere', region: home.value }
      const [row] = typed<Omit<Extract<Taken, { kind: 'taken' }>, 'kind'>>(rows)
      if (row === undefined) return { kind: rows === undefined ? 'lost' : 'busy' }
      return { kind: 'taken', ...row, ...(scores.length > 0 && { scores: typed<Score>(scores) }) }
    },
  },
  save: {
    parameters: {
      run: 'text',
      id: 'text',
      known: 'list',
      holds: 'list',
      contents: 'list',
      written: 'list',
      scores: 'list',
      freed: 'list',
    },
    isDurable: true,
    derive: ({ rows }) => ({
      holds: rows.filter(({ mayBeFree }) => !mayBeFree).map(holdOf),
      freed: rows.filter(({ frees }) => frees).map(holdOf),
      contents: rows.flatMap(({ key, hold, content }) =>
        content === undefined
          ? []
          : { key, hold, version: content.version, data: content.data, name: content.boards?.name || null },
      ),
      written: rows.flatMap(({ key, hold, content }) => {
        if (content === undefined) return []
        const { scores, deleted } = content.boards ?? {}
        const boards = deleted === undefined ? scores && Object.keys(scores) : undefined
        const unless = content.conversion === undefined ? content.version : -1
        return { key, hold, unless, cause: causeOf(key, content), boards, deleted, edit: content.edit }
      }),
      scores: rows.flatMap(({ key, hold, content }, at) => {
        const { name, scores = {} } = content?.boards ?? {}
        // A microsecond for each row keeps their order.
        return Object.entries(scores).map(([board, score]) => ({ key, hold, board, name, score, late: at / 1000 }))
      }),
    }),
    steps: [
      { as: 'before', sql: 'SELECT save FROM tickmesh_runs WHERE id = :run FOR UPDATE' },
      {
        as: 'fenced',
        sql: `UPDATE tickmesh_runs SET save = :id
              WHERE id = :run AND save <> :id AND save IN (SELECT value FROM jsonb_array_elements_text(:known))
              AND NOT EXISTS (SELECT 1 FROM ${HOLDS} AS given
                              WHERE NOT EXISTS (SELECT 1 FROM tickmesh_saved AS saved WHERE ${IS_HELD}))
              RETURNING id`,
        endsIf: 'none',
      },
      { as: 'replaced', sql: `SELECT key FROM ${REPLACED}` },
      {
        as: 'kept',
        needs: 'replaced',
        sql: `INSERT INTO tickmesh_earlier (key, serial, cause, hold, at_ms, version, scores, data, edit)
              SELECT saved.key, COALESCE((${NEWEST}), 0) + 1, saved.cause, saved.hold, :now, saved.version,
                (SELECT CAST(jsonb_agg(jsonb_build_object('board', board, 'name', name, 'score', score + base)) AS text)
                 FROM tickmesh_scores AS scores WHERE ${IS_OWN_SCORE}), saved.data, saved.edit
              FROM ${REPLACED} AND NOT EXISTS (SELECT 1 FROM tickmesh_earlier
                WHERE key = saved.key AND serial = (${NEWEST}) AND hold = saved.hold AND cause = saved.cause AND cause <> 'save')
              RETURNING key`,
      },
      { as: 'oldest', needs: 'kept', sql: dropStatesOf(JUST_KEPT) },
      `UPDATE tickmesh_saved AS saved SET version = given.version, data = given.data, player_name = COALESCE(given.name, player_name)
       FROM ${CONTENTS} AS given WHERE ${IS_HELD}`,
      `INSERT INTO tickmesh_scores AS scores (board, account, name, score, base, reached_ms, source)
       SELECT given.board, saved.account, given.name, given.score - ${BASE}, ${BASE}, :now + given.late, saved.key
       FROM ${SCORES} AS given CROSS JOIN tickmesh_saved AS saved
       LEFT JOIN tickmesh_seasons AS seasons ON seasons.board = given.board
       LEFT JOIN tickmesh_scores AS past ON past.account = saved.account AND past.source = ${LAST_SEASON_OF} seasons.board
       WHERE ${IS_HELD} AND (past.score IS NULL OR past.score <> given.score - past.base OR EXISTS (
         SELECT 1 FROM tickmesh_scores WHERE account = saved.account AND COALESCE(board, '') = given.board AND NOT ${IS_PLACEHOLDER}))
       ORDER BY 2, 1
       ON CONFLICT (account, board) DO UPDATE SET name = excluded.name, score = excluded.score, source = excluded.source,
         base = excluded.base, reached_ms = CASE WHEN scores.score = excluded.score THEN scores.reached_ms ELSE excluded.reached_ms END
       WHERE scores.name <> excluded.name OR scores.score <> excluded.score OR COALESCE(scores.source, '') <> excluded.source`,
      `DELETE FROM tickmesh_scores WHERE (account, board) IN (
         SELECT scores.account, board FROM ${BOARDS} AS given CROSS JOIN tickmesh_saved AS saved CROSS JOIN tickmesh_scores AS scores
         WHERE ${IS_HELD} AND ${IS_OWN_SCORE} AND is_removed = 0 AND (board IN (SELECT value FROM jsonb_array_elements_text(given.deleted))
           OR given.boards IS NOT NULL AND board NOT IN (SELECT value FROM jsonb_array_elements_text(given.boards))))`,
      `UPDATE tickmesh_saved AS saved SET run = NULL FROM ${FREED} AS given WHERE ${IS_HELD}`,
    ],
    result: ({ before, fenced }, { id }) => (fenced?.length === 1 || before?.[0]?.save === id ? 'saved' : 'lost'),
  },
  endRun: {
    parameters: { run: 'text', save: 'text' },
    isDurable: false,
    steps: ['DELETE FROM tickmesh_runs WHERE id = :run AND save = :save'],
    result: () => null,
  },
  renew: {
    parameters: { runs: 'list' },
    isDurable: false,
    steps: [
      { as: 'held', sql: `SELECT run FROM tickmesh_saved WHERE run IS NOT NULL AND NOT EXISTS ${RUNS} LIMIT 1` },
      { as: 'alive', sql: `SELECT id FROM tickmesh_runs WHERE id IN ${RUNS} ORDER BY id FOR UPDATE`, endsIf: 'none' },
      `UPDATE tickmesh_runs SET seen_ms = :now WHERE id IN ${RUNS}`,
      {
        as: 'wanted',
        sql: `SELECT run, key, hold, edit_ms FROM tickmesh_saved WHERE run IN ${RUNS} AND run IS NOT NULL AND wanted = 1`,
      },
    ],
    result({ held = [], alive = [], wanted }, { runs }) {
      const ids = new Set(alive.map(({ id }) => id))
      return {
        missing: runs.filter((run) => !ids.has(run)),
        wanted: typed<Wanted & { edit_ms?: number | null }>(wanted).map(({ edit_ms = null, ...row }) =>
          edit_ms === null ? row : { ...row, isEdit: true },
        ),
        ...(held.length > 0 && { othersHold: true }),
      }
    },
  },
}
