/** The SQL of the wake times of worlds. See store/wake-api.ts. */
import { isWorldKey, splitKey } from '../store/row-key.ts'
import { type RowChange, SILENT_MS } from '../store/store-api.ts'
import { type ClaimedWakes, MAX_WAKE_DOUBLINGS, WAKE_RETRY_MS, type WakeOperations } from '../store/wake-api.ts'
import { type Statements, type Transactions, typed } from './transaction.ts'

/**
 * The migration to format 3. `tick_ms` is when the saved tick has run. The table exists already in a backup that this
 * release has made of an older PostgreSQL.
 */
export const CREATE_WAKES = `CREATE TABLE IF NOT EXISTS tickmesh_wakes (
    key text COLLATE "C" PRIMARY KEY REFERENCES tickmesh_saved ON DELETE CASCADE,
    game text COLLATE "C" NOT NULL,
    region text COLLATE "C" NOT NULL,
    tick_ms double precision NOT NULL,
    due_ms double precision NOT NULL,
    attempts integer NOT NULL DEFAULT 0
  );
  CREATE INDEX IF NOT EXISTS tickmesh_wakes_due ON tickmesh_wakes (game, region, due_ms)`

export const READ_SLEPT = 'SELECT GREATEST(0, :now - tick_ms) AS "sleptMs" FROM tickmesh_wakes WHERE key = :key'

/** A world that is saved with overdue work has not got on, so its claim stays. */
const HAS_GOT_ON = '(:wakeInMs > 0 OR wakes.attempts = 0)'

/** These steps need `PIECES_OF_SAVE`, whose `worlds` says that the save writes a world. */
export const WAKE_OF_SAVE = {
  parameters: { game: 'text', wakeRegion: 'text', wakeAgeMs: 'number', wakeInMs: 'number', hasNoWake: 'number' },
  derive(rows: readonly RowChange[]): object {
    const { key = '', content } = rows.find(({ key }) => isWorldKey(key)) ?? {}
    const wake = content?.wake
    if (!wake) return { hasNoWake: wake === null ? 1 : 0 }
    return { game: splitKey(key).name, wakeRegion: wake.region, wakeAgeMs: wake.ageMs, wakeInMs: wake.inMs }
  },
  steps: [
    {
      as: 'stopped',
      needs: 'worlds',
      sql: 'DELETE FROM tickmesh_wakes WHERE key = :world AND :hasNoWake = 1 RETURNING key',
    },
    {
      as: 'planned',
      needs: 'worlds',
      sql: `INSERT INTO tickmesh_wakes AS wakes (key, game, region, tick_ms, due_ms)
            SELECT :world, :game, COALESCE(:wakeRegion, (SELECT value FROM tickmesh_meta WHERE name = 'home of ' || :world), ''),
              :now - :wakeAgeMs, :now - :wakeAgeMs + :wakeInMs WHERE :wakeInMs IS NOT NULL
            ON CONFLICT (key) DO UPDATE SET region = excluded.region, tick_ms = excluded.tick_ms,
              due_ms = CASE WHEN ${HAS_GOT_ON} THEN excluded.due_ms ELSE wakes.due_ms END,
              attempts = CASE WHEN ${HAS_GOT_ON} THEN 0 ELSE wakes.attempts END
            RETURNING key`,
    },
  ],
} as const satisfies Pick<Statements, 'parameters' | 'steps'> & { derive(rows: readonly RowChange[]): object }

const QUEUE = 'FROM tickmesh_wakes AS queued WHERE game = :game AND region = :region'
const IS_AWAKE = `EXISTS (SELECT 1 FROM tickmesh_runs WHERE id = (SELECT run FROM tickmesh_saved WHERE key = queued.key)
  AND abs(:now - seen_ms) < ${SILENT_MS})`
const DOUBLINGS = `CAST(CASE WHEN attempts < ${MAX_WAKE_DOUBLINGS} THEN attempts ELSE ${MAX_WAKE_DOUBLINGS} END AS integer)`

export const WAKE_SQL: Transactions<keyof WakeOperations> = {
  claimWakes: {
    parameters: { game: 'text', region: 'text', limit: 'number' },
    // A claim that is lost only lets a second server ask for the same room.
    isDurable: false,
    steps: [
      {
        as: 'worlds',
        sql: `UPDATE tickmesh_wakes SET attempts = attempts + 1, due_ms = :now + ${WAKE_RETRY_MS} * (1 << ${DOUBLINGS})
              WHERE key IN (SELECT key ${QUEUE} AND due_ms <= :now AND NOT ${IS_AWAKE}
                            ORDER BY due_ms LIMIT CAST(:limit AS integer) FOR UPDATE SKIP LOCKED)
              RETURNING key, attempts`,
      },
      { as: 'next', sql: `SELECT due_ms - :now AS ms ${QUEUE} ORDER BY due_ms LIMIT 1` },
    ],
    result: ({ worlds, next }) => ({
      worlds: typed<ClaimedWakes['worlds'][number]>(worlds),
      nextInMs: typed<{ ms: number }>(next)[0]?.ms ?? null,
    }),
  },
  moveWake: {
    parameters: { key: 'text', region: 'text' },
    isDurable: false,
    steps: ['UPDATE tickmesh_wakes SET region = :region WHERE key = :key'],
    result: () => null,
  },
}
