/** PostgreSQL as hosts give it: their URLs, their poolers, and what can be wrong with them. */
import { rmSync } from 'node:fs'
import { networkInterfaces } from 'node:os'
import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest'
import { findServer } from '../../scripts/install/servers.mjs'
import { backUp } from '../../server/src/database/back-up.ts'
import { openStore } from '../../server/src/database/open-store.ts'
import { connectionsTo, run } from '../../server/src/database/postgres-store.ts'
import { restore } from '../../server/src/database/restore.ts'
import type { StoreRpcClient } from '../../server/src/database/store-rpc-client.ts'
import { checkPlace } from '../../server/src/doctor/database.ts'
import { examineServer } from '../../server/src/doctor/doctor.ts'
import { startPgBouncer } from './pgbouncer-process.ts'
import { type PostgresProcess, startPostgres } from './postgres-process.ts'
import { earlierFile, folder, newPath } from './restore-suite.ts'
import { savingServer } from './saving-server.ts'
import { storeSuite } from './store-suite.ts'

let postgres: PostgresProcess
const urlOf = (rest: string, login = 'game:s3cret', port = postgres.port) =>
  `postgres://${login}@127.0.0.1:${port}/${rest}`
vi.setConfig({ testTimeout: 120_000, hookTimeout: 120_000 })
afterAll(() => rmSync(folder, { recursive: true, force: true }))
afterEach(() => void vi.unstubAllEnvs())

/** Saves a player, and returns whether the server's connections are encrypted. */
async function savesWithTls(url: string): Promise<boolean> {
  const [{ now }] = (await postgres.sql('SELECT now()::text')) as [{ now: string }]
  const lines: string[] = []
  const { server, visit } = await savingServer(url, { log: ({ message }) => lines.push(message) })
  await visit(now)
  expect((await server.accounts?.export(now))?.characters).toMatchObject([{ data: { coins: 1 } }])
  const plain = await postgres.sql(`SELECT 1 FROM pg_stat_activity JOIN pg_stat_ssl USING (pid)
    WHERE application_name = 'tickmesh' AND backend_start > '${now}' AND NOT ssl`)
  await server.close()
  expect(lines.join()).toContain('the game saves in PostgreSQL')
  expect(lines.join()).not.toContain('s3cret')
  return plain.length === 0
}

async function expectRefusal(url: string, remedy: string): Promise<void> {
  for (const text of [await savingServer(url).catch(String), (await checkPlace(url, false, false)).remedy]) {
    expect(text).toContain(remedy)
    expect(text).not.toContain('s3cret')
  }
}

