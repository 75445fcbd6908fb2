/**
 * Triggers that make an edit count once between 0.8.0 and today's release. 0.8.0 knows an edit's id only from the character's
 * history, and today's release from the outbox. Whichever release writes one of them, the same transaction updates the other.
 * They are no counted addition, because a backup of PostgreSQL has the count without them.
 */
import { ANY_GAME, APPLIED, EDIT } from '../store/delivery-api.ts'
import { POSTGRES_NOW, SQLITE_NOW } from './guest-triggers.ts'
import { OUTBOX } from './outbox-table.ts'

const HISTORY = 'tickmesh_earlier'

/** SQL for the JSON in a string. */
type Parse = (text: string) => string

const isEdit = (row: string) => `${row}.game = '${ANY_GAME}' AND ${row}.name = '${EDIT}' AND ${row}.id LIKE 'edit:[%'`
const isApplied = (row: string) => `substr(COALESCE(${row}.outcome, ''), 1, ${APPLIED.length}) = '${APPLIED}'`
/** The reverse of `editRowId`. NULL for a row that is no edit. */
const editIdOf = (row: string, parse: Parse) =>
  `CASE WHEN ${isEdit(row)} THEN ${parse(`substr(${row}.id, 6)`)} ->> 1 END`
const isInHistory = (row: string, parse: Parse) =>
  `EXISTS (SELECT 1 FROM ${HISTORY} AS kept WHERE kept.key = ${row}.owner AND kept.edit = ${editIdOf(row, parse)})`

/** Includes an edit that is parked as refused, because an operator could retry it. */
const finishEdits = (which: string, parse: Parse, now: string) =>
  `UPDATE ${OUTBOX} SET state = 'finished', outcome = '${APPLIED}}', error = NULL, due_ms = ${now}
   WHERE ${which} AND COALESCE(state, '') IN ('answered', 'parked') AND NOT ${isApplied(OUTBOX)} AND ${isInHistory(OUTBOX, parse)}`

/** A save keeps only the id of its last edit. A shard of 0.8.0 that has taken the room over keeps none. */
const addToHistory = (parse: Parse, now: string) =>
  `INSERT INTO ${HISTORY} (key, serial, cause, hold, at_ms, version, data, edit)
   SELECT saved.key, COALESCE((SELECT MAX(serial) FROM ${HISTORY} WHERE key = saved.key), 0) + 1, 'edit', saved.hold, ${now},
     saved.version, saved.data, ${editIdOf('NEW', parse)}
   FROM tickmesh_saved AS saved WHERE saved.key = NEW.owner AND saved.data IS NOT NULL AND NOT ${isInHistory('NEW', parse)}`

function triggers(parse: Parse, now: string) {
  return [
    {
      name: 'tickmesh_edit_kept',
      event: 'INSERT',
      table: HISTORY,
      when: 'NEW.edit IS NOT NULL',
      owner: 'NEW.key',
      sql: finishEdits('owner = NEW.key', parse, now),
    },
    // 0.8.0 may save the edit after a request has read the history, and before that request adds its row.
    {
      name: 'tickmesh_edit_added',
      event: 'INSERT',
      table: OUTBOX,
      when: isEdit('NEW'),
      owner: 'NEW.owner',
      sql: finishEdits('id = NEW.id', parse, now),
    },
    {
      name: 'tickmesh_edit_applied',
      event: 'UPDATE OF outcome',
      table: OUTBOX,
      when: `${isEdit('NEW')} AND ${isApplied('NEW')} AND NOT ${isApplied('OLD')}`,
      owner: 'NEW.owner',
      sql: addToHistory(parse, now),
      isInPlayersSave: true,
    },
  ]
}

export const SQLITE_EDIT_TRIGGERS = triggers((text) => text, SQLITE_NOW)
  .map(
    ({ name, event, table, when, sql }) =>
      `CREATE TRIGGER IF NOT EXISTS ${name} AFTER ${event} ON ${table} WHEN ${when} BEGIN ${sql}; END`,
  )
  .join(';\n')

const mayUse = (table: string, rights: readonly string[]) =>
  rights.map((right) => `has_table_privilege(to_regclass('${table}'), '${right}')`).join(' AND ')
const MAY_WRITE = `${mayUse(HISTORY, ['SELECT', 'INSERT'])} AND ${mayUse(OUTBOX, ['SELECT', 'UPDATE'])}`
const REFUSE = `RAISE insufficient_privilege USING MESSAGE = format(
  'an edit could count twice without: GRANT ALL ON ${HISTORY}, ${OUTBOX} TO %I', current_user)`

const POSTGRES_TRIGGERS = triggers((text) => `CAST(${text} AS jsonb)`, POSTGRES_NOW)
const exists = ({ table, name }: { readonly table: string; readonly name: string }) =>
  `EXISTS (SELECT 1 FROM pg_trigger WHERE tgrelid = to_regclass('${table}') AND tgname = '${name}')`
/** False until a user with the right `TRIGGER` has run the set-up. */
export const HAS_EDIT_TRIGGERS = POSTGRES_TRIGGERS.map(exists).join(' AND ')

/**
 * Statements of the set-up. `stopSaves` runs before a trigger is created. Each trigger first locks the character's row, so of
 * two overlapping transactions, the second sees what the first has written. A user with rights on only some tables cannot edit,
 * but must still be able to save.
 */
export function postgresEditTriggers(stopSaves: string): string {
  const statements = POSTGRES_TRIGGERS.map(
    ({ name, event, table, when, owner, sql, isInPlayersSave }) =>
      `IF ${mayUse(table, ['TRIGGER'])} AND NOT ${exists({ table, name })} THEN
        ${stopSaves};
        CREATE OR REPLACE FUNCTION ${name}() RETURNS trigger LANGUAGE plpgsql AS $edit$ BEGIN
          IF (${MAY_WRITE}) IS NOT TRUE THEN ${isInPlayersSave ? 'RETURN NULL' : REFUSE}; END IF;
          PERFORM 1 FROM tickmesh_saved WHERE key = ${owner} FOR NO KEY UPDATE;
          ${sql};
          RETURN NULL;
        END $edit$;
        CREATE TRIGGER ${name} AFTER ${event} ON ${table} FOR EACH ROW WHEN (${when}) EXECUTE FUNCTION ${name}();
      END IF;`,
  )
  return statements.join('\n')
}
