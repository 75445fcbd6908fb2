/** Journals that output waits for (`keepMatches`), on real files. The tests make single file operations fail. */
import { mkdirSync, mkdtempSync, readdirSync, renameSync, writeFileSync } from 'node:fs'
import { rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { RestartJournals } from '../../../src/journal/restart-journals.ts'
import { packHead } from '../../../src/room/backup/keyframe-header.ts'

/** The error code with which each function fails. */
const faults = vi.hoisted(() => new Map<string, string>())
const failing = vi.hoisted(() => (module: Record<string, unknown>, names: readonly string[], isAsync: boolean) => {
  const wrap =
    (name: string) =>
    (...given: unknown[]) => {
      const code = faults.get(name)
      if (code === undefined) return (module[name] as (...all: unknown[]) => unknown)(...given)
      const error = Object.assign(new Error(`${code}: ${name}`), { code })
      if (isAsync) return Promise.reject(error)
      throw error
    }
  return { ...module, ...Object.fromEntries(names.map((name) => [name, wrap(name)])) }
})
vi.mock('node:fs', async (real) => failing(await real(), ['writeSync', 'rmSync', 'renameSync', 'truncateSync'], false))
vi.mock('node:fs/promises', async (real) =>
  failing(await real(), ['open', 'appendFile', 'writeFile', 'rename', 'rm'], true),
)

const EPOCH = { generation: 7, view: 3, k: 2 }
const SIZES = { schema: 1, tickRate: 60, worldInts: 9, historyTicks: 5, publicSeed: 4 }
const about = packHead({ game: 'dens', created: {}, ...SIZES })
const session = Uint8Array.of(0)
// A reader of the file looks only at the first bytes of a record, which have its tick.
const keyframe = { tick: 10, about, journal: Uint8Array.of(10, 0, 0, 0, 0, 0), session }
const records = [11, 12, 13].map((tick) => ({ tick, journal: Uint8Array.of(1, tick, 0, 0, 0, 0, 0), session }))
const FULL = ['writeSync', 'appendFile', 'writeFile', 'open']

let dir: string
let notes: string[]
const folders: RestartJournals[] = []

beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'journals-'))
  notes = []
})

afterEach(async () => {
  vi.useRealTimers()
  faults.clear()
  for (const folder of folders.splice(0)) await folder.close()
  await rm(dir, { recursive: true, force: true })
})

function fail(code: string, ...names: string[]): void {
  for (const name of names) faults.set(name, code)
}

/** Opening the folder again without closing it shows what a crash would leave. */
function opened(): RestartJournals {
  const folder = new RestartJournals(dir, (event, message) => notes.push(`${event}: ${message}`))
  folders.push(folder)
  return folder
}

async function running() {
  const folder = opened()
  folder.began('den', EPOCH, () => keyframe)
  await folder.sync?.('den')
  const left = [...records]
  const tick = () => {
    for (const record of left.splice(0, 1)) folder.record('den', record)
    return folder.sync?.('den')
  }
  return { folder, tick }
}

const ticksFound = () => opened().found.map(({ tick }) => tick - keyframe.tick)

describe('a sync', () => {
  it('has put the tick into the file when it returns', async () => {
    const { tick } = await running()
    expect([tick(), tick(), ticksFound()]).toEqual([undefined, undefined, [2]])
  })

  it('leaves the main thread after two slow writes in a row', async () => {
    const { tick } = await running()
    let nowMs = performance.now()
    const clock = vi.spyOn(performance, 'now').mockImplementation(() => (nowMs += 50))
    const waits = [tick(), tick(), tick()]
    clock.mockRestore()
    expect(waits).toEqual([undefined, undefined, expect.any(Promise)])
    await waits[2]
    expect(ticksFound()).toEqual([3])
  })

  it('waits while the file is being replaced', async () => {
    const { folder, tick } = await running()
    folder.flush(performance.now() + 60_000)
    await tick()
    expect([tick(), ticksFound()]).toEqual([undefined, [2]])
  })
})

