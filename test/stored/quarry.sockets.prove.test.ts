/** Opens the files that `record/quarry.ts` has stored. It says what they have. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, writeFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import pg from 'pg'
import { assert, describe, expect, it, onTestFinished } from 'vitest'
import { SOURCE_FLAGS } from '../../scripts/rigs/source-flags.ts'
import { backUp } from '../../server/src/database/back-up.ts'
import { migrateDatabase } from '../../server/src/database/migrate-database.ts'
import { restore } from '../../server/src/database/restore.ts'
import { SqliteBackupFile } from '../../server/src/database/sqlite-backup-file.ts'
import { freshRock, serveQuarry } from './games/quarry.ts'
import { postgresForDumps, readStored, releasesSince, temporaryFolder, unpackStored } from './stored-files.ts'

const PATIENCE = { timeout: 30_000 }
/** Receipts expire after a year, so they must not age with the stored files. */
const RENEW_RECEIPTS = `UPDATE tickmesh2_outbox SET due_ms = ${Date.now()} WHERE state = 'finished'`
const RENEW_MIGRATED_RECEIPTS = `UPDATE tickmesh_receipts SET expires_ms = ${Date.now() + 86_400_000}`
const dumpOf = (release: string) =>
  `${readStored(release, 'quarry.sql.gz')}; SET search_path = public; ${RENEW_RECEIPTS}`
const loadDump = postgresForDumps()

async function expectQuarry(database: string): Promise<void> {
  const paid: unknown[] = []
  const { server, enter, rock } = await serveQuarry({ database }, (amount) => paid.push(amount))
  onTestFinished(() => server.close())
  const { accounts } = server
  assert(accounts !== undefined)
  expect(await accounts.deliveries()).toMatchObject([
    { account: 'ann', id: 'ticket-1', handler: null, data: [{ path: 'gold', add: 100 }], state: 'pending' },
    { account: 'bob', id: 'order-2', handler: 'gold', data: 500, state: 'pending' },
  ])
  const [ann, bob] = [await enter('ann', 'pit'), await enter('bob', 'pit')]
  expect(ann.attributes.digs).toBe(2)
  expect(Buffer.compare(rock(), freshRock().with(5, 255).with(399_000, 255))).toBe(0)
  const gold = async () => [(await ann.request('look', {})).gold, (await bob.request('look', {})).gold]
  await expect.poll(gold, PATIENCE).toEqual([103, 520])
  await expect.poll(() => paid, PATIENCE).toEqual([7])

  await Promise.all([ann.leave(), bob.leave()])
  const repeats = [
    await accounts.deliver('ann', 'gold', 3, { id: 'order-1' }),
    await accounts.deliver('bob', 'gold', 500, { id: 'order-2' }),
    await accounts.change('ann', [{ path: 'gold', add: 100 }], { id: 'ticket-1' }),
    await accounts.change('bob', [{ path: 'gold', add: 20 }], { id: 'ticket-2' }),
  ]
  expect(repeats).toMatchObject(Array(4).fill({ isRepeated: true }))
  const saved = async (account: string) => (await accounts.history(account)).data
  await expect.poll(() => Promise.all(['ann', 'bob'].map(saved)), PATIENCE).toEqual([{ gold: 103 }, { gold: 520 }])
  await server.close()
}

async function expectFile(path: string): Promise<void> {
  const file = await SqliteBackupFile.open(path)
  file.store.query(RENEW_MIGRATED_RECEIPTS)
  file.close()
  await expectQuarry(path)
}

describe.each(releasesSince('0.9.0'))('%s', (release) => {
  describe('has its world in pieces and its pending effect, and each delivery and edit counts once', () => {
    it('in a killed SQLite file', () => expectFile(`${unpackStored(release, 'quarry-killed')}/quarry.db`))

    it('in PostgreSQL', async ({ skip }) => {
      await expectQuarry(await loadDump(dumpOf(release), skip))
    })

    it("in today's backup of that PostgreSQL, moved into a new one", async ({ skip }) => {
      const file = `${temporaryFolder()}/backup.db`
      await backUp(await loadDump(dumpOf(release), skip), file)
      const url = await loadDump('', skip)
      await restore(file, url, 'nothing')
      await expectQuarry(url)
    })

    it('in a restored backup of PostgreSQL', async () => {
      const folder = temporaryFolder()
      writeFileSync(`${folder}/backup.db`, readStored(release, 'quarry-backup.db.gz'))
      await restore(`${folder}/backup.db`, `${folder}/quarry.db`, 'own')
      await expectFile(`${folder}/quarry.db`)
    })
  })

  it('has its pending effect in the outbox file', async () => {
    const [matchesDir, paid] = [temporaryFolder(), [] as unknown[]]
    writeFileSync(`${matchesDir}/effects.outbox`, readStored(release, 'quarry.outbox'))
    const { server } = await serveQuarry({ database: 'memory', matchesDir }, (amount) => paid.push(amount))
    onTestFinished(() => server.close())
    await expect.poll(() => existsSync(`${matchesDir}/effects.outbox`), PATIENCE).toBe(false)
    expect(paid).toEqual([7])
  })
})

describe('the migration of 0.9.0', () => {
  const WAITING = `SELECT pid FROM pg_stat_activity WHERE datname = current_database() AND wait_event_type = 'Lock'`

  async function sessionOf(url: string) {
    const client = new pg.Client(url)
    await client.connect()
    onTestFinished(() => client.end())
    return client
  }

  it.for(['its command', 'its session'])('loses nothing if %s is killed half-way', async (killed, { skip }) => {
    const url = await loadDump(dumpOf('0.9.0'), skip)
    const [blocker, admin] = [await sessionOf(url), await sessionOf(url)]
    // The migration drops an index of this table after it has copied the rows.
    await blocker.query('BEGIN; LOCK tickmesh_scores IN ROW SHARE MODE')
    const program = fileURLToPath(new URL('../../tickmesh/src/cli/main.ts', import.meta.url))
    const command = spawn(process.execPath, [...SOURCE_FLAGS, program, 'migrate-database', '--database', url])
    onTestFinished(() => void command.kill('SIGKILL'))
    const exited = once(command, 'exit')
    await expect.poll(async () => (await admin.query(WAITING)).rowCount, { timeout: 60_000 }).toBe(1)
    if (killed === 'its command') command.kill('SIGKILL')
    else await admin.query(`SELECT pg_terminate_backend(pid) FROM (${WAITING}) AS waiting`)
    expect((await exited)[0]).not.toBe(0)
    await blocker.query('COMMIT')
    await migrateDatabase(url, undefined)
    await migrateDatabase(url, undefined)
    await expectQuarry(url)
  })

  it('takes along a payout that a server of 0.9.0 is just storing', async ({ skip }) => {
    const url = await loadDump(dumpOf('0.9.0'), skip)
    const [former, admin] = [await sessionOf(url), await sessionOf(url)]
    await former.query(`BEGIN; INSERT INTO tickmesh2_outbox (id, state, game, room, name, data, origin, serial, added_ms, due_ms)
      VALUES ('late', 'waiting', 'quarry', 'office', 'pay', '9', '', 0, 0, 0)`)
    const migration = migrateDatabase(url, undefined)
    await expect.poll(async () => (await admin.query(WAITING)).rowCount, PATIENCE).toBe(1)
    await former.query('COMMIT')
    await migration
    expect((await admin.query(`SELECT data FROM tickmesh_outbox WHERE id = 'late'`)).rows).toEqual([{ data: '9' }])
  })
})
