/**
 * The SQL of guests' last visits. Each is a row of `tickmesh_decisions`.
 * Its `hash` is the account, which is the hash of the guest's secret.
 */
import type { GuestOperations } from '../store/guest-api.ts'
import { NOTED } from '../store/store-api.ts'
import { disownEffects } from './outbox-sql.ts'
import { type Transactions, typed } from './transaction.ts'

export const GUESTS = `tickmesh_decisions WHERE kind = 'guest'`
/** A visit within this time of the last one writes nothing. */
const PRECISION_MS = 60_000
const listed = (list: string) => `(SELECT value FROM jsonb_array_elements_text(${list}))`

/** Updates the recorded guests whose account meets the condition. */
export const seeGuest = (condition: string, now: string) =>
  `UPDATE tickmesh_decisions SET at_ms = ${now} WHERE kind = 'guest' AND hash ${condition} AND at_ms < ${now} - ${PRECISION_MS}`

/** Visits may have gone unrecorded until the time in this row of `tickmesh_meta`, so all guests count as seen then. */
export const ALL_SEEN = `'all guests seen'`
export const seeAllGuests = (now: string) =>
  `INSERT INTO tickmesh_meta SELECT ${ALL_SEEN}, CAST(${now} AS text) WHERE EXISTS (SELECT 1 FROM ${GUESTS})
   ON CONFLICT (name) DO UPDATE SET value = excluded.value`

/** Forgets the visits of guests who have saved nothing. Accounts are random, so a random id picks a fair sample. */
export const FORGET_PASSERS_BY = `DELETE FROM ${GUESTS} AND at_ms < :now - 86400000
  AND hash IN (SELECT hash FROM ${GUESTS} AND hash > :drawn ORDER BY hash LIMIT 2000)
  AND NOT EXISTS (SELECT 1 FROM tickmesh_saved WHERE account = hash)
  AND NOT EXISTS (SELECT 1 FROM tickmesh_scores WHERE account = hash)`

const SINCE = '(:now - :absentMs)'
/** A rated match takes no character, but every release since 0.4.0 stores its time with the score. */
const IS_ABSENT = `at_ms < ${SINCE}
  AND COALESCE((SELECT CAST(value AS float) FROM tickmesh_meta WHERE name = ${ALL_SEEN}), 0) < ${SINCE}
  AND NOT EXISTS (SELECT 1 FROM tickmesh_logins WHERE account IN (hash, '${NOTED}' || hash))
  AND NOT EXISTS (SELECT 1 FROM tickmesh_bans WHERE subject = hash AND (until_ms IS NULL OR until_ms >= ${SINCE}))
  AND NOT EXISTS (SELECT 1 FROM tickmesh_saved WHERE account = hash AND COALESCE(run, '') <> '')
  AND NOT EXISTS (SELECT 1 FROM tickmesh_scores WHERE account = hash AND (is_removed <> 0 OR reached_ms >= ${SINCE}))`
const PAGE = `(SELECT hash, at_ms FROM ${GUESTS} AND hash > :after ORDER BY hash LIMIT CAST(:limit AS integer)) AS page`
/** The time -1 marks the chosen guests for the rest of the transaction. */
const CHOSEN = `${GUESTS} AND hash IN ${listed(':accounts')} AND at_ms = -1`
const IS_CHOSEN = `account IN (SELECT hash FROM ${CHOSEN})`

/** A new row counts its holds on from all deleted ones. `rows` is the FROM clause of those that are about to go. */
export function keepHoldsOf(rows: string): string {
  return `UPDATE tickmesh_meta SET value = CAST((SELECT MAX(hold) ${rows}) AS text)
       WHERE name = 'deleted_hold' AND CASE WHEN name = 'deleted_hold' THEN CAST(value AS bigint) END < (SELECT MAX(hold) ${rows})`
}

export const GUEST_SQL: Transactions<keyof GuestOperations> = {
  seeGuests: {
    parameters: { guests: 'list', others: 'list' },
    isDurable: false,
    steps: [
      `INSERT INTO tickmesh_decisions AS visits SELECT DISTINCT 'guest', value, :now FROM ${listed(':guests')} AS given ORDER BY 2
       ON CONFLICT (kind, hash) DO UPDATE SET at_ms = :now WHERE visits.at_ms < :now - ${PRECISION_MS}`,
      seeGuest(`IN ${listed(':others')}`, ':now'),
    ],
    result: () => null,
  },
  absentGuests: {
    parameters: { after: 'text', limit: 'number', absentMs: 'number' },
    isDurable: false,
    steps: [
      { as: 'pages', sql: `SELECT COUNT(*) AS examined, MAX(hash) AS last FROM ${PAGE}` },
      {
        as: 'entries',
        // An absent guest has no removed score. The condition keeps PostgreSQL from reading the whole index.
        sql: `SELECT hash, board FROM (SELECT hash FROM ${PAGE} WHERE ${IS_ABSENT}) AS gone
              LEFT JOIN tickmesh_scores AS scores ON scores.account = gone.hash AND is_removed = 0`,
      },
    ],
    result({ pages, entries }, { after }) {
      const absent = new Map<string, string[]>()
      for (const { hash, board } of typed<{ hash: string; board: string | null }>(entries))
        absent.set(hash, (absent.get(hash) ?? []).concat(board ?? []))
      return {
        examined: Number(pages?.[0]?.examined),
        last: String(pages?.[0]?.last ?? after),
        absent: Array.from(absent, ([account, boards]) => ({ account, boards })),
      }
    },
  },
  deleteGuests: {
    parameters: { accounts: 'list', absentMs: 'number' },
    isDurable: false,
    steps: [
      // The check follows the locks, so a join or a rating comes either before it, or after the whole deletion.
      {
        as: 'locked',
        sql: `SELECT key FROM tickmesh_saved WHERE account IN ${listed(':accounts')} ORDER BY key FOR UPDATE`,
      },
      {
        as: 'locked',
        sql: `SELECT board FROM tickmesh_scores WHERE account IN ${listed(':accounts')} ORDER BY account, board FOR UPDATE`,
      },
      {
        as: 'chosen',
        sql: `UPDATE tickmesh_decisions SET at_ms = -1 WHERE kind = 'guest' AND hash IN ${listed(':accounts')} AND ${IS_ABSENT} RETURNING hash`,
        endsIf: 'none',
      },
      keepHoldsOf(`FROM tickmesh_saved WHERE ${IS_CHOSEN}`),
      `UPDATE tickmesh_record SET account = NULL, detail = '' WHERE ${IS_CHOSEN}`,
      `DELETE FROM tickmesh_scores WHERE ${IS_CHOSEN}`,
      ...disownEffects(`SELECT key FROM tickmesh_saved WHERE ${IS_CHOSEN}`),
      `DELETE FROM tickmesh_saved WHERE ${IS_CHOSEN}`,
      `DELETE FROM ${CHOSEN}`,
    ],
    result: ({ chosen = [] }) => chosen.map(({ hash }) => String(hash)),
  },
}
