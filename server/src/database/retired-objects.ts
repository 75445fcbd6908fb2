/** Drops the triggers and the index that earlier releases have created. They only slow writes down, so a database works with them, too. */
import { OUTBOX } from './outbox-table.ts'

const TRIGGERS = [
  { name: 'tickmesh_edit_kept', table: 'tickmesh_earlier' },
  { name: 'tickmesh_edit_added', table: OUTBOX },
  { name: 'tickmesh_edit_applied', table: OUTBOX },
]
const INDEX = 'tickmesh_scores_top'

export const DROP_RETIRED_IN_SQLITE = [
  ...TRIGGERS.map(({ name }) => `DROP TRIGGER IF EXISTS ${name}`),
  `DROP INDEX IF EXISTS ${INDEX}`,
].join('; ')

/** Only the table's owner may drop, and must not wait behind a backup for the lock. What is left waits for a later start. */
export function dropRetiredInPostgres(stopSaves: string): string {
  const drop = (table: string, find: string, sql: string) =>
    `IF EXISTS (${find}) AND pg_has_role((SELECT relowner FROM pg_class WHERE oid = '${table}'::regclass), 'USAGE') THEN
      BEGIN ${stopSaves}; LOCK TABLE ${table} NOWAIT; ${sql};
      EXCEPTION WHEN lock_not_available THEN NULL;
      END;
    END IF;`
  // Another user may have created the trigger's function.
  const triggers = TRIGGERS.map(({ name, table }) =>
    drop(
      table,
      `SELECT FROM pg_trigger WHERE tgrelid = '${table}'::regclass AND tgname = '${name}'`,
      `DROP TRIGGER ${name} ON ${table}; BEGIN DROP FUNCTION ${name}; EXCEPTION WHEN insufficient_privilege THEN NULL; END`,
    ),
  )
  const index = drop('tickmesh_scores', `SELECT WHERE to_regclass('${INDEX}') IS NOT NULL`, `DROP INDEX ${INDEX}`)
  return [...triggers, index].join('\n')
}
