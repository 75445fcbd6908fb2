import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, it } from 'vitest'
import type { Comparison } from '../../src/commands/bench/compare-results.ts'
import type { GameResult } from '../../src/commands/bench/network-grid/game-result.ts'
import { SampleProject } from '../cli/sample-project.ts'

const GAME = 'src/game.ts'
const SHORT = ['--only', 'websocket 100 0 0', '--seconds', '4']
let project: SampleProject

beforeEach(() => {
  project = new SampleProject()
})
afterEach(() => project.remove())

async function bench(...args: string[]): Promise<GameResult & { comparison?: Comparison }> {
  const running = project.run('bench', '--out', 'result.json', ...args)
  expect(await running.exited, running.text()).toBe(0)
  expect(running.text()).toMatch(/Corrections that move something.*own entities +median +largest +other entities/s)
  return JSON.parse(readFileSync(join(project.folder, 'result.json'), 'utf8'))
}

it('bench finds that a game waits for the server, and a comparison shows what prediction did', async () => {
  const before = await bench(...SHORT)
  expect(before).toMatchObject({ game: 'sample', playedBy: 'bots', roomSize: 3 })
  expect(before.cells[0]?.pressToScreenMs).toBeGreaterThan(100)
  expect(before.cells[0]?.othersAgeMs).toBeGreaterThan(100)
  expect(before.advice.map(({ setting }) => setting)).toEqual(['predict', 'snapshotRate: 30'])

  project.change(GAME, '1 / 256) } }', '1 / 256) }, step(dot, { move }) { dot.x = 50 + move.x } }')
  // A stored result may lack the round trips.
  project.write({ 'result.json': JSON.stringify({ ...before, roundTripsMs: undefined }) })
  const after = await bench('--compare', 'result.json', '--html', 'report.html')
  expect(after.cells[0]?.pressToScreenMs).toBeLessThan(17)
  expect(after.comparison?.changes).toContainEqual(
    expect.objectContaining({ figure: 'Press to screen, p99', better: true }),
  )
  expect(after.comparison?.settings).toEqual(['roundTripsMs missing → [20,70,120]'])
  expect(readFileSync(join(project.folder, 'report.html'), 'utf8')).toContain('<h1>sample on bad networks</h1>')
  expect(readFileSync(join(project.folder, 'report.html'), 'utf8')).toContain('Corrections that move something')
  expect(readdirSync(project.folder).filter((name) => name.startsWith('.tickmesh'))).toEqual([])
})

it('bench suggests input delay for a fighter, alone and with more snapshots', async () => {
  const fighter = readFileSync(new URL('./fighter-game.ts', import.meta.url), 'utf8')
  project.write({ [GAME]: fighter, 'src/server.ts': "export * from './game.ts'" })
  const { advice, cells } = await bench('--only', 'websocket 100 0 0', '--seconds', '20')
  expect(cells[0]?.visibleOthersLargest).toBeGreaterThan(0)
  expect(advice.map(({ setting }) => setting)).toEqual(
    expect.arrayContaining(['inputDelayTicks: 3', 'inputDelayTicks: 3, snapshotRate: 60']),
  )
})
