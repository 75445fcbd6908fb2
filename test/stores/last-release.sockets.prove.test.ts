/** Today's stores open the databases of all releases, and share one with the last release and with a host's public roles. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { defineCharacter, defineGame, type ShapeOf } from 'tickmesh'
import { join as joinRoom } from 'tickmesh/client'
import { type Rules, serve } from 'tickmesh/server'
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest'
import { findServer } from '../../scripts/install/servers.mjs'
import { backUp } from '../../server/src/database/back-up.ts'
import { openPostgresStore } from '../../server/src/database/postgres-store.ts'
import { runAlone } from '../../server/src/database/sqlite-backup-file.ts'
import { openSqliteFile } from '../../server/src/database/sqlite-file.ts'
import type { Backend, Opening, Outcome } from '../../server/src/database/thread-messages.ts'
import { patient } from '../../server/test/cluster/tie-breaker/conformance.ts'
import {
  folderOfRelease,
  hasLastRelease,
  LAST_RELEASE,
  RELEASE_0_6,
  RELEASE_0_7,
  RELEASES,
} from '../cluster/last-release/peers.ts'
import { AGE_GUESTS, MONTH_MS } from './guest-suite.ts'
import { open as openAuthority } from './open-for-test.ts'
import { type PostgresProcess, startPostgres } from './postgres-process.ts'
import { askerOf, written } from './store-suite.ts'

type Open = (opening: Opening) => Promise<Backend>
vi.setConfig({ testTimeout: 120_000, hookTimeout: 90_000 })

/** The first release with a database. Its tables lack later additions, and are open to the public roles. */
const FIRST_RELEASE = 'b2cfbdd0b311918be31d0c6f3c785b7c21291857'
const WITH_DATABASE = [FIRST_RELEASE, ...RELEASES]
/** These releases do not know about the visits of guests. */
const WITHOUT_VISITS = RELEASES.slice(0, RELEASES.indexOf(RELEASE_0_6) + 1)

async function openerOf(release: string, file: string, name: string): Promise<Open> {
  return (await import(join(folderOfRelease(release), 'server/src/database', file)))[name]
}

async function connect(open: Open, where: string) {
  const backend = await open({ where, endsRuns: false })
  const asker = askerOf(() => ({
    ask: (name, given, done) => backend.handle({ name, given }, done as (outcome: Outcome) => void),
  }))
  async function play(account: string, version: number, scores: Record<string, number>) {
    const { hold, save } = await asker.room()
    const content = { version, data: `${version}`, boards: { name: account, scores } }
    return save('a', [''], { ...(await hold(account)), frees: true, content })
  }
  const top = async (board: string) =>
    (await asker.ask('board', { board, limit: 9, account: null })).top.map(({ name }) => name)
  return { ...asker, play, top, close: () => backend.close() }
}

const game = defineGame({ id: 'upgraded', input: {}, entities: {} })

async function serveOn(database: string, rules: Rules<ShapeOf<typeof game>> = {}) {
  const events: string[] = []
  const character = defineCharacter({ initial: { gold: 7 }, boards: (scores) => ({ name: 'new', scores }) })
  const logins = { issuer: 'i', audience: 'a', secret: 's'.repeat(40) }
  const server = await serve(
    game,
    { character, ...rules },
    { host: '127.0.0.1', port: 0, database, logins, log: ({ event }) => void events.push(event) },
  )
  onTestFinished(() => server.close())
  return { server, events }
}

