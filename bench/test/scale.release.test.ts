import { expect, it, onTestFinished, vi } from 'vitest'
import { run } from '../src/scale/scale.ts'
import { FIGURE_NAMES, type ScaleRun } from '../src/scale/scale-result.ts'

it('measures each figure of three shards', async () => {
  const log = vi.spyOn(console, 'log').mockImplementation(() => {})
  onTestFinished(() => log.mockRestore())
  await run(['--shards', '3', '--json'])

  const { figures }: ScaleRun = JSON.parse(log.mock.lastCall?.[0]).runs[0]
  expect(FIGURE_NAMES.filter((name) => typeof figures[name] !== 'number')).toEqual([])
  expect(figures).toMatchObject({ lostAtDeath: 0, lostAtUpdate: 0 })
})

it('refuses a part of a shard', async () => {
  await expect(run(['--shards', '3.5'])).rejects.toThrow('--shards is 3.5, but must be a whole number.')
})
