import { once } from 'node:events'
import { type AddressInfo, BlockList, connect, createServer, type Socket } from 'node:net'
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest'
import { findServer } from '../../scripts/install/servers.mjs'
import { rounds } from '../../scripts/rigs/rounds.ts'
import { openAuthority } from '../../server/src/cluster/net/tie-breakers/open-authority.ts'
import { openStore } from '../../server/src/database/open-store.ts'
import type { StoreRpcClient } from '../../server/src/database/store-rpc-client.ts'
import { checkPlace } from '../../server/src/doctor/database.ts'
import { examineServer } from '../../server/src/doctor/doctor.ts'
import { deliverySuite } from './delivery-suite.ts'
import { guestSuite } from './guest-suite.ts'
import { historySuite } from './history-suite.ts'
import { operatorSuite } from './operator-suite.ts'
import { outboxSuite } from './outbox-suite.ts'
import { piecesSuite } from './pieces-suite.ts'
import { type PostgresProcess, startPostgres } from './postgres-process.ts'
import { savingServer } from './saving-server.ts'
import { shardRecordSuite } from './shard-record-suite.ts'
import { askerOf, race, storeSuite, written } from './store-suite.ts'
import { undoSuite } from './undo-suite.ts'
import { wakeSuite } from './wake-suite.ts'

let postgres: PostgresProcess
let stores: StoreRpcClient[] = []
let turn = 0
const anyStore = () => stores[turn++ % stores.length] as StoreRpcClient
const urlOf = (name: string, port = postgres.port) => `postgres://game:secret@127.0.0.1:${port}/${name}`
const open = (url: string) => openStore(url, { endsRuns: false })
vi.setConfig({ testTimeout: 90_000, hookTimeout: 90_000 })

async function newDatabase(name: string): Promise<string> {
  await postgres.sql(`CREATE DATABASE ${name} OWNER game`)
  return urlOf(name)
}

