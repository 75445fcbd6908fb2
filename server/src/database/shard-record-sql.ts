/** The SQL of store/shard-record.ts. It uses two rows of `tickmesh_meta`. */
import type { ShardRecordAnswer, ShardRecordOperations } from '../store/store-api.ts'
import { type Transactions, typed } from './transaction.ts'

const RECORD = `'record of shards'`
const UNTIL = `'time of absent shards'`

/** Whether an absent shard may have the journal of this save session. */
export const IS_AWAITED = `COALESCE(seen_ms <= (SELECT CAST(NULLIF(value, '') AS double precision) FROM tickmesh_meta WHERE name = ${UNTIL}), false)`

export const SHARD_RECORD_SQL: Transactions<keyof ShardRecordOperations> = {
  swapShards: {
    parameters: { before: 'text', record: 'text', until: 'text' },
    derive: ({ untilMs }) => ({ until: untilMs === 0 ? '' : String(untilMs) }),
    isDurable: true,
    steps: [
      `INSERT INTO tickmesh_meta SELECT ${RECORD}, '' WHERE :before IS NOT NULL ON CONFLICT DO NOTHING`,
      {
        as: 'swapped',
        sql: `UPDATE tickmesh_meta SET value = :record WHERE name = ${RECORD} AND value = :before RETURNING name`,
      },
      {
        as: 'times',
        needs: 'swapped',
        sql: `INSERT INTO tickmesh_meta VALUES (${UNTIL}, :until) ON CONFLICT (name) DO UPDATE SET value = excluded.value RETURNING name`,
      },
      {
        as: 'rows',
        sql: `SELECT COALESCE((SELECT value FROM tickmesh_meta WHERE name = ${RECORD}), '') AS record,
                GREATEST(:now, COALESCE(MAX(seen_ms), 0)) AS "newestMs", MIN(seen_ms) AS "oldestMs"
              FROM tickmesh_runs WHERE id IN (SELECT run FROM tickmesh_saved WHERE run IS NOT NULL)`,
      },
    ],
    result: ({ rows }) => typed<ShardRecordAnswer>(rows)[0] ?? { record: '', newestMs: 0, oldestMs: null },
  },
}
