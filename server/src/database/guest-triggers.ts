/**
 * Triggers that record a guest's visit when a room takes or frees its character, and erase the record with the character.
 * They are no counted addition, because a backup of PostgreSQL has the count without them.
 */
import { ALL_SEEN, GUESTS, seeAllGuests, seeGuest } from './guest-sql.ts'

const SQLITE_NOW = `round((julianday('now') - julianday('1970-01-01')) * 86400000)`
const POSTGRES_NOW = '(extract(epoch FROM clock_timestamp()) * 1000)'
/**
 * A stored file may have this time in `ALL_SEEN`. Its trigger `tickmesh_rolled_back` has written it when a release that
 * recorded no visits opened the file.
 */
const UNTIL_REOPENED = `'1e18'`

export const SQLITE_GUEST_TRIGGERS = {
  find: `SELECT 1 FROM sqlite_master WHERE name = 'tickmesh_guest_seen'`,
  create: `CREATE TRIGGER tickmesh_guest_seen AFTER UPDATE OF run ON tickmesh_saved
    BEGIN ${seeGuest('= OLD.account', SQLITE_NOW)}; END;
    CREATE TRIGGER IF NOT EXISTS tickmesh_guest_erased AFTER DELETE ON tickmesh_saved
    BEGIN DELETE FROM ${GUESTS} AND hash = OLD.account; END;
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
    ${seeAllGuests(POSTGRES_NOW)}`,
}
