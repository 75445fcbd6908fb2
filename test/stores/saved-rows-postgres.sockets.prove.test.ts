/** The reader of `tickmesh diff` on a real PostgreSQL. */
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { findServer } from '../../scripts/install/servers.mjs'
import { openStore } from '../../server/src/database/open-store.ts'
import { savedRows } from '../../server/src/database/read-all-saves.ts'
import { type PostgresProcess, startPostgres } from './postgres-process.ts'

let postgres: PostgresProcess
const urlOf = (user: string, name = 'saves') => `postgres://${user}:secret@127.0.0.1:${postgres.port}/${name}`
const sql = (text: string) => postgres.sql(text, 'saves')
vi.setConfig({ testTimeout: 90_000, hookTimeout: 90_000 })

async function sizes(url: string, eachRow = async (_key: string) => {}): Promise<[string, number][]> {
  const found: [string, number][] = []
  for await (const { key, data } of savedRows(url)) {
    found.push([key, data.length])
    await eachRow(key)
  }
  return found
}

describe.skipIf(findServer('postgres') === undefined)('a real PostgreSQL', () => {
  beforeAll(async () => {
    postgres = await startPostgres([])
    for (const user of ['game', 'reader BYPASSRLS', 'filtered'])
      await postgres.sql(`CREATE USER ${user} PASSWORD 'secret'`)
    for (const name of ['saves', 'empty']) await postgres.sql(`CREATE DATABASE ${name} OWNER game`)
    await (await openStore(urlOf('game'), { endsRuns: false })).close()
    await sql(`GRANT SELECT ON ALL TABLES IN SCHEMA public TO reader, filtered;
      ALTER ROLE reader SET default_transaction_read_only = on;
      ALTER TABLE tickmesh_saved ENABLE ROW LEVEL SECURITY;
      INSERT INTO tickmesh_saved (key, data) SELECT 'player:o''\\ä' || n, NULLIF(repeat('"', n % 7), '') FROM generate_series(1, 3000) n;
      INSERT INTO tickmesh_saved (key, data) SELECT 'room:' || n, repeat('w', 2000000 * n) FROM generate_series(1, 3) n`)
  })
  afterAll(() => postgres.end())

  it.each(['game', 'reader'])('the role %s gets each saved row once', async (user) => {
    const all = await sql('SELECT key, length(data) FROM tickmesh_saved WHERE data IS NOT NULL ORDER BY key')
    expect((await sizes(urlOf(user))).sort()).toEqual(all.map((row) => Object.values(Object(row))).sort())
  })

  it('holds no lock and no transaction while the caller works', async () => {
    const held: unknown[] = []
    await sizes(urlOf('reader'), async (key) => {
      if (key === 'room:1')
        held.push(
          await sql("SELECT xact_start FROM pg_stat_activity WHERE usename = 'reader' AND xact_start IS NOT NULL"),
        )
    })
    expect(held).toEqual([[]])
  })

  it('a role that row security would show no rows gets an error', async () => {
    await expect(sizes(urlOf('filtered'))).rejects.toThrow(/row-level security.*owns the tables/)
  })

  it('creates nothing in an empty database', async () => {
    await expect(sizes(urlOf('game', 'empty'))).rejects.toThrow('no game has saved in it')
    expect(await postgres.sql("SELECT 1 FROM pg_class WHERE relname LIKE 'tickmesh%'", 'empty')).toEqual([])
  })
})
