/**
 * The SQL of save sessions and their rows. In PostgreSQL, transactions overlap. A row changes its save session only while that run is locked,
 * so a save that has locked its save session can trust what it checks. Locks are taken in one order: runs by id, rows, scores.
 */
import type { WaitingDeliveries } from '../store/delivery-api.ts'
import type { OutboxEffect, OwnedEffect } from '../store/outbox-api.ts'
import { causeOf } from '../store/row-key.ts'
import {
  EDIT_WAIT_MS,
  type Hold,
  KEEP_EVERY_MS,
  type RowBlame,
  type RowChange,
  type SaveSessionOperations,
  type Score,
  type Taken,
  type Wanted,
} from '../store/store-api.ts'
import { PIECE_LETTERS } from '../store/world-pieces.ts'
import { ANY_PENDING_DELIVERY, DELIVERIES_OF_SAVE, WAITING_DELIVERIES } from './delivery-sql.ts'
import { ERASURES_OF_SAVE } from './erasure-sql.ts'
import { EFFECTS_OF_SAVE, effectRows, effectsOf, OWNED_EFFECTS } from './outbox-sql.ts'
import { ADD_BLAME, liftBlame, READ_BLAME } from './row-blame-sql.ts'
import { dropStatesOf } from './save-history-sql.ts'
import { IS_AWAITED } from './shard-record-sql.ts'
import { type Statements, type Transactions, tableOf, typed } from './transaction.ts'
import { READ_SLEPT, WAKE_OF_SAVE } from './wake-sql.ts'
import { PIECES_OF_SAVE } from './world-piece-sql.ts'

const HOLDS = tableOf(':holds', { key: 'text', hold: 'bigint' })
const RECLAIMS = tableOf(':reclaims', { key: 'text', hold: 'bigint' })
const FREED = tableOf(':freed', { key: 'text', hold: 'bigint', held_after: 'text' })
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
/** `COALESCE` keeps the database from searching by the save session, which would compare each of its rows with the whole list. */
const IS_OWN_LOCK = `saved.key = given.key AND saved.hold = given.hold AND COALESCE(saved.run, '') = :run`
/** Earlier releases noted no source. Such a score is this character's if the account has no other. */
const IS_OWN_SCORE = `scores.account = saved.account AND scores.mu IS NULL AND (scores.source = saved.key OR scores.source IS NULL
  AND NOT EXISTS (SELECT 1 FROM tickmesh_saved WHERE account = saved.account AND key <> saved.key AND data IS NOT NULL))`
