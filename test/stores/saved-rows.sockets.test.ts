/** `tickmesh diff` and `tickmesh backup` read an SQLite file without changing it. */
import { readdirSync, readFileSync, rmSync, utimesSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { afterAll, expect, it, onTestFinished, vi } from 'vitest'
import { backUp } from '../../server/src/database/back-up.ts'
import { openStore } from '../../server/src/database/open-store.ts'
import { savedRows } from '../../server/src/database/read-all-saves.ts'
import { copyFile } from '../../server/src/database/sqlite-backup-file.ts'
import { earlierFile, folder, newPath, SQLITE, using } from './restore-suite.ts'
import { askerOf, written } from './store-suite.ts'

const temporary = dirname(newPath())
for (const name of ['TMPDIR', 'TEMP']) vi.stubEnv(name, temporary)
afterAll(() => {
  vi.unstubAllEnvs()
  rmSync(folder, { recursive: true, force: true })
})

const filesBeside = (file: string) =>
  readdirSync(dirname(file)).map((name) => [name, readFileSync(join(dirname(file), name), 'base64')])

async function read(file: string): Promise<string[]> {
  const rows: string[] = []
  for await (const { data } of savedRows(file)) {
    rows.push(data)
    // So a kill would leave no copy.
    if (process.platform !== 'win32') expect(readdirSync(temporary)).toEqual([])
  }
  return rows
}

it('a file of an earlier release, and one that a crash has left, stay as they are', { tags: ['long'] }, async () => {
  const earlier = await earlierFile(`INSERT INTO tickmesh_saved (key, data) VALUES ('ann', 'saved'), ('new', NULL)`)
  const [running, crashed] = [newPath(), newPath()]
  await using(SQLITE, running, ({ play }) => play('ann', 'saved').then(() => copyFile(running, crashed)))
  expect(readdirSync(dirname(crashed))).toContain('tickmesh.db-wal')
  for (const file of [earlier, crashed]) {
    const [before, backup] = [filesBeside(file), newPath()]
    await backUp(file, backup)
    expect([await read(file), await read(backup)]).toEqual([['saved'], ['saved']])
    expect([filesBeside(file), readdirSync(dirname(backup))]).toEqual([before, ['tickmesh.db']])
  }
})

it('says why it cannot read a file, and leaves no copy', async () => {
  const file = newPath()
  await expect(read(file)).rejects.toThrow('does not exist')
  writeFileSync(file, 'my notes')
  await expect(read(file)).rejects.toThrow('not a database')
  await expect(read(await earlierFile(`UPDATE tickmesh_meta SET value = '99'`))).rejects.toThrow('format 99')
  expect(readdirSync(temporary)).toEqual([])
})

it('makes no backup of a file that changes while it is copied', async () => {
  const [file, backup] = [await earlierFile(''), newPath()]
  let next = setImmediate(function touch(seconds = 1) {
    utimesSync(file, seconds, seconds)
    next = setImmediate(touch, seconds + 1)
  })
  onTestFinished(() => clearImmediate(next))
  await expect(backUp(file, backup)).rejects.toThrow('Try again')
  expect(readdirSync(dirname(backup))).toEqual([])
})

it('reads the newest saves of a server that runs', { tags: ['long'], timeout: 60_000 }, async () => {
  const file = newPath()
  const store = await openStore(file, { endsRuns: true })
  onTestFinished(() => store.close())
  const { hold, save } = await askerOf(() => store).room()
  await save('a', [''], written(await hold('ann'), 'saved'))
  const before = readdirSync(dirname(file))
  expect([await read(file), readdirSync(dirname(file))]).toEqual([['saved'], before])
})
