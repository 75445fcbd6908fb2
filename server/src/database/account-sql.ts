/** The SQL of logins and bans, and of an account's export and deletion. */
import { SILENT_MS } from '../features/saves/save-lock-timeout.ts'
import { type AccountData, type AccountOperations, type Ban, type EarlierData, NOTED } from '../store/store-api.ts'
import { ERASURES_OF_SAVE, hashOf } from './erasure-sql.ts'
import { GUESTS, keepHoldsOf } from './guest-sql.ts'
import { disownEffects } from './outbox-sql.ts'
import { deleteBlameOf } from './row-blame-sql.ts'
import { ERASING, evictSilent, SILENCE } from './save-session-sql.ts'
import { type Transactions, typed } from './transaction.ts'

const ACTIVE_BANS = `SELECT subject, until_ms - :now AS ms, reason FROM tickmesh_bans
                     WHERE (until_ms IS NULL OR until_ms > :now)`
const OWN_ROWS = 'FROM tickmesh_saved WHERE account = :account'
const OWN_LOGINS = `FROM tickmesh_logins WHERE account IN (:account, '${NOTED}' || :account)`
const LOGIN = 'SELECT account FROM tickmesh_logins WHERE issuer = :issuer AND subject = :subject'
const NOTE = `FROM tickmesh_logins WHERE issuer = '${NOTED}' || :issuer AND subject = :subject`
const NOTED_GUEST = `substr(tickmesh_logins.account, ${NOTED.length + 1})`
const WANTED = `COALESCE((SELECT ${NOTED_GUEST} ${NOTE}), :guest, :fresh)`

/**
 * The table `seen` has each issuer, and a NULL. The query jumps through the index from one issuer to the next. DISTINCT
 * would read all logins.
 */
export const ISSUERS = `WITH RECURSIVE seen (name) AS (SELECT MIN(issuer) FROM tickmesh_logins UNION ALL
  SELECT (SELECT MIN(issuer) FROM tickmesh_logins WHERE issuer > name) FROM seen WHERE name IS NOT NULL)`

/** Each server polls this, and then reads the bans, and the erasures of its players. */
const NEW_REVISION = `UPDATE tickmesh_meta SET value = :drawn WHERE name = 'ban_revision'`

/** Notes what the restore of an older backup must not take back. */
function decided(kind: 'erased' | 'ban'): string {
  return `INSERT INTO tickmesh_decisions (kind, hash, at_ms) VALUES ('${kind}', :hash, :now)
          ON CONFLICT (kind, hash) DO UPDATE SET at_ms = excluded.at_ms`
}

