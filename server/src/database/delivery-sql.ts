/** The SQL of deliveries and their receipts. delivery-migration.ts describes the columns. */
import {
  type DeliveryOperations,
  type DeliveryStatus,
  MAX_PENDING_DELIVERIES,
  RECEIPT_DAYS,
} from '../store/delivery-api.ts'
import type { RowChange } from '../store/store-api.ts'
import { hash } from './outbox-sql.ts'
import { type Statements, type Transactions, tableOf, typed } from './transaction.ts'

type StatusRow = Omit<DeliveryStatus, 'isHeld'> & { readonly run: string | null }

const listed = (list: string) => `(SELECT value FROM jsonb_array_elements_text(${list}))`
const HOLDER = '(SELECT run FROM tickmesh_saved WHERE key = own.owner)'
const RECEIPT_MS = RECEIPT_DAYS * 86_400_000
/** `COALESCE` keeps the database from searching by the state, where the id or the owner is more selective. */
const STATE = `COALESCE(own.state, '')`
const IS_PENDING = `${STATE} = 'pending'`
const IS_UNSETTLED = `${STATE} IN ('pending', 'dropping')`
/** The condition of an index. It is spelt so that no other statement can use that index. */
const IS_LISTED = `state || '' NOT IN ('applied', 'dropped')`
/** A delivery may wait for longer than its receipt is kept. */
const KNOWN = `SELECT digest FROM tickmesh_receipts WHERE hash = :receipt
  UNION ALL SELECT digest FROM tickmesh_deliveries WHERE id = :id`
const ENTRIES = `SELECT id, owner, handler, data, state, outcome, :now - added_ms AS "ageMs" FROM tickmesh_deliveries AS own`
const PAGE = 'ORDER BY added_ms, serial, id LIMIT :limit OFFSET :skip'

/** Like the character's content, its deliveries are written only while the save session holds its row. */
const ifHeld = (list: string) =>
  `(SELECT * FROM ${tableOf(list, { id: 'text', state: 'text', outcome: 'text', key: 'text', hold: 'bigint' })} AS given
    WHERE EXISTS (SELECT 1 FROM tickmesh_saved AS saved WHERE saved.key = given.key AND saved.hold = given.hold AND COALESCE(saved.run, '') = :run))`

/** Steps of a save, before it frees its rows. */
export const DELIVERIES_OF_SAVE = {
  parameters: { settled: 'list', receipts: 'list', settles: 'number' },
  derive(rows: readonly RowChange[]) {
    const settled = rows.flatMap(
      ({ key, hold, content }) => content?.settled?.map((one) => ({ ...one, key, hold })) ?? [],
    )
    const receipts = rows.flatMap(({ key, hold, content }) =>
      content?.receipt ? { id: hash(content.receipt), key, hold } : [],
    )
    return { settled, receipts, settles: settled.length + receipts.length }
  },
  steps: [
    { as: 'settling', sql: 'SELECT 1 AS changes WHERE :settles > 0' },
    ...[
      `DELETE FROM tickmesh_deliveries AS own WHERE ${IS_UNSETTLED}
       AND id IN (SELECT id FROM ${ifHeld(':settled')} AS held WHERE state = 'applied' AND outcome IS NULL)`,
      `UPDATE tickmesh_deliveries AS own SET state = held.state, outcome = held.outcome
       FROM ${ifHeld(':settled')} AS held WHERE own.id = held.id AND ${IS_UNSETTLED}`,
      `INSERT INTO tickmesh_receipts (hash, digest, expires_ms)
       SELECT id, '${hash('')}', :now + ${RECEIPT_MS} FROM ${ifHeld(':receipts')} AS held WHERE true ON CONFLICT DO NOTHING`,
    ].map((sql) => ({ as: 'settlements', needs: 'settling', sql: `${sql} RETURNING 1 AS done` })),
  ],
} as const

/** For `take`. */
export const ANY_PENDING_DELIVERY = `SELECT 1 AS found FROM tickmesh_deliveries AS own WHERE owner = :key AND ${IS_PENDING} LIMIT 1`

/** For a renewal. Needs the parameter `runs`. The first step spares a game without deliveries the look at each row. */
export const WAITING_DELIVERIES: Statements['steps'] = [
  {
    as: 'unsettled',
    sql: `SELECT 1 AS found FROM tickmesh_deliveries WHERE state IN ('pending', 'dropping') ORDER BY state DESC, added_ms DESC LIMIT 1`,
  },
  {
    as: 'deliveries',
    needs: 'unsettled',
    sql: `SELECT ${HOLDER} AS run, owner AS key, handler, CASE WHEN state = 'dropping' THEN id END AS dropping, COUNT(*) AS count
          FROM tickmesh_deliveries AS own WHERE ${IS_UNSETTLED}
          AND owner IN (SELECT key FROM tickmesh_saved WHERE run IN ${listed(':runs')} AND run IS NOT NULL) GROUP BY owner, handler, 4`,
  },
]

export const FORGET_OLD_DELIVERIES = [
  'DELETE FROM tickmesh_receipts WHERE hash IN (SELECT hash FROM tickmesh_receipts WHERE expires_ms < :now LIMIT 20000)',
  `DELETE FROM tickmesh_deliveries WHERE id IN
   (SELECT id FROM tickmesh_deliveries WHERE state IN ('applied', 'dropped') AND added_ms < :now - ${RECEIPT_MS} LIMIT 1000)`,
]

