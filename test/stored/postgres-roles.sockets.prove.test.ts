/** Stored databases meet a host's public roles, a second user, and a running backup. The grants are Supabase's defaults. */
import { execFile } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { afterAll, assert, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest'
import { findServer } from '../../scripts/install/servers.mjs'
import { SOURCE_FLAGS } from '../../scripts/rigs/source-flags.ts'
import { migrateDatabase } from '../../server/src/database/migrate-database.ts'
import { patient } from '../../server/test/cluster/tie-breaker/conformance.ts'
import { open as openAuthority } from '../stores/open-for-test.ts'
import { type PostgresProcess, startPostgres } from '../stores/postgres-process.ts'
import { written } from '../stores/store-suite.ts'
import { serveQuarry } from './games/quarry.ts'
import { connect } from './store-player.ts'
import { readStored, runDump } from './stored-files.ts'

const EDIT_TRIGGERS = `SELECT 1 FROM pg_trigger WHERE tgname LIKE 'tickmesh_edit_%'`
const GRANT_ALL =
  'GRANT ALL ON ALL TABLES IN SCHEMA public TO second; GRANT ALL ON ALL ROUTINES IN SCHEMA public TO second'
let postgres: PostgresProcess
let databases = 0

/** The user `game` owns the database, and the tables of the dump. */
async function newDatabase(dump?: Buffer) {
  const name = `game${++databases}`
  const sql = (text: string) => postgres.sql(text, name)
  const urlOf = (user: string) => `postgres://${user}:secret@127.0.0.1:${postgres.port}/${name}`
  await postgres.sql(`CREATE DATABASE ${name} OWNER game`)
  for (const kind of ['TABLES', 'ROUTINES'])
    await sql(
      `ALTER DEFAULT PRIVILEGES FOR ROLE game IN SCHEMA public GRANT ALL ON ${kind} TO anon, authenticated, service_role`,
    )
  if (dump !== undefined) await runDump(postgres, name, `SET ROLE game; ${dump}`)
  async function session() {
    const admin = await postgres.connect(name)
    onTestFinished(() => admin.end())
    return admin
  }
  const openToPublic = () =>
    sql(`SELECT relname FROM pg_class, unnest('{anon,authenticated}'::text[]) AS api WHERE relname LIKE 'tickmesh%' AND relkind = 'r'
      AND has_table_privilege(api, oid, 'SELECT, INSERT, UPDATE, DELETE, TRUNCATE, REFERENCES, TRIGGER')
      UNION SELECT proname FROM pg_proc WHERE proname LIKE 'tickmesh%' AND has_function_privilege('anon', oid, 'EXECUTE')`)
  /** Holds the locks of `pg_dump`. Returns a function that ends it. */
  async function beginBackup() {
    const admin = await session()
    const { rows } = await admin.query(`SELECT tablename FROM pg_tables WHERE tablename LIKE 'tickmesh%'`)
    await admin.query(`BEGIN; LOCK ${rows.map(({ tablename }) => tablename)} IN ACCESS SHARE MODE`)
    return () => admin.query('COMMIT')
  }
  return { owner: urlOf('game'), second: urlOf('second'), sql, session, openToPublic, beginBackup }
}

const villageOf = (release: string) => newDatabase(readStored(release, 'village.sql.gz'))

async function migratedDatabase() {
  const database = await newDatabase()
  await migrateDatabase(database.owner, 'second')
  return database
}

/** Runs the command that a refusal names, and returns its output. */
async function followAdvice(refusal: string, ownerUrl: string): Promise<string> {
  const [, command] = /"npx tickmesh (.*?)"/.exec(refusal) ?? assert.fail(`No command is named in: ${refusal}`)
  const args = String(command).replace('URL', ownerUrl).split(' ')
  const program = fileURLToPath(new URL('../../tickmesh/src/cli/main.ts', import.meta.url))
  return (await promisify(execFile)(process.execPath, [...SOURCE_FLAGS, program, ...args])).stdout
}

describe.skipIf(findServer('postgres') === undefined)('a real PostgreSQL', () => {
  beforeAll(async () => {
    postgres = await startPostgres([])
    await postgres.sql(`CREATE USER game PASSWORD 'secret' IN ROLE pg_read_server_files; CREATE USER second PASSWORD 'secret';
      CREATE ROLE anon; CREATE ROLE authenticated; CREATE ROLE service_role BYPASSRLS; CREATE ROLE analyst`)
  })
  afterAll(() => postgres?.end())

  it('servers that start at once close all tables and procedures to the public roles', async () => {
    const { owner, sql, session, openToPublic } = await villageOf('0.3.0')
    await sql('SET ROLE game; CREATE TABLE tickmeshy (x text)')
    expect((await openToPublic()).length).toBeGreaterThan(20)
    for (const { play } of await Promise.all([1, 2, 3].map(() => connect(owner))))
      expect(await play('ann', 0, {})).toBe('saved')
    expect(await openToPublic()).toEqual([{ relname: 'tickmeshy' }])
    const admin = await session()
    await admin.query('GRANT ALL ON ALL TABLES IN SCHEMA public TO anon; SET ROLE anon')
    expect((await admin.query(`UPDATE tickmesh_saved SET data = '999999'`)).rowCount).toBe(0)
  })

  it("the table of a cluster's authority is closed to the public roles, too", async () => {
    const { owner, openToPublic } = await newDatabase()
    const authority = await openAuthority(owner)
    expect(await authority.replace(await authority.read(patient()), 'vote', patient())).toBe(true)
    expect(await openToPublic()).toEqual([])
  })

  it.each(['0.3.0', '0.9.0'])(
    'the migration of %s waits for the end of a backup, and needs no restart',
    async (release) => {
      const { owner, sql, openToPublic, beginBackup } = await villageOf(release)
      const endBackup = await beginBackup()
      const { play } = await connect(owner)
      await expect(play('ann', 0, {})).rejects.toThrow('a backup or another long query')
      expect(await openToPublic()).toEqual([])
      await endBackup()
      expect(await vi.waitFor(() => play('ann', 0, {}), 20_000)).toBe('saved')
      expect(await sql(`SELECT 1 FROM pg_trigger WHERE tgname = 'tickmesh_guest_seen'`)).toHaveLength(1)
    },
  )

  it('a second user keeps its rights through the migration of 0.9.0, and a pending edit counts once', async () => {
    const { owner, second, sql } = await newDatabase(readStored('0.9.0', 'quarry.sql.gz'))
    await sql(`${GRANT_ALL}; DELETE FROM tickmesh_runs; UPDATE tickmesh2_outbox SET due_ms = ${Date.now()}`)
    await connect(owner)
    const { server } = await serveQuarry({ database: second }, () => {})
    onTestFinished(() => server.close())
    const { accounts } = server
    assert(accounts !== undefined)
    const give = async (id: string) => (await accounts.change('ann', [{ path: 'gold', add: 100 }], { id })).isRepeated
    expect([await give('ticket-1'), await give('ticket-3'), await give('ticket-3')]).toEqual([true, false, true])
    expect([(await accounts.history('ann')).data, await sql(EDIT_TRIGGERS)]).toEqual([{ gold: 203 }, []])
  })

  it('after the migration, a server of 0.9.0 that still runs can store no delivery', async () => {
    const { owner, sql } = await newDatabase(readStored('0.9.0', 'quarry.sql.gz'))
    const [{ proname }] = (await sql(`SELECT proname FROM pg_proc WHERE proname LIKE 'tickmesh_adddelivery_%'`)) as [
      { proname: string },
    ]
    const add = (id: string) => sql(`CALL ${proname}('', '${id}', 'r${id}', 'k', 'ann', 'gold', '1', '{}', '', '{}')`)
    await add('before')
    await connect(owner)
    await expect(add('after')).rejects.toThrow('does not exist')
  })

  it.each(['0.3.0', '0.7.0', 'none'])(
    'a second user is refused, and works after the command that the refusal names (tables: %s)',
    async (release) => {
      const { owner, second, sql, openToPublic } = await (release === 'none' ? newDatabase() : villageOf(release))
      await sql(GRANT_ALL)
      if (release !== 'none') await sql('GRANT SELECT ON tickmesh_saved TO analyst')
      const refusal = await serveQuarry({ database: second }, () => {}).then(() => 'It has started.', String)
      expect(await followAdvice(refusal, owner)).toContain('up to date')
      // The owner's next start must not lock the user out again.
      await connect(owner)
      const { play, ask } = await connect(second)
      expect([await play('ann', 0, {}), await ask('countEffects', null)]).toEqual(['saved', []])
      expect(await openToPublic()).toEqual([])
      expect(await sql(`SELECT 1 WHERE has_table_privilege('analyst', 'tickmesh_outbox', 'SELECT')`)).toEqual([])
    },
  )

  it.each([
    ['cannot migrate', () => villageOf('0.7.0'), GRANT_ALL],
    ['lacks only the outbox', migratedDatabase, 'REVOKE ALL ON tickmesh_outbox FROM second'],
  ])(
    'a server that starts during an outage, and then %s, admits nobody until the command has run',
    async (_, make, rights) => {
      const { owner, second, sql } = await make()
      await sql(rights)
      await postgres.kill()
      const lines: { event: string; message: string }[] = []
      const log = (line: (typeof lines)[number]) => void lines.push(line)
      const { server, enter } = await serveQuarry({ database: second, logLevel: 'error', log }, () => {}).finally(
        postgres.start,
      )
      onTestFinished(() => server.close())
      const joining = enter('newcomer', 'hall')
      const refusals = () => lines.filter(({ event }) => event === 'database-refused')
      const refusal = await vi.waitUntil(() => refusals()[0], 30_000)
      expect(await sql(`SELECT 1 FROM tickmesh_saved WHERE key LIKE '%newcomer'`)).toEqual([])
      await followAdvice(refusal.message, owner)
      const room = await joining
      onTestFinished(() => room.leave())
      expect([await room.request('look', {}), refusals().length]).toEqual([{ gold: 0 }, 1])
    },
  )

  it("the command fails for a user that is no owner, and keeps an operator's own policies", async () => {
    const { owner, second, sql } = await migratedDatabase()
    await expect(migrateDatabase(second, 'analyst')).rejects.toThrow('must be owner')
    await expect(migrateDatabase(owner, "no'body")).rejects.toThrow('does not exist')
    await sql(`ALTER TABLE tickmesh_saved ENABLE ROW LEVEL SECURITY;
      CREATE POLICY reading ON tickmesh_saved FOR SELECT USING (true)`)
    await expect(migrateDatabase(owner, 'second')).rejects.toThrow('row-level security policies')
  })

  it('a user that may not call a procedure is refused', async () => {
    const { owner, second, sql } = await newDatabase()
    await sql('ALTER DEFAULT PRIVILEGES FOR ROLE game GRANT ALL ON TABLES TO second')
    await connect(owner)
    await sql('REVOKE ALL ON ALL ROUTINES IN SCHEMA public FROM second')
    await expect(connect(second)).rejects.toThrow('permission denied for procedure')
  })

  it('the migration of large tables may take more than 10 s', async () => {
    const { owner, sql } = await villageOf('0.3.0')
    await sql(`INSERT INTO tickmesh_scores SELECT 'gold', n, repeat('x', 1000), n FROM generate_series(1, 20000) AS n;
      CREATE FUNCTION slowly() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM pg_sleep(5.5); RETURN NEW; END';
      CREATE TRIGGER slowly BEFORE INSERT ON tickmesh_meta FOR EACH ROW EXECUTE FUNCTION slowly()`)
    const { ask } = await connect(owner)
    expect(await ask('boards', { limit: 9 })).toMatchObject([{ board: 'gold' }, { board: 'richest' }])
  })

  it('a server whose rows are hidden by row security gets errors, and does not start', async () => {
    const { owner, second, sql } = await newDatabase()
    const { hold, save } = await (await connect(owner)).room()
    const ann = await hold('ann')
    await sql(`ALTER TABLE tickmesh_saved FORCE ROW LEVEL SECURITY;
      CREATE POLICY reading ON tickmesh_saved FOR SELECT USING (true); ${GRANT_ALL}`)
    await expect(save('a', [''], written(ann, '1'))).rejects.toThrow('row-level security')
    await expect(connect(second)).rejects.toThrow('row-level security')
  })
})
