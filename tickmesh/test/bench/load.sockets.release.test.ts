import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, it } from 'vitest'
import type { LoadResult } from '../../src/commands/bench/load/load-result.ts'
import { SampleProject } from '../cli/sample-project.ts'

const SLOWLY = { timeout: 120_000 }
let project: SampleProject

beforeEach(async () => {
  project = new SampleProject()
  expect(await project.run('build').exited).toBe(0)
})
afterEach(() => project.remove())

/** Whether a step is held depends on what else the machine does, so the exit code is not checked. */
async function bench(...args: string[]): Promise<LoadResult> {
  await project.run('bench', '--out', 'result.json', '--seconds', '1', ...args).exited
  return JSON.parse(readFileSync(join(project.folder, 'result.json'), 'utf8'))
}

it('bench --players loads the built server, and reads its CPU time', SLOWLY, async () => {
  const { steps } = await bench('--players', '5')
  expect(steps[0]).toMatchObject({ players: 5, rooms: 2, serverCpuPct: expect.any(Number) })
  expect(Math.max(...steps.map(({ players }) => players))).toBe(5)
})

it.each([
  { start: '--webrtc', flags: [], hasWebRtc: true, keepsMatches: true },
  { start: '--webrtc', flags: ['--no-webrtc', '--no-keep-matches'], hasWebRtc: false, keepsMatches: false },
  { start: '--no-keep-matches', flags: [], hasWebRtc: false, keepsMatches: false },
])('bench $flags runs a game that starts with $start as deployed', SLOWLY, async ({ start, flags, ...features }) => {
  const packageFile = { scripts: { start: `tickmesh start ${start}` }, dependencies: { 'node-datachannel': '*' } }
  project.write({ 'package.json': JSON.stringify({ type: 'module', ...packageFile }) })
  const result = await bench('--players', '2', ...flags)
  expect(result).toMatchObject(features)
  expect(result.steps[0]?.playersOnWebRtc).toBe(features.hasWebRtc ? 2 : 0)
  expect(existsSync(join(project.folder, 'data'))).toBe(false)
})

it("bench --room-size 1 gives each player a room with the server's bots", SLOWLY, async () => {
  const { needsBots, steps } = await bench('--players', '2', '--room-size', '1')
  expect(needsBots).toBe(true)
  expect(steps[0]).toMatchObject({ players: 2, rooms: 2, serverCpuPct: expect.any(Number) })
})

it.each([
  ['--connections-per-address', '2'],
  ['--connections-per-address', '7'],
])('bench --url explains the refusal of a server with %s %s', SLOWLY, async (...flags) => {
  const server = project.run('start', '--port', '0', '--host', '127.0.0.1', ...flags)
  const [, url = ''] = await server.prints(/The game is at (\S+)/)
  const { endedBy, end } = await bench('--url', url, '--players', '12')
  expect(endedBy).toBe('refusal')
  expect(end).toContain('by a limit for one address')
})
