import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished, vi } from 'vitest'
import { hasLastRelease } from '../../test/differential/release-sources.ts'
import { run } from '../src/scale/scale.ts'
import { FIGURE_NAMES, type ScaleRun } from '../src/scale/scale-result.ts'

it('measures each figure of three shards, also of earlier releases, and writes the report', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'tickmesh-scale-'))
  const log = vi.spyOn(console, 'log').mockImplementation(() => {})
  onTestFinished(() => {
    log.mockRestore()
    rmSync(folder, { recursive: true })
  })
  const page = join(folder, 'growth.html')
  await run(['--shards', '3', '--json', '--html', page, '--builds', hasLastRelease ? 'this,last' : 'this'])

  const { runs }: { runs: ScaleRun[] } = JSON.parse(log.mock.lastCall?.[0])
  expect(runs).toHaveLength(hasLastRelease ? 2 : 1)
  for (const { figures } of runs) {
    expect(FIGURE_NAMES.filter((name) => typeof figures[name] !== 'number')).toEqual([])
    expect(figures).toMatchObject({ lostAtDeath: 0, lostAtUpdate: 0 })
  }
  expect(readFileSync(page, 'utf8')).toContain('<td>longest call when a shard joins, ms</td>')
}, 300_000)

it('refuses a part of a shard', async () => {
  await expect(run(['--shards', '3.5'])).rejects.toThrow('--shards is 3.5, but must be a whole number.')
})
