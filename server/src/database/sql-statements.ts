import { EARLIER_DAYS, type Operation } from '../store/store-api.ts'
import { ACCOUNT_SQL } from './account-sql.ts'
import { OPERATOR_SQL } from './admin-sql.ts'
import { DELIVERY_SQL, FORGET_OLD_DELIVERIES } from './delivery-sql.ts'
import { HANDOVER_SQL } from './deploy-handover-sql.ts'
import { FORGET_PASSERS_BY, GUEST_SQL } from './guest-sql.ts'
import { BOARD_SQL } from './leaderboard-sql.ts'
import { FORGET_FINISHED_EFFECTS, OUTBOX_SQL } from './outbox-sql.ts'
import { FORGET_OLD_BLAME } from './row-blame-sql.ts'
import { EARLIER_SQL } from './save-history-sql.ts'
import { RUN_SQL } from './save-session-sql.ts'
import { SHARD_RECORD_SQL } from './shard-record-sql.ts'
import type { Statements, Transactions } from './transaction.ts'
import { WAKE_SQL } from './wake-sql.ts'
import { WORLD_SQL } from './world-sql.ts'

export const TRANSACTIONS: Transactions<Operation> = {
  ...RUN_SQL,
  ...WORLD_SQL,
  ...WAKE_SQL,
  ...HANDOVER_SQL,
  ...SHARD_RECORD_SQL,
  ...ACCOUNT_SQL,
  ...GUEST_SQL,
  ...BOARD_SQL,
  ...EARLIER_SQL,
  ...OPERATOR_SQL,
  ...OUTBOX_SQL,
  ...DELIVERY_SQL,
}

const DAY_MS = 86_400_000
/** Idle and stored rooms need their save sessions, but do not renew them. So this many of the newest save sessions stay, whatever their age. */
export const KEPT_RUNS = 10_000

/** Deletes the empty save sessions that crashes leave behind, results that no server can repeat any more, and old states. */
export const SWEEP: Statements = {
  parameters: {},
  isDurable: false,
  steps: [
    `DELETE FROM tickmesh_runs AS runs
     WHERE seen_ms < :now - ${DAY_MS} AND NOT EXISTS (SELECT 1 FROM tickmesh_saved WHERE run = runs.id)
     AND seen_ms < (SELECT seen_ms FROM tickmesh_runs ORDER BY seen_ms DESC LIMIT 1 OFFSET ${KEPT_RUNS - 1})`,
    `DELETE FROM tickmesh_results
     WHERE id IN (SELECT id FROM tickmesh_results WHERE at_ms < :now - ${30 * DAY_MS} LIMIT 5000)`,
    `DELETE FROM tickmesh_earlier
     WHERE (key, serial) IN (SELECT key, serial FROM tickmesh_earlier WHERE at_ms < :now - ${EARLIER_DAYS * DAY_MS} LIMIT 1000)`,
    FORGET_PASSERS_BY,
    FORGET_FINISHED_EFFECTS,
    ...FORGET_OLD_DELIVERIES,
    FORGET_OLD_BLAME,
  ],
}
