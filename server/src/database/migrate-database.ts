/** Migrates PostgreSQL's tables as their owner, for servers whose user may not. */
import { unusable } from './open-store.ts'
import { SET_UP_MS } from './postgres-set-up.ts'
import { connectionsTo, migrate, run } from './postgres-store.ts'

const IS_OURS = "~ '^tickmesh2?_'"

/**
 * The set-up turns row security on where a host has public roles, and revokes their rights, too. It would hide all rows
 * from the server's user, so it goes. An operator's own policies are not ours to switch off.
 */
const GRANT_TO_USER = `DO $grant$ DECLARE grantee text = current_setting('tickmesh.grantee'); one record; BEGIN
    FOR one IN SELECT oid::regclass AS name, relrowsecurity AS is_secured FROM pg_class
      WHERE relname ${IS_OURS} AND relkind = 'r' AND pg_table_is_visible(oid) LOOP
      IF NOT pg_has_role((SELECT relowner FROM pg_class WHERE oid = one.name), 'USAGE') THEN
        RAISE insufficient_privilege USING MESSAGE = 'must be owner of table ' || one.name;
      END IF;
      EXECUTE format('GRANT SELECT, INSERT, UPDATE, DELETE ON %s TO %I', one.name, grantee);
      CONTINUE WHEN NOT one.is_secured;
      IF EXISTS (SELECT FROM pg_policy WHERE polrelid = one.name) THEN
        RAISE EXCEPTION 'the table % has row-level security policies, which would hide rows from the server. Drop them', one.name;
      END IF;
      EXECUTE format('ALTER TABLE %s DISABLE ROW LEVEL SECURITY', one.name);
    END LOOP;
    FOR one IN SELECT oid::regprocedure AS name FROM pg_proc
      WHERE proname ${IS_OURS} AND pg_function_is_visible(oid) AND pg_has_role(proowner, 'USAGE') LOOP
      EXECUTE format('GRANT EXECUTE ON ROUTINE %s TO %I', one.name, grantee);
    END LOOP;
    IF NOT has_schema_privilege(grantee, current_schema(), 'USAGE') THEN
      EXECUTE format('GRANT USAGE ON SCHEMA %I TO %I', current_schema(), grantee);
    END IF;
  END $grant$`

/** `user` then gets all that a server needs. Throws BAD_STATE. */
export async function migrateDatabase(url: string, user: string | undefined): Promise<void> {
  const postgres = await connectionsTo(url).catch((error: unknown) => Promise.reject(unusable(url, error)))
  try {
    await migrate(postgres)
    if (user === undefined) return
    const name = `SET LOCAL tickmesh.grantee = ${postgres.pg.escapeLiteral(user)}`
    // Behind a backup, the wait for a lock would stop all saves.
    await run(postgres, ['SET LOCAL lock_timeout = 500', name, GRANT_TO_USER], SET_UP_MS)
  } catch (error) {
    throw unusable(url, error)
  } finally {
    postgres.connections.close()
  }
}