export const ACCOUNT_SQL: Transactions<keyof AccountOperations> = {
  logIn: {
    parameters: { issuer: 'text', subject: 'text', guest: 'text', fresh: 'text', anonymous: 'number' },
    isDurable: true,
    derive: ({ isAnonymous }) => ({ anonymous: isAnonymous ? 1 : 0 }),
    steps: [
      { as: 'logins', sql: LOGIN, endsIf: 'some' },
      // A note ends when another login has adopted its guest, or when that guest has become another user.
      `DELETE ${NOTE} AND EXISTS (SELECT 1 FROM tickmesh_logins AS other WHERE other.account = ${NOTED_GUEST})`,
      `DELETE FROM tickmesh_logins WHERE account = '${NOTED}' || :guest AND NOT EXISTS (SELECT 1 ${NOTE})`,
      `INSERT INTO tickmesh_logins SELECT '${NOTED}' || :issuer, :subject, '${NOTED}' || :guest
       WHERE :anonymous = 1 AND :guest IS NOT NULL ON CONFLICT DO NOTHING`,
      { as: 'logins', sql: `SELECT ${WANTED} AS account WHERE :anonymous = 1`, endsIf: 'some' },
      `INSERT INTO tickmesh_logins VALUES (:issuer, :subject, ${WANTED}) ON CONFLICT DO NOTHING`,
      'INSERT INTO tickmesh_logins VALUES (:issuer, :subject, :fresh) ON CONFLICT DO NOTHING',
      `DELETE ${NOTE}`,
      { as: 'logins', sql: LOGIN },
    ],
    result({ logins }) {
      const [login] = typed<{ account: string }>(logins)
      if (login === undefined) throw new Error('the account of a login was just deleted, or belongs to another login')
      return login.account
    },
  },
  issuers: {
    parameters: {},
    isDurable: false,
    steps: [
      {
        as: 'issuers',
        sql: `${ISSUERS} SELECT name FROM seen WHERE substr(name, 1, ${NOTED.length}) <> '${NOTED}'`,
      },
    ],
    result: ({ issuers }) => typed<{ name: string }>(issuers).map(({ name }) => name),
  },
  isAdopted: {
    parameters: { account: 'text' },
    isDurable: false,
    steps: [{ as: 'logins', sql: 'SELECT account FROM tickmesh_logins WHERE account = :account' }],
    result: ({ logins }) => logins?.length === 1,
  },
  exportAccount: {
    parameters: { account: 'text', brief: 'number' },
    isDurable: false,
    derive: ({ isBrief }) => ({ brief: isBrief ? 1 : 0 }),
    steps: [
      { as: 'characters', sql: `SELECT key, version, data ${OWN_ROWS} AND data IS NOT NULL` },
      {
        as: 'scores',
        sql: 'SELECT board, name, score, mu, sigma, is_removed FROM tickmesh_scores WHERE account = :account ORDER BY board',
      },
      { as: 'names', sql: `SELECT DISTINCT player_name AS name ${OWN_ROWS} AND player_name IS NOT NULL` },
      {
        as: 'rooms',
        // A `place` counts only for the run that it names.
        sql: `SELECT substr(place, length(run) + 2) AS room ${OWN_ROWS} AND COALESCE(substr(place, 1, length(run) + 1) = run || ' ', false)
              AND EXISTS (SELECT 1 FROM tickmesh_runs WHERE id = run AND seen_ms > :now - ${SILENT_MS})`,
      },
      { as: 'logins', sql: `SELECT issuer, subject ${OWN_LOGINS}` },
      { as: 'visits', sql: `SELECT at_ms FROM ${GUESTS} AND hash = :account` },
      { as: 'bans', sql: `${ACTIVE_BANS} AND subject = :account` },
      {
        as: 'earlier',
        sql: `SELECT key, cause, at_ms AS "atMs", version, data FROM tickmesh_earlier
              WHERE :brief = 0 AND key IN (SELECT key ${OWN_ROWS}) ORDER BY key, serial`,
      },
    ],
    result: ({ characters, scores, logins, bans, visits, earlier = [], names = [], rooms = [] }) => ({
      characters: typed(characters),
      scores: typed<AccountData['scores'][number]>(
        scores?.map(({ mu, sigma, is_removed, ...entry }) => ({
          ...entry,
          ...(mu !== null && { mu, sigma }),
          ...(is_removed === 1 && { isRemoved: true }),
        })),
      ),
      logins: typed(logins),
      ban: typed<Ban>(bans)[0] ?? null,
      ...(visits?.[0] && { lastSeenMs: Number(visits[0].at_ms) }),
      ...(names.length > 0 && { names: names.map(({ name }) => String(name)) }),
      ...(rooms.length > 0 && { rooms: rooms.map(({ room }) => String(room)) }),
      ...(earlier.length > 0 && { earlier: typed<EarlierData>(earlier) }),
    }),
  },
  deleteAccount: {
    parameters: { account: 'text', ...SILENCE, hash: 'text' },
    isDurable: true,
    derive: ({ account }) => ({ hash: hashOf(account) }),
    steps: [
      ...evictSilent(`id IN (SELECT run ${OWN_ROWS})`),
      { as: 'locked', sql: `SELECT key ${OWN_ROWS} FOR UPDATE` },
      {
        as: 'held',
        sql: `UPDATE tickmesh_saved SET wanted = 1, edit_ms = NULL, place = ${ERASING}
              WHERE account = :account AND COALESCE(run, '') <> '' RETURNING key`,
        endsIf: 'some',
      },
      keepHoldsOf(OWN_ROWS),
      deleteBlameOf(OWN_ROWS),
      ...disownEffects(`SELECT key ${OWN_ROWS}`),
      // A join may have created another row since the check. Earlier states go with their rows.
      `DELETE ${OWN_ROWS} AND run IS NULL`,
      'DELETE FROM tickmesh_scores WHERE account = :account',
      `DELETE ${OWN_LOGINS}`,
      `DELETE FROM ${GUESTS} AND hash = :account`,
      `UPDATE tickmesh_record SET account = NULL, detail = '' WHERE account = :account`,
      NEW_REVISION,
      decided('erased'),
    ],
    result: ({ held }) => (held?.length === 0 ? 'deleted' : 'busy'),
  },
  erasures: {
    parameters: { seated: 'list' },
    isDurable: false,
    derive: ({ accounts }) => ({ seated: ERASURES_OF_SAVE.derive(accounts.map((account) => ({ account }))) }),
    steps: [{ as: 'erasures', sql: ERASURES_OF_SAVE.check.sql }],
    result: ({ erasures }, { accounts }) =>
      ERASURES_OF_SAVE.result(
        typed(erasures),
        accounts.map((account) => ({ account })),
      ),
  },
  ban: {
    parameters: { subject: 'text', ms: 'number', reason: 'text', hash: 'text' },
    isDurable: true,
    derive: ({ subject }) => ({ hash: hashOf(subject) }),
    steps: [
      // A counter would repeat its numbers after a restored backup. This row's lock also puts bans in an order.
      NEW_REVISION,
      `INSERT INTO tickmesh_bans VALUES (:subject, :now + :ms, :reason)
       ON CONFLICT (subject) DO UPDATE SET until_ms = excluded.until_ms, reason = excluded.reason`,
      'DELETE FROM tickmesh_bans WHERE until_ms <= :now',
      decided('ban'),
    ],
    result: () => null,
  },
  bans: {
    parameters: { revision: 'text' },
    isDurable: false,
    steps: [
      { as: 'clock', sql: 'SELECT :now AS ms' },
      {
        as: 'changed',
        sql: `SELECT value FROM tickmesh_meta WHERE name = 'ban_revision' AND value <> :revision`,
        endsIf: 'none',
      },
      { as: 'bans', sql: ACTIVE_BANS },
    ],
    result: ({ clock, changed, bans }, { revision }) => ({
      nowMs: Number(clock?.[0]?.ms),
      revision: String(changed?.[0]?.value ?? revision),
      ...(bans && { bans: typed<Ban>(bans) }),
    }),
  },
}
