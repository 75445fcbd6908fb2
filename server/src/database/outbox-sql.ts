/** The SQL of the outbox. In PostgreSQL, claims overlap, so each skips the rows that another transaction has locked. */
import { createHash } from 'node:crypto'
import {
  type ClaimedEffect,
  FINISHED_DAYS,
  MAX_CRASHES,
  type OutboxEffect,
  type OutboxEntry,
  type OutboxOperations,
  PARK_REASONS,
  PARKED_LOOK_MS,
} from '../store/outbox-api.ts'
import { SILENT_MS } from '../store/store-api.ts'
import { IS_ACTIVE, IS_PENDING, OUTBOX } from './outbox-table.ts'
import { type Row, type Statements, type Transactions, tableOf, typed } from './transaction.ts'

const listed = (list: string) => `(SELECT value FROM jsonb_array_elements_text(${list}))`
/** `COALESCE` keeps the database from searching by this column, where another is more selective. */
const isAny = (state: string) => state.replace('state', `COALESCE(state, '')`)
const OF_GAMES = `game IN ${listed(':games')}`
const EFFECT = 'id, game, room, name, data, key, owner, account'
const ADDED = tableOf(':effects', {
  ...Object.fromEntries(
    `${EFFECT}, origin, digest, slot, claimer, parked_because, error`.split(', ').map((column) => [column, 'text']),
  ),
  place: 'integer',
  lease_ms: 'float',
  version: 'float',
  hold: 'bigint',
})
const DONE = tableOf(':done', { id: 'text', outcome: 'text' })
const FAILED = tableOf(':failed', { id: 'text', wait_ms: 'float', error: 'text', state: 'text' })
const FINISH = `state = 'finished', due_ms = :now, room = '', data = '', key = NULL, slot = NULL, owner = NULL, account = NULL, error = NULL, outcome = NULL`
const IS_OWN_CLAIM = `COALESCE(own.state, '') = 'running' AND claimer = :claimer`
/** The other pending effects with the name and key of the row `own`. */
const ALIKE = `SELECT 1 FROM ${OUTBOX} AS other WHERE other.slot = own.slot AND other.name = own.name AND other.id <> own.id
  AND other.owner IS NULL AND own.owner IS NULL AND ${isAny(IS_PENDING)} AND ${OF_GAMES}`
/** Leaves out the answers that are parked because their handlers have thrown. */
const IS_UNANSWERED = `${isAny(IS_PENDING)} AND own.outcome IS NULL`
const IS_RETRIED_WITH_ALL = `(COALESCE(own.state, '') = 'waiting' OR COALESCE(own.state, '') = 'parked' AND own.parked_because = 'crash')`
const IS_OLDER = '(other.serial, other.id) < (own.serial, own.id)'
const IS_HELD = `EXISTS (SELECT 1 FROM tickmesh_runs
  WHERE id = (SELECT run FROM tickmesh_saved WHERE key = own.owner) AND seen_ms > :now - ${SILENT_MS})`
const CRASHES = 'crashes + CASE WHEN claimer = :claimer THEN 0 ELSE 1 END'

/** Ends the effects that newer ones replace. */
function replace(condition: string): string[] {
  return [
    `DELETE FROM ${OUTBOX} WHERE ${condition} AND digest IS NULL`,
    `UPDATE ${OUTBOX} SET ${FINISH} WHERE ${condition}`,
  ]
}

function claim(condition: string, limit: string): string {
  return `UPDATE ${OUTBOX} SET state = 'running', claimer = :claimer, due_ms = :now + :leaseMs, attempts = attempts + 1
    WHERE id IN (SELECT id FROM ${OUTBOX} AS own WHERE state = 'waiting' AND due_ms <= :now AND ${OF_GAMES} AND ${condition}
      AND (:takesAny = 1 OR COALESCE(id, '') IN ${listed(':only')}) AND NOT ${IS_HELD}
      AND NOT EXISTS (${ALIKE} AND (other.state = 'running' OR other.state = 'waiting' AND ${IS_OLDER}))
      ORDER BY due_ms, serial LIMIT ${limit} FOR UPDATE SKIP LOCKED)
    AND COALESCE(state, '') = 'waiting' RETURNING ${EFFECT}, attempts, crashes, added_ms, serial`
}