describe.skipIf(findServer('postgres') === undefined)('a real PostgreSQL', () => {
  beforeAll(async () => {
    postgres = await startPostgres(['listen_addresses=127.0.0.1,::1'])
    await postgres.sql(`CREATE USER game PASSWORD 's3cret'; CREATE USER stranger PASSWORD 's3cret'`)
    for (const user of ['only_tls', 'never_tls', '"postgres.abc"'])
      await postgres.sql(`CREATE USER ${user} PASSWORD 's3cret' IN ROLE game`)
    await postgres.sql(`CREATE USER odd PASSWORD 's3cret@:/?#% +ü' IN ROLE game`)
    for (const name of ['game', 'frozen', 'pooled', 'restored'])
      await postgres.sql(`CREATE DATABASE ${name} OWNER game`)
    await (await openStore(urlOf('game'), { endsRuns: false })).close()
  })
  afterAll(() => postgres.end())

  it.each([
    ['Heroku, Render and Railway, which names no TLS', 'only_tls:s3cret', 'game'],
    ['Neon', 'game:s3cret', 'game?sslmode=require&channel_binding=require&options=-c%20work_mem%3D8MB&ca=CA'],
    ["Supabase's pooler", 'postgres.abc:s3cret', 'game?pgbouncer=true&connection_limit=1'],
    ['Supabase, with its issuer', 'game:s3cret', 'game?sslmode=verify-full&sslrootcert=CA&supa=base-pooler.x'],
    ['a server with a certificate of its own', 'game:s3cret', 'game?sslmode=no-verify'],
    ['Fly, without a database', 'game:s3cret', ''],
    ['a user with signs in its password', `odd:${encodeURIComponent('s3cret@:/?#% +ü')}`, 'game'],
  ])('a server saves over TLS with a URL like that of %s', async (_name, login, rest) => {
    expect(await savesWithTls(urlOf(rest.replace('CA', postgres.ca), login))).toBe(true)
  })

  it('a server saves without TLS if the URL says so, or if PostgreSQL takes the user only so', async () => {
    expect(await savesWithTls(urlOf('game?sslmode=disable'))).toBe(false)
    expect(await savesWithTls(urlOf('game', 'never_tls:s3cret'))).toBe(false)
  })

  it('a server saves over a Unix socket, however the URL names it', async () => {
    const { dir, port } = postgres
    vi.stubEnv('PGHOST', dir)
    for (const url of [
      `postgres:///game?host=${dir}&port=${port}&user=game&password=s3cret`,
      `postgresql://game:s3cret@${encodeURIComponent(dir)}:${port}/game`,
      `postgres://game:s3cret@localhost:${port}/game?host=${dir}&sslmode=require`,
      `postgres://game:s3cret@/game?host=${dir}/.s.PGSQL.${port}`,
      `postgres://game:s3cret@:${port}/game`,
    ])
      expect(await savesWithTls(url)).toBe(false)
  })

  it('a server saves over IPv6', async ({ skip }) => {
    if (!JSON.stringify(networkInterfaces()).includes('"::1"')) skip('This machine has no IPv6.')
    expect(await savesWithTls(urlOf('game').replace('127.0.0.1', '[::1]'))).toBe(true)
  })

  it('a lasting error stops the start with its remedy, and the doctor agrees', async () => {
    for (const query of ['sslmode=require', 'sslmode=verify-full', 'ssl=true', `ca=${postgres.client.cert}`])
      await expectRefusal(urlOf(`game?${query}`), 'sslrootcert=FILE')
    await expectRefusal(urlOf(`game?ca=${postgres.ca}`).replace('127.0.0.1', 'localhost'), 'Use a host name')
    await expectRefusal(urlOf('game', 'game'), 'Put the password')
    await expectRefusal(urlOf('game', 'game:s3cret2'), 'Check the user and password')
    await expectRefusal(urlOf('game?sslmode=disable', 'only_tls:s3cret'), '?tls')
    await expectRefusal(urlOf('missing'), 'Create the database')
    await expectRefusal(urlOf('game?options=-c%20work_mem%3Dmuch'), 'work_mem')
    await expectRefusal(urlOf('game?options=-c%20default_transaction_read_only%3Don'), 'read-only')
    await postgres.sql('GRANT SELECT, UPDATE ON tickmesh_meta TO stranger', 'game')
    await expectRefusal(urlOf('game', 'stranger:s3cret'), 'owns the tables')
    vi.stubEnv('PGSSLMODE', 'require')
    await expectRefusal(urlOf('game'), 'sslrootcert=FILE')
  })

  it('a database that becomes read-only is away until a write works, also on a server without players', async () => {
    const events: string[] = []
    const { options, visit, get } = await savingServer(urlOf('frozen'), { log: ({ event }) => events.push(event) })
    const freeze = async (state: string) => {
      await postgres.sql(`ALTER DATABASE frozen SET default_transaction_read_only = ${state}`)
      await postgres.sql(`SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = 'frozen'`)
    }
    const awaySeconds = async () => Number(/^tickmesh_database_away_seconds (.+)/m.exec(await get('/metrics'))?.[1])
    await freeze('on')
    await expect(visit('ann')).rejects.toThrow()
    await vi.waitFor(async () => expect(await awaySeconds()).toBeGreaterThan(10), 40_000)
    expect(await get('/readyz')).toContain('read-only')
    const problems = (await examineServer({ options })).filter(({ level }) => level === 'problem')
    expect(problems.map(({ code }) => code)).toEqual(expect.arrayContaining(['DATABASE', 'DATABASE_AWAY']))
    await freeze('off')
    await vi.waitFor(async () => expect(await awaySeconds()).toBe(0), 20_000)
    expect(events.filter((event) => event.startsWith('database-'))).toEqual(['database-away', 'database-back'])
  })

  it.skipIf(findServer('pgbouncer') === undefined)('a move, a backup and a restore work behind PgBouncer', async () => {
    // The files that a restore keeps lie below the current folder.
    const cwd = vi.spyOn(process, 'cwd').mockReturnValue(folder)
    onTestFinished(() => cwd.mockRestore())
    const bouncer = await startPgBouncer(postgres, 'restored', 's3cret')
    onTestFinished(() => bouncer.kill())
    const [url, backup] = [urlOf('restored', undefined, bouncer.port), newPath()]
    const file = await earlierFile(
      `INSERT INTO tickmesh_saved VALUES ('room:town:main', NULL, NULL, 0, 1, 1, 'houses')`,
    )
    await restore(file, url, 'nothing')
    await backUp(url, backup)
    await postgres.sql(`UPDATE tickmesh_saved SET data = 'ruins'`, 'restored')
    expect(await restore(backup, url, 'own')).toMatchObject({ worlds: 1 })
    expect(await postgres.sql('SELECT data FROM tickmesh_saved', 'restored')).toEqual([{ data: 'houses' }])
  })

  describe.skipIf(findServer('pgbouncer') === undefined)('behind PgBouncer in transaction mode', () => {
    let bouncer: Awaited<ReturnType<typeof startPgBouncer>>
    let stores: StoreRpcClient[] = []
    let turn = 0
    const pooled = (rest = 'pooled', login?: string) => urlOf(rest, login, bouncer.port)

    beforeAll(async () => {
      bouncer = await startPgBouncer(postgres, 'pooled', 's3cret')
      // They start at once, on a database without tables.
      stores = await Promise.all([1, 2, 3].map(() => openStore(pooled(), { endsRuns: false, mustWrite: true })))
    })
    afterAll(async () => {
      await Promise.all(stores.map((store) => store.close()))
      await bouncer.kill()
    })

    storeSuite(() => stores[turn++ % stores.length] as StoreRpcClient)

    it("the pooler's lasting errors stop the start", async () => {
      await expectRefusal(pooled('pooled', 'game:s3cret2'), 'Check the user and password')
      await expectRefusal(pooled('pooled', 'nobody:s3cret'), 'Check the user and password')
      await expectRefusal(pooled('missing'), 'Create the database')
      await expectRefusal(pooled('pooled?options=-c%20work_mem%3D8MB'), 'Remove them')
      await expectRefusal(pooled('pooled?sslmode=require'), 'Turn TLS on')
    })

    it('a statement that times out is cancelled behind the pooler', async () => {
      const client = await connectionsTo(pooled())
      onTestFinished(() => client.connections.close())
      await expect(run(client, ['SELECT pg_sleep(60)'], 1_000)).rejects.toThrow('did not answer in time')
      const running = `SELECT 1 FROM pg_stat_activity WHERE state = 'active' AND query = 'SELECT pg_sleep(60)'`
      await vi.waitFor(async () => expect(await postgres.sql(running)).toEqual([]), 10_000)
    })

    it('two servers share a player, and a crash of the pooler loses no save', async () => {
      const [first, second] = await Promise.all([savingServer(pooled()), savingServer(pooled('pooled?pgbouncer=true'))])
      await first.visit('roamer')
      await second.visit('roamer')
      await bouncer.kill()
      await vi.waitFor(async () => expect(await second.get('/readyz')).toContain('has been away'), 20_000)
      const late = await savingServer(pooled())
      await bouncer.start()
      await vi.waitFor(async () => expect(await second.get('/readyz')).not.toContain('database'), 20_000)
      await late.visit('roamer')
      expect((await first.server.accounts?.export('roamer'))?.characters).toMatchObject([{ data: { coins: 3 } }])
    })
  })
})
