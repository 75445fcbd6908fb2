import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  utimesSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { openJournal, Replay } from '@tickmesh/shared'
import { ByteWriter } from '@tickmesh/shared/internal'
import * as fc from 'fast-check'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { REAL_DISK } from '../../../src/journal/file-system.ts'
import { RestartJournals } from '../../../src/journal/restart-journals.ts'
import { packHead, type StandbyHead, unpackHead } from '../../../src/room/backup/keyframe-header.ts'
import type { Keyframe, TickRecord } from '../../../src/room/match/standby-stream.ts'
import { makeWalkers } from '../../test-game.ts'
import { savedMatch } from '../hosting/restart-rig.ts'

const EPOCH = { generation: 7, view: 3, k: 2 }

let dir: string
let notes: string[]
const open: RestartJournals[] = []

beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'journals-'))
  notes = []
})

afterEach(async () => {
  for (const folder of open.splice(0)) await folder.close()
  rmSync(dir, { recursive: true, force: true })
})

function opened(): RestartJournals {
  const folder = new RestartJournals(dir, (event, message) => notes.push(`${event}: ${message}`))
  open.push(folder)
  return folder
}

function bytes(of: number, length = 5): Uint8Array {
  return new Uint8Array(length).fill(of)
}

const HEAD: StandbyHead = {
  game: 'dens',
  schema: 1,
  tickRate: 60,
  worldInts: 9,
  historyTicks: 5,
  publicSeed: 4,
  created: { map: 'cave' },
}

/** Some bytes that begin like a record of this tick. */
function journalOf(tick: number, kind: readonly number[]): Uint8Array {
  const content = new Uint8Array(8)
  content.set(kind)
  new ByteWriter().start(content, kind.length).varint(tick)
  return content
}

function keyframe(tick: number): Keyframe {
  return { tick, about: packHead(HEAD), journal: journalOf(tick, []), session: bytes(2) }
}

function record(tick: number): TickRecord {
  return { tick, journal: journalOf(tick, [1]), session: tick % 2 === 0 ? bytes(tick) : new Uint8Array() }
}

/** What the folder has of a room. */
function loaded(folder: RestartJournals, room = 'den') {
  const journal = folder.load(room)
  if (journal === undefined) return undefined
  const { about, ...state } = journal.keyframe
  return { head: unpackHead(about), state, records: journal.records }
}

function expected(tick: number, records: readonly number[]) {
  const { about: _, ...state } = keyframe(tick)
  return { head: HEAD, state, records: records.map(record) }
}

/** Writes a room's journal up to a tick and closes it, as a shard does when it stops. Returns the path of the file. */
async function written(room: string, tick: number): Promise<string> {
  const folder = opened()
  folder.began(room, EPOCH, () => keyframe(10))
  for (let at = 11; at <= tick; at++) folder.record(room, record(at))
  await folder.close()
  return join(dir, `${room}.journal`)
}

