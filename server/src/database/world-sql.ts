/** The SQL for worlds of persistent rooms that sleep. Rooms load and save them like any other row. */
import type { WorldOperations } from '../store/store-api.ts'
import { evictSilent, HOME, SILENCE } from './save-session-sql.ts'
import type { Transactions } from './transaction.ts'

const OWN_ROW = 'FROM tickmesh_saved WHERE key = :key'

export const WORLD_SQL: Transactions<keyof WorldOperations> = {
  hasWorld: {
    parameters: { key: 'text' },
    isDurable: false,
    steps: [{ as: 'worlds', sql: `SELECT key ${OWN_ROW} AND data IS NOT NULL` }],
    result: ({ worlds }) => worlds?.length === 1,
  },
  deleteWorld: {
    parameters: { key: 'text', ...SILENCE },
    isDurable: true,
    steps: [
      ...evictSilent(`id IN (SELECT run ${OWN_ROW})`),
      { as: 'worlds', sql: `SELECT run ${OWN_ROW} FOR UPDATE` },
      // The row stays, so that its hold never repeats.
      'UPDATE tickmesh_saved SET version = 0, data = NULL WHERE key = :key AND run IS NULL',
      `DELETE FROM tickmesh_earlier WHERE key IN (SELECT key ${OWN_ROW} AND run IS NULL)`,
      `DELETE FROM tickmesh_meta WHERE name = ${HOME} AND EXISTS (SELECT 1 ${OWN_ROW} AND run IS NULL)`,
    ],
    result: ({ worlds = [] }) => (worlds.every(({ run }) => run === null) ? 'deleted' : 'busy'),
  },
}
