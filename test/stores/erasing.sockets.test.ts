import {
  closeSync,
  copyFileSync,
  mkdtempSync,
  openSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import * as fc from 'fast-check'
import { expect, it, onTestFinished } from 'vitest'
import { searchRounds } from '../../scripts/rigs/rounds.ts'
import { hashOf } from '../../server/src/database/erasure-sql.ts'
import { loadSqlite } from '../../server/src/database/sqlite-driver.ts'
import { openSqliteFile } from '../../server/src/database/sqlite-file.ts'
import { SqliteStore } from '../../server/src/database/sqlite-store.ts'
import { wipeSteps } from '../../server/src/database/sqlite-wipe.ts'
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
    new Promise<Outcome>((done) => owner.handle({ name, given }, done))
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

/** Leaves the file as a killed server of any release does: the rows are deleted, and the wipe is due. */
async function withPendingErasure(prepare = 'SELECT 1') {
  const used = await usedFile()
  const store = openFile(used.file)
  store.query(prepare)
  await askerOf(() => store).ask('deleteAccount', { account: 'Zebediah-id' })
  store.close()
  return used
}

it('the next owner of a file finishes a pending erasure', async () => {
  const { file, holding } = await withPendingErasure()
  expect(holding('Zebediah')).toEqual(['game.db'])
  await (await openSqliteFile({ where: file, endsRuns: false })).close()
  expect(holding('Zebediah')).toEqual([])
})

it('a server stops without finishing the wipe of a large file, and a command finishes it in place', {
  tags: ['long'],
}, async () => {
  const { file, holding } = await withPendingErasure(
    `INSERT INTO tickmesh_meta SELECT key, zeroblob(1 << 20) FROM json_each('${JSON.stringify(Array(67))}')`,
  )
  const { size, ino } = statSync(file)
  const warnings: string[] = []
  for (const finishesWipe of [false, false, true, false])
    await (await openSqliteFile({ where: file, endsRuns: false, finishesWipe }, (text) => warnings.push(text))).close()
  expect(warnings).toEqual(Array(2).fill(expect.stringContaining('has not finished: the server stops')))
  expect([holding('Zebediah'), statSync(file)]).toMatchObject([[], { size, ino }])
})

it('a wipe reports a damaged page, and leaves it as it is', async () => {
  const { file } = await withPendingErasure()
  const bytes = readFileSync(file)
  const start = bytes.indexOf('player:main:Annabel') & ~4095
  // The page now claims to have no cells.
  bytes.writeUInt16BE(0, start + 3)
  writeFileSync(file, bytes)
  const warnings: string[] = []
  await (await openSqliteFile({ where: file, endsRuns: false }, (text) => warnings.push(text))).close()
  expect(warnings).toEqual([expect.stringContaining(`page ${start / 4096 + 1} of the file is damaged`)])
  expect(readFileSync(file).subarray(start, start + 4096)).toEqual(bytes.subarray(start, start + 4096))
})

/** Writes rows of many sizes, each full of its account's id. */
function churn(store: SqliteStore, draw: (below: number) => number, accounts: readonly string[], writes: number) {
  store.query('PRAGMA synchronous = OFF')
  store.query('BEGIN')
  for (let count = 0; count < writes; count++) {
    const account = accounts[draw(accounts.length)] ?? ''
    const text = () => account.repeat(1 + draw([4, 30, 150, 1_200][draw(4)] ?? 0))
    const key = `player:${draw(2)}:${account}`
    store.query('REPLACE INTO tickmesh_saved (key, account, player_name, data) VALUES (?, ?, ?, ?)', [
      key,
      account,
      text(),
      text(),
    ])
    store.query(`INSERT INTO tickmesh_earlier VALUES (?, 1, 'save', 1, 1, 1, NULL, ?, NULL)`, [key, text()])
    store.query('REPLACE INTO tickmesh_scores (board, account, name, score) VALUES (?, ?, ?, ?)', [
      draw(3),
      account,
      account.repeat(1 + draw(9)),
      draw(99),
    ])
  }
  store.query('COMMIT')
}

const contentOf = (store: SqliteStore) =>
  hashOf(JSON.stringify(['saved', 'earlier', 'scores'].map((table) => store.query(`SELECT * FROM tickmesh_${table}`))))

function drawsOf(seed: number) {
  let state = seed
  return (below: number) => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0
    return Math.floor((state / 2 ** 32) * below)
  }
}

it('whatever was written before and during a wipe, and wherever it is killed, only the erased bytes go', {
  tags: ['long'],
  timeout: 600_000,
}, async () => {
  const idsOf = (kind: string) => Array.from({ length: 60 }, (_, at) => `${100 + at}${kind}`)
  const [erased, kept] = [idsOf('vanish'), idsOf('stays')]
  const layouts = fc.constantFrom('page_size = 4096', 'page_size = 1024', 'page_size = 65536', 'auto_vacuum = FULL')
  const property = fc.property(fc.nat(), fc.boolean(), layouts, async (seed, wasSecure, layout) => {
    const { file: beside, holding } = await usedFile()
    const [file, killed] = [`${beside}.live`, `${beside}.killed`]
    const sqlite = openSqlite(file)
    sqlite.exec(`PRAGMA ${layout}`)
    const store = new SqliteStore(sqlite, { nowMs: Date.now, drawId: () => 'run' })
    // The twin gets the same writes, and no wipe.
    const twin = openFile(':memory:')
    const both = [store, twin].map((one) => ({ one, draw: drawsOf(seed) }))
    for (const { one, draw } of both) {
      one.query(`PRAGMA secure_delete = ${wasSecure}`)
      churn(one, draw, [...erased, ...kept], 300)
      one.askAll(erased.map((account) => ({ name: 'deleteAccount', given: { account }, done() {} })))
      one.query('PRAGMA secure_delete = ON')
    }
    const descriptor = openSync(file, 'r+')
    const stepPages = Math.ceil(Number(store.query('PRAGMA page_count')[0]?.page_count) / 12)
    let [steps, atKill] = [0, '']
    for (const _ of wipeSteps(store, file, descriptor, stepPages)) {
      for (const { one, draw } of both) churn(one, draw, kept, 12)
      if (steps++ !== seed % 5) continue
      for (const part of ['', '-wal']) copyFileSync(file + part, killed + part)
      atKill = contentOf(twin)
    }
    await (await openSqliteFile({ where: killed, endsRuns: false })).close()
    for (const { one, draw } of both) churn(one, draw, kept, 30)
    expect(holding('vanish')).toEqual([])
    const restarted = openFile(killed)
    expect([contentOf(store), contentOf(restarted)]).toEqual([contentOf(twin), atKill])
    for (const one of [store, restarted, twin]) {
      expect(one.query('PRAGMA integrity_check')).toEqual([{ integrity_check: 'ok' }])
      one.close()
    }
    closeSync(descriptor)
    for (const path of [file, killed]) rmSync(path)
  })
  await fc.assert(property, { numRuns: searchRounds(3, 30, 300), endOnFailure: true })
})
