/** Backups, restores and the move to a real PostgreSQL, and a server that lets it sleep. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as wait } from 'node:timers/promises'
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest'
import { findServer } from '../../scripts/install/servers.mjs'
import { SOURCE_FLAGS } from '../../scripts/rigs/source-flags.ts'
import { backUp } from '../../server/src/database/back-up.ts'
import { openStore } from '../../server/src/database/open-store.ts'
import { restore } from '../../server/src/database/restore.ts'
import { CREATE_META, MIGRATIONS } from '../../server/src/database/table-schema.ts'
import * as effects from '../../tickmesh/src/cli/effects.ts'
import { type PostgresProcess, startPostgres } from './postgres-process.ts'
import { earlierFile, folder, newPath, type RestoreRig, restoreSuite, SQLITE, using } from './restore-suite.ts'
import { savingServer } from './saving-server.ts'

let postgres: PostgresProcess
let databases = 0
vi.setConfig({ testTimeout: 180_000, hookTimeout: 90_000 })

const nameOf = (url: string) => new URL(url).pathname.slice(1)
const sql = (url: string, text: string) => postgres.sql(text, nameOf(url))
const POSTGRES: RestoreRig = {
  async create() {
    await postgres.sql(`CREATE DATABASE game${++databases} OWNER game`)
    return `postgres://game:secret@127.0.0.1:${postgres.port}/game${databases}`
  },
  async open(url) {
    const store = await openStore(url, { endsRuns: false })
    return { store, sql: (text) => sql(url, text), close: () => store.close() }
  },
  backUp,
}

afterAll(() => rmSync(folder, { recursive: true, force: true }))

describe.skipIf(findServer('postgres') === undefined)('a real PostgreSQL', () => {
  beforeAll(async () => {
    // The files that a restore keeps lie below the current folder.
    vi.spyOn(process, 'cwd').mockReturnValue(folder)
    postgres = await startPostgres(['default_transaction_isolation=serializable', 'extra_float_digits=-5'])
    await postgres.sql(`CREATE USER game PASSWORD 'secret'`)
  })

  afterAll(async () => {
    vi.restoreAllMocks()
    await postgres.end()
  })

  restoreSuite(POSTGRES)

  it('the backup of an earlier release writes nothing to it', async () => {
    const [url, file] = [await POSTGRES.create(), newPath()]
    await expect(backUp(url, file)).rejects.toThrow('no game has saved')
    await sql(
      url,
      `SET ROLE game; ${CREATE_META}; ${MIGRATIONS[0]}; INSERT INTO tickmesh_scores VALUES ('b', 'ann', 'Ann', 7);
       RESET ROLE; ALTER DATABASE ${nameOf(url)} SET default_transaction_read_only = on`,
    )
    await backUp(url, file)
    await expect(backUp(url, file)).rejects.toThrow('exists already')
    const { scores } = await using(SQLITE, file, ({ ask }) => ask('exportAccount', { account: 'ann' }))
    expect(scores).toEqual([{ board: 'b', name: 'Ann', score: 7 }])
  })

  it('unknown tables and columns go into a backup, and into either database, with all their values', async () => {
    const [url, empty, file, sqlite] = [await POSTGRES.create(), await POSTGRES.create(), newPath(), newPath()]
    await using(POSTGRES, url, ({ play }) => play('ann', 'saved'))
    await sql(
      url,
      `SET ROLE game; ALTER TABLE tickmesh_saved ADD COLUMN newer integer; UPDATE tickmesh_saved SET newer = 7;
       CREATE TABLE tickmesh_pets (id bigint, owner text REFERENCES tickmesh_saved, "Odd ""name" float8, is_tame boolean,
         traits jsonb, photo bytea, PRIMARY KEY (owner, id));
       INSERT INTO tickmesh_pets VALUES (9007199254740993, 'player:main:ann', 0.1, true, '{"legs": 4}', '\\x00ff'),
         (2, 'player:main:ann', NULL, NULL, NULL, NULL)`,
    )
    const contentOf = (where: string) =>
      sql(
        where,
        `SELECT newer::integer, id::text, "Odd ""name"::numeric::text, is_tame::text, traits::text, photo::text
         FROM tickmesh_pets JOIN tickmesh_saved ON key = owner ORDER BY 2 DESC`,
      )
    const content = await contentOf(url)
    expect(content).toMatchObject([{ newer: 7, id: '9007199254740993', photo: '\\x00ff' }, { traits: null }])
    await backUp(url, file)
    await restore(file, sqlite, 'nothing')
    await restore(sqlite, empty, 'nothing')
    await sql(url, 'DELETE FROM tickmesh_pets; UPDATE tickmesh_saved SET newer = 8')
    await restore(file, url, 'own')
    expect([await contentOf(empty), await contentOf(url)]).toEqual([content, content])
    await expect(sql(empty, 'INSERT INTO tickmesh_pets SELECT * FROM tickmesh_pets')).rejects.toThrow('duplicate key')
  })

  it('a restore is refused while a server has players, and a server that idles goes on with the backup', async () => {
    const [url, file] = [await POSTGRES.create(), newPath()]
    const { server, visit } = await savingServer(url)
    await visit('ann')
    await backUp(url, file)
    const page = await visit('ann')
    await expect(restore(file, url, 'own')).rejects.toThrow('Stop all servers')
    await page.leave()
    await vi.waitFor(() => restore(file, url, 'own'), { timeout: 12_000, interval: 500 })
    await visit('ann')
    expect((await server.accounts?.export('ann'))?.characters).toMatchObject([{ data: { coins: 2 } }])
  })

  it('a move that is killed leaves no table, and the next one carries all rows', async () => {
    const url = await POSTGRES.create()
    const file =
      await earlierFile(`WITH RECURSIVE counted (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM counted LIMIT 20000)
      INSERT INTO tickmesh_saved SELECT 'player:main:' || n, n, NULL, 0, 1, 0, hex(randomblob(99)) FROM counted`)
    const program = join(import.meta.dirname, '../../tickmesh/src/cli/main.ts')
    const move = () => {
      const args = [...SOURCE_FLAGS, program, 'move-database', file, '--database', url]
      const child = spawn(process.execPath, args, { cwd: folder })
      onTestFinished(() => void child.kill())
      return child
    }
    const killed = move()
    const inserts = `SELECT 1 FROM pg_stat_activity WHERE query LIKE 'INSERT INTO "tickmesh_saved"%'`
    await vi.waitFor(async () => expect(await postgres.sql(inserts)).toHaveLength(1), { timeout: 90_000, interval: 5 })
    killed.kill('SIGKILL')
    await once(killed, 'exit')
    expect(await sql(url, `SELECT 1 FROM pg_tables WHERE tableowner = 'game'`)).toEqual([])
    expect(await once(move(), 'exit')).toEqual([0, null])
    expect(await sql(url, 'SELECT COUNT(*)::int AS count FROM tickmesh_saved')).toEqual([{ count: 20_000 }])
  })

  it('the metrics count the outbox, and `tickmesh effects` lists, retries and drops its effects', async () => {
    const url = await POSTGRES.create()
    const effect = { game: 'other', room: 'r', name: 'pay', data: '{"coins":5}' }
    await using(POSTGRES, url, ({ ask }) => ask('addEffects', { effects: ['a', 'b'].map((id) => ({ ...effect, id })) }))
    const { get } = await savingServer(url)
    await expect.poll(() => get('/metrics')).toContain('tickmesh_effects_pending{place="outbox"} 2\n')
    const [log] = (['log', 'error'] as const).map((name) => vi.spyOn(console, name).mockImplementation(() => {}))
    onTestFinished(() => void vi.restoreAllMocks())
    const run = (...args: string[]) =>
      effects.run([...args, '--json', '--database', url]).then(() => JSON.parse(log?.mock.lastCall?.[0]))
    expect(await run('drop', 'a')).toMatchObject([{ id: 'a', data: { coins: 5 } }])
    expect(await run('retry')).toEqual(['b'])
    expect(await run('list', '--game', 'other')).toMatchObject([{ id: 'b', state: 'waiting', attempts: 0 }])
    await expect.poll(() => get('/metrics'), { timeout: 10_000 }).toContain('pending{place="outbox"} 1\n')
  })

  it('a server without players keeps no connection, and knows a ban at the first join after a restart', async () => {
    const url = await POSTGRES.create()
    // A join waits 4 s for the ban list, then uses the stale one. This limit gives PostgreSQL time to restart.
    const limits = { handshakeMs: 60_000 }
    const { visit, get } = await savingServer(url, { lobby: true, roomIdleMs: 600_000, limits })
    await (await visit('ann')).leave()
    const sessions = () => postgres.sql(`SELECT 1 FROM pg_stat_activity WHERE datname = '${nameOf(url)}'`)
    await vi.waitFor(
      async () => {
        for (const path of ['/readyz', '/healthz', '/metrics']) await get(path)
        expect(await sessions()).toEqual([])
      },
      { timeout: 30_000, interval: 500 },
    )
    await using(POSTGRES, url, ({ ban }) => ban('mal', null))
    await postgres.kill()
    const visits = Promise.allSettled([visit('mal'), visit('ann')])
    await wait(1_000)
    await postgres.start()
    expect(await visits).toMatchObject([{ reason: { code: 'JOIN_REFUSED' } }, { status: 'fulfilled' }])
  })
})
