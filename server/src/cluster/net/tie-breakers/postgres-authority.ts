/** Keeps the authority's text in one row of the table `tickmesh_authority` in PostgreSQL. */
import { randomUUID } from 'node:crypto'
import { closeToPublic } from '../../../store-client/postgres-revoke-public.ts'
import { postgresAt, postgresProblem, sqlStateOf } from '../../../store-client/postgres-url.ts'
import { AUTHORITY_TIMEOUT_MS, type Stored } from '../../membership/tie-breaker-api.ts'
import type { Authority } from './store-api.ts'

const NOTHING: Stored = { value: undefined, revision: '' }

const CREATE_TABLE =
  'CREATE TABLE IF NOT EXISTS tickmesh_authority (name text PRIMARY KEY, revision text NOT NULL, value text NOT NULL)'

/** Each transaction starts with these settings, whatever the database's own settings are. */
const SETTINGS = [
  // At stricter levels, the loser of a race gets an error instead of changing no row.
  'SET TRANSACTION ISOLATION LEVEL READ COMMITTED',
  // With `off`, a crash could undo a vote that was confirmed.
  'SET LOCAL synchronous_commit = on',
  // A backend that waits for a lock does not notice that its client has left. Such backends would pile up.
  `SET LOCAL lock_timeout = ${2 * AUTHORITY_TIMEOUT_MS}`,
]

const UNDEFINED_TABLE = '42P01'
/** Despite IF NOT EXISTS, the slower of two sessions that create the table gets one of these errors. */
const CREATED_BY_ANOTHER = ['23505', '42P07', '42710']

const GRANT = 'Create the table tickmesh_authority, and grant the user SELECT, INSERT and UPDATE on it.'

export async function openPostgres(text: string): Promise<Authority> {
  const { pg, connections, at, name, parameters } = await postgresAt(text, 1)
  const row = parameters.get('name') ?? 'default'
  const quote = pg.escapeLiteral
  const run = (statement: string, signal: AbortSignal) => connections.run([...SETTINGS, statement], signal)
  /** Goes before this process's first write, because an earlier release may have created the table. */
  let closing = `${closeToPublic('tickmesh_authority')};`

  async function read(signal: AbortSignal): Promise<Stored> {
    try {
      const found = await run(`SELECT value, revision FROM tickmesh_authority WHERE name = ${quote(row)}`, signal)
      return found?.rows[0] ?? NOTHING
    } catch (error) {
      if (sqlStateOf(error) === UNDEFINED_TABLE) return NOTHING
      throw error
    }
  }

  async function replace(before: Stored, value: string, signal: AbortSignal): Promise<boolean> {
    // A counter would repeat its numbers after a restored backup. A random revision does not.
    const revision = quote(randomUUID())
    const statement =
      before.value === undefined
        ? `INSERT INTO tickmesh_authority (name, revision, value) VALUES (${quote(row)}, ${revision}, ${quote(value)})
           ON CONFLICT DO NOTHING`
        : `UPDATE tickmesh_authority SET revision = ${revision}, value = ${quote(value)}
           WHERE name = ${quote(row)} AND revision = ${quote(before.revision)}`
    const result = await run(closing + statement, signal).catch(async (error: unknown) => {
      if (sqlStateOf(error) !== UNDEFINED_TABLE) throw error
      await createTable(signal)
      return run(closing + statement, signal)
    })
    closing = ''
    return result?.rowCount === 1
  }

  async function createTable(signal: AbortSignal): Promise<void> {
    try {
      await run(CREATE_TABLE, signal)
    } catch (error) {
      if (!CREATED_BY_ANOTHER.includes(sqlStateOf(error) ?? '')) throw error
    }
  }

  const explain = (signal: AbortSignal) => (error: unknown) => Promise.reject(postgresProblem(at, error, signal, GRANT))
  return {
    name: `${name}?name=${row}`,
    read: (signal) => read(signal).catch(explain(signal)),
    replace: (before, value, signal) => replace(before, value, signal).catch(explain(signal)),
    close: async () => connections.close(),
  }
}
