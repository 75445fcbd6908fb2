import { mkdirSync, mkdtempSync, readdirSync, rmSync, utimesSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { hashLevel } from '@tickmesh/shared/internal'
import { describe, expect, it, onTestFinished } from 'vitest'
import { chooseCopy, type RecordedCopy } from '../../../src/journal/choose-copy.ts'
import { REAL_DISK } from '../../../src/journal/file-system.ts'
import { packRestartFile } from '../../../src/journal/restart-file.ts'
import { gatherJournals } from '../../../src/journal/shard-folders.ts'
import { StoredJournalFiles } from '../../../src/journal/stored-journal-files.ts'
import { packHead } from '../../../src/room/backup/keyframe-header.ts'

const SIZES = { schema: 1, tickRate: 60, worldInts: 9, historyTicks: 5, publicSeed: 4 }
const about = packHead({ game: 'dens', created: {}, ...SIZES })
const at = (k: number, tick: number, view = 1, generation = 1) => ({ epoch: { generation, view, k }, tick })
const BOTH = ['den.journal', 'den.level']

it('copies rank by epoch, source, tick and layout, and the first of equal ones wins', () => {
  const rising: RecordedCopy[] = [
    { ...at(1, 99), source: 'unfinished-migration' },
    at(1, 50),
    { ...at(1, 50), layout: 'keyframe' },
    { ...at(1, 50), layout: 'keyframe-with-way-back' },
    at(1, 51),
    { ...at(1, 49), source: 'standby' },
    { ...at(1, 48), source: 'journal-of-every-tick' },
    { ...at(1, 47), source: 'stopped-room' },
    at(2, 3),
    at(1, 2, 2),
    at(1, 1, 1, 2),
  ]
  for (const [i, a] of rising.entries()) {
    for (const [j, b] of rising.entries()) expect(chooseCopy([a, undefined, b])).toBe(rising[Math.max(i, j)])
    expect(chooseCopy([a, { ...a }])).toBe(a)
  }
})

function folders() {
  const dir = mkdtempSync(join(tmpdir(), 'journals-'))
  onTestFinished(() => rmSync(dir, { recursive: true }))
  const [one, two] = [join(dir, 'shard-1'), join(dir, 'shard-2')]
  for (const folder of [one, two]) mkdirSync(folder)
  return { dir, one, two, open: () => new StoredJournalFiles(one, () => {}, REAL_DISK) }
}

/** Each copy has a level of its own. */
function write(folder: string, { epoch, tick }: RecordedCopy, [journal = '', levelName = ''] = BOTH): void {
  const level = new Uint8Array(8).fill(tick)
  const keyframe = { tick, about, journal: Uint8Array.of(tick, 0, 0, 0, 0, 0), session: Uint8Array.of(0) }
  writeFileSync(join(folder, journal), packRestartFile({ room: 'den', epoch, levelHash: hashLevel(level) }, keyframe))
  writeFileSync(join(folder, levelName), level)
}

describe.each([
  ['one', 'two', at(2, 10)],
  ['two', 'one', at(2, 10)],
  ['one', 'two', at(1, 30)],
  ['two', 'one', at(1, 30)],
] as const)('with the newer journal in folder %s, and the younger file in %s (%j)', (newer, older, best) => {
  function written() {
    const made = folders()
    write(made[newer], best)
    write(made[older], at(1, 20))
    utimesSync(join(made[newer], 'den.journal'), 1, 1)
    return made
  }

  it('a shard whose sibling leaves deletes the older', () => {
    const made = written()
    const files = made.open()
    files.siblingLeft(made.two)
    expect(files.rooms.get('den')?.journal.keyframe.tick).toBe(best.tick)
    expect([readdirSync(made[newer]), readdirSync(made[older])]).toEqual([BOTH, []])
  })

  it('fewer shards get the newer, with its level', () => {
    const { dir, two, open } = written()
    gatherJournals(dir, 1)
    expect([open().rooms.get('den')?.journal.keyframe.tick, readdirSync(two)]).toEqual([best.tick, []])
  })
})

it.each(['one', 'two'] as const)('a damaged journal in folder %s loses, and is set aside', (damaged) => {
  const made = folders()
  for (const folder of [made.one, made.two]) write(folder, at(1, 20))
  writeFileSync(join(made[damaged], 'den.journal'), 'not a journal')
  gatherJournals(made.dir, 1)
  expect(made.open().rooms.has('den')).toBe(true)
  expect(readdirSync(made[damaged])).toContain('den.journal.lost')
})

it.each(['is retired', 'has died'])('the ended journal of a shard that %s moves with its level', async (how) => {
  const { dir, two, open } = folders()
  write(two, at(1, 20), ['den.1-1-1.ended', 'den.1-1-1.ended-level'])
  if (how === 'is retired') gatherJournals(dir, 1)
  const files = open()
  if (how === 'has died') files.siblingLeft(two)
  expect([...files.ended.take()]).toMatchObject([{ id: 'den', journal: { keyframe: { tick: 20 } } }])
  await expect.poll(() => readdirSync(two)).toEqual([])
})

it("a coordinator finds an absent sibling's journal whenever it appears, unless an earlier cluster has left it", () => {
  const { two, open } = folders()
  const files = open()
  const find = (generation: number) => files.findLateOrphans(generation, () => true)
  files.siblingAbsent(two)
  expect(find(1)).toEqual([])
  write(two, at(1, 20))
  expect([find(1), find(1)]).toEqual([[{ id: 'den', ...at(1, 20) }], []])
  files.siblingJoined(two)
  expect(find(1)).toEqual([])
  files.siblingAbsent(two)
  expect([find(2), files.rooms.size]).toEqual([[], 0])
})