describe.skipIf(findServer('postgres') === undefined)('a real PostgreSQL', () => {
  beforeAll(async () => {
    // The store must not depend on these.
    postgres = await startPostgres([
      'synchronous_commit=off',
      'wal_writer_delay=10s',
      'default_transaction_isolation=serializable',
    ])
    await postgres.sql(`CREATE USER game PASSWORD 'secret'`)
    const url = await newDatabase('suite')
    stores = await Promise.all([url, url, url].map(open))
  })

  afterAll(async () => {
    await Promise.all(stores.map((store) => store.close()))
    await postgres.end()
  })

  storeSuite(anyStore)
  outboxSuite(anyStore)
  deliverySuite(anyStore)
  undoSuite(anyStore)
  operatorSuite(anyStore)
  historySuite(anyStore)
  piecesSuite(anyStore)
  wakeSuite(anyStore)
  shardRecordSuite(anyStore)
  guestSuite(async () => {
    const sql = (text: string) => postgres.sql(text, 'suite')
    await sql('TRUNCATE tickmesh_decisions, tickmesh_scores, tickmesh_record, tickmesh_logins, tickmesh_saved CASCADE')
    return { store: { ask: (name, given, done) => anyStore().ask(name, given, done) }, sql }
  })

  it('at a public address, the database and the tie-breaker verify the certificate, unless the URL says not to', async () => {
    const url = await newDatabase('far')
    await postgres.sql(`CREATE USER never_tls PASSWORD 'secret' IN ROLE game`)
    const withoutTls = url.replace('game:', 'never_tls:')
    const outcomes = async (where: string) => {
      const authority = await openAuthority(where)
      const read = await authority.read(AbortSignal.timeout(30_000)).then(() => 'ok', String)
      await authority.close?.()
      const { level, remedy } = await checkPlace(where, false, false)
      return [read, level === 'ok' ? level : remedy]
    }
    const refused = [expect.stringContaining('sslrootcert=FILE'), expect.stringContaining('sslrootcert=FILE')]
    for (const where of [url, `${url}?sslmode=prefer`, withoutTls]) expect(await outcomes(where)).toEqual(['ok', 'ok'])

    const isPrivate = vi.spyOn(BlockList.prototype, 'check').mockReturnValue(false)
    onTestFinished(() => isPrivate.mockRestore())
    for (const where of [url, `${url}?sslmode=prefer`, `${url}?sslmode=require`, withoutTls])
      expect(await outcomes(where)).toEqual(refused)
    expect(await outcomes(url.replace('127.0.0.1', 'localhost'))).toEqual(refused)
    for (const query of [`sslrootcert=${postgres.ca}`, 'sslmode=no-verify', 'sslmode=disable'])
      expect(await outcomes(`${url}?${query}`)).toEqual(['ok', 'ok'])
  })

  it('many races split no save, and each server keeps to four connections', async () => {
    for (let round = 100; round < rounds(190, 400); round += 3)
      await Promise.all([0, 1, 2].map((at) => race(anyStore, round + at)))
    expect((await postgres.sql(`SELECT 1 FROM pg_stat_activity WHERE usename = 'game'`)).length).toBeLessThanOrEqual(12)
  })

  it('a server keeps to its setting of connections, and batches the requests that must wait', async () => {
    const url = await newDatabase('few')
    await postgres.sql(`ALTER DATABASE few SET track_functions = 'pl'`)
    const { visit, server } = await savingServer(url, { databaseConnections: 2 })
    await Promise.all(['ann', 'bob', 'cy', 'di', 'ed', 'flo'].map((name) => visit(name)))
    const connections = `SELECT 1 FROM pg_stat_activity WHERE datname = 'few' AND backend_type = 'client backend'`
    // Exports use one connection. The second opens only if a save or a renewal comes while they run.
    await vi.waitFor(async () => {
      const visited = visit('bob')
      let isOver = false
      void Promise.allSettled([visited]).then(() => {
        isOver = true
      })
      while (!isOver) await Promise.all(Array.from({ length: 50 }, () => server.accounts?.export('ann')))
      await Promise.all([visited, ...Array.from({ length: 50 }, () => server.accounts?.export('ann'))])
      expect(await postgres.sql(connections)).toHaveLength(2)
    }, 30_000)
    await expect(savingServer(url, { databaseConnections: 1 })).rejects.toThrow('from 2 to 100')
    const store = await open(url)
    await Promise.all(Array.from({ length: 50 }, askerOf(() => store).room))
    await store.close()
    const batches = `SELECT 1 FROM pg_stat_user_functions WHERE funcname ~ '^tickmesh_batch' AND calls > 0`
    await vi.waitFor(async () => expect(await postgres.sql(batches, 'few')).toHaveLength(1), 10_000)
  })

  it('two regions share a character, a ban and the home of a world', async () => {
    const url = await newDatabase('regions')
    const [eu, us] = [await savingServer(url, { region: 'eu' }), await savingServer(url, { region: 'us' })]
    const coins = async () => (await us.server.accounts?.export('ann'))?.characters[0]?.data
    for (const region of [eu, us, eu]) await region.visit('ann')
    expect(await coins()).toEqual({ coins: 3 })
    const roomsAt = async ({ server }: typeof eu) => (await server.accounts?.get('ann'))?.rooms
    expect([await roomsAt(eu), await roomsAt(us)]).toEqual([['main'], ['main (in eu)']])
    await eu.enter('bob', 'town')
    await expect(us.enter('cy', 'town')).rejects.toMatchObject({ code: 'JOIN_REFUSED', region: 'eu' })
    expect((await us.enter('cy', 'town', { eu: eu.server.url })).region).toBe('eu')
    expect(eu.server.rooms.get('town')?.players.size).toBe(2)
    await us.server.accounts?.ban('ann')
    expect(await postgres.sql('SELECT detail FROM tickmesh_record', 'regions')).toContainEqual({
      detail: 'for ever (in us)',
    })
    await vi.waitFor(() => expect(eu.server.rooms.get('main')?.players.size ?? 0).toBe(0), 10_000)
  })

  it('of many rooms that take a new row at once, one gets it', async () => {
    const rooms = await Promise.all(Array.from({ length: 8 }, askerOf(anyStore).room))
    for (let round = 0; round < 30; round++) {
      const answers = await Promise.all(rooms.map(({ take }) => take(`new-${round}`, 60_000)))
      expect(answers.filter(({ kind }) => kind === 'taken')).toHaveLength(1)
    }
  })

  it('a server that freezes before the last bytes of its save blocks no row', async () => {
    let withheld = 0
    const relay = createServer((near: Socket) => {
      const far = connect(postgres.port, '127.0.0.1').on('error', () => {})
      onTestFinished(() => void far.destroy())
      far.pipe(near).on('error', () => {})
      near.on('data', (bytes: Buffer) => far.write(bytes.subarray(0, bytes.length - withheld)))
    })
    await once(relay.listen(0, '127.0.0.1'), 'listening')
    const frozen = await open(`${urlOf('suite', (relay.address() as AddressInfo).port)}?sslmode=disable`)
    onTestFinished(() => frozen.close().then(() => void relay.close()))
    const { hold, save } = await askerOf(() => frozen).room()
    const row = await hold('frozen')
    // The message that ends a request has five bytes.
    withheld = 5
    await expect(save('a', [''], written(row, '1'))).rejects.toThrow('did not answer in time')
    expect(await (await askerOf(anyStore).room()).take('frozen', 0)).toMatchObject({ kind: 'taken', data: '1' })
  })

  it('a call that times out is cancelled in the database, and changes nothing', async () => {
    const store = await open(await newDatabase('slow'))
    onTestFinished(() => store.close())
    const sql = (text: string) => postgres.sql(text, 'slow')
    await sql(`CREATE FUNCTION nap() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM pg_sleep(60); RETURN NEW; END';
      CREATE TRIGGER nap BEFORE INSERT ON tickmesh_runs FOR EACH ROW EXECUTE FUNCTION nap()`)
    await expect(askerOf(() => store).ask('openRun', null)).rejects.toThrow('did not answer in time')
    const running = `SELECT 1 FROM pg_stat_activity WHERE datname = 'slow' AND query LIKE 'CALL%'`
    await vi.waitFor(async () => expect(await sql(running)).toEqual([]), 10_000)
    expect(await sql('SELECT * FROM tickmesh_runs')).toEqual([])
  })

  it('a wrong password, missing rights and a newer format stop the start, and the doctor finds them', async () => {
    const url = await newDatabase('newer')
    expect((await checkPlace(url, true, false)).level).toBe('ok')
    expect(await postgres.sql(`SELECT 1 FROM pg_tables WHERE tableowner = 'game'`, 'newer')).toEqual([])
    await (await open(url)).close()
    await postgres.sql(`UPDATE tickmesh_meta SET value = '99' WHERE name = 'format'`, 'newer')
    await postgres.sql('REVOKE CREATE ON SCHEMA public FROM PUBLIC')
    const causes = {
      'format 99': url,
      password: url.replace('secret', 'secret2'),
      'tickmesh migrate-database': urlOf('postgres'),
      "database's URL": `${url}?tsl`,
    }
    for (const [cause, wrong] of Object.entries(causes))
      for (const text of [await open(wrong).catch(String), (await checkPlace(wrong, true, false)).remedy]) {
        expect(text).toContain(cause)
        expect(text).not.toContain('secret')
      }
  })

  it('health, metrics and the doctor report a crash of the database, which loses no confirmed save', async () => {
    const url = await newDatabase('crash')
    const { server, options, visit, get } = await savingServer(url)
    await visit('ann')
    await postgres.kill()
    await vi.waitFor(
      async () => expect(await get('/readyz')).toMatch(/^ready, but .*the database has been away/),
      20_000,
    )
    expect(Number(/^tickmesh_database_away_seconds (.+)/m.exec(await get('/metrics'))?.[1])).toBeGreaterThan(0)
    const problems = (await examineServer({ options })).filter(({ level }) => level === 'problem')
    expect(problems.map(({ code }) => code)).toEqual(expect.arrayContaining(['DATABASE', 'DATABASE_AWAY']))
    const late = await savingServer(url)
    await postgres.start()
    await vi.waitFor(async () => expect(await get('/readyz')).not.toContain('database'), 20_000)
    await late.visit('ann')
    expect((await server.accounts?.export('ann'))?.characters).toMatchObject([{ data: { coins: 2 } }])
  })
})
