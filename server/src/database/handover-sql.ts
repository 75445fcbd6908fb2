/** The SQL for handing rooms to the next server. It uses two rows of `tickmesh_meta`, which earlier releases ignore. */
import type { HandoverOperations } from '../store/store-api.ts'
import type { Transactions } from './transaction.ts'

/** The matches in a backup do not fit the restored saves. */
export const FORGET_HANDOVERS = `DELETE FROM tickmesh_meta WHERE name LIKE 'handover %'`

const keysOf = (name: string) => ({ recordKey: `handover of ${name}`, roomsKey: `handover rooms of ${name}` })
const valueAt = (key: string) => `COALESCE((SELECT value FROM tickmesh_meta WHERE name = ${key}), '')`

export const HANDOVER_SQL: Transactions<keyof HandoverOperations> = {
  readHandover: {
    parameters: { recordKey: 'text', roomsKey: 'text' },
    derive: ({ name, withRooms }) => ({ ...keysOf(name), ...(!withRooms && { roomsKey: null }) }),
    isDurable: false,
    steps: [{ as: 'rows', sql: `SELECT ${valueAt(':recordKey')} AS record, ${valueAt(':roomsKey')} AS rooms` }],
    result: ({ rows }) => ({ record: String(rows?.[0]?.record), rooms: String(rows?.[0]?.rooms) }),
  },
  swapHandover: {
    parameters: { recordKey: 'text', roomsKey: 'text', before: 'text', record: 'text', rooms: 'text' },
    derive: ({ name }) => keysOf(name),
    isDurable: true,
    steps: [
      `INSERT INTO tickmesh_meta VALUES (:recordKey, ''), (:roomsKey, '') ON CONFLICT DO NOTHING`,
      {
        as: 'swapped',
        sql: 'UPDATE tickmesh_meta SET value = :record WHERE name = :recordKey AND value IN (:before, :record) RETURNING name',
        endsIf: 'none',
      },
      'UPDATE tickmesh_meta SET value = :rooms WHERE name = :roomsKey AND :rooms IS NOT NULL',
    ],
    result: ({ swapped }) => swapped?.length === 1,
  },
}