/** Only the last release is rolled back to. After other updates, today's code makes the same changes. */
async function update(release: string, old: Open, today: Open, where: string): Promise<void> {
  let store = await connect(old, where)
  // The first release stores no time with a score, so its ties go by name. Later ones rank the earlier score first.
  for (const account of release === FIRST_RELEASE ? ['zoe', 'max'] : ['max', 'zoe'])
    await store.play(account, 0, { gold: 5, gone: 1 })
  await store.close()
  store = await connect(today, where)
  await store.play('ann', 0, { gold: 5 })
  await store.play('zoe', 1, { gold: 5 })
  await store.play('max', 1, { gold: 5, gone: 1 })
  expect([await store.top('gold'), await store.top('gone')]).toEqual([['max', 'zoe', 'ann'], ['max']])
  await store.close()
  store = await connect(release === LAST_RELEASE ? old : today, where)
  expect(await store.play('bob', 0, { gold: 9 })).toBe('saved')
  await store.ask('ban', { subject: 'ann', ms: null, reason: '' })
  await store.ask('logIn', { issuer: 'i', subject: 's', guest: null, fresh: 'bob' })
  const changes = [{ account: 'bob', name: 'bob', mu: 1, sigma: 0 }]
  await store.ask('rate', { match: 'm', board: 'duel', places: [1], initial: { mu: 25, sigma: 8 }, changes })
  expect(await store.ask('deleteAccount', { account: 'max' })).toBe('deleted')
  await store.close()
  store = await connect(today, where)
  await store.play('bob', 0, { gold: 9 })
  expect([await store.top('gold'), await store.top('duel')]).toEqual([['bob', 'zoe'], ['bob']])
  expect(await store.ask('earlierStates', { from: '', limit: 9 })).toMatchObject([{ key: 'player:main:zoe' }])
  await store.close()
}

/**
 * Stores a database that was rolled back from the last release to `old`, under which all guests but "away" have come back.
 * Returns the guests who count as absent today.
 */
async function absentAfterRollback(
  [old, last, today]: readonly [Open, Open, Open],
  where: string,
  sql: (text: string) => Promise<unknown>,
) {
  const guests = ['away', 'erased', 'in lobby', 'playing']
  let store = await connect(old, where)
  for (const account of [...guests, 'unrecorded']) await store.play(account, 0, {})
  await store.close()
  store = await connect(last, where)
  await store.ask('seeGuests', { guests, others: [] })
  await store.close()
  await sql(AGE_GUESTS.join(';'))
  store = await connect(old, where)
  await store.play('playing', 0, {})
  await store.ask('isAdopted', { account: 'in lobby' })
  await store.ask('deleteAccount', { account: 'erased' })
  await store.close()
  store = await connect(today, where)
  const absentFor = async (absentMs: number) =>
    (await store.ask('absentGuests', { after: '', limit: 9, absentMs })).absent.map(({ account }) => account)
  expect(await absentFor(-MONTH_MS)).toEqual(['away', 'in lobby', 'playing'])
  return absentFor(MONTH_MS).finally(store.close)
}

it.skipIf(!hasLastRelease).each(WITHOUT_VISITS)(
  'in an SQLite file that was rolled back to %s, all guests count as seen',
  async (release) => {
    const folder = mkdtempSync(join(tmpdir(), 'tickmesh-update-'))
    onTestFinished(() => rmSync(folder, { recursive: true, force: true }))
    const [old, file] = [await openerOf(release, 'sqlite-file.ts', 'openSqliteFile'), join(folder, 'game.db')]
    const last = await openerOf(LAST_RELEASE, 'sqlite-file.ts', 'openSqliteFile')
    expect(await absentAfterRollback([old, last, openSqliteFile], file, (text) => runAlone(file, text))).toEqual([])
  },
)

it.skipIf(!hasLastRelease).each(WITH_DATABASE)('an SQLite file goes through an update from %s', async (release) => {
  const folder = mkdtempSync(join(tmpdir(), 'tickmesh-update-'))
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }))
  const old = await openerOf(release, 'sqlite-file.ts', 'openSqliteFile')
  await update(release, old, openSqliteFile, join(folder, 'game.db'))
})

