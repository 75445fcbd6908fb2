/** Simulates clusters with an authority. `npm run simulate -- --authority --runs 1000` plays a thousand seeds. */
import { describe, expect, it } from 'vitest'
import { FAULTS } from './src/fault-names.ts'
import { runSimulation } from './src/run.ts'
import { replayCommand, settingsOf } from './src/seeds.ts'

const anything = {
  shards: undefined,
  minutes: undefined,
  faults: FAULTS,
  hasAuthority: true,
  features: ['timers', 'effects'],
} as const

describe('a simulated cluster with an authority', () => {
  it.each([1, 2, 6])(
    'keeps all invariants while shards, network and store fail: seed %i',
    { tags: ['long'] },
    async (seed) => {
      const result = await runSimulation(settingsOf(seed, anything))
      expect(result.violations, result.lastEvents.join('\n')).toEqual([])
      expect(result.faults).toBeGreaterThan(10)
      expect(result.authority?.faults).toBeGreaterThan(1)
      expect(result.authority?.requests).toBeGreaterThan(50)
    },
  )

  it('continues a match when one of two shards dies', { tags: ['long'] }, async () => {
    const result = await runSimulation(settingsOf(1, { ...anything, shards: 2, minutes: 0.3, faults: [] }))
    expect(result).toMatchObject({ violations: [], matchesLost: 0, authority: { trial: 'failover' } })
    expect(result.failovers).toBeGreaterThan(0)
  })

  it('lets a fresh machine replace a single shard', { tags: ['long'] }, async () => {
    const result = await runSimulation(settingsOf(1, { ...anything, shards: 1, minutes: 0.3, faults: [] }))
    expect(result).toMatchObject({ violations: [], authority: { trial: 'replacement' } })
  })

  it('prints the command that repeats a seed', () => {
    expect(replayCommand(settingsOf(4, anything))).toBe(
      'npm run simulate -- --seed 4 --shards 2 --minutes 0.65 --faults all --features timers,effects --authority',
    )
  })
})
