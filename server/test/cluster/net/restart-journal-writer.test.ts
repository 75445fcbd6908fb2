/** The bytes that a room's writer leaves in real files. */
import { existsSync, mkdtempSync, readFileSync, rmSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { packRecords, RECORD_SESSION, RECORD_TICK } from '@tickmesh/shared/internal'
import { describe, expect, it, onTestFinished } from 'vitest'
import { ENDING, LEVEL } from '../../../src/journal/file-names.ts'
import { RestartJournalWriter } from '../../../src/journal/restart-journal-writer.ts'

const bytesOf = (length: number, first: number) => Uint8Array.from({ length }, (_, at) => first + at)

describe('a restart file', () => {
  async function begun(level?: Uint8Array) {
    const dir = mkdtempSync(join(tmpdir(), 'journals-'))
    const base = join(dir, 'den')
    const errors: unknown[] = []
    const writer = new RestartJournalWriter(base, { wasSlow: false, slowUntilMs: 0 }, (error) => errors.push(error))
    onTestFinished(async () => {
      await writer.close()
      rmSync(dir, { recursive: true })
    })
    let expected: Uint8Array[] = []
    function replace(content: Uint8Array): void {
      expected = [content]
      writer.replace(content, level, () => {})
    }
    function addTick(length: number, sessionLength = 0): void {
      const [journal, session] = [bytesOf(length + 9, expected.length), bytesOf(sessionLength, 100)]
      writer.add(journal, length, session)
      if (sessionLength > 0) expected.push(packRecords([{ kind: RECORD_SESSION, content: session }]))
      expected.push(packRecords([{ kind: RECORD_TICK, content: journal.subarray(0, length) }]))
    }
    async function expectWritten(): Promise<void> {
      writer.flush()
      await writer.last
      expect(errors).toEqual([])
      expect(readFileSync(base + ENDING, 'hex')).toBe(Buffer.concat(expected).toString('hex'))
    }
    replace(bytesOf(20, 1))
    await writer.last
    return { base, errors, writer, replace, addTick, expectWritten }
  }

  it.each([
    ['many small ticks', 300, 50, 3],
    ['large ticks', 3, 20_000, 0],
    ['large sessions', 3, 5, 20_000],
    ['a tick that fits only without the frames of its records', 1, 2_035, 2_036],
  ])('has all that was buffered before the buffer grew for %s', async (_, count, length, sessionLength) => {
    const { addTick, expectWritten } = await begun()
    addTick(6)
    for (let n = 0; n < count; n++) addTick(length, sessionLength)
    await expectWritten()
  })

  it('has each tick once and in order, although the buffer is reused while writes wait', async () => {
    const { writer, replace, addTick, expectWritten } = await begun()
    replace(bytesOf(30, 2))
    for (const length of [40, 7, 25]) {
      addTick(length)
      writer.flush()
    }
    await expectWritten()
    addTick(12)
    await expectWritten()
  })

  it('lacks the ticks that were buffered before it was replaced', async () => {
    const { replace, addTick, expectWritten } = await begun()
    addTick(10)
    replace(bytesOf(5, 2))
    addTick(11)
    await expectWritten()
  })

  it('is not created again for ticks alone', async () => {
    const { base, errors, writer, addTick } = await begun()
    void writer.close()
    writer.queue(() => rmSync(base + ENDING))
    addTick(10)
    writer.flush()
    await writer.last
    expect([existsSync(base + ENDING), errors]).toMatchObject([false, [{ code: 'ENOENT' }]])
  })

  it('gets its level once, and again after an error', async () => {
    const { base, writer, replace } = await begun(bytesOf(8, 3))
    rmSync(base + LEVEL)
    replace(bytesOf(5, 2))
    await writer.last
    expect(existsSync(base + LEVEL)).toBe(false)
    writer.queue(() => Promise.reject(new Error('the disk is gone')))
    await writer.last
    replace(bytesOf(5, 2))
    await writer.last
    expect(statSync(base + LEVEL).size).toBe(8)
  })
})