const KEPT_MS = 'SELECT at_ms FROM tickmesh_earlier WHERE key = saved.key ORDER BY serial DESC LIMIT 1'
/** The rows whose present state a save must keep, each with the cause. */
const REPLACED = `(SELECT saved.key, saved.account, saved.hold, saved.version, saved.data, given.edit, CASE
    WHEN given.cause IS NOT NULL AND saved.version <> given.unless THEN given.cause
    WHEN given.edit IS NOT NULL THEN 'edit'
    WHEN saved.account IS NOT NULL AND COALESCE(abs(:now - (${KEPT_MS})) >= ${KEEP_EVERY_MS}, true) THEN 'save' END AS cause
  FROM ${CAUSES} AS given CROSS JOIN tickmesh_saved AS saved WHERE ${IS_OWN_LOCK} AND saved.data IS NOT NULL) AS saved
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
/** The `place` of a held row whose account is being erased. The next `take` overwrites it. */
export const ERASING = `'erasing'`
const HOLDER = '(SELECT run FROM tickmesh_saved WHERE key = :key)'
const AWAITS_EDIT = `COALESCE(abs(:now - saved.edit_ms) < ${EDIT_WAIT_MS}, false)`
/** A world's home region is a row of `tickmesh_meta`. */
export const HOME = `'home of ' || :key`
const IS_SILENT = `seen_ms <= :now - :silentMs AND seen_ms <= COALESCE(:clockMs, :now) - :silentMs
  AND (:silentMs = 0 OR NOT ${IS_AWAITED})`
/** The clock has stepped back since the save session's last renewal. The margin is for a renewal that has overtaken this request. */
const IS_AHEAD = 'seen_ms > :now + 1000'
/** With a save session's id behind it, this is the id of its tombstone: an empty save session. */
const TOMBSTONE_OF = `'evicted ' ||`
export const IS_TOMBSTONE = `id LIKE 'evicted %'`
/** Taking a row changes its hold. Deleting a world only empties it. */
const IS_UNTOUCHED = `saved.key = given.key AND saved.hold = given.hold AND COALESCE(saved.run, '') = ''
  AND COALESCE(saved.account, saved.data) IS NOT NULL`
const GONE = `SELECT key FROM ${RECLAIMS} AS given WHERE NOT EXISTS (SELECT 1 FROM tickmesh_saved AS saved WHERE ${IS_UNTOUCHED})`
const IS_KNOWN = 'save IN (SELECT value FROM jsonb_array_elements_text(:known))'

export const SILENCE = { silentMs: 'number', clockMs: 'number' } as const

/** Evicts the silent ones among the save sessions that meet the condition. Needs the parameters `SILENCE`. */
export function evictSilent(condition: string): Statements['steps'] {
  const silent = `FROM tickmesh_runs WHERE ${condition} AND ${IS_SILENT}`
  return [
    `UPDATE tickmesh_runs SET seen_ms = :now WHERE ${condition} AND ${IS_AHEAD}`,
    {
      as: 'silent',
      sql: `INSERT INTO tickmesh_runs SELECT ${TOMBSTONE_OF} id, save, seen_ms ${silent} ORDER BY id FOR UPDATE
            ON CONFLICT (id) DO UPDATE SET save = excluded.save RETURNING id`,
    },
    { as: 'evicted', needs: 'silent', sql: `DELETE ${silent} RETURNING id` },
  ]
}

/** Turns a tombstone back into its save session, with all rows or not at all. */
const RECLAIM: Statements['steps'] = [
  {
    as: 'tombstones',
    sql: `SELECT save FROM tickmesh_runs WHERE :mayReclaim = 1 AND id = ${TOMBSTONE_OF} :run AND (save = :id OR ${IS_KNOWN}) FOR UPDATE`,
  },
  {
    as: 'locked',
    needs: 'tombstones',
    sql: `SELECT key FROM tickmesh_saved WHERE key IN (SELECT key FROM ${RECLAIMS} AS given) ORDER BY key FOR UPDATE`,
  },
  { as: 'gone', needs: 'tombstones', sql: GONE, endsIf: 'some' },
  {
    as: 'revived',
    needs: 'tombstones',
    sql: `UPDATE tickmesh_runs SET id = :run, seen_ms = :now WHERE id = ${TOMBSTONE_OF} :run AND save <> :id RETURNING id`,
  },
  {
    as: 'reclaimed',
    needs: 'revived',
    sql: `UPDATE tickmesh_saved SET run = :run, wanted = 0 WHERE key IN (SELECT key FROM ${RECLAIMS} AS given) RETURNING key`,
  },
]

const holdOf = ({ key, hold }: Hold): Hold => ({ key, hold })

function outboxChanges(rows: readonly RowChange[], effects: readonly OutboxEffect[]) {
  const owned = rows.flatMap(({ hold, content }) => content?.outbox?.added.map((effect) => ({ ...effect, hold })) ?? [])
  const removed = rows.flatMap(({ content }) => content?.outbox?.removed ?? [])
  const unhandled = rows.flatMap(({ content }) => content?.outbox?.failed ?? [])
  return {
    effects: effectRows([...effects, ...owned]),
    removed,
    unhandled,
    hasEffects: effects.length + owned.length + removed.length + unhandled.length,
  }
}

export const RUN_SQL: Transactions<keyof SaveSessionOperations> = {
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
      ...SILENCE,
      name: 'text',
      room: 'text',
      edits: 'number',
      quiet: 'number',
      region: 'text',
      moves: 'number',
      cuts: 'number',
    },
    derive: ({ isEdit, isQuiet, movesHome, mayCut }) => ({
      quiet: isQuiet ? 1 : 0,
      edits: isEdit ? 1 : 0,
      moves: movesHome ? 1 : 0,
      cuts: mayCut ? 1 : 0,
    }),
    // A room outlives a crash of the database, and would then trade with a character that it does not hold.
    isDurable: true,
    steps: [
      {
        as: 'locked',
        sql: `SELECT id FROM tickmesh_runs WHERE id IN (:run, ${HOLDER}) AND (id = :run OR ${IS_AHEAD} OR ${IS_SILENT})
              ORDER BY id FOR UPDATE`,
      },
      // The save session of an empty room may have been silent for long.
      { as: 'own', sql: 'UPDATE tickmesh_runs SET seen_ms = :now WHERE id = :run RETURNING id', endsIf: 'none' },
      {
        as: 'homes',
        sql: `SELECT value FROM tickmesh_meta WHERE name = ${HOME} AND value <> :region AND :moves = 0`,
        endsIf: 'some',
      },
      ...evictSilent(`id = ${HOLDER} AND id <> :run`),
      // This locks the row, even if it changes nothing.
      `INSERT INTO tickmesh_saved AS saved (key, account) VALUES (:key, :account)
       ON CONFLICT (key) DO UPDATE SET wanted = 1,
         edit_ms = CASE WHEN :edits = 1 THEN :now WHEN ${AWAITS_EDIT} THEN saved.edit_ms END
       WHERE saved.run <> :run AND :quiet = 0 AND (saved.wanted = 0 OR :edits = 1 OR saved.edit_ms IS NOT NULL)`,
      // A new row counts on from all deleted ones, because its key may have existed before.
      {
        as: 'rows',
        sql: `UPDATE tickmesh_saved AS saved SET run = :run, wanted = 0, edit_ms = NULL,
                player_name = COALESCE(:name, player_name), place = :run || ' ' || :room, hold = CASE
                WHEN run = :run THEN hold
                WHEN hold > 0 THEN hold + 1
                ELSE (SELECT CAST(value AS bigint) + 1 FROM tickmesh_meta WHERE name = 'deleted_hold') END
              WHERE key = :key AND COALESCE(run, :run) = :run AND (run = :run OR :edits = 1 OR NOT ${AWAITS_EDIT})
              RETURNING hold, version, CASE WHEN :cuts = 1 THEN substr(data, 1, ${PIECE_LETTERS}) ELSE data END AS data`,
        endsIf: 'none',
      },
      {
        as: 'cut',
        sql: `SELECT key FROM tickmesh_saved WHERE :cuts = 1 AND key = :key AND octet_length(data) > ${PIECE_LETTERS}`,
      },
      { as: 'slept', sql: `${READ_SLEPT} AND :cuts = 1` },
      `INSERT INTO tickmesh_meta SELECT ${HOME}, :region WHERE :region IS NOT NULL
       ON CONFLICT (name) DO UPDATE SET value = excluded.value`,
      {
        as: 'scores',
        sql: `SELECT board, name, score + base AS score FROM tickmesh_saved AS saved CROSS JOIN tickmesh_scores AS scores
              WHERE saved.key = :key AND ${IS_OWN_SCORE}`,
      },
      { as: 'effects', sql: OWNED_EFFECTS },
      { as: 'deliveries', sql: ANY_PENDING_DELIVERY },
      liftBlame(':edits = 1'),
      { as: 'blames', sql: READ_BLAME },
    ],
    result({ homes, rows, cut = [], slept, scores = [], effects = [], deliveries = [], blames }) {
      const [blame] = typed<RowBlame>(blames)
      const [home] = typed<{ value: string }>(homes)
      if (home !== undefined) return { kind: 'elsewhere', region: home.value }
      const [row] = typed<Omit<Extract<Taken, { kind: 'taken' }>, 'kind'>>(rows)
      if (row === undefined) return { kind: rows === undefined ? 'lost' : 'busy' }
      return {
        kind: 'taken',
        ...row,
        ...typed<{ sleptMs: number }>(slept)[0],
        ...(cut.length > 0 && { isCut: true as const }),
        ...(scores.length > 0 && { scores: typed<Score>(scores) }),
        ...(effects.length > 0 && { effects: effectsOf<OwnedEffect>(effects) }),
        ...(deliveries.length > 0 && { hasDeliveries: true as const }),
        ...(blame && { blame }),
      }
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
      reclaims: 'list',
      mayReclaim: 'number',
      seated: 'list',
      ...DELIVERIES_OF_SAVE.parameters,
      ...EFFECTS_OF_SAVE.parameters,
      ...PIECES_OF_SAVE.parameters,
      ...WAKE_OF_SAVE.parameters,
    },
    isDurable: true,
    derive: ({ rows, reclaims, effects = [], seated }) => ({
      seated: ERASURES_OF_SAVE.derive(seated),
      ...outboxChanges(rows, effects),
      ...DELIVERIES_OF_SAVE.derive(rows),
      ...PIECES_OF_SAVE.derive(rows),
      ...WAKE_OF_SAVE.derive(rows),
      reclaims: reclaims ?? [],
      mayReclaim: reclaims === undefined ? 0 : 1,
      holds: rows.filter(({ mayBeFree }) => !mayBeFree).map(holdOf),
      freed: rows.filter(({ frees }) => frees).map((row) => ({ ...holdOf(row), held_after: row.heldAfter })),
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
      ...RECLAIM,
      { as: 'before', sql: 'SELECT save FROM tickmesh_runs WHERE id = :run FOR UPDATE' },
      ...PIECES_OF_SAVE.checks,
      ERASURES_OF_SAVE.check,
      {
        as: 'fenced',
        sql: `UPDATE tickmesh_runs SET save = :id
              WHERE id = :run AND save <> :id AND ${IS_KNOWN}
              AND NOT EXISTS (SELECT 1 FROM ${HOLDS} AS given
                              WHERE NOT EXISTS (SELECT 1 FROM tickmesh_saved AS saved WHERE ${IS_OWN_LOCK}))
              AND NOT EXISTS (SELECT 1 FROM ${FREED} AS given WHERE given.held_after = save
                              AND NOT EXISTS (SELECT 1 FROM tickmesh_saved AS saved WHERE ${IS_OWN_LOCK}))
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
                WHERE key = saved.key AND serial = (${NEWEST}) AND hold = saved.hold AND cause = saved.cause AND cause <> 'save'
                  AND COALESCE(edit, '') = COALESCE(saved.edit, ''))
              RETURNING key`,
      },
      { as: 'oldest', needs: 'kept', sql: dropStatesOf(JUST_KEPT) },
      `UPDATE tickmesh_saved AS saved SET version = given.version, data = given.data, player_name = COALESCE(given.name, player_name)
       FROM ${CONTENTS} AS given WHERE ${IS_OWN_LOCK}`,
      PIECES_OF_SAVE.cleanUp,
      ...WAKE_OF_SAVE.steps,
      `INSERT INTO tickmesh_scores AS scores (board, account, name, score, base, reached_ms, source)
       SELECT given.board, saved.account, given.name, given.score - ${BASE}, ${BASE}, :now + given.late, saved.key
       FROM ${SCORES} AS given CROSS JOIN tickmesh_saved AS saved
       LEFT JOIN tickmesh_seasons AS seasons ON seasons.board = given.board
       LEFT JOIN tickmesh_scores AS past ON past.account = saved.account AND past.source = ${LAST_SEASON_OF} seasons.board
       WHERE ${IS_OWN_LOCK} AND (past.score IS NULL OR past.score <> given.score - past.base OR EXISTS (
         SELECT 1 FROM tickmesh_scores WHERE account = saved.account AND COALESCE(board, '') = given.board AND NOT ${IS_PLACEHOLDER}))
       ORDER BY 2, 1
       ON CONFLICT (account, board) DO UPDATE SET name = excluded.name, score = excluded.score, source = excluded.source,
         base = excluded.base, reached_ms = CASE WHEN scores.score = excluded.score THEN scores.reached_ms ELSE excluded.reached_ms END
       WHERE scores.name <> excluded.name OR scores.score <> excluded.score OR COALESCE(scores.source, '') <> excluded.source`,
      `DELETE FROM tickmesh_scores WHERE (account, board) IN (
         SELECT scores.account, board FROM ${BOARDS} AS given CROSS JOIN tickmesh_saved AS saved CROSS JOIN tickmesh_scores AS scores
         WHERE ${IS_OWN_LOCK} AND ${IS_OWN_SCORE} AND is_removed = 0 AND (board IN (SELECT value FROM jsonb_array_elements_text(given.deleted))
           OR given.boards IS NOT NULL AND board NOT IN (SELECT value FROM jsonb_array_elements_text(given.boards))))`,
      ...DELIVERIES_OF_SAVE.steps,
      `UPDATE tickmesh_saved AS saved SET run = NULL FROM ${FREED} AS given WHERE ${IS_OWN_LOCK}`,
      ...EFFECTS_OF_SAVE.steps,
    ],
    result({ tombstones, gone = [], before, missing = [], erasures = [], fenced }, { id, seated }) {
      const lastSave = (tombstones?.[0] ?? before?.[0])?.save
      if (fenced?.length === 1 || lastSave === id) return 'saved'
      if (missing.length > 0) return 'incomplete'
      if (erasures.length > 0) return { erasures: ERASURES_OF_SAVE.result(typed(erasures), seated) }
      return gone.length === 0 ? 'lost' : { lastSave: String(lastSave), gone: gone.map(({ key }) => String(key)) }
    },
  },
  blameRow: {
    parameters: { key: 'text', entry: 'text' },
    isDurable: true,
    steps: [ADD_BLAME],
    result: () => null,
  },
  endRun: {
    parameters: { run: 'text', save: 'text' },
    isDurable: false,
    steps: [`DELETE FROM tickmesh_runs WHERE id IN (:run, ${TOMBSTONE_OF} :run) AND save = :save`],
    result: () => null,
  },
  renew: {
    parameters: { runs: 'list', lists: 'number' },
    derive: ({ listsRows }) => ({ lists: listsRows ? 1 : 0 }),
    isDurable: false,
    steps: [
      { as: 'clock', sql: 'SELECT :now AS ms' },
      { as: 'held', sql: `SELECT run FROM tickmesh_saved WHERE run IS NOT NULL AND NOT EXISTS ${RUNS} LIMIT 1` },
      { as: 'alive', sql: `SELECT id FROM tickmesh_runs WHERE id IN ${RUNS} ORDER BY id FOR UPDATE`, endsIf: 'none' },
      `UPDATE tickmesh_runs SET seen_ms = :now WHERE id IN ${RUNS}`,
      {
        as: 'wanted',
        sql: `SELECT run, key, hold, edit_ms, CASE WHEN place = ${ERASING} THEN 1 END AS erased
              FROM tickmesh_saved WHERE run IN ${RUNS} AND run IS NOT NULL AND wanted = 1`,
      },
      {
        as: 'rows',
        sql: `SELECT run, key, hold FROM tickmesh_saved WHERE :lists = 1 AND run IN ${RUNS} AND run IS NOT NULL`,
      },
      ...WAITING_DELIVERIES,
    ],
    result({ held = [], alive = [], wanted, rows = [], deliveries = [], clock }, { runs }) {
      const ids = new Set(alive.map(({ id }) => id))
      return {
        missing: runs.filter((run) => !ids.has(run)),
        wanted: typed<Wanted & { edit_ms?: number | null; erased?: 1 | null }>(wanted).map(
          ({ edit_ms = null, erased, ...row }) => ({
            ...row,
            ...(edit_ms !== null && { isEdit: true }),
            ...(erased === 1 && { isErased: true }),
          }),
        ),
        ...(held.length > 0 && { othersHold: true }),
        ...(rows.length > 0 && { rows: typed<Wanted>(rows) }),
        ...(deliveries.length > 0 && { deliveries: typed<WaitingDeliveries>(deliveries) }),
        clockMs: Number(clock?.[0]?.ms),
      }
    },
  },
}
