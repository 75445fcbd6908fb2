/**
 * Makes the database itself record guests' visits, so that this also happens under an earlier release. The triggers are
 * no counted addition, because a backup of PostgreSQL has the count without them.
 */
import { ACCOUNT_SQL } from './account-sql.ts'
import { ALL_SEEN, GUESTS, seeAllGuests, seeGuest } from './guest-sql.ts'
import { procedureOf } from './stored-procedures.ts'

const SQLITE_NOW = `round((julianday('now') - julianday('1970-01-01')) * 86400000)`
const POSTGRES_NOW = '(extract(epoch FROM clock_timestamp()) * 1000)'
const UNTIL_REOPENED = `'1e18'`

/**
 * Under an earlier release, a visit that loads no character only reads, and fires no trigger. But only such a release tries
 * to insert the row `format` again. All guests then count as seen until this release reopens the file.
 */
export const SQLITE_GUEST_TRIGGERS = {
  find: `SELECT 1 FROM sqlite_master WHERE name = 'tickmesh_guest_seen'`,
  create: `CREATE TRIGGER tickmesh_guest_seen AFTER UPDATE OF run ON tickmesh_saved
    BEGIN ${seeGuest('= OLD.account', SQLITE_NOW)}; END;
    CREATE TRIGGER IF NOT EXISTS tickmesh_guest_erased AFTER DELETE ON tickmesh_saved
    BEGIN DELETE FROM ${GUESTS} AND hash = OLD.account; END;
    CREATE TRIGGER IF NOT EXISTS tickmesh_rolled_back BEFORE INSERT ON tickmesh_meta
    WHEN NEW.name = 'format' AND NEW.value = '0' BEGIN ${seeAllGuests(UNTIL_REOPENED)}; END;
    ${seeAllGuests(SQLITE_NOW)}`,
  reopen: `UPDATE tickmesh_meta SET value = ${SQLITE_NOW} WHERE name = ${ALL_SEEN} AND value = ${UNTIL_REOPENED}`,
}

const VISITS = `to_regclass('tickmesh_decisions')`
/** A user with rights only on the first release's tables must still be able to save. */
const MAY_WRITE = [
  ...['SELECT', 'UPDATE', 'DELETE'].map((right) => `has_table_privilege(${VISITS}, '${right}')`),
  `NOT row_security_active(${VISITS})`,
  `current_setting('transaction_read_only') = 'off'`,
].join(' AND ')

/** Earlier releases call `isAdopted` for each returning guest. It keeps its name and its answer, and now records the visit. */
function recordingIsAdopted(): string {
  const { isAdopted } = ACCOUNT_SQL
  const steps = [`IF ${MAY_WRITE} THEN ${seeGuest('= :account', ':now')}; END IF`, ...isAdopted.steps]
  const { name, create } = procedureOf('isAdopted', { ...isAdopted, steps })
  return create.replace(`PROCEDURE ${name}`, `OR REPLACE PROCEDURE ${procedureOf('isAdopted', isAdopted).name}`)
}

export const POSTGRES_GUEST_TRIGGERS = {
  find: `SELECT 1 FROM pg_trigger WHERE tgrelid = to_regclass('tickmesh_saved') AND tgname = 'tickmesh_guest_seen'`,
  create: `CREATE OR REPLACE FUNCTION tickmesh_guest_seen() RETURNS trigger LANGUAGE plpgsql AS $seen$ BEGIN
      IF (${MAY_WRITE}) IS NOT TRUE THEN RETURN NULL; END IF;
      IF TG_OP = 'DELETE' THEN DELETE FROM ${GUESTS} AND hash = OLD.account COLLATE "default";
      ELSE ${seeGuest('= OLD.account COLLATE "default"', POSTGRES_NOW)}; END IF;
      RETURN NULL;
    END $seen$;
    CREATE TRIGGER tickmesh_guest_seen AFTER UPDATE OF run OR DELETE ON tickmesh_saved
    FOR EACH ROW EXECUTE FUNCTION tickmesh_guest_seen();
    ${recordingIsAdopted()};
    ${seeAllGuests(POSTGRES_NOW)}`,
}
