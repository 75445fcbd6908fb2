/** Only an outage of the player's network may cost a press (late-taps.test.ts). A stalled process must not. */
import { expect, it } from 'vitest'
import { searchSeeds } from '../../scripts/rigs/rounds.ts'
import { lostPresses, randomPlan, type StallPlan } from './stalled-match.ts'

const NONE = { plain: 0, withValues: 0, dropped: 0, refused: 0 }

const CASES: Record<string, StallPlan> = {
  'the client stalls before a press has its tick': { stalls: [['client', 1_000, 700]] },
  'many key events have queued up in a stalled client': { stalls: [['client', 1_000, 2_000, 'reads']] },
  'the client stalls while an input waits for its group': {
    batchTicks: 3,
    pressEveryMs: 40,
    stalls: [
      ['client', 1_020, 700],
      ['client', 2_040, 700],
    ],
  },
  'the client stalls while it reconnects': { event: 'reconnect', pressEveryMs: 40, stalls: [['client', 3_060, 700]] },
  'the match resumes after a failover while the client stalls': {
    event: 'failover',
    stalls: [['client', 3_150, 4_000]],
  },
  'a stall during the join sets the clock wrong': { rttMs: 50, stalls: [['client', 197, 2_852, 'reads']] },
  'repeated stalls leave the clock behind the snapshots': {
    rttMs: 1,
    ordered: false,
    stalls: Array.from({ length: 14 }, (_, n) => ['client', 273 + 353 * n, 350, 'reads']),
  },
  'a snapshot overtakes the notice that the server has stalled': {
    seed: 79,
    ordered: false,
    pressEveryMs: 230,
    stalls: [['first', 687, 889, 'reads']],
  },
  'the server of an idle room stalls': { mayIdle: true, stalls: [['first', 2_900, 3_000, 'reads']] },
  'an idle room fails over': { mayIdle: true, event: 'failover', takeoverMs: 1_500, stalls: [] },
}

it.each(Object.entries(CASES))('no press is lost if %s', { tags: ['long'] }, async (_, plan) => {
  const { made, lost } = await lostPresses(plan)
  expect(made).toBeGreaterThan(5)
  expect(lost).toEqual(NONE)
})

it.each(searchSeeds(3, 200, 2_000))('no press is lost in the random stalls of seed %i', async (seed) => {
  const plan = randomPlan(seed)
  expect((await lostPresses(plan)).lost, JSON.stringify(plan)).toEqual(NONE)
})
