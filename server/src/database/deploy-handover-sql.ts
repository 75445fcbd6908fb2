/** The SQL for handing rooms to the next server. It uses rows of `tickmesh_meta`. */
import type { HandoverOperations } from '../store/store-api.ts'
import type { Found, Transactions } from './transaction.ts'

export const IS_HANDOVER = `name LIKE 'handover %'`
export const HANDOVER_RECORDS = `SELECT value FROM tickmesh_meta WHERE name LIKE 'handover of %'`

/** With the quotes, no deployment's prefix begins with another's. */
const prefixOf = (name: string) => `handover part of ${JSON.stringify(name)} `
const keyOf = ({ name, part }: { readonly name: string; readonly part?: string | undefined }) =>
  part === undefined ? `handover of ${name}` : prefixOf(name) + part
const READ = { as: 'rows', sql: 'SELECT value FROM tickmesh_meta WHERE name = :key' }
const valueIn = ({ rows }: Found) => String(rows?.[0]?.value ?? '')

export const HANDOVER_SQL: Transactions<keyof HandoverOperations> = {
  readHandover: {
    parameters: { key: 'text' },
    derive: (given) => ({ key: keyOf(given) }),
    isDurable: false,
    steps: [READ],
    result: valueIn,
  },
  writeHandover: {
    parameters: { key: 'text', text: 'text' },
    derive: (given) => ({ key: keyOf(given) }),
    // The swap that names the part is durable.
    isDurable: false,
    steps: ['INSERT INTO tickmesh_meta VALUES (:key, :text) ON CONFLICT DO NOTHING'],
    result: () => null,
  },
  swapHandover: {
    parameters: { key: 'text', prefix: 'text', before: 'text', record: 'text' },
    derive: ({ name, dropsParts }) => ({ key: keyOf({ name }), prefix: dropsParts ? prefixOf(name) : null }),
    isDurable: true,
    steps: [
      `INSERT INTO tickmesh_meta VALUES (:key, '') ON CONFLICT DO NOTHING`,
      {
        as: 'swapped',
        sql: 'UPDATE tickmesh_meta SET value = :record WHERE name = :key AND value = :before RETURNING name',
      },
      {
        as: 'dropped',
        needs: 'swapped',
        sql: 'DELETE FROM tickmesh_meta WHERE substr(name, 1, length(:prefix)) = :prefix RETURNING name',
      },
      READ,
    ],
    result: valueIn,
  },
}