describe('journals on disk', () => {
  it('return the keyframe and every tick after it', async () => {
    await written('den', 13)
    const folder = opened()
    expect(folder.found).toEqual([{ id: 'den', epoch: EPOCH, tick: 13 }])
    expect(loaded(folder)).toEqual(expected(10, [11, 12, 13]))
    expect(folder.load('pit')).toBeUndefined()
    expect(notes).toEqual([])
  })

  it('say that a room rests, and are not written during the rest', async () => {
    const folder = opened()
    let now = keyframe(10)
    let keyframes = 0
    folder.began('den', EPOCH, () => (keyframes++ > 0 ? now : keyframe(10)))
    folder.record('den', { ...record(11), restsUntil: 600 })
    folder.record('den', { ...record(599), stillTicks: 588, restsUntil: 600 })
    folder.record('den', { ...record(600), restsUntil: 1200 })
    now = { ...keyframe(600), about: packHead({ ...HEAD, restsUntil: 1200 }) }
    for (const ms of [250, 6_000, 9_000]) folder.flush(performance.now() + ms)
    await folder.close()
    expect(keyframes).toBe(2)
    expect(loaded(opened())).toEqual({ ...expected(600, []), head: { ...HEAD, restsUntil: 1200 } })
  })

  it('of earlier releases are still read', () => {
    const file = readFileSync(new URL('./first-format.journal', import.meta.url))
    writeFileSync(join(dir, 'den.journal'), file)
    writeFileSync(join(dir, 'pit.journal'), file.subarray(0, -1))
    const folder = opened()
    expect(folder.found).toEqual([
      { id: 'den', epoch: EPOCH, tick: 13 },
      { id: 'pit', epoch: EPOCH, tick: 12 },
    ])
    const records = [11, 12, 13].map((tick) => ({ tick, journal: bytes(tick), session: bytes(tick + 1) }))
    expect(folder.load('den')).toEqual({
      keyframe: { tick: 10, about: bytes(1), journal: bytes(10), session: bytes(2) },
      records,
    })
    expect(notes).toEqual([expect.stringMatching(/pit\.journal cannot be read after tick 12/)])
  })

  it('replay like a recording', async () => {
    const { keyframe: first, records } = savedMatch(120)
    const folder = opened()
    folder.began('den', EPOCH, () => first)
    for (const one of records) folder.record('den', one)
    await folder.close()
    const file = new Uint8Array(readFileSync(join(dir, 'den.journal')))
    const replay = new Replay(openJournal(file, makeWalkers(), { allowTruncated: true }))
    while (replay.step());
    expect([replay.journal.head.room, replay.tick]).toEqual(['den', records.at(-1)?.tick])
    expect(replay.players.size).toBe(1)
  })

  it('start again with a present keyframe when the room starts again, without the earlier records', async () => {
    const folder = opened()
    let tick = 10
    folder.began('den', EPOCH, () => keyframe(tick))
    folder.record('den', record(11))
    tick = 11
    folder.began('den', { ...EPOCH, k: 3 }, () => keyframe(tick))
    folder.record('den', record(12))
    await folder.close()
    expect(opened().found).toEqual([{ id: 'den', epoch: { ...EPOCH, k: 3 }, tick: 12 }])
  })

  it('are deleted when the room ends, and a new room with the same id gets a new journal', async () => {
    const folder = opened()
    folder.began('den', EPOCH, () => keyframe(10))
    for (let tick = 11; tick < 40; tick++) folder.record('den', record(tick))
    folder.ended('den')
    folder.began('pit', EPOCH, () => keyframe(10))
    folder.record('pit', record(11))
    folder.ended('pit')
    folder.began('pit', { ...EPOCH, k: 9 }, () => keyframe(20))
    folder.record('pit', record(21))
    await folder.close()
    expect(readdirSync(dir)).toEqual(['pit.journal'])
    expect(opened().found).toEqual([{ id: 'pit', epoch: { ...EPOCH, k: 9 }, tick: 21 }])
    expect(notes).toEqual([])
  })

  it('are kept and found again when the shard has left the cluster', async () => {
    const folder = opened()
    folder.began('den', EPOCH, () => keyframe(10))
    folder.record('den', record(11))
    void folder.shelved('den')
    folder.record('den', record(12))
    folder.ended('den')
    expect(folder.found).toEqual([])
    await folder.close()
    expect(folder.found).toEqual([{ id: 'den', epoch: EPOCH, tick: 11 }])
    folder.drop('den')
    expect(readdirSync(dir)).toEqual([])
  })

  it('are kept when rooms end only because the server stops', async () => {
    const folder = opened()
    let tick = 10
    folder.began('den', EPOCH, () => keyframe(tick))
    folder.record('den', record(++tick))
    void Promise.all(folder.keep())
    folder.record('den', record(12))
    folder.ended('den')
    folder.began('pit', EPOCH, () => keyframe(20))
    folder.record('pit', record(21))
    folder.ended('pit')
    await folder.close()
    expect(
      opened()
        .found.map(({ id, tick }) => `${id} ${tick}`)
        .sort(),
    ).toEqual(['den 11', 'pit 20'])
    // Another version of the game could not compute ticks after the keyframe.
    expect(opened().load('den')?.records).toEqual([])
  })

  it('can be deleted, unless the room runs here again', async () => {
    const path = await written('den', 12)
    opened().drop('den')
    expect(existsSync(path)).toBe(false)
    await written('den', 12)
    const folder = opened()
    folder.began('den', { ...EPOCH, k: 4 }, () => keyframe(12))
    folder.drop('den')
    await folder.close()
    expect(opened().found).toEqual([{ id: 'den', epoch: { ...EPOCH, k: 4 }, tick: 12 }])
  })

  it('begin anew after 5 s, so that a restart computes no more than that again', async () => {
    const folder = opened()
    let tick = 10
    folder.began('den', EPOCH, () => keyframe(tick))
    for (tick = 11; tick < 20; tick++) folder.record('den', record(tick))
    tick = 19
    folder.flush(performance.now() + 5_001)
    folder.record('den', record(20))
    await folder.close()
    expect(loaded(opened())).toEqual(expected(19, [20]))
  })

  it('of rooms that begin together begin anew one after another, because each snapshot delays the ticks', () => {
    const folder = opened()
    let snapshots = 0
    const startMs = performance.now()
    for (let n = 0; n < 20; n++)
      folder.began(`den-${n}`, EPOCH, () => {
        snapshots++
        return keyframe(10)
      })
    const counts = Array.from({ length: 24 }, (_, at) => {
      snapshots = 0
      folder.flush(startMs + at * 250)
      return snapshots
    })
    expect(Math.max(...counts)).toBeLessThan(5)
    expect(counts.reduce((sum, count) => sum + count)).toBeGreaterThanOrEqual(20)
  })

  it('of matches that do not come back are kept under another name, and not loaded again', async () => {
    await written('den', 12)
    const aside = opened().setAside('den')
    expect([existsSync(aside), opened().found]).toEqual([true, []])
    await written('den', 12)
    const folder = opened()
    folder.began('den', { ...EPOCH, k: 4 }, () => keyframe(12))
    folder.setAside('den')
    await folder.close()
    expect(opened().found).toHaveLength(1)
  })

  it('of matches that do not come back take no more than the space of a hundred', async () => {
    for (let n = 0; n < 100; n++) {
      const path = join(dir, `old-${n}.journal.lost`)
      writeFileSync(path, '')
      utimesSync(path, 1_000 + n, 1_000 + n)
    }
    await written('arena', 1)
    opened().setAside('arena')
    const names = readdirSync(dir)
    expect([names.length, names.includes('old-0.journal.lost')]).toEqual([100, false])
    expect(names).toContain('arena.journal.lost')
  })

  it('that were cut off return all ticks that are whole, the damage is logged, and other journals are not affected', async () => {
    await written('den', 30)
    const path = await written('pit', 30)
    const whole = readFileSync(path)
    writeFileSync(path, whole.subarray(0, whole.length - 3))
    const folder = opened()
    expect(folder.found.map(({ id, tick }) => `${id} ${tick}`).sort()).toEqual(['den 30', 'pit 29'])
    expect(notes).toEqual([expect.stringMatching(/^journal-damaged: .*pit\.journal cannot be read after tick 29/)])
  })

  it('with a damaged beginning are not used, which is logged, and unfinished new files are deleted', async () => {
    await written('den', 30)
    const path = await written('pit', 30)
    const damaged = readFileSync(path)
    damaged[12] = (damaged[12] ?? 0) ^ 1
    writeFileSync(path, damaged)
    writeFileSync(join(dir, 'no room!.journal'), 'x')
    writeFileSync(join(dir, 'den.journal.new'), 'x')
    writeFileSync(join(dir, 'notes.txt'), 'x')
    expect(opened().found.map(({ id }) => id)).toEqual(['den'])
    expect(notes.sort()).toEqual([
      expect.stringMatching(/^journal-damaged: .*no room!\.journal: the beginning of the file cannot be read/),
      expect.stringMatching(/^journal-damaged: .*pit\.journal: the beginning of the file cannot be read/),
    ])
    expect(readdirSync(dir).sort()).toEqual(['den.journal', 'no room!.journal', 'notes.txt', 'pit.journal'])
  })

  it('with any damage return consecutive ticks that were written, or nothing, and never throw', {
    tags: ['long'],
  }, async () => {
    const path = await written('den', 40)
    const whole = readFileSync(path)
    const damage = fc.oneof(
      fc.nat(whole.length - 1).map((at) => ({ at, put: undefined })),
      fc.tuple(fc.nat(), fc.uint8Array({ minLength: 1, maxLength: 12 })).map(([at, put]) => ({ at, put })),
    )
    await fc.assert(
      fc.property(damage, fc.nat(whole.length), ({ at, put }, end) => {
        const file = Buffer.from(whole.subarray(0, put === undefined ? end : whole.length))
        if (put === undefined) file[at % Math.max(1, file.length)] = 0xa5
        else file.set(put, at % (file.length - put.length))
        writeFileSync(path, file)
        const folder = new RestartJournals(dir, () => {})
        void folder.close()
        const stored = loaded(folder)
        if (stored === undefined) {
          expect(folder.found).toEqual([])
          return
        }
        expect(stored).toEqual(
          expected(
            10,
            [...stored.records.keys()].map((index) => 11 + index),
          ),
        )
        expect(folder.found[0]?.tick).toBe(10 + stored.records.length)
      }),
      { numRuns: 150 },
    )
  })

  it('need a folder, and say what is wrong with it', () => {
    const path = join(dir, 'file')
    writeFileSync(path, '')
    expect(() => new RestartJournals(path, () => {})).toThrow(/cannot be used: EEXIST.*matchesDir/s)
  })

  it('that cannot be written do not stop a match, and the error is logged once', async () => {
    const folder = opened()
    folder.began('den', EPOCH, () => {
      throw new Error('no keyframe now')
    })
    for (let tick = 11; tick < 20; tick++) folder.record('den', record(tick))
    rmSync(dir, { recursive: true })
    folder.began('pit', EPOCH, () => keyframe(10))
    folder.record('pit', record(11))
    await folder.close()
    expect(folder.unsaved).toBe(2)
    expect(notes).toEqual([expect.stringMatching(/^journal-failed: cannot save .*den\.journal: no keyframe now/)])
  })

  it('are written from the present state as soon as the disk works again', async () => {
    const folder = opened()
    rmSync(dir, { recursive: true })
    let tick = 10
    folder.began('den', EPOCH, () => keyframe(tick))
    await expect.poll(() => folder.unsaved).toBe(1)
    expect(notes).toEqual([expect.stringMatching(/ENOENT.*The folder is gone\. Create or mount it again/)])
    folder.record('den', record(11))
    mkdirSync(dir)
    tick = 500
    folder.flush(performance.now() + 11_000)
    await expect.poll(() => folder.unsaved).toBe(0)
    folder.flush(performance.now())
    expect(notes.slice(1)).toEqual([expect.stringMatching(/^journal-saved: all rooms are saved/)])
    folder.record('den', record(501))
    await folder.close()
    expect(opened().found).toEqual([{ id: 'den', epoch: EPOCH, tick: 501 }])
  })
})

it.each([
  [0, 1],
  [1, 1],
  [2, 2],
  [3, 2],
])('a room whose level is replaced, and whose process dies after %i renames, has level %i', async (renames, kept) => {
  const withLevel = (number: number) => () => ({ ...keyframe(number), level: bytes(number) })
  const first = opened()
  first.began('den', EPOCH, withLevel(1))
  await first.close()
  let left = renames
  const rename = (from: string, to: string) => (left-- > 0 ? REAL_DISK.rename(from, to) : Promise.resolve())
  const dying = new RestartJournals(dir, () => {}, { disk: { ...REAL_DISK, rename } })
  dying.began('den', EPOCH, withLevel(2))
  await dying.close()
  expect(opened().load('den')?.keyframe).toMatchObject({ tick: kept, level: bytes(kept) })
  expect(readdirSync(dir).sort()).toEqual(['den.journal', 'den.level'])
})
