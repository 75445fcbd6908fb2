import { randomBytes } from 'node:crypto'
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { gzipSync } from 'node:zlib'
import { encodeControl } from '@tickmesh/shared/internal'
import { expect, it, onTestFinished } from 'vitest'
import { packCrash, unpackCrash } from '../../src/journal/crash-file.ts'
import { CrashFolder } from '../../src/journal/crash-folder.ts'

const BYTES = Uint8Array.of(1, 2)
const reportOf = (room: string, journal: Uint8Array = BYTES) => ({
  room,
  cause: '',
  keyframe: { tick: 7, about: BYTES, journal, session: BYTES },
})

function folderRig(below = '') {
  const dir = mkdtempSync(join(tmpdir(), 'crashes-'))
  onTestFinished(() => rmSync(dir, { recursive: true }))
  writeFileSync(join(dir, 'mine.crash'), packCrash(reportOf('mine')))
  const events: string[] = []
  const folder = new CrashFolder(join(dir, below), ({ event }) => void events.push(event))
  return {
    dir,
    events,
    folder,
    fail: (room: string, line: number, minute: number, journal?: Uint8Array) =>
      folder.keep(room, `Error: ${room}\n    at game.ts:${line}`, () => reportOf(room, journal), minute * 60_000),
    rooms: () =>
      readdirSync(dir)
        .sort()
        .map((name) => unpackCrash(readFileSync(join(dir, name)), name).room),
  }
}

it('one place in the code gets one file in ten minutes', async () => {
  const { fail, rooms } = folderRig()
  await Promise.all([fail('../a', 1, 0), fail('b', 1, 9), fail('c', 2, 9), fail('d', 1, 10)])
  expect(rooms()).toEqual(['../a', 'c', 'd', 'mine'])
})

it('the newest 20 files stay, and those that the operator has renamed', { tags: ['long'] }, async () => {
  const { fail, rooms } = folderRig()
  const all = Array.from({ length: 23 }, (_, n) => `room-${n}`)
  for (const [n, room] of all.entries()) await fail(room, n, n)
  expect(rooms()).toEqual([...all.slice(3), 'mine'])
  for (const n of [30, 31]) await fail(`large-${n}`, n, n, randomBytes(17 * 2 ** 20))
  expect(rooms()).toEqual(['large-31', 'mine'])
})

it('a retention deletes the files that are older, except in a dry run, and none that the operator has renamed', async () => {
  const { fail, rooms, folder, events } = folderRig()
  const day = 1_440
  await folderRig('none').folder.sweep({ crashDays: 1 }, 0)
  await Promise.all([fail('old', 1, day), fail('young', 2, 3 * day)])
  const nowMs = (4 * day + 1) * 60_000
  for (const retention of [{}, { recordingDays: 1 }, { crashDays: 2, dryRun: true }])
    await folder.sweep(retention, nowMs)
  expect(rooms()).toEqual(['old', 'young', 'mine'])
  await folder.sweep({ crashDays: 2 }, nowMs)
  expect([rooms(), events.slice(2)]).toEqual([
    ['young', 'mine'],
    ['retention', 'retention'],
  ])
})

it.each(['crashes', 'shard-1/crashes'])(
  'a retention in %s covers the folders of shards that no longer run',
  async (own) => {
    const { dir, folder } = folderRig(own)
    const others = ['crashes', 'shard-7/crashes', 'backup/crashes'].map((below) => join(dir, below))
    for (const other of others) await new CrashFolder(other, () => {}).keep('old', '', () => reportOf('old'), 0)
    await folder.sweep({ crashDays: 1 }, 2 * 86_400_000)
    expect(others.map((other) => readdirSync(other).length)).toEqual([0, 0, 1])
  },
)

it('a folder that cannot be written is logged', async () => {
  const { fail, events } = folderRig('mine.crash/below')
  await fail('a', 1, 0)
  expect(events).toEqual(['crash-not-kept'])
})

it('a cut, foreign or later file gets a clear error', () => {
  const file = packCrash(reportOf('a'))
  const ofVersion = (tickmeshCrash: number) => gzipSync(encodeControl({ tickmeshCrash }))
  const cuts = Array.from(file, (_, length) => file.subarray(0, length))
  for (const bad of [...cuts, gzipSync('text'), ofVersion(1), ofVersion(2), ofVersion(3)])
    expect(() => unpackCrash(bad, 'x')).toThrow('x is not a crash file, or is damaged')
  expect(() => unpackCrash(ofVersion(4), 'x')).toThrow('a later release')
  const ofVersion2 = gzipSync(encodeControl({ tickmeshCrash: 2, ...reportOf('a') }))
  expect(unpackCrash(ofVersion2, 'x')).toEqual(unpackCrash(file, 'x'))
})