export const DELIVERY_SQL: Transactions<keyof DeliveryOperations> = {
  addDelivery: {
    parameters: {
      id: 'text',
      receipt: 'text',
      owner: 'text',
      account: 'text',
      handler: 'text',
      data: 'text',
      digest: 'text',
    },
    isDurable: true,
    derive: ({ id, fingerprint }) => ({ receipt: hash(id), digest: hash(fingerprint) }),
    steps: [
      // A repeated request must not bring back the row of an erased account.
      { as: 'known', sql: KNOWN, endsIf: 'some' },
      // This locks the row, so an erasure comes wholly before or after the delivery.
      `INSERT INTO tickmesh_saved AS saved (key, account) VALUES (:owner, :account)
       ON CONFLICT (key) DO UPDATE SET wanted = saved.wanted WHERE false`,
      {
        as: 'full',
        sql: `SELECT 1 AS found FROM tickmesh_deliveries AS own WHERE owner = :owner AND ${IS_PENDING}
              LIMIT 1 OFFSET ${MAX_PENDING_DELIVERIES - 1}`,
        endsIf: 'some',
      },
      // If two requests with one id overlap, this insert blocks the second until the first has committed.
      {
        as: 'receipts',
        sql: `INSERT INTO tickmesh_receipts (hash, digest, expires_ms) VALUES (:receipt, :digest, :now + ${RECEIPT_MS})
              ON CONFLICT DO NOTHING RETURNING hash`,
      },
      {
        as: 'added',
        needs: 'receipts',
        sql: `INSERT INTO tickmesh_deliveries (id, owner, handler, data, digest, state, serial, added_ms)
              VALUES (:id, :owner, :handler, :data, :digest, 'pending',
                (SELECT COALESCE(MAX(serial), 0) + 1 FROM tickmesh_deliveries WHERE owner = :owner), :now) RETURNING id`,
        endsIf: 'some',
      },
      { as: 'known', sql: KNOWN },
    ],
    result({ known = [], full = [], added = [] }, { fingerprint }) {
      if (added.length > 0) return 'added'
      if (full.length > 0) return 'full'
      if (known.length === 0) throw new Error('the receipt of a delivery was just deleted')
      return known[0]?.digest === hash(fingerprint) ? 'repeated' : 'conflict'
    },
  },
  readDeliveries: {
    parameters: { run: 'text', keys: 'list', handlers: 'list', skipped: 'list', limit: 'number' },
    isDurable: false,
    derive: ({ except }) => ({ skipped: except }),
    steps: [
      {
        as: 'deliveries',
        sql: `SELECT id, owner, handler, data FROM tickmesh_deliveries AS own
              WHERE owner IN ${listed(':keys')} AND ${HOLDER} = :run AND ${IS_PENDING}
                AND (handler IS NULL OR handler IN ${listed(':handlers')}) AND own.id NOT IN ${listed(':skipped')}
              ORDER BY serial, owner LIMIT :limit`,
      },
    ],
    result: ({ deliveries }) => typed(deliveries),
  },
  deliveryStatus: {
    parameters: { id: 'text', receipt: 'text', owner: 'text' },
    isDurable: false,
    derive: ({ id }) => ({ receipt: hash(id) }),
    steps: [
      // One statement sees both tables at one moment. A receipt without its delivery means that it was applied.
      {
        as: 'status',
        sql: `SELECT COALESCE((SELECT state FROM tickmesh_deliveries WHERE id = :id),
                  (SELECT 'applied' FROM tickmesh_receipts WHERE hash = :receipt), 'unknown') AS state,
                (SELECT outcome FROM tickmesh_deliveries WHERE id = :id) AS outcome,
                (SELECT run FROM tickmesh_saved WHERE key = :owner) AS run`,
      },
    ],
    result({ status }) {
      const [{ state = 'unknown', outcome = null, run = null } = {}] = typed<StatusRow>(status)
      return { state, outcome, isHeld: run !== null }
    },
  },
  forgetEdit: {
    parameters: { id: 'text', receipt: 'text', outcome: 'text' },
    isDurable: true,
    derive: ({ id, outcome }) => ({ receipt: hash(id), outcome: outcome ?? '' }),
    steps: [
      `DELETE FROM tickmesh_deliveries AS own WHERE id = :id AND outcome = :outcome AND ${STATE} = 'applied'`,
      {
        as: 'refused',
        sql: `DELETE FROM tickmesh_deliveries AS own
              WHERE id = :id AND COALESCE(outcome, '') = :outcome AND ${STATE} IN ('refused', 'dropped') RETURNING id`,
        endsIf: 'none',
      },
      'DELETE FROM tickmesh_receipts WHERE hash = :receipt',
    ],
    result: () => null,
  },
  listDeliveries: {
    parameters: { account: 'text', skip: 'number', limit: 'number' },
    isDurable: false,
    steps: [
      {
        as: 'entries',
        sql: `${ENTRIES} WHERE owner IN (SELECT key FROM tickmesh_saved WHERE account = :account)
              AND state NOT IN ('applied', 'dropped') ${PAGE}`,
        endsIf: 'some',
      },
      { as: 'entries', sql: `${ENTRIES} WHERE :account IS NULL AND ${IS_LISTED} ${PAGE}` },
    ],
    result: ({ entries }) => typed(entries),
  },
  dropDelivery: {
    parameters: { id: 'text' },
    isDurable: true,
    steps: [
      `UPDATE tickmesh_deliveries AS own SET state = CASE WHEN state = 'pending' THEN 'dropping' ELSE 'dropped' END
       WHERE id = :id AND ${STATE} IN ('pending', 'refused')`,
    ],
    result: () => null,
  },
}