describe.skipIf(!hasLastRelease || findServer('postgres') === undefined)(
  "PostgreSQL with Supabase's default grants",
  () => {
    let postgres: PostgresProcess
    const urlOf = (name: string, user = 'game') => `postgres://${user}:secret@127.0.0.1:${postgres.port}/${name}`
    const openOld = (release = FIRST_RELEASE) => openerOf(release, 'postgres-store.ts', 'openPostgresStore')
    const kept = async (open: Open, url: string) => {
      const store = await connect(open, url)
      onTestFinished(store.close)
      return store
    }

    async function newDatabase(name: string): Promise<string> {
      await postgres.sql(`CREATE DATABASE ${name} OWNER game`)
      await postgres.sql('GRANT CREATE ON SCHEMA public TO second', name)
      for (const kind of ['TABLES', 'ROUTINES'])
        await postgres.sql(
          `ALTER DEFAULT PRIVILEGES FOR ROLE game IN SCHEMA public GRANT ALL ON ${kind} TO anon, authenticated, service_role`,
          name,
        )
      return urlOf(name)
    }

    const openToPublic = (name: string) =>
      postgres.sql(
        `SELECT relname FROM pg_class, unnest('{anon,authenticated}'::text[]) AS api WHERE relname LIKE 'tickmesh%' AND relkind = 'r'
       AND has_table_privilege(api, oid, 'SELECT, INSERT, UPDATE, DELETE, TRUNCATE, REFERENCES, TRIGGER')
       UNION SELECT proname FROM pg_proc WHERE proname LIKE 'tickmesh%' AND has_function_privilege('anon', oid, 'EXECUTE')`,
        name,
      )

    beforeAll(async () => {
      postgres = await startPostgres([])
      await postgres.sql(`CREATE USER game PASSWORD 'secret'; CREATE USER second PASSWORD 'secret';
      CREATE ROLE anon; CREATE ROLE authenticated; CREATE ROLE service_role BYPASSRLS`)
    })
    afterAll(() => postgres.end())

    it.each(WITH_DATABASE)('goes through an update from %s', async (release) => {
      await update(release, await openOld(release), openPostgresStore, await newDatabase(`update_${release}`))
    })

    it("the outbox waits through a rollback to the last release, and through that release's backup and restore", async () => {
      const folder = mkdtempSync(join(tmpdir(), 'tickmesh-update-'))
      onTestFinished(() => rmSync(folder, { recursive: true, force: true }))
      const older = (file: string) => import(join(folderOfRelease(LAST_RELEASE), 'server/src/database', file))
      const [url, empty] = [await newDatabase('outbox'), await newDatabase('outbox_empty')]
      const effect = {
        id: 'r/1',
        game: 'g',
        room: 'r',
        name: 'pay',
        data: '7',
        key: 'ann',
        version: 1_800_000_000_000_001,
      }
      const effectsIn = async (where: string) =>
        (await kept(openPostgresStore, where)).ask('listEffects', { skip: 0, limit: 9 })
      await (await kept(openPostgresStore, url)).ask('addEffects', { effects: [effect] })
      expect(await (await kept(await openOld(LAST_RELEASE), url)).play('ann', 0, {})).toBe('saved')
      await (await older('back-up.ts')).backUp(url, join(folder, 'old.db'))
      await backUp(url, join(folder, 'new.db'))
      // A restore of PostgreSQL works in the current folder.
      const cwd = process.cwd()
      onTestFinished(() => process.chdir(cwd))
      process.chdir(folder)
      await (await older('restore.ts')).restore(join(folder, 'new.db'), empty, 'nothing')
      expect([await effectsIn(url), await effectsIn(empty)]).toMatchObject([[effect], [effect]])
      const copy = await kept(openSqliteFile, join(folder, 'new.db'))
      expect(await copy.ask('listEffects', { skip: 0, limit: 9 })).toMatchObject([effect])
    })

    it('a delivery and its receipt wait while the last release plays the character, and delivers effects', async () => {
      const url = await newDatabase('deliveries')
      const [today, old] = [await kept(openPostgresStore, url), await kept(await openOld(LAST_RELEASE), url)]
      const place = { id: 'd', owner: 'player:main:ann', account: 'ann', name: 'coins' }
      const delivery = { ...place, data: '5', answer: '{}', fingerprint: '' }
      await today.ask('addDelivery', delivery)
      const run = await old.ask('openRun', null)
      // Its rooms load only the effects of their own game.
      expect(await old.ask('take', { run, key: place.owner, account: 'ann' })).toMatchObject({
        effects: [{ game: '*' }],
      })
      await old.ask('endRun', { run, save: '' })
      const lease = { claimer: 'old', leaseMs: 1 }
      await old.ask('claimEffects', { games: ['g'], ...lease, limit: 9, takesSuspect: true })
      await old.ask('settleEffects', { ...lease, done: [{ id: 'd', answer: '{}' }], failed: [], running: [] })
      const taken = await today.ask('take', { run: await today.ask('openRun', null), key: place.owner })
      expect([taken, await today.ask('addDelivery', delivery)]).toMatchObject([{ effects: [place] }, 'repeated'])
    })

    it('a user that may not create the outbox still saves, and its requests for the outbox fail', async () => {
      const url = await newDatabase('no_outbox')
      await kept(await openOld(RELEASE_0_7), url)
      await postgres.sql(
        `GRANT ALL ON ALL TABLES IN SCHEMA public TO second; GRANT ALL ON ALL ROUTINES IN SCHEMA public TO second;
         ALTER USER second BYPASSRLS`,
        'no_outbox',
      )
      onTestFinished(async () => void (await postgres.sql('ALTER USER second NOBYPASSRLS')))
      const store = await kept(openPostgresStore, urlOf('no_outbox', 'second'))
      expect(await store.play('ann', 0, {})).toBe('saved')
      await expect(store.ask('keyedEffects', { games: [], origin: '', limit: 1 })).rejects.toThrow('lacks the rights')
    })

    it.each([
      ['granted', 'game', 'second'],
      ['owner', 'admin', 'game'],
      ['limited', undefined, 'second'],
    ])(
      'a user of tables without an outbox keeps its saves and effects without a new grant: %s',
      async (name, migrates, user) => {
        const url = await newDatabase(name)
        await postgres.sql('ALTER DEFAULT PRIVILEGES FOR ROLE game GRANT ALL ON TABLES TO second', name)
        await kept(await openOld(RELEASE_0_7), url)
        await postgres.sql(
          `ALTER DEFAULT PRIVILEGES FOR ROLE game REVOKE ALL ON TABLES FROM second;
         REVOKE CREATE ON SCHEMA public FROM second; CREATE ROLE ${name}_analyst; GRANT SELECT ON tickmesh_saved TO ${name}_analyst`,
          name,
        )
        if (migrates !== undefined) await kept(openPostgresStore, urlOf(name, migrates))
        const delivered: unknown[] = []
        const { events, server } = await serveOn(urlOf(name, user), {
          onJoin: (room) => room.effect('post', 'joined', { key: 'ann' }),
          onLeave: (room) => room.effect('post', 'left'),
          effects: { post: ({ data }) => void delivered.push(data) },
        })
        const client = await joinRoom(game, server.url)
        await vi.waitFor(() => expect(delivered).toEqual(['joined']), 10_000)
        await client.leave()
        await vi.waitFor(() => expect(delivered).toEqual(['joined', 'left']), 10_000)
        expect(await postgres.sql('SELECT score FROM tickmesh_scores', name)).toEqual([{ score: 7 }])
        const warnings = () => events.filter((event) => /^(database|outbox)-/.test(event))
        await expect
          .poll(warnings, { timeout: 10_000 })
          .toEqual(migrates === undefined ? ['database-not-migrated', 'outbox-missing'] : [])
        expect(await openToPublic(name)).toEqual([])
        const reads = `SELECT 1 FROM pg_class WHERE relname = 'tickmesh2_outbox' AND has_table_privilege('${name}_analyst', oid, 'SELECT')`
        expect(await postgres.sql(reads, name)).toEqual([])
      },
    )

    it.each(RELEASES)('has the visits of guests that %s has stored, and so has its backup', async (release) => {
      const name = `guests_${release}`
      const url = await newDatabase(name)
      expect(
        await absentAfterRollback(
          [await openOld(release), await openOld(LAST_RELEASE), openPostgresStore],
          url,
          (text) => postgres.sql(text, name),
        ),
      ).toEqual(['away'])
      if (release !== RELEASE_0_6 && release !== LAST_RELEASE) return
      const folder = mkdtempSync(join(tmpdir(), 'tickmesh-update-'))
      onTestFinished(() => rmSync(folder, { recursive: true, force: true }))
      const { backUp } = await import(join(folderOfRelease(release), 'server/src/database/back-up.ts'))
      await backUp(url, join(folder, 'backup.db'))
      const copy = await kept(openSqliteFile, join(folder, 'backup.db'))
      expect(await copy.ask('absentGuests', { after: '', limit: 9, absentMs: MONTH_MS })).toMatchObject({
        examined: 3,
        absent: WITHOUT_VISITS.includes(release) ? [] : [{ account: 'away' }],
      })
    })

    it('servers that start at once close all to the public roles, while an earlier release goes on saving', async () => {
      const url = await newDatabase('grants')
      await postgres.sql('SET ROLE game; CREATE TABLE tickmeshy (x text)', 'grants')
      const old = await kept(await openOld(), url)
      expect((await openToPublic('grants')).length).toBeGreaterThan(20)
      const starts = Promise.all([1, 2, 3].map(() => kept(openPostgresStore, url)))
      for (let gold = 0; gold < 30; gold++) expect(await old.play('ann', 0, { gold })).toBe('saved')
      for (const store of await starts) expect(await store.play('ann', 0, {})).toBe('saved')
      expect(await openToPublic('grants')).toEqual([{ relname: 'tickmeshy' }])
      const admin = await postgres.connect('grants')
      onTestFinished(() => admin.end())
      await admin.query('GRANT ALL ON ALL TABLES IN SCHEMA public TO anon; SET ROLE anon')
      expect((await admin.query(`UPDATE tickmesh_saved SET data = '999999'`)).rowCount).toBe(0)
    })

    it.each([FIRST_RELEASE, RELEASE_0_7, LAST_RELEASE])(
      'an update from %s stops no save while a backup runs',
      async (release) => {
        const name = `dump_${release}`
        const url = await newDatabase(name)
        const old = await kept(await openOld(release), url)
        const dump = await postgres.connect(name)
        onTestFinished(() => dump.end())
        const tables = await dump.query(`SELECT tablename FROM pg_tables WHERE tablename LIKE 'tickmesh%'`)
        await dump.query(
          `BEGIN ISOLATION LEVEL REPEATABLE READ; LOCK ${tables.rows.map(({ tablename }) => tablename)} IN ACCESS SHARE MODE`,
        )
        const starts = Promise.all([kept(openPostgresStore, url), kept(openPostgresStore, url)])
        for (let gold = 0; gold < 30; gold++) expect(await old.play('ann', 0, { gold })).toBe('saved')
        const stores = await starts
        for (const store of stores) expect(await store.play('bob', 0, { gold: 99 })).toBe('saved')
        expect(await openToPublic(name)).toEqual([])
        const { run } = await stores[0].room()
        const effects = [{ id: 'wage', game: 'g', room: 'r', name: 'pay', data: '1' }]
        // The database refuses a row without a name, and must then undo the whole save.
        const refused = { run, id: 'x', known: [''], rows: [], effects: effects.map((one) => ({ ...one, name: null })) }
        await expect(stores[0].ask('save', refused as never)).rejects.toThrow()
        expect(await stores[0].ask('save', { run, id: 'a', known: [''], rows: [], effects })).toBe('saved')
        const stale = { run, id: 'b', known: [''], rows: [], effects: effects.map((one) => ({ ...one, id: 'stale' })) }
        expect(await stores[0].ask('save', stale)).toBe('lost')
        expect(await stores[0].ask('keyedEffects', { games: ['g'], origin: '', limit: 9 })).toEqual([])
        const claim = { games: ['g'], claimer: 'c', leaseMs: 9_000, limit: 9, takesSuspect: false }
        expect(await stores[1].ask('claimEffects', claim)).toMatchObject({ effects })
        const boards = () => Promise.all(stores.map(({ ask }) => ask('boards', { limit: 9 })))
        if (release === FIRST_RELEASE) await expect(boards()).rejects.toThrow()
        else await boards()

        await dump.query('COMMIT')
        await vi.waitFor(boards, { timeout: 20_000, interval: 500 })
        expect([await old.play('ann', 0, {}), await stores[0].play('ann', 0, {})]).toEqual(['saved', 'saved'])
        expect(await postgres.sql(`SELECT 1 FROM pg_trigger WHERE tgname = 'tickmesh_guest_seen'`, name)).toHaveLength(
          1,
        )
      },
    )

    it("the table of a cluster's authority is closed to the public roles, too", async () => {
      const authority = await openAuthority(await newDatabase('votes'))
      expect(await authority.replace(await authority.read(patient()), 'vote', patient())).toBe(true)
      expect(await openToPublic('votes')).toEqual([])
    })

    it('a second user keeps the tables that the operator has granted it', async () => {
      const url = await newDatabase('shared')
      const open = await openOld()
      await kept(open, url)
      const grant = () => postgres.sql('GRANT ALL ON ALL TABLES IN SCHEMA public TO second', 'shared')
      await postgres.sql('ALTER DEFAULT PRIVILEGES FOR ROLE game GRANT ALL ON TABLES TO second', 'shared').then(grant)
      const old = await kept(open, urlOf('shared', 'second'))
      await kept(openPostgresStore, url)
      const today = await kept(openPostgresStore, urlOf('shared', 'second'))
      expect([await old.play('ann', 0, {}), await today.play('ann', 1, {})]).toEqual(['saved', 'saved'])
      expect(await openToPublic('shared')).toEqual([])
    })

    it.each([
      ['may create procedures', FIRST_RELEASE, 'creates'],
      ...WITH_DATABASE.map((release) => ['may create nothing', release, 'uses']),
      ['has no rights on the added tables', FIRST_RELEASE, 'migrated'],
    ])('a user that owns no table and %s saves after an upgrade from %s', async (_, release, kind) => {
      const name = `${kind}_${release}`
      const [owner, second] = [await newDatabase(name), urlOf(name, 'second')]
      const grants = 'ALTER DEFAULT PRIVILEGES FOR ROLE game'
      await postgres.sql(`${grants} GRANT ALL ON TABLES TO second`, name)
      await (await kept(await openOld(release), owner)).play('ann', 0, { gold: 1 })
      if (kind === 'uses') await postgres.sql('REVOKE CREATE ON SCHEMA public FROM second', name)
      if (kind === 'migrated') {
        await postgres.sql(`${grants} REVOKE ALL ON TABLES FROM second`, name)
        await kept(openPostgresStore, owner)
      }
      const { events, server } = await serveOn(second)
      const client = await joinRoom(game, server.url)
      await server.rooms.get('main')?.save()
      const { top } = (await server.rooms.get('main')?.board('gold')) ?? {}
      expect(top?.map(({ score }) => score)).toEqual([7, 1])
      await client.leave()
      await server.accounts?.delete('ann')
      expect((await server.accounts?.export('ann'))?.characters).toEqual([])
      expect(events).not.toContain('database-away')
      if (release !== FIRST_RELEASE) return
      expect(events).toContain('database-not-migrated')
      await expect(server.accounts?.boards()).rejects.toThrow(/owns the tables|tables' owner/)

      await kept(openPostgresStore, owner)
      await postgres.sql('GRANT ALL ON ALL TABLES IN SCHEMA public TO second', name)
      if (kind === 'migrated')
        for (const table of ['_earlier', '_decisions', '_seasons', '_record', '2_outbox'])
          await postgres.sql(`ALTER TABLE tickmesh${table} DISABLE ROW LEVEL SECURITY`, name)
      const restarted = await serveOn(second)
      expect(await restarted.server.accounts?.boards()).toMatchObject([{ board: 'gold' }])
      expect(restarted.events).not.toContain('database-not-migrated')
    })

    it('the migration of large tables may take more than 10 s', async () => {
      const url = await newDatabase('large')
      await kept(await openOld(), url)
      await postgres.sql(
        `INSERT INTO tickmesh_scores SELECT 'gold', n, repeat('x', 1000), n FROM generate_series(1, 20000) AS n;
        CREATE FUNCTION slowly() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM pg_sleep(5.5); RETURN NEW; END';
        CREATE TRIGGER slowly BEFORE INSERT ON tickmesh_meta FOR EACH ROW EXECUTE FUNCTION slowly()`,
        'large',
      )
      expect(await (await kept(openPostgresStore, url)).ask('boards', { limit: 9 })).toMatchObject([{ board: 'gold' }])
    })

    it('a server whose rows are hidden by row security gets errors, and does not start', async () => {
      const url = await newDatabase('hidden')
      const store = await kept(openPostgresStore, url)
      const { hold, save } = await store.room()
      const ann = await hold('ann')
      await postgres.sql(
        `ALTER TABLE tickmesh_saved FORCE ROW LEVEL SECURITY;
      CREATE POLICY reading ON tickmesh_saved FOR SELECT USING (true); GRANT ALL ON ALL TABLES IN SCHEMA public TO second`,
        'hidden',
      )
      await expect(save('a', [''], written(ann, '1'))).rejects.toThrow('row-level security')
      await expect(connect(openPostgresStore, urlOf('hidden', 'second'))).rejects.toThrow('row-level security')
    })
  },
)
