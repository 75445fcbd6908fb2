/** The table of the outbox. A released migration creates it, so a change needs a new migration. */
export const OUTBOX = 'tickmesh_outbox'

export const IS_ACTIVE = `state IN ('waiting', 'running')`
export const IS_PENDING = `state IN ('waiting', 'running', 'parked')`

/**
 * - `state` is that of an `OutboxEntry`, or `finished`: only the id and the `digest` of the data are left.
 * - An effect without a `digest` is deleted when it is done or replaced.
 * - `added_ms` of an effect with a key is its `version`, in ms.
 * - `due_ms` is when the next attempt is due, the lease expires, or the effect was finished.
 * - `parked_because` is that of an `OutboxEntry`. It counts only while the row is parked.
 * - `key` is JSON, because a text column cannot hold NUL.
 * - `slot` is a hash of `key`, which may be too long for an index. `serial` orders the effects of a slot.
 */
export const createOutbox = (name: string) => `CREATE TABLE IF NOT EXISTS ${name} (
    id text COLLATE "C" PRIMARY KEY,
    state text NOT NULL,
    game text COLLATE "C" NOT NULL,
    room text NOT NULL,
    name text NOT NULL,
    data text NOT NULL,
    digest text,
    key text,
    origin text NOT NULL,
    slot text COLLATE "C",
    serial bigint NOT NULL,
    owner text COLLATE "C",
    account text COLLATE "C",
    outcome text,
    added_ms double precision NOT NULL,
    due_ms double precision NOT NULL,
    claimer text,
    attempts integer NOT NULL DEFAULT 0,
    crashes integer NOT NULL DEFAULT 0,
    parked_because text,
    error text
  );
  CREATE INDEX IF NOT EXISTS ${name}_due ON ${name} (state, due_ms);
  CREATE INDEX IF NOT EXISTS ${name}_slot ON ${name} (slot) WHERE slot IS NOT NULL;
  CREATE INDEX IF NOT EXISTS ${name}_owner ON ${name} (owner) WHERE owner IS NOT NULL`
