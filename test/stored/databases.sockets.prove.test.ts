import { writeFileSync } from 'node:fs'
import { join } from 'tickmesh/client'
import { serve } from 'tickmesh/server'
import { assert, describe, expect, it, onTestFinished } from 'vitest'
import { backUp } from '../../server/src/database/back-up.ts'
import { SqliteBackupFile } from '../../server/src/database/sqlite-backup-file.ts'
import { CHESTS, GUESTS, village, villageRules } from './games/village.ts'
import { postgresForDumps, readStored, releasesSince, temporaryFolder, unpackStored } from './stored-files.ts'

async function expectVillage(database: string): Promise<void> {
  const server = await serve(village, villageRules, {
    host: '127.0.0.1',
    logLevel: 'silent',
    limits: { maxBusyShare: 1 },
    database,
  })
  onTestFinished(() => server.close())
  const enter = (guest: string) => join(village, server.url, { room: 'town', guest, retryMs: 30_000 })
  const clients = [await enter(GUESTS.ann), await enter(GUESTS.bob)]
  const town = server.rooms.get('town')
  assert(town !== undefined)
  expect(clients.map(({ seat }) => town.players.get(seat)?.attributes)).toEqual([
    { gold: 123, items: ['sword', 'Brötchen'] },
    { gold: 77, items: ['shield'] },
  ])
  const { chest, ground } = town.world
  expect(town.attributes).toEqual({ chests: 2 })
  expect([...chest].map(({ x, label, inside }) => ({ x, label, inside: inside.toArray() }))).toEqual(CHESTS)
  expect(Array.from({ length: ground.width }, (_, x) => ground.get(x, 33)).join('')).toMatch(/^1{5}4441{23}4441{36}$/)
  expect((await town.board('richest')).top.slice(0, 2)).toMatchObject([
    { rank: 1, name: 'Ann 🗡', score: 123 },
    { rank: 2, name: "Bob 'B'", score: 77 },
  ])
  await expect(enter(GUESTS.cy)).rejects.toMatchObject({ code: 'JOIN_REFUSED' })
  await Promise.all(clients.map((client) => client.leave()))
  await server.close()
}

function sqliteFile(release: string, name: string): string {
  const file = `${temporaryFolder()}/village.db`
  writeFileSync(file, readStored(release, name))
  return file
}

for (const release of releasesSince('0.3.0'))
  it(`a SQLite file of ${release} has its characters, world, leaderboard and ban`, () =>
    expectVillage(sqliteFile(release, 'village.db.gz')))

it.each(releasesSince('0.4.0'))('a world gets back what %s has set aside', (release) =>
  expectVillage(sqliteFile(release, 'village-set-aside.db.gz')),
)

describe.each(['wasm', 'node'])('a SQLite file of 0.8.0 that a kill has left, with the driver %s', (driver) => {
  it.each([
    ['killed', 2],
    ['hot-journal', 0],
  ])('is whole, and so is its backup: %s', async (how, trades) => {
    const file = `${unpackStored('0.8.0', `village-${how}-${driver}`)}/village.db`
    await backUp(file, `${file}.backup`)
    for (const path of [file, `${file}.backup`]) {
      await expectVillage(path)
      const opened = await SqliteBackupFile.open(path)
      onTestFinished(() => opened.close())
      await opened.check()
      const rows = opened.store.query("SELECT data FROM tickmesh_saved WHERE key IN ('left', 'right')")
      // The fifth save was confirmed before the kill, and is only in the log.
      expect(rows.map(({ data }) => data === rows[0]?.data && Number.parseInt(String(data), 10) >= 5)).toEqual(
        Array(trades).fill(true),
      )
    }
  })
})

const loadDump = postgresForDumps()

it.for(releasesSince('0.3.0'))(
  'PostgreSQL of %s has its characters, world, leaderboard and ban',
  async (release, { skip }) => expectVillage(await loadDump(readStored(release, 'village.sql.gz'), skip)),
)
