/**
 * Some hosts put a web API in front of PostgreSQL, and give its public roles all rights on each new table and procedure.
 * This statement takes those rights away, for what the user owns. Where no such role exists, it changes nothing.
 */

/** Supabase has the first two. Neon and PostgREST's manual use the others. */
const API_ROLES = `SELECT oid FROM pg_roles WHERE rolname IN ('anon', 'authenticated', 'anonymous', 'web_anon')`
const OWN_TABLES = `SELECT oid::regclass AS name, relowner AS owner, relrowsecurity AS is_secured, relacl AS rights FROM pg_class
  WHERE starts_with(relname, prefix) AND relkind = 'r' AND pg_table_is_visible(oid) AND pg_has_role(relowner, 'USAGE')`
/** Without a list of rights, everybody may call a procedure. */
const OWN_PROCEDURES = `SELECT oid::regprocedure AS name, COALESCE(proacl, acldefault('f', proowner)) AS rights FROM pg_proc
  WHERE starts_with(proname, prefix) AND (prokind = 'p' OR prorettype = 'trigger'::regtype) AND pg_function_is_visible(oid) AND pg_has_role(proowner, 'USAGE')`
/** The role 0 is PUBLIC. */
const IS_OPEN = `EXISTS (SELECT FROM aclexplode(rights) WHERE grantee = 0 OR grantee IN (${API_ROLES}))`
const WRITERS = `SELECT string_agg(grantee::regrole::text, ', ') FROM pg_class, aclexplode(relacl)
  WHERE oid = to_regclass('tickmesh_saved') AND privilege_type = 'UPDATE' AND grantee <> 0 AND grantee NOT IN (${API_ROLES})`
const HAS_OTHER_USER = `EXISTS (SELECT FROM aclexplode(rights) JOIN pg_roles ON oid = grantee
  WHERE NOT rolbypassrls AND NOT pg_has_role(grantee, owner, 'USAGE'))`

/**
 * Row security keeps a table closed even after a careless GRANT. It would also lock out a second user to whom the operator
 * has granted the table, so such a table gets none, and that user keeps the procedures.
 */
export const closeToPublic = (prefix: string) => `DO $close$ DECLARE
    prefix text = '${prefix}';
    api text = (SELECT string_agg(oid::regrole::text, ', ') FROM (${API_ROLES}) AS roles);
    one record;
    until timestamptz = clock_timestamp() + interval '0.5 s';
  BEGIN
    IF api IS NULL THEN RETURN; END IF;
    FOR one IN SELECT name FROM (${OWN_TABLES}) AS own WHERE ${IS_OPEN} LOOP
      -- Without this lock, the second of two servers would get an error. It stops no read or write.
      EXECUTE format('LOCK TABLE %s IN SHARE UPDATE EXCLUSIVE MODE', one.name);
      EXECUTE format('REVOKE ALL ON %s FROM PUBLIC, %s CASCADE', one.name, api);
    END LOOP;
    FOR one IN SELECT name FROM (${OWN_PROCEDURES}) AS own WHERE ${IS_OPEN} LOOP
      EXECUTE format('REVOKE ALL ON ROUTINE %s FROM PUBLIC, %s CASCADE', one.name, api);
      EXECUTE format('GRANT EXECUTE ON ROUTINE %s TO %s', one.name, COALESCE((${WRITERS}), 'CURRENT_USER'));
    END LOOP;
    FOR one IN SELECT name FROM (${OWN_TABLES}) AS own WHERE NOT is_secured AND NOT ${HAS_OTHER_USER} LOOP
      -- Behind a backup, this lock would stop all saves. The rights are revoked already, so a later start can do this.
      FOR attempt IN 1 .. 10 LOOP
        BEGIN
          EXECUTE format('LOCK TABLE %s NOWAIT; ALTER TABLE %1$s ENABLE ROW LEVEL SECURITY', one.name);
          EXIT;
        EXCEPTION WHEN lock_not_available THEN IF clock_timestamp() < until THEN PERFORM pg_sleep(0.02); END IF;
        END;
      END LOOP;
    END LOOP;
  END $close$`
