import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { hashOf } from '../../server/src/database/account-sql.ts'
import { loadSqlite } from '../../server/src/database/sqlite-driver.ts'
import { openSqliteFile } from '../../server/src/database/sqlite-file.ts'
import { SqliteStore } from '../../server/src/database/sqlite-store.ts'
import type { Outcome, Request } from '../../server/src/database/thread-messages.ts'
import { askerOf, written } from './store-suite.ts'

const openSqlite = await loadSqlite()
const openFile = (file: string) => new SqliteStore(openSqlite(file), { nowMs: Date.now, drawId: () => 'run' })

/** A file in whose free pages an earlier release has left Zebediah's name. */
async function usedFile() {
  const folder = mkdtempSync(join(tmpdir(), 'tickmesh-erasing-'))
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }))
  const file = join(folder, 'game.db')
  const store = openFile(file)
  store.query('PRAGMA secure_delete = OFF')
  const { hold, save } = await askerOf(() => store).room()
  const [zeb, ann] = [await hold('Zebediah-id'), await hold('Annabel')]
  await save(
    'a',
    [''],
    written(zeb, 'Zebediah'.repeat(8_000), { best: 1 }),
    written({ ...ann, frees: true }, 'Annabel'),
  )
  await save('b', ['a'], written(zeb, 'Zebediah', { best: 2 }))
  await save('c', ['b'], { ...zeb, frees: true, content: { version: 2, data: 'Zebediah' } })
  store.close()
  const holding = (name: string) =>
    readdirSync(folder, { withFileTypes: true })
      .filter((entry) => entry.isFile() && readFileSync(join(folder, entry.name)).includes(name))
      .map((entry) => entry.name)
  return { file, holding }
}

it('when an account is deleted, no byte of it is left in the file, and a backup under way stays whole', {
  tags: ['long'],
}, async () => {
  const { file, holding } = await usedFile()
  const owner = await openSqliteFile({ where: file, endsRuns: true })
  const send = (name: Request['name'], given: unknown) =>
    new Promise<Outcome>((done) => owner.handle({ id: 1, name, given }, done))
  const answers = await Promise.all([send('backUp', `${file}.copy`), send('deleteAccount', { account: 'Zebediah-id' })])
  expect(answers).toMatchObject([{ ok: true }, { result: 'deleted' }])
  expect([holding('Zebediah'), holding('Annabel')]).toEqual([['game.db.copy'], ['game.db', 'game.db.copy']])
  await owner.close()
  const [store, copy] = [openFile(file), openFile(`${file}.copy`)]
  expect(store.query('SELECT kind, hash FROM tickmesh_decisions')).toEqual([
    { kind: 'erased', hash: hashOf('Zebediah-id') },
  ])
  expect(copy.query('PRAGMA integrity_check')).toEqual([{ integrity_check: 'ok' }])
  for (const each of [store, copy]) each.close()
})

it('a file that is too large to rewrite at once is rewritten when its next owner closes it', async () => {
  const { file, holding } = await usedFile()
  const store = openFile(file)
  await askerOf(() => store).ask('deleteAccount', { account: 'Zebediah-id' })
  store.wipe(1_000)
  store.close()
  expect(holding('Zebediah')).toEqual(['game.db'])
  await (await openSqliteFile({ where: file, endsRuns: false })).close()
  expect(holding('Zebediah')).toEqual([])
})