/** Needs the parameter `effects`, from `effectRows`. A match that was set back may write other data under the same id. */
const ADD_EFFECTS = `INSERT INTO ${OUTBOX} AS own (${EFFECT}, origin, digest, slot, claimer, parked_because, error, serial, state, attempts, added_ms, due_ms)
  SELECT ${EFFECT}, origin, digest, slot, claimer, parked_because, error, place + COALESCE((SELECT MAX(serial) FROM ${OUTBOX} WHERE slot = given.slot), 0),
    CASE WHEN error IS NOT NULL THEN 'parked' WHEN claimer IS NULL THEN 'waiting' ELSE 'running' END, CASE WHEN claimer IS NULL THEN 0 ELSE 1 END,
    COALESCE(version / 1000, :now), :now + COALESCE(lease_ms, 0)
  FROM ${ADDED} AS given
  WHERE given.hold IS NULL OR EXISTS (SELECT 1 FROM tickmesh_saved AS saved WHERE saved.key = given.owner AND saved.hold = given.hold)
  ORDER BY id
  ON CONFLICT (id) DO UPDATE SET ${'room data key owner account origin digest slot claimer serial state added_ms due_ms attempts crashes parked_because error'
    .split(' ')
    .map((column) => `${column} = excluded.${column}`)
    .join(', ')}
  WHERE own.digest <> excluded.digest AND own.state <> 'running'`
const PARK_ANSWERS = `UPDATE ${OUTBOX} AS own SET state = 'parked',
    parked_because = 'answer', outcome = given.answer, error = given.error, due_ms = :now
  FROM ${tableOf(':unhandled', { id: 'text', answer: 'text', error: 'text' })} AS given
  WHERE own.id = given.id AND COALESCE(own.owner, '') <> ''`
const REMOVE_EFFECTS = `DELETE FROM ${OUTBOX} WHERE id IN ${listed(':removed')}`
/** The last steps of a save. */
export const EFFECTS_OF_SAVE = {
  parameters: { effects: 'list', removed: 'list', unhandled: 'list', hasEffects: 'number' },
  steps: [
    { as: 'outbox', sql: 'SELECT 1 AS changes WHERE :hasEffects > 0', endsIf: 'none' },
    ADD_EFFECTS,
    REMOVE_EFFECTS,
    PARK_ANSWERS,
  ],
} as const satisfies Pick<Statements, 'parameters' | 'steps'>
export const OWNED_EFFECTS = `SELECT ${EFFECT}, outcome, CASE WHEN state = 'parked' THEN 1 END AS parked, added_ms, serial
  FROM ${OUTBOX} AS own WHERE owner = :key`

/** For characters that are about to be deleted. Their pending effects are still delivered, but no answer is kept. */
export function disownEffects(keys: string): string[] {
  return [
    `DELETE FROM ${OUTBOX} WHERE owner IN (${keys}) AND outcome IS NOT NULL`,
    `UPDATE ${OUTBOX} SET owner = NULL WHERE owner IN (${keys})`,
  ]
}

export const FORGET_FINISHED_EFFECTS = `DELETE FROM ${OUTBOX} WHERE id IN
  (SELECT id FROM ${OUTBOX} WHERE state = 'finished' AND due_ms < :now - ${FINISHED_DAYS * 86_400_000} LIMIT 20000)`

export const hash = (text: string) => createHash('sha256').update(text).digest('base64url').slice(0, 22)

/** An effect with a `hold` is added only if that is still the hold of its owner's row. */
export function effectRows(effects: readonly (OutboxEffect & { readonly hold?: number })[]): object[] {
  return [...new Map(effects.map((effect) => [effect.id, effect])).values()].map(
    ({ claim, parkedBecause, isTransient, ...effect }, at) => ({
      ...effect,
      origin: effect.origin ?? '',
      claimer: claim?.claimer,
      parked_because: parkedBecause,
      error: parkedBecause && PARK_REASONS[parkedBecause],
      lease_ms: claim?.leaseMs,
      place: at + 1,
      ...(effect.key !== undefined && {
        key: JSON.stringify(effect.key),
        slot: hash(effect.key),
        digest: isTransient === true ? undefined : hash(effect.data),
      }),
    }),
  )
}

/** Leaves out the columns that are NULL, and puts the oldest effect first. */
export function effectsOf<Effect>(rows: readonly Row[] = []): readonly Effect[] {
  const sorted = rows.toSorted((a, b) => Number(a.added_ms) - Number(b.added_ms) || Number(a.serial) - Number(b.serial))
  return typed(
    sorted.map(({ added_ms, serial, outcome = null, key = null, ...row }) => {
      const version = key === null ? null : Math.round(Number(added_ms) * 1000)
      const effect = { ...row, key: JSON.parse(String(key)), version, answer: outcome }
      return Object.fromEntries(Object.entries(effect).filter(([, value]) => value !== null))
    }),
  )
}

const idsOf = (rows: readonly Row[] = []) => rows.map(({ id }) => String(id))

