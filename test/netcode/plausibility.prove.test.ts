/**
 * Checks that honest players on bad networks stay below the shares of suspicious actions that docs/manual/cheating.md states.
 */
import { expect, it } from 'vitest'
import { type Duel, duelRules, makeDuel } from '../../bench/src/lab/duel.ts'
import { Lab } from '../../bench/src/lab/lab.ts'
import { pilot } from '../../bench/src/lab/pilot.ts'
import { rounds } from '../../scripts/rigs/rounds.ts'
import { conditionOf, directionOf } from '../../tickmesh/src/traces/network-conditions.ts'

/** The largest shares of suspicious actions that docs/manual/cheating.md allows for honest players. */
const DOCUMENTED: Readonly<Record<string, number>> = { 'stamp-clamped': 0.3 }

async function worstShares(network: string): Promise<Record<string, number>> {
  const condition = conditionOf(network)
  const worst: Record<string, number> = {}
  const rules: typeof duelRules = {
    ...duelRules,
    onSuspicion(_room, _player, { kind, share }) {
      worst[kind] = Math.max(worst[kind] ?? 0, share)
    },
  }
  const lab = new Lab<Duel>({ game: makeDuel(), rules, seed: 5, development: false })
  const direction = directionOf(condition, 'uniform')
  for (const n of [0, 1, 2]) {
    const steering = pilot(50 + n)
    let calls = 0
    await lab.join({
      path: { rttMs: condition.rttMs, direction, ordered: condition.link === 'ordered' },
      // Ten shots a second, about the fastest that a person can keep up.
      sample: () => ({ ...steering.sample(), fire: ++calls % 6 === 0 }),
    })
  }
  await lab.run(20_000)
  return worst
}

const NETWORKS = ['datagram 200 50 5', 'ordered 200 50 5', 'datagram 200 0 5', 'ordered 200 0 5']

for (const network of NETWORKS.slice(0, rounds(1, NETWORKS.length))) {
  it(`honest players over ${network} (ms, jitter, % loss) stay below the documented shares`, async () => {
    for (const [kind, share] of Object.entries(await worstShares(network)))
      expect(share, kind).toBeLessThanOrEqual(DOCUMENTED[kind] ?? 0)
  })
}
