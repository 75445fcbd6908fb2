/** Tests the journal files that a server writes, on a real disk. */
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, utimesSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { openJournal, Replay } from '@tickmesh/shared'
import { CONTROL, encodeControl, PROTOCOL_VERSION } from '@tickmesh/shared/internal'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { WebSocket } from 'ws'
import { PRIVATE_MODE } from '../../../scripts/rigs/windows.ts'
import { type LogLine, serve } from '../../src/index.ts'
import { MatchRecordingFiles } from '../../src/operations/match-recording-files.ts'
import { walkerRules, walkers } from '../test-game.ts'

describe('a server that records', () => {
  let dir: string
  beforeEach(() => {
    dir = mkdtempSync(join(tmpdir(), 'tickmesh-journal-'))
  })
  afterEach(() => rmSync(dir, { recursive: true, force: true }))

  it('writes one file for each room, which only its owner may read, and which is complete when close() returns', async () => {
    const folder = join(dir, 'made', 'by it')
    const server = await serve(walkers, walkerRules, { host: '127.0.0.1', log: () => {}, record: { dir: folder } })
    const hello = {
      t: 'hello',
      protocol: PROTOCOL_VERSION,
      game: walkers.id,
      schema: walkers.schemaHash,
      room: 'den',
    }
    const ws = new WebSocket(server.url)
    await new Promise((resolve) => ws.once('open', resolve))
    ws.send(Buffer.concat([Buffer.from([CONTROL]), encodeControl(hello)]))
    await expect.poll(() => server.rooms.get('den')?.tick ?? 0).toBeGreaterThan(20)
    await server.close()
    const [name = '', ...others] = readdirSync(folder)
    expect(others).toEqual([])
    expect(name).toMatch(/^den-\d{4}-\d\d-\d\dT\d\d-\d\d-\d\d-\d{3}Z\.tickmesh$/)
    expect(statSync(join(folder, name)).mode & 0o777).toBe(PRIVATE_MODE)
    const replay = new Replay(openJournal(new Uint8Array(readFileSync(join(folder, name))), walkers))
    replay.seek(1e9)
    expect(replay.tick).toBeGreaterThan(20)
    expect(replay.journal.head.room).toBe('den')
  })

  const DAY_MS = 86_400_000

  it.each([
    [{}, '1 5 9 best', []],
    [{ recordingDays: 3, dryRun: true }, '1 5 9 best', ['Would delete 2 of 3']],
    [{ recordingDays: 3 }, '1 best', ['Deleted 2 of 3']],
    [{ recordingMegabytes: 1 }, '1 5 best', ['Deleted 1 of 3']],
  ])('with the retention %o keeps the recordings %s', async (retention, kept, said) => {
    for (const days of [1, 5, 9, 99]) {
      const path = join(dir, days === 99 ? 'best.tickmesh' : `${days}-1970-01-01T00-00-00-000Z.tickmesh`)
      const ended = new Date(Date.now() - days * DAY_MS)
      writeFileSync(path, new Uint8Array(400_000))
      utimesSync(path, ended, ended)
    }
    const lines: LogLine[] = []
    const server = await serve(walkers, walkerRules, {
      host: '127.0.0.1',
      record: { dir },
      retention,
      log: (line) => lines.push(line),
    })
    const metrics = async () => (await fetch(`http://127.0.0.1:${server.port}/metrics`)).text()
    await expect.poll(metrics).toContain(`tickmesh_recordings_bytes ${400_000 * (kept.split(' ').length - 1)}`)
    await server.close()
    expect(
      readdirSync(dir)
        .map((name) => name.split(/[-.]/)[0])
        .sort()
        .join(' '),
    ).toBe(kept)
    expect(
      lines.flatMap(({ event, message }) => (event === 'retention' ? message.split(' recordings')[0] : [])),
    ).toEqual(said)
  })

  it.each([
    [{}, 9, false],
    [{ recordingDays: 1 }, 0.5, false],
    [{ recordingDays: 1 }, 9, true],
    [{ recordingMegabytes: 1 }, 0.5, true],
  ])(
    'with the retention %o never deletes an open file, and after %d days splits it: %s',
    async (retention, days, splits) => {
      const shard = () => new MatchRecordingFiles(dir, () => {}, retention)
      const [own, other] = [shard(), shard()]
      const { sink, next } = own.record('town', new Date(Date.now() - 1_000))
      // The second write begins only when the stream has counted the first.
      for (const total of [600_000, 1_200_000]) {
        sink.write(new Uint8Array(600_000))
        await expect.poll(() => readdirSync(dir).map((name) => statSync(join(dir, name)).size)).toEqual([total])
      }
      for (const files of [own, other]) await files.sweep(Date.now() + days * DAY_MS)
      next?.()?.sink.end()
      sink.end()
      await own.close()
      expect(readdirSync(dir)).toHaveLength(splits ? 2 : 1)
    },
  )

  it('writes two files for two rooms whose names and start times give the same file name', async () => {
    const files = new MatchRecordingFiles(dir, () => {})
    const now = new Date(0)
    for (const room of ['a/b', 'a.b']) {
      const { sink } = files.record(room, now)
      sink.write(Uint8Array.of(1))
      await expect.poll(() => readdirSync(dir).length).toBeGreaterThan(0)
      sink.end()
    }
    await files.close()
    expect(readdirSync(dir).sort()).toEqual([
      'a_b-1970-01-01T00-00-00-000Z-2.tickmesh',
      'a_b-1970-01-01T00-00-00-000Z.tickmesh',
    ])
  })

  it('does not take the keyframe of a large world for a slow disk', async () => {
    const lines: LogLine[] = []
    const files = new MatchRecordingFiles(dir, (line) => lines.push(line))
    const { sink } = files.record('large', new Date(0))
    sink.write(new Uint8Array(20 * 1024 * 1024))
    sink.write(Uint8Array.of(1))
    sink.end()
    await files.close()
    expect(lines).toEqual([])
  })

  it('stops a recording if the disk is too slow or fails, and logs that once', async () => {
    const lines: LogLine[] = []
    const files = new MatchRecordingFiles(dir, (line) => lines.push(line))
    const { sink } = files.record('slow', new Date(0))
    for (let n = 0; n < 40; n++) sink.write(new Uint8Array(1024 * 1024))
    expect(lines).toHaveLength(1)
    expect(lines[0]).toMatchObject({
      event: 'recording-failed',
      room: 'slow',
      message: expect.stringContaining('the disk is too slow'),
    })
    sink.end()
    await files.close()
    rmSync(dir, { recursive: true })
    const gone = files.record('gone', new Date(0))
    gone.sink.write(Uint8Array.of(1))
    await files.close()
    gone.sink.write(Uint8Array.of(1))
    gone.sink.end()
    expect(lines).toHaveLength(2)
    expect(lines[1]?.message).toContain('ENOENT')
  })

  it('says what is wrong if the folder cannot be created', async () => {
    const file = join(dir, 'file')
    writeFileSync(file, '')
    const failing = serve(walkers, walkerRules, { host: '127.0.0.1', record: { dir: join(file, 'below') } })
    await expect(failing).rejects.toMatchObject({ code: 'BAD_ARGUMENT' })
    await expect(failing).rejects.toThrow('record.dir')
  })
})
