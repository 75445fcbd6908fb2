/** Runs a small interest bench with real sockets and processes. */
import { expect, it, vi } from 'vitest'
import { SOURCE_FLAGS } from '../../scripts/rigs/source-flags.ts'
import { run } from '../src/interest/interest.ts'

it('a small room is measured with and without interest, and clients show only states that were once true', async () => {
  const printed: string[] = []
  const log = vi.spyOn(console, 'log').mockImplementation((line) => void printed.push(String(line)))
  const flags = process.execArgv
  process.execArgv = [...SOURCE_FLAGS]
  try {
    await run(['--entities', '120', '--players', '6', '--seconds', '2', '--sample', '3', '--json'])
  } finally {
    process.execArgv = flags
    log.mockRestore()
  }
  const result = JSON.parse(printed.at(-1) ?? '{}')
  expect(result).toMatchObject({ entities: 120, players: 6, transport: 'ws', interest: true, unmatched: 0 })
  expect(result.bytesPerClientPerSecond).toBeGreaterThan(100)
  expect(result.cpu).toBeGreaterThan(0)
  expect(result.entitiesShown).toBeLessThan(110)
  expect(result.entitiesShown).toBeGreaterThan(result.entitiesInView * 0.9)
  expect(result.worstStalenessMs).toBeGreaterThanOrEqual(50)
  expect(result.withoutInterest.bytesPerClientPerSecond).toBeGreaterThan(100)
})
