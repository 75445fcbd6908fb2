/** The tables, in SQL that both databases run. Times are ms since 1970, by the database's clock. */
import { MOVE_DELIVERIES } from './delivery-migration.ts'
import { CREATE_WAKES } from './wake-sql.ts'

/** Every format has this table. Its row `format` says how many migrations have run. */
export const CREATE_META = `CREATE TABLE IF NOT EXISTS tickmesh_meta (name text PRIMARY KEY, value text NOT NULL);
  INSERT INTO tickmesh_meta VALUES ('format', '0') ON CONFLICT DO NOTHING`
export const READ_FORMAT = `SELECT CAST(value AS integer) AS format FROM tickmesh_meta WHERE name = 'format'`

/** Never change a migration that was released. Add a new migration. */
export const MIGRATIONS: readonly string[] = [
  `CREATE TABLE tickmesh_runs (id text COLLATE "C" PRIMARY KEY, save text NOT NULL, seen_ms double precision NOT NULL);

  CREATE TABLE tickmesh_saved (
    key text COLLATE "C" PRIMARY KEY,
    account text COLLATE "C",
    run text COLLATE "C" REFERENCES tickmesh_runs ON DELETE SET NULL,
    wanted integer NOT NULL DEFAULT 0,
    hold bigint NOT NULL DEFAULT 0,
    version integer NOT NULL DEFAULT 0,
    data text
  );
  CREATE INDEX tickmesh_saved_account ON tickmesh_saved (account);
  CREATE INDEX tickmesh_saved_run ON tickmesh_saved (run, wanted) WHERE run IS NOT NULL;

  CREATE TABLE tickmesh_scores (
    board text COLLATE "C" NOT NULL,
    account text COLLATE "C" NOT NULL,
    name text NOT NULL,
    score double precision NOT NULL,
    mu double precision,
    sigma double precision,
    PRIMARY KEY (account, board)
  );
  CREATE INDEX tickmesh_scores_top ON tickmesh_scores (board, score DESC, account);

  CREATE TABLE tickmesh_results (id text PRIMARY KEY, places text NOT NULL, at_ms double precision NOT NULL);
  CREATE INDEX tickmesh_results_age ON tickmesh_results (at_ms);

  CREATE TABLE tickmesh_logins (
    issuer text NOT NULL,
    subject text NOT NULL,
    account text NOT NULL UNIQUE,
    PRIMARY KEY (issuer, subject)
  );

  CREATE TABLE tickmesh_bans (subject text PRIMARY KEY, until_ms double precision, reason text NOT NULL);

  INSERT INTO tickmesh_meta VALUES ('ban_revision', '0'), ('deleted_hold', '0')`,
  MOVE_DELIVERIES,
  CREATE_WAKES,
].map((sql, at) => `${sql}; UPDATE tickmesh_meta SET value = '${at + 1}' WHERE name = 'format'`)

export const READ_ADDITIONS = `SELECT COALESCE(MAX(CAST(value AS integer)), 0) AS additions FROM tickmesh_meta WHERE name = 'additions'`

/**
 * Changes that leave the format as it is. In PostgreSQL, they wait for the end of a backup. Expect rows that lack what was
 * added, and never change an addition that was released.
 */
export const ADDITIONS: readonly string[] = [
  // `source` is the key of the character that gave a score.
  `ALTER TABLE tickmesh_scores ADD COLUMN reached_ms double precision NOT NULL DEFAULT 0;
  ALTER TABLE tickmesh_scores ADD COLUMN source text COLLATE "C";
  CREATE INDEX tickmesh_scores_first ON tickmesh_scores (board, score DESC, reached_ms, account);

  CREATE TABLE tickmesh_earlier (
    key text COLLATE "C" NOT NULL REFERENCES tickmesh_saved ON DELETE CASCADE,
    serial integer NOT NULL,
    cause text NOT NULL,
    hold bigint NOT NULL,
    at_ms double precision NOT NULL,
    version integer NOT NULL,
    scores text,
    data text NOT NULL,
    PRIMARY KEY (key, serial)
  );
  CREATE INDEX tickmesh_earlier_age ON tickmesh_earlier (at_ms);

  CREATE TABLE tickmesh_decisions (
    kind text NOT NULL,
    hash text NOT NULL,
    at_ms double precision NOT NULL,
    PRIMARY KEY (kind, hash)
  )`,
  // Names stand in the rows of characters and scores, so they are erased with them. `place` is a run's id, a space, and its room.
  // A score and its `base` add up to the character's value.
  `ALTER TABLE tickmesh_saved ADD COLUMN player_name text;
  ALTER TABLE tickmesh_saved ADD COLUMN place text;
  CREATE INDEX tickmesh_saved_name ON tickmesh_saved (lower(player_name COLLATE "C")) WHERE player_name IS NOT NULL;

  ALTER TABLE tickmesh_scores ADD COLUMN is_removed integer NOT NULL DEFAULT 0;
  ALTER TABLE tickmesh_scores ADD COLUMN base double precision NOT NULL DEFAULT 0;
  CREATE INDEX tickmesh_scores_name ON tickmesh_scores (lower(name COLLATE "C"));
  CREATE INDEX tickmesh_scores_removed ON tickmesh_scores (is_removed) WHERE is_removed = 1;

  CREATE TABLE tickmesh_seasons (
    board text COLLATE "C" PRIMARY KEY,
    season integer NOT NULL DEFAULT 1,
    counts_gain integer NOT NULL DEFAULT 0,
    moved_to text COLLATE "C",
    step_to text COLLATE "C"
  );

  CREATE TABLE tickmesh_record (
    id text COLLATE "C" PRIMARY KEY,
    at_ms double precision NOT NULL,
    operator text NOT NULL,
    action text NOT NULL,
    account text COLLATE "C",
    detail text NOT NULL
  );
  CREATE INDEX tickmesh_record_age ON tickmesh_record (at_ms, id);
  CREATE INDEX tickmesh_record_account ON tickmesh_record (account);

  ALTER TABLE tickmesh_saved ADD COLUMN edit_ms double precision;
  ALTER TABLE tickmesh_earlier ADD COLUMN edit text;
  CREATE INDEX tickmesh_earlier_conversions ON tickmesh_earlier (key, serial) WHERE cause NOT IN ('save', 'edit')`,
].map(
  (sql, at) => `${sql};
  INSERT INTO tickmesh_meta VALUES ('additions', '${at + 1}') ON CONFLICT (name) DO UPDATE SET value = excluded.value`,
)

/** Throws unless this release can use the format. */
export function checkFormat(format: number): void {
  if (format <= MIGRATIONS.length) return
  throw new Error(
    `Its tables have format ${format}, but this Tickmesh knows only up to ${MIGRATIONS.length}. Use the newer Tickmesh, or restore a backup.`,
  )
}
