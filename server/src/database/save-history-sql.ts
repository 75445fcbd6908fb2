/** The SQL that reads the earlier states of rows, and bounds them. A save writes them. */
import {
  type Content,
  EARLIER_EDITS,
  EARLIER_STATES,
  type HistoryOperations,
  KEPT_SAVES,
  type Score,
  type Written,
} from '../store/store-api.ts'
import { type Transactions, typed } from './transaction.ts'

/** The index `tickmesh_earlier_conversions` has the same condition. */
const IS_CONVERSION = `cause NOT IN ('save', 'edit')`

/** Deletes the states that history-retention.ts would not keep, of the rows that the query `keys` names. */
export function dropStatesOf(keys: string): string {
  const newest = (which: string, count: number) =>
    `${which} AND ROW_NUMBER() OVER (PARTITION BY key, ${which} ORDER BY serial DESC) <= ${count}`
  const firstIn = (ms: number) =>
    `cause = 'save' AND serial = MIN(serial) OVER (PARTITION BY key, cause, CAST(at_ms AS bigint) / ${ms})`
  const firsts = KEPT_SAVES.map(({ ms }, at) => `${firstIn(ms)} AS first${at}`)
  const reasons = KEPT_SAVES.map(({ count }, at) => newest(`first${at}`, count))
  return `DELETE FROM tickmesh_earlier WHERE (key, serial) IN (SELECT key, serial FROM (
    SELECT key, serial, ${[newest(IS_CONVERSION, EARLIER_STATES), newest('edit IS NOT NULL', EARLIER_EDITS), ...reasons].join(' OR ')} AS stays
    FROM (SELECT key, serial, cause, edit, ${firsts.join(', ')} FROM tickmesh_earlier WHERE key IN (${keys})) AS states
  ) AS judged WHERE NOT stays) RETURNING key`
}

export const EARLIER_SQL: Transactions<keyof HistoryOperations> = {
  history: {
    parameters: { key: 'text' },
    isDurable: false,
    steps: [
      { as: 'rows', sql: 'SELECT version, data, run FROM tickmesh_saved WHERE key = :key' },
      {
        as: 'states',
        sql: `SELECT serial, cause, at_ms AS "atMs", version, data, COALESCE(edit, '') AS edit
              FROM tickmesh_earlier WHERE key = :key ORDER BY serial`,
      },
    ],
    result({ rows, states }) {
      const [{ version = 0, data = null, run = null } = {}] = typed<Written & { run: string | null }>(rows)
      const isHeld = run !== null
      return data === null && !isHeld ? null : { now: { version, data }, isHeld, states: typed(states) }
    },
  },
  earlierStates: {
    parameters: { from: 'text', limit: 'number' },
    isDurable: false,
    steps: [
      {
        as: 'states',
        sql: `SELECT key, serial, cause, at_ms AS "atMs", version FROM tickmesh_earlier WHERE key IN (
                SELECT DISTINCT key FROM tickmesh_earlier WHERE key >= :from AND ${IS_CONVERSION}
                ORDER BY key LIMIT CAST(:limit AS integer))
              AND ${IS_CONVERSION} ORDER BY key, serial`,
      },
    ],
    result: ({ states }) => typed(states),
  },
  earlierContent: {
    parameters: { key: 'text', serial: 'number' },
    isDurable: false,
    steps: [
      { as: 'states', sql: 'SELECT version, data, scores FROM tickmesh_earlier WHERE key = :key AND serial = :serial' },
    ],
    result({ states }) {
      const [state] = typed<Content & { scores: string | null }>(states)
      if (state === undefined) return null
      const scores: Score[] = JSON.parse(state.scores ?? '[]')
      return { version: state.version, data: state.data, scores }
    },
  },
}
