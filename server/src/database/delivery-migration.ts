/**
 * The migration to format 2, which gives deliveries and receipts their tables. In format 1, they are the rows of the outbox
 * with the game `*`.
 *
 * The outbox gets a new name, too. A server of format 1 that still runs can then neither add a delivery that no room would
 * read, nor save one that it has handled, which would count twice.
 */
import { createOutbox, OUTBOX } from './outbox-table.ts'

export const FORMER_OUTBOX = 'tickmesh2_outbox'

const OUTBOX_COLUMNS = `id, state, game, room, name, data, digest, key, origin, slot, serial, owner, account, outcome,
  added_ms, due_ms, claimer, attempts, crashes, parked_because, error`
/** An edit that an operator has dropped has lost its owner, but its id names it. */
const OWNER = `CASE WHEN owner IS NULL AND id LIKE 'edit:[%' THEN CAST(substr(id, 6) AS jsonb) ->> 0 ELSE owner END`
/** An applied edit may be parked or retried, if a shard of 0.8.0 has saved it. */
const STATE = `CASE WHEN outcome LIKE '{"isApplied":true%' THEN 'applied'
  WHEN state = 'answered' THEN 'pending' WHEN state = 'parked' THEN 'refused' ELSE 'dropped' END`

/**
 * In `tickmesh_deliveries`, `state` is a `DeliveryState`, `serial` orders the deliveries of a character, and `digest` is the
 * hash of the request's fingerprint. They are deleted with their character. A receipt is not, so it has only hashes.
 *
 * The new tables exist already in a backup that this release has made of a PostgreSQL of format 1.
 */
export const MOVE_DELIVERIES = `${createOutbox(FORMER_OUTBOX)};
  ${createOutbox(OUTBOX)};

  CREATE TABLE IF NOT EXISTS tickmesh_deliveries (
    id text COLLATE "C" PRIMARY KEY,
    owner text COLLATE "C" NOT NULL REFERENCES tickmesh_saved ON DELETE CASCADE,
    handler text,
    data text NOT NULL,
    digest text NOT NULL,
    state text NOT NULL,
    outcome text,
    serial bigint NOT NULL,
    added_ms double precision NOT NULL
  );
  CREATE INDEX IF NOT EXISTS tickmesh_deliveries_owner ON tickmesh_deliveries (owner);
  CREATE INDEX IF NOT EXISTS tickmesh_deliveries_age ON tickmesh_deliveries (state, added_ms);
  CREATE INDEX IF NOT EXISTS tickmesh_deliveries_listed ON tickmesh_deliveries (added_ms, serial, id)
    WHERE state || '' NOT IN ('applied', 'dropped');

  CREATE TABLE IF NOT EXISTS tickmesh_receipts (
    hash text COLLATE "C" PRIMARY KEY,
    digest text NOT NULL,
    expires_ms double precision NOT NULL
  );
  CREATE INDEX IF NOT EXISTS tickmesh_receipts_age ON tickmesh_receipts (expires_ms);

  INSERT INTO ${OUTBOX} (${OUTBOX_COLUMNS}) SELECT ${OUTBOX_COLUMNS} FROM ${FORMER_OUTBOX} WHERE game <> '*';

  INSERT INTO tickmesh_receipts (hash, digest, expires_ms)
  SELECT substr(id, 9), digest, due_ms + ${30 * 86_400_000} FROM ${FORMER_OUTBOX} WHERE game = '*' AND id LIKE 'receipt:%';

  INSERT INTO tickmesh_deliveries (id, owner, handler, data, digest, state, outcome, serial, added_ms)
  SELECT id, ${OWNER}, NULLIF(name, ''), data, digest, ${STATE}, CASE WHEN ${STATE} <> 'pending' THEN outcome END, serial, added_ms
  FROM ${FORMER_OUTBOX} WHERE game = '*' AND ${OWNER} IN (SELECT key FROM tickmesh_saved);

  DROP TRIGGER IF EXISTS tickmesh_edit_kept ON tickmesh_earlier;
  DROP INDEX IF EXISTS tickmesh_scores_top;
  DROP TABLE ${FORMER_OUTBOX}`
