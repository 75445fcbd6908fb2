/** Tests the authority in PostgreSQL against a real server. */
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { findServer } from '../../scripts/install/servers.mjs'
import { shareUntilFailure } from '../../scripts/rigs/shared-set-up.ts'
import { openAuthority } from '../../server/src/cluster/net/tie-breakers/open-authority.ts'
import { describeAuthority, patient, readAgain, write } from '../../server/test/cluster/tie-breaker/conformance.ts'
import { IN_URL, open, PASSWORD, refusalAt } from './open-for-test.ts'
import { type PostgresProcess, startPostgres } from './postgres-process.ts'
import { backUpFiles } from './store-files.ts'

/** With these, a crash loses the last seconds of commits, and races end in errors, unless the client sees to it. */
const UNKIND = ['synchronous_commit=off', 'wal_writer_delay=10s', 'default_transaction_isolation=serializable']
const TABLE = 'tickmesh_authority (name text PRIMARY KEY, revision text NOT NULL, value text NOT NULL)'

async function startWithUser(settings: readonly string[]): Promise<PostgresProcess> {
  const postgres = await startPostgres(settings)
  await postgres.sql(`CREATE USER game PASSWORD '${PASSWORD}'; GRANT CREATE ON SCHEMA public TO game`)
  return postgres
}

const urlAt = (port: number, rest: string, user = 'game') => `postgres://${user}:${IN_URL}@127.0.0.1:${port}/${rest}`

describe.skipIf(findServer('postgres') === undefined)('a real PostgreSQL', { timeout: 60_000 }, () => {
  describeAuthority('with unkind settings', async () => {
    const postgres = await startWithUser(UNKIND)
    return {
      ...postgres,
      open: (key, port) => openAuthority(urlAt(port, `postgres?name=${key}`)),
      stop: postgres.kill,
      backUp: () => backUpFiles(postgres),
    }
  })

  describe('with its usual settings', () => {
    let postgres: PostgresProcess
    shareUntilFailure(
      async () => {
        postgres = await startWithUser([])
      },
      () => postgres?.end(),
      60_000,
    )

    const url = (rest: string, user?: string) => urlAt(postgres.port, rest, user)
    const sessions = (where: string) =>
      postgres.sql(`SELECT pid FROM pg_stat_activity WHERE application_name = 'tickmesh' AND ${where}`)
    const untilSessions = (where: string, count: number) =>
      vi.waitFor(async () => expect(await sessions(where)).toHaveLength(count), 30_000)
    async function adminSession(database?: string) {
      const admin = await postgres.connect(database)
      onTestFinished(() => admin.end())
      return admin
    }

    it('writes although another session creates the table at the same moment', async () => {
      await postgres.sql('CREATE DATABASE race OWNER game')
      const other = await adminSession('race')
      await other.query(`BEGIN; SET ROLE game; CREATE TABLE ${TABLE}`)
      const written = write(await open(url('race')), 'text')
      await untilSessions("wait_event_type = 'Lock'", 1)
      await other.query('COMMIT')
      expect((await written).value).toBe('text')
    })

    it('needs only SELECT, INSERT and UPDATE if the table exists, and says so if it does not', async () => {
      await postgres.sql('CREATE DATABASE strict')
      await postgres.sql('REVOKE CREATE ON SCHEMA public FROM PUBLIC', 'strict')
      expect(await refusalAt(url('strict'))).toContain('grant the user SELECT, INSERT and UPDATE')
      await postgres.sql(`CREATE TABLE ${TABLE}; GRANT SELECT, INSERT, UPDATE ON tickmesh_authority TO game`, 'strict')
      const authority = await open(url(`strict?name=${encodeURIComponent("it's \\ quoted")}`))
      await write(authority, 'first')
      await write(authority, 'second')
      const rows = await postgres.sql('SELECT name, value FROM tickmesh_authority', 'strict')
      expect(rows).toEqual([{ name: "it's \\ quoted", value: 'second' }])
    })

    it('says what to do about a wrong password, a missing database, and one that is read-only', async () => {
      expect(await refusalAt(url('postgres').replace('s3cret', 's3cret2'))).toContain('Check the user and password')
      expect(await refusalAt(url('missing'))).toContain('Create the database')
      await postgres.sql('CREATE DATABASE frozen OWNER game')
      await postgres.sql('ALTER DATABASE frozen SET default_transaction_read_only = on')
      expect(await refusalAt(url('frozen'))).toContain('Name the primary server')
    })

    it('speaks TLS, and only to a server whose certificate it can check', async () => {
      await write(await open(url(`postgres?name=tls&ca=${postgres.ca}`).replace('postgres:', 'postgresql:')), 'text')
      await untilSessions('pid IN (SELECT pid FROM pg_stat_ssl WHERE ssl)', 1)
      for (const query of ['tls', 'sslmode=require', `ca=${postgres.client.cert}`])
        expect(await refusalAt(url(`postgres?${query}`))).toContain('sslrootcert=FILE')
    })

    it('logs in with channel binding, and in no other way if the URL requires it', async () => {
      const query = `name=bound&sslmode=require&channel_binding=require&sslrootcert=${postgres.ca}`
      const bound = await open(url(`postgres?${query}&application_name=bound&options=-c%20work_mem%3D8MB`))
      expect((await write(bound, 'text')).value).toBe('text')
      expect(await postgres.sql("SELECT pid FROM pg_stat_activity WHERE application_name = 'bound'")).toHaveLength(1)
      await postgres.sql('CREATE USER certified IN ROLE game')
      onTestFinished(async () => void (await postgres.sql('DROP USER certified')))
      const { cert, key } = postgres.client
      const unbound = `postgres://certified@127.0.0.1:${postgres.port}/postgres?${query}&sslcert=${cert}&sslkey=${key}`
      expect(await refusalAt(unbound)).toContain('offers a login without it')
      await postgres.sql(`CREATE USER plain PASSWORD '${PASSWORD}' IN ROLE game`)
      expect(await refusalAt(url(`postgres?${query}`, 'plain'))).toContain('offers a login without it')
    })

    it('logs in by a client certificate', async () => {
      await postgres.sql('CREATE USER certified IN ROLE game')
      const { cert, key } = postgres.client
      const anonymous = `postgres://certified@127.0.0.1:${postgres.port}/postgres?name=cert&ca=${postgres.ca}`
      await write(await open(`${anonymous}&cert=${cert}&key=${key}`), 'text')
      expect(await refusalAt(anonymous)).toContain('client certificate')
    })

    it('keeps one connection, survives its end while idle, and closes it', async () => {
      const authority = await open(url('postgres?name=idle'))
      const stored = await write(authority, 'text')
      await Promise.all([1, 2, 3].map(() => authority.read(patient())))
      await untilSessions('true', 1)
      await postgres.sql("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE application_name = 'tickmesh'")
      await untilSessions('true', 0)
      expect(await readAgain(authority)).toEqual(stored)
      await authority.close?.()
      await untilSessions('true', 0)
    })

    it('gives up on a locked row over TLS, and leaves no session waiting for it', async () => {
      const authority = await open(url(`postgres?name=locked&ca=${postgres.ca}`))
      const before = await write(authority, 'old')
      await (await adminSession()).query('BEGIN; SELECT * FROM tickmesh_authority FOR UPDATE')
      const caller = new AbortController()
      const outcome = authority.replace(before, 'new', caller.signal).catch(String)
      await untilSessions("wait_event_type = 'Lock'", 1)
      caller.abort()
      expect(await outcome).toContain('did not answer in time')
      await untilSessions('true', 0)
      expect(await authority.read(patient())).toEqual(before)
    })
  })
})