describe('a full disk', () => {
  it.each([FULL, ['open'], ['rename']].map((names) => [names]))(
    'makes output wait and keeps the old file, until a retry works: %j',
    async (names) => {
      const { folder, tick } = await running()
      fail('ENOSPC', ...names)
      folder.flush(performance.now() + 60_000)
      const written = tick()
      await expect
        .poll(() => notes)
        .toEqual([expect.stringMatching(/^journal-failed: .*ENOSPC.*wait for the disk\. The disk is full/)])
      expect([await Promise.race([written, 'waits']), readdirSync(dir), ticksFound()]).toEqual([
        'waits',
        ['den.journal'],
        [0],
      ])
      faults.clear()
      folder.flush(performance.now() + 120_000)
      await written
      expect(folder.unsaved).toBe(0)
    },
  )

  it('that has made 0.8.0 empty a journal resumes no match from it, and says so', () => {
    writeFileSync(join(dir, 'den.journal'), '')
    expect([ticksFound(), readdirSync(dir)]).toEqual([[], []])
    expect(notes).toEqual([expect.stringMatching(/^journal-damaged: the match in the room "den" does not resume/)])
  })

  it('at a stop keeps the old file, if that has all ticks', async () => {
    const { folder, tick } = await running()
    await tick()
    fail('ENOSPC', 'open', 'writeFile')
    await folder.shelved('den', keyframe)
    await folder.close()
    expect([folder.found.length, ticksFound()]).toEqual([1, [1]])
  })
})

describe('a folder that', () => {
  it('has become read-only makes output wait, because its journal could still resume', async () => {
    const { folder, tick } = await running()
    fail('EROFS', ...FULL, 'truncateSync', 'rm')
    const written = tick()
    await expect.poll(() => notes).toEqual([expect.stringMatching(/den\.journal: EROFS.*wait for the disk/)])
    expect([await Promise.race([written, 'waits']), ticksFound()]).toEqual(['waits', [0]])
    faults.clear()
    folder.flush(performance.now() + 1_500)
    await written
  })

  it('has vanished is logged, and used again once it is back', async () => {
    const { folder } = await running()
    await rm(dir, { recursive: true })
    folder.flush(performance.now() + 60_000)
    await expect.poll(() => notes).toEqual([expect.stringMatching(/ENOENT.*The folder is gone/)])
    mkdirSync(dir)
    folder.flush(performance.now() + 120_000)
    await folder.sync?.('den')
    expect(ticksFound()).toEqual([0])
  })

  it.each(['drop', 'ended'] as const)('refuses to delete a journal is logged, and `%s` empties it', async (how) => {
    let { folder } = await running()
    if (how === 'drop') folder = opened()
    fail('EACCES', 'rmSync', 'rm')
    folder[how]('den')
    await folder.close()
    expect(notes[0]).toMatch(/^journal-failed: cannot delete .*den\.journal: EACCES.*write access/)
    expect(ticksFound()).toEqual([])
  })

  it('refuses to delete leftovers, or to rename, still opens, and is logged', async () => {
    await running()
    writeFileSync(join(dir, 'pit.journal.new'), 'x')
    fail('EROFS', 'rmSync', 'renameSync')
    expect(opened().setAside('den')).toMatch(/cannot be renamed/)
    expect(notes).toEqual([expect.stringMatching(/cannot delete .*pit/), expect.stringMatching(/cannot set .* aside/)])
  })

  it('has a journal that cannot be read logs the cause', async () => {
    await running()
    renameSync(join(dir, 'den.journal'), join(dir, 'pit.journal'))
    mkdirSync(join(dir, 'den.journal'))
    expect([ticksFound(), notes]).toEqual([[0], [expect.stringMatching(/^journal-damaged: .*den\.journal: EISDIR/)]])
  })
})

describe("an ended room's journal", () => {
  async function ended() {
    const { folder } = await running()
    let finish = () => {}
    const finished = new Promise<void>((resolve) => {
      finish = resolve
    })
    folder.ended('den', finished)
    return { folder, finish }
  }

  const unfinished = () => [...opened().files.ended.take()].map(({ id }) => id)

  it('is deleted if its work is done', async () => {
    const { folder, finish } = await ended()
    finish()
    await folder.close()
    expect(readdirSync(dir)).toEqual([])
  })

  it('is left to the next server if this one stops first', async () => {
    const { folder } = await ended()
    await Promise.all(folder.keep())
    await folder.close()
    expect([ticksFound(), unfinished()]).toEqual([[], ['den']])
  })

  it('stays beside that of a new match until its work is done', async () => {
    const { folder, finish } = await ended()
    folder.began('den', { ...EPOCH, k: 9 }, () => keyframe)
    await folder.sync?.('den')
    expect([opened().found[0]?.epoch.k, unfinished(), notes]).toEqual([9, ['den'], []])
    finish()
    await expect.poll(() => readdirSync(dir)).toEqual(['den.journal'])
  })

  it('stays in place if it cannot be renamed, which is logged', async () => {
    const { folder } = await ended()
    fail('EIO', 'rename')
    await folder.close()
    expect([ticksFound(), notes]).toEqual([[0], [expect.stringMatching(/^journal-replaced: .*EIO/)]])
  })
})
