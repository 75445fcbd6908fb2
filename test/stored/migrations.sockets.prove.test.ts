/** The database of each release is migrated, and then takes today's writes. */
import { writeFileSync } from 'node:fs'
import pg from 'pg'
import { describe, expect, it, onTestFinished } from 'vitest'
import { restore } from '../../server/src/database/restore.ts'
import { runAlone, SqliteBackupFile } from '../../server/src/database/sqlite-backup-file.ts'
import { CREATE_META } from '../../server/src/database/table-schema.ts'
import { AGE_GUESTS, MONTH_MS } from '../stores/guest-suite.ts'
import { askerOf } from '../stores/store-suite.ts'
import { connect, type Player, playerOf } from './store-player.ts'
import { postgresForDumps, readStored, releasesSince, temporaryFolder } from './stored-files.ts'

const RETIRED = `(substr(name, 1, 14) = 'tickmesh_edit_' OR name = 'tickmesh_scores_top')`
const loadDump = postgresForDumps()

function storedFile(release: string): string {
  const path = `${temporaryFolder()}/village.db`
  writeFileSync(path, readStored(release, 'village.db.gz'))
  return path
}

async function openFile(path: string) {
  const file = await SqliteBackupFile.open(path)
  onTestFinished(() => file.close())
  return file.store
}

const absentFor = async ({ ask }: Player, absentMs: number) =>
  (await ask('absentGuests', { after: '', limit: 9, absentMs })).absent

async function expectWrites(player: Player, release: string): Promise<void> {
  const { ask, play, top } = player
  // Cy is banned. Guests of a release without visits are never absent.
  const hasVisits = releasesSince('0.7.0').includes(release)
  expect(await absentFor(player, -MONTH_MS)).toHaveLength(hasVisits ? 2 : 0)

  // The stored score wins a tie, even if its release has stored no time with it.
  expect(await play('!new', 0, { richest: 123 })).toBe('saved')
  expect(await top('richest')).toEqual(['Ann 🗡', '!new', "Bob 'B'"])
  await play('!new', 1, { richest: 200 })
  expect(await ask('earlierStates', { from: '', limit: 9 })).toMatchObject([{ key: 'player:main:!new' }])
  await ask('logIn', { issuer: 'i', subject: 's', guest: null, fresh: 'dan' })
  const changes = [{ account: 'dan', name: 'dan', mu: 1, sigma: 0 }]
  await ask('rate', { match: 'm', board: 'duel', places: [1], initial: { mu: 25, sigma: 8 }, changes })
  const bob = (await ask('board', { board: 'richest', limit: 9, account: null })).top[2]?.account ?? ''
  expect(await ask('deleteAccount', { account: bob })).toBe('deleted')
  await ask('ban', { subject: '!new', ms: null, reason: '' })
  expect([await top('richest'), await top('duel')]).toEqual([['Ann 🗡'], ['dan']])
}

describe.each(releasesSince('0.3.0'))(
  '%s: its data takes new writes, and its retired triggers and index go',
  (release) => {
    it.each(['opened', 'restored'])('in an SQLite file that is %s', async (how) => {
      const stored = storedFile(release)
      if (how === 'restored') await restore(stored, `${stored}.restored`, 'nothing')
      const store = await openFile(how === 'restored' ? `${stored}.restored` : stored)
      expect(store.query(`SELECT name FROM sqlite_master WHERE ${RETIRED}`)).toEqual([])
      await expectWrites(playerOf(askerOf(() => store)), release)
    })

    it('in PostgreSQL', async ({ skip }) => {
      const url = await loadDump(readStored(release, 'village.sql.gz'), skip)
      await expectWrites(await connect(url), release)
      const admin = new pg.Client(url)
      await admin.connect()
      onTestFinished(() => admin.end())
      const names = 'SELECT tgname FROM pg_trigger UNION SELECT proname FROM pg_proc UNION SELECT relname FROM pg_class'
      expect((await admin.query(`SELECT name FROM (${names}) AS objects (name) WHERE ${RETIRED}`)).rows).toEqual([])
    })
  },
)

it('in a file that a release without visits has opened since, all guests count as seen at the next start', async () => {
  const path = storedFile('0.8.0')
  // Such a release repeats this statement, which fires a trigger of 0.8.0.
  await runAlone(path, `${AGE_GUESTS.join(';')}; ${CREATE_META}`)
  const store = await openFile(path)
  const player = playerOf(askerOf(() => store))
  expect([(await absentFor(player, MONTH_MS)).length, (await absentFor(player, -MONTH_MS)).length]).toEqual([0, 2])
})
