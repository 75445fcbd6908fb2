/** The SQL of deliveries. They and their receipts are rows of the outbox. */
import {
  ANY_GAME,
  APPLIED,
  type DeliveryOperations,
  MAX_PENDING_DELIVERIES,
  RECEIPT_DAYS,
} from '../store/delivery-api.ts'
import { FINISHED_DAYS } from '../store/outbox-api.ts'
import { effectsOf, hash, IS_WAITING_DELIVERY } from './outbox-sql.ts'
import { OUTBOX } from './outbox-table.ts'
import { type Statements, type Transactions, tableOf } from './transaction.ts'

const listed = (list: string) => `(SELECT value FROM jsonb_array_elements_text(${list}))`
const ofOwner = (column: string) => `(SELECT ${column} FROM tickmesh_saved WHERE key = own.owner)`
const COLUMNS = 'id, state, game, room, name, data, digest, origin, serial, added_ms, due_ms'
/** The sweep deletes a finished row `FINISHED_DAYS` after its `due_ms`. */
const RECEIPT_DUE = `:now + ${(RECEIPT_DAYS - FINISHED_DAYS) * 86_400_000}`
const receiptRow = (id: string, digest: string) =>
  `${id}, 'finished', '${ANY_GAME}', '', '', '', ${digest}, '', 0, :now, ${RECEIPT_DUE}`
/** A delivery may wait for longer than its receipt stays. */
const KNOWN = `SELECT digest FROM ${OUTBOX} WHERE id IN (:id, :receipt)`
const IS_REFUSED = `(COALESCE(state, '') = 'parked' AND substr(outcome, 1, ${APPLIED.length}) <> :applied
  OR COALESCE(state, '') = 'finished' AND outcome IS NULL)`

/** A receipt outlasts the erasure of its account, so it has only hashes. */
export const receiptOf = (id: string) => `receipt:${hash(id)}`

/** A step of a save. Needs the parameter `receipts`, a list of `{ id }`. */
export const ADD_RECEIPTS: Statements['steps'][number] = `INSERT INTO ${OUTBOX} (${COLUMNS})
  SELECT ${receiptRow('given.id', `'${hash('')}'`)} FROM ${tableOf(':receipts', { id: 'text' })} AS given WHERE true ON CONFLICT DO NOTHING`

/** For a renewal. Needs the parameter `runs`. The first step spares a game without deliveries the look at each row. */
export const WAITING_DELIVERIES: Statements['steps'] = [
  { as: 'answered', sql: `SELECT 1 AS found FROM ${OUTBOX} WHERE state = 'answered' ORDER BY due_ms DESC LIMIT 1` },
  {
    as: 'deliveries',
    needs: 'answered',
    sql: `SELECT ${ofOwner('run')} AS run, owner AS key, name, COUNT(*) AS count FROM ${OUTBOX} AS own
          WHERE owner IN (SELECT key FROM tickmesh_saved WHERE run IN ${listed(':runs')} AND run IS NOT NULL)
            AND owner IS NOT NULL AND ${IS_WAITING_DELIVERY} GROUP BY owner, name`,
  },
]

