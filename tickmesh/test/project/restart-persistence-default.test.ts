import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { formerJournalDirOf, takeFormerJournals } from '../../src/project/former-journal-folder.ts'
import { lockJournals } from '../../src/project/journal-lock.ts'
import { keepByDefault, withKeptMatches } from '../../src/project/restart-persistence-default.ts'
import { sharingOptions, withSharedJournals } from '../../src/supervisor/port-sharing.ts'

const ON_DISK = { keepMatches: true, keepsOnDiskOnly: true }

it.each([
  [{}, false, ON_DISK],
  [{ deployment: 'live' }, false, { keepMatches: true, keepsOnDiskOnly: false }],
  [{ cluster: {} }, true, ON_DISK],
  [{ cluster: {} }, false, ON_DISK],
  [{ cluster: { standby: { journalDir: 'matches' } } }, true, undefined],
  [{ keepMatches: false }, false, undefined],
  [{ keepMatches: true }, false, undefined],
  [{ agones: true }, false, undefined],
  [{ database: 'memory' }, false, undefined],
])('a start with %j (--shards: %s) gets %j', (options, isOneMachine, added) => {
  expect(keepByDefault(options as never, isOneMachine)).toEqual(added)
})

it.each([
  [[], true, [true, 0]],
  [['--keep-matches'], true, [true, 0]],
  [['--standby=1'], true, [true, 1]],
  [['--no-keep-matches'], true, [false, undefined]],
  [[], false, [false, undefined]],
  [['--keep-matches'], false, [false, undefined]],
  [['--join=127.0.0.1'], true, [true, undefined]],
  [['--join=127.0.0.1'], false, [false, undefined]],
])('shards with %j (folder usable: %s) have keepMatches and holders %j', async (flags, isUsable, expected) => {
  const options = await withSharedJournals(sharingOptions({}, flags, {}), {
    ask: async () => isUsable,
  } as never)
  expect([options.keepMatches, options.cluster?.standby?.holders]).toEqual(expected)
})

it.each([
  [{}, { ...ON_DISK, matchesDir: join('a', 'journals') }],
  [{ matchesDir: 'mine' }, { ...ON_DISK, matchesDir: 'mine' }],
  [{ keepMatches: true }, { matchesDir: join('a', 'journals') }],
  [{ keepMatches: false }, undefined],
  [{ agones: true }, undefined],
])('a shard with a data folder and %j gets %j', (options, added) => {
  expect(keepByDefault({ cluster: { cluster: 'c', dataDir: 'a' }, ...options })).toEqual(added)
})

it('a shard whose folder is in use, unusable or not named warns, and keeps no matches', {
  tags: ['long'],
}, async () => {
  const folder = mkdtempSync(join(tmpdir(), 'tickmesh-kept-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  writeFileSync(join(folder, 'file'), '')
  const outcomes = []
  for (const name of ['a', 'b', 'a', 'file', undefined]) {
    const cluster = { cluster: 'c', ...(name && { dataDir: join(folder, name) }) }
    const { keepMatches } = await withKeptMatches({ cluster, log: ({ message }) => outcomes.push(message) })
    if (keepMatches) outcomes.push('kept')
  }
  const warnings = ['another server uses it', 'cannot use', 'no data folder']
  expect(outcomes).toEqual(['kept', 'kept', ...warnings.map((text) => expect.stringContaining(text))])
})

it.each([
  [{ keepMatches: true }, 'data/journals'],
  [{}, undefined],
  [{ keepMatches: true, matchesDir: 'mine' }, undefined],
  [{ keepMatches: true, cluster: { dataDir: 'a', standby: { journalDir: 'mine' } } }, undefined],
])('with %j, a shard with a data folder looks for journals of 0.8.0 in %s', (options, dir) => {
  expect(formerJournalDirOf({ cluster: { dataDir: 'a' }, ...options } as never)).toBe(dir)
})

function formerFolder() {
  const folder = mkdtempSync(join(tmpdir(), 'tickmesh-former-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const [former, dir] = [join(folder, 'former'), join(folder, 'own')]
  const files = ['den.journal', 'den.level', 'pit.1-2-3.ended', join('shard-2', 'cave.journal')]
  mkdirSync(join(former, 'shard-2'), { recursive: true })
  for (const name of files) writeFileSync(join(former, name), '')
  const warnings: string[] = []
  const take = () => takeFormerJournals(former, dir, ({ message }) => warnings.push(message))
  const filesIn = (place: string) =>
    files.filter((name) => readdirSync(place, { recursive: true, encoding: 'utf8' }).includes(name))
  return { former, dir, files, warnings, take, filesIn }
}

it('the journals of the former folder move into the data folder, each to its shard', async () => {
  const { former, dir, files, warnings, take, filesIn } = formerFolder()
  await take()
  expect([filesIn(former), filesIn(dir), warnings]).toEqual([[], files, []])
})

it('a server that runs in the former folder keeps its journals', { tags: ['long'] }, async () => {
  const { former, files, warnings, take, filesIn } = formerFolder()
  await lockJournals(former)
  await take()
  expect([filesIn(former), warnings]).toEqual([files, [expect.stringContaining('another server uses it')]])
})
