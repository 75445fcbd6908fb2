/** A short round of long-match.browser.release.test.ts, without the browser. */
import { expect, it } from 'vitest'
import { expectAtLeast, expectSameBits } from './compare.ts'
import { playMatch } from './played-match.ts'

const TICKS = 480

it.each([2, 3] as const)(
  'in %iD, shards, clients and replays compute the same bits, across a move and a failover',
  async (dimensions) => {
    const { counts } = expectSameBits(dimensions, await playMatch(dimensions, TICKS, 1))
    expect(counts).toMatchObject({ failovers: 1, moves: 1 })
    expectAtLeast(counts, {
      ownerTicks: TICKS,
      standbyTicks: TICKS / 2,
      replayedTicks: TICKS / 2,
      clientTicks: TICKS / 4,
    })
    expectAtLeast(counts, { rollbacks: 10, stepsInRollbacks: 50, chips: 1, message: 1, timer: 1, onTick: 1 })
  },
)