export const DELIVERY_SQL: Transactions<keyof DeliveryOperations> = {
  addDelivery: {
    parameters: {
      id: 'text',
      receipt: 'text',
      owner: 'text',
      account: 'text',
      name: 'text',
      data: 'text',
      outcome: 'text',
      digest: 'text',
    },
    isDurable: true,
    derive: ({ id, answer, fingerprint }) => ({ receipt: receiptOf(id), outcome: answer, digest: hash(fingerprint) }),
    steps: [
      // A repeated request must not bring back the row of an erased account.
      { as: 'known', sql: KNOWN, endsIf: 'some' },
      // This locks the row, so an erasure comes wholly before or after the delivery.
      `INSERT INTO tickmesh_saved AS saved (key, account) VALUES (:owner, :account)
       ON CONFLICT (key) DO UPDATE SET wanted = saved.wanted WHERE false`,
      {
        as: 'full',
        sql: `SELECT 1 AS found FROM ${OUTBOX} AS own WHERE owner = :owner AND ${IS_WAITING_DELIVERY}
              LIMIT 1 OFFSET ${MAX_PENDING_DELIVERIES - 1}`,
        endsIf: 'some',
      },
      // If two requests with one id overlap, this insert blocks the second until the first has committed.
      {
        as: 'receipts',
        sql: `INSERT INTO ${OUTBOX} (${COLUMNS}) VALUES (${receiptRow(':receipt', ':digest')}) ON CONFLICT DO NOTHING RETURNING id`,
      },
      {
        as: 'added',
        needs: 'receipts',
        sql: `INSERT INTO ${OUTBOX} (${COLUMNS}, owner, account, outcome)
              VALUES (:id, 'answered', '${ANY_GAME}', '', :name, :data, :digest, '',
                (SELECT COALESCE(MAX(serial), 0) + 1 FROM ${OUTBOX} WHERE owner = :owner), :now, :now, :owner, :account, :outcome)
              RETURNING id`,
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
    parameters: { run: 'text', keys: 'list', names: 'list', skipped: 'list', limit: 'number' },
    isDurable: false,
    derive: ({ except }) => ({ skipped: except }),
    steps: [
      {
        as: 'deliveries',
        sql: `SELECT id, game, room, name, data, owner, outcome, added_ms, serial
              FROM ${OUTBOX} AS own WHERE owner IN ${listed(':keys')} AND owner IS NOT NULL AND ${ofOwner('run')} = :run
                AND ${IS_WAITING_DELIVERY} AND COALESCE(name, '') IN ${listed(':names')} AND own.id NOT IN ${listed(':skipped')}
              ORDER BY added_ms, serial LIMIT :limit`,
      },
    ],
    result: ({ deliveries }) => effectsOf(deliveries),
  },
  editStatus: {
    parameters: { id: 'text', receipt: 'text', owner: 'text', silentMs: 'number', applied: 'text' },
    isDurable: false,
    derive: ({ id }) => ({ receipt: receiptOf(id), applied: APPLIED }),
    steps: [
      {
        as: 'rows',
        sql: `SELECT id, state, outcome, CASE WHEN ${IS_REFUSED} THEN 1 ELSE 0 END AS refused FROM ${OUTBOX} WHERE id IN (:id, :receipt)`,
      },
      {
        as: 'holders',
        sql: `SELECT id FROM tickmesh_runs WHERE id = (SELECT run FROM tickmesh_saved WHERE key = :owner) AND seen_ms > :now - :silentMs`,
      },
    ],
    result({ rows = [], holders = [] }, { id }) {
      const [row, isHeld] = [rows.find((one) => one.id === id), holders.length > 0]
      if (row === undefined && rows.length > 0) return { state: 'applied', outcome: null, isHeld }
      if (row === undefined) return { state: 'unknown', outcome: null, isHeld }
      if (row.state === 'answered') return { state: 'pending', outcome: null, isHeld }
      const outcome = row.outcome === null ? null : String(row.outcome)
      return { state: row.refused === 1 ? 'refused' : 'applied', outcome, isHeld }
    },
  },
  forgetEdit: {
    parameters: { id: 'text', receipt: 'text', outcome: 'text', applied: 'text' },
    isDurable: true,
    derive: ({ id, outcome }) => ({ receipt: receiptOf(id), outcome: outcome ?? '', applied: APPLIED }),
    steps: [
      {
        as: 'refused',
        sql: `DELETE FROM ${OUTBOX} WHERE id = :id AND COALESCE(outcome, '') = :outcome AND ${IS_REFUSED} RETURNING id`,
      },
      { as: 'receipts', needs: 'refused', sql: `DELETE FROM ${OUTBOX} WHERE id = :receipt RETURNING id` },
      `DELETE FROM ${OUTBOX} WHERE id = :id AND outcome = :outcome AND COALESCE(state, '') <> 'answered'`,
    ],
    result: () => null,
  },
}