export const OUTBOX_SQL: Transactions<keyof OutboxOperations> = {
  addEffects: {
    parameters: { effects: 'list' },
    isDurable: true,
    derive: ({ effects }) => ({ effects: effectRows(effects) }),
    steps: [
      ADD_EFFECTS,
      `UPDATE ${OUTBOX} AS own SET state = 'parked', parked_because = given.parked_because, error = given.error
       FROM ${ADDED} AS given WHERE own.id = given.id AND given.error IS NOT NULL AND ${IS_RETRIED_WITH_ALL}`,
    ],
    result: () => null,
  },
  claimEffects: {
    parameters: {
      games: 'list',
      claimer: 'text',
      leaseMs: 'number',
      limit: 'number',
      suspects: 'number',
      only: 'list',
      takesAny: 'number',
    },
    isDurable: false,
    derive: ({ takesSuspect, limit, only }) => ({
      suspects: takesSuspect ? Math.min(1, limit) : 0,
      only: only ?? [],
      takesAny: only === undefined ? 1 : 0,
    }),
    steps: [
      { as: 'clock', sql: 'SELECT :now AS ms' },
      { as: 'active', sql: `SELECT id FROM ${OUTBOX} WHERE ${IS_PENDING} AND ${OF_GAMES} LIMIT 1`, endsIf: 'none' },
      {
        as: 'expired',
        sql: `UPDATE ${OUTBOX} SET crashes = ${CRASHES}, parked_because = 'crash',
                state = CASE WHEN ${CRASHES} >= ${MAX_CRASHES} THEN 'parked' ELSE 'waiting' END
              WHERE state = 'running' AND due_ms <= :now AND ${OF_GAMES} RETURNING id, room, name, state`,
      },
      ...replace(`id IN (SELECT id FROM ${OUTBOX} AS own WHERE state IN ('waiting', 'parked')
         AND slot IS NOT NULL AND ${OF_GAMES} AND EXISTS (${ALIKE} AND other.origin = own.origin AND other.state <> 'parked'
           AND other.added_ms >= own.added_ms AND NOT ${IS_OLDER}) FOR UPDATE SKIP LOCKED)`),
      { as: 'claimed', sql: claim('crashes > 0', ':suspects'), endsIf: 'some' },
      { as: 'claimed', sql: claim('crashes = 0', ':limit') },
      {
        as: 'next',
        sql: `SELECT MIN(CASE WHEN state = 'parked' THEN ${PARKED_LOOK_MS} ELSE due_ms - :now END) AS ms
              FROM ${OUTBOX} WHERE ${IS_PENDING} AND ${OF_GAMES}`,
      },
    ],
    result({ clock, expired = [], claimed = [], next }) {
      // After a suspect, the claim has not looked further.
      const ms = next === undefined && claimed.length > 0 ? 0 : (next?.[0]?.ms ?? null)
      return {
        effects: effectsOf<ClaimedEffect>(claimed),
        parked: typed(expired.filter(({ state }) => state === 'parked').map(({ state, ...effect }) => effect)),
        nextInMs: ms === null ? null : Math.max(0, Number(ms)),
        nowMs: Number(clock?.[0]?.ms),
      }
    },
  },
  settleEffects: {
    parameters: { claimer: 'text', leaseMs: 'number', done: 'list', failed: 'list', running: 'list' },
    // If a power cut brought a finished effect back, it could overwrite a newer write of a room.
    isDurable: true,
    derive: ({ done, failed }) => ({
      done: done.map(({ id, answer }) => ({ id, outcome: answer })),
      failed: failed.map(({ id, retryInMs, error, parks }) => ({
        id,
        wait_ms: retryInMs,
        error,
        state: parks ? 'parked' : 'waiting',
      })),
    }),
    steps: [
      `UPDATE ${OUTBOX} AS own SET state = 'answered', outcome = given.outcome FROM ${DONE} AS given
       WHERE own.id = given.id AND given.outcome IS NOT NULL AND COALESCE(owner, '') <> '' AND ${IS_UNANSWERED}`,
      `DELETE FROM ${OUTBOX} AS own WHERE id IN (SELECT id FROM ${DONE} AS given) AND (key IS NULL OR digest IS NULL) AND ${IS_UNANSWERED}`,
      `UPDATE ${OUTBOX} AS own SET ${FINISH} WHERE id IN (SELECT id FROM ${DONE} AS given) AND ${IS_UNANSWERED}`,
      `UPDATE ${OUTBOX} AS own SET state = given.state, parked_because = 'crash', due_ms = :now + given.wait_ms, crashes = 0, error = given.error
       FROM ${FAILED} AS given WHERE own.id = given.id AND ${IS_OWN_CLAIM}`,
      `UPDATE ${OUTBOX} AS own SET due_ms = :now + :leaseMs WHERE id IN ${listed(':running')} AND ${IS_OWN_CLAIM}`,
    ],
    result: () => null,
  },
  keyedEffects: {
    parameters: { games: 'list', origin: 'text', limit: 'number' },
    isDurable: false,
    steps: [
      {
        as: 'effects',
        sql: `SELECT id, name, key, added_ms, serial FROM ${OUTBOX}
              WHERE ${IS_PENDING} AND key IS NOT NULL AND owner IS NULL AND origin = :origin AND ${OF_GAMES} LIMIT :limit`,
      },
    ],
    result: ({ effects }) => effectsOf(effects),
  },
  replaceEffects: {
    parameters: { ids: 'list' },
    isDurable: true,
    steps: [
      ...replace(`id IN ${listed(':ids')} AND COALESCE(state, '') IN ('waiting', 'parked')`),
      { as: 'running', sql: `SELECT id FROM ${OUTBOX} WHERE id IN ${listed(':ids')} AND ${isAny(IS_PENDING)}` },
    ],
    result: ({ running }) => idsOf(running),
  },
  hurryEffects: {
    parameters: { games: 'list', ids: 'list', slots: 'list', all: 'number' },
    isDurable: false,
    derive: ({ keys, isAll }) => ({ slots: keys.map(hash), all: isAll ? 1 : 0 }),
    steps: [
      `UPDATE ${OUTBOX} SET due_ms = :now WHERE :all = 1 AND state = 'waiting' AND due_ms > :now AND ${OF_GAMES}`,
      {
        as: 'effects',
        sql: `UPDATE ${OUTBOX} SET due_ms = CASE WHEN state = 'waiting' AND due_ms > :now THEN :now ELSE due_ms END
              WHERE id IN (SELECT value FROM jsonb_array_elements_text(:ids) UNION SELECT id FROM ${OUTBOX} WHERE slot IN ${listed(':slots')})
              AND ${isAny(IS_ACTIVE)} AND ${OF_GAMES} RETURNING id, key, added_ms, serial`,
      },
    ],
    result: ({ effects }) => effectsOf(effects),
  },
  listEffects: {
    parameters: { id: 'text', game: 'text', account: 'text', skip: 'number', limit: 'number' },
    isDurable: false,
    steps: [
      {
        as: 'effects',
        sql: `SELECT ${EFFECT}, state, attempts, crashes, error, :now - added_ms AS "ageMs", added_ms, serial,
                CASE WHEN state = 'parked' THEN parked_because END AS "parkedBecause",
                CASE WHEN state = 'parked' THEN outcome END AS outcome FROM ${OUTBOX}
              WHERE state IN ('waiting', 'running', 'parked', 'answered') AND id = COALESCE(:id, id) AND game = COALESCE(:game, game)
              AND (:account IS NULL OR account = :account) ORDER BY added_ms, serial, id LIMIT :limit OFFSET :skip`,
      },
    ],
    result: ({ effects }) => effectsOf<OutboxEntry>(effects),
  },
  countEffects: {
    parameters: {},
    isDurable: false,
    steps: [
      {
        as: 'games',
        sql: `SELECT game, COUNT(*) AS pending, SUM(CASE WHEN state = 'parked' THEN 1 ELSE 0 END) AS parked,
              :now - MIN(added_ms) AS "oldestAgeMs" FROM ${OUTBOX} WHERE ${IS_PENDING} GROUP BY game ORDER BY game`,
      },
    ],
    result: ({ games }) => typed(games),
  },
  retryEffects: {
    parameters: { ids: 'list', all: 'number' },
    isDurable: true,
    derive: ({ ids }) => ({ ids: ids ?? [], all: ids === undefined ? 1 : 0 }),
    steps: [
      {
        as: 'effects',
        sql: `UPDATE ${OUTBOX} AS own SET state = CASE WHEN outcome IS NULL THEN 'waiting' ELSE 'answered' END, due_ms = :now, crashes = 0
              WHERE state IN ('waiting', 'parked')
                AND (id IN ${listed(':ids')} OR (:all = 1 AND ${IS_RETRIED_WITH_ALL})) RETURNING id`,
      },
    ],
    result: ({ effects }) => idsOf(effects),
  },
  dropEffects: {
    parameters: { ids: 'list', answer: 'text' },
    isDurable: true,
    steps: [
      {
        as: 'answered',
        sql: `UPDATE ${OUTBOX} AS own SET state = 'answered', outcome = :answer WHERE id IN ${listed(':ids')}
              AND :answer IS NOT NULL AND COALESCE(owner, '') <> '' AND ${IS_UNANSWERED} RETURNING id`,
      },
      {
        as: 'dropped',
        sql: `UPDATE ${OUTBOX} SET ${FINISH} WHERE id IN ${listed(':ids')} AND ${isAny(IS_PENDING)} RETURNING id`,
      },
    ],
    result: ({ answered, dropped }) => [...idsOf(answered), ...idsOf(dropped)],
  },
}
