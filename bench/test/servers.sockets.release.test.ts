/** Runs the benches that need no other framework, at a tiny size. The machine may be busy, so no time is judged. */
import { execFile } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { expect, it } from 'vitest'
import { findServer } from '../../scripts/install/servers.mjs'
import { SOURCE_FLAGS } from '../../scripts/rigs/source-flags.ts'
import type { LoadResult } from '../src/load/load.ts'
import type { RestartResult } from '../src/restart/restart.ts'

const MAIN = fileURLToPath(new URL('../src/main.ts', import.meta.url))

async function bench(command: string) {
  const { stdout } = await promisify(execFile)(process.execPath, [
    ...SOURCE_FLAGS,
    MAIN,
    ...command.split(' '),
    '--json',
  ])
  return JSON.parse(stdout.trim().split('\n').at(-1) ?? '{}')
}

it('`interest` measures a room with and without interest, which saves bytes', async () => {
  const { cpu, bytesPerClientPerSecond, withoutInterest } = await bench(
    'interest --entities 600 --players 6 --seconds 2',
  )
  expect(cpu).toBeGreaterThan(0)
  expect(bytesPerClientPerSecond).toBeGreaterThan(100)
  expect(bytesPerClientPerSecond).toBeLessThan(withoutInterest.bytesPerClientPerSecond)
})

it('`load` fills a room of both servers', async () => {
  const result: LoadResult = await bench('load --quick --rooms 1 --pairs 1 --seconds 1 --warm-up 0 --cores any')
  expect(result).toMatchObject({ comparedPlayers: 16, memory: { players: 16 }, handWrittenMemory: { players: 16 } })
})

it('`restart` times a deploy and a kill, and resumes all rooms from disk', async () => {
  const { pauses, resume }: RestartResult = await bench('restart --only volume,resume --restarts 1 --rooms 3')
  expect(pauses.deploy?.backMsMax).toBeGreaterThan(0)
  expect(pauses.kill?.backMsMax).toBeGreaterThan(0)
  expect(resume).toMatchObject({ deploy: { rooms: 3 }, crash: { rooms: 3 } })
})

it('`restart` moves all rooms through PostgreSQL', async ({ skip }) => {
  skip(findServer('postgres') === undefined, 'there is no postgres')
  const { pauses, handover }: RestartResult = await bench('restart --only overlap,handover --restarts 1 --rooms 5')
  expect(pauses.overlap?.backMsMax).toBeGreaterThan(0)
  expect(handover?.roomsMoved).toBe(5)
})
