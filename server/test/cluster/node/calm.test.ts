/** Tests what shards send while nothing happens, and that they still notice trouble as soon. Runs in virtual time. */
import { expect, it } from 'vitest'
import { rounds } from '../../../../scripts/rigs/rounds.ts'
import type { NodesRig } from './nodes-rig.ts'
import { dies, runnersOf, runningRoom } from './owner-dies.ts'

function calmCluster(shards: number, seed = 1) {
  const cluster = runningRoom(shards, seed)
  cluster.rig.run(20_000)
  return cluster
}

/** How many messages of gossip and of clocks each shard sends in a second. */
function ratesOver(rig: NodesRig, seconds: number) {
  const rates = { gossip: 0, clock: 0 }
  const each = 1 / seconds / rig.nodes.length
  rig.onSend = (sent) => {
    if (sent instanceof Uint8Array) rates.gossip += each
    else if (sent.part === 'clock') rates.clock += each
  }
  rig.run(1_000 * seconds)
  rig.onSend = undefined
  return rates
}

it('a calm cluster sends little gossip and compares clocks seldom, until a shard stalls', { tags: ['long'] }, () => {
  const { rig, owner } = calmCluster(3)
  const calm = ratesOver(rig, 30)
  expect(calm.gossip).toBeCloseTo(1 + 1 / 30, 1)
  expect(calm.clock).toBeCloseTo(4 / 3, 1)
  owner.stall()
  rig.run(450)
  owner.resume()
  const troubled = ratesOver(rig, 4)
  expect(troubled.gossip).toBeGreaterThan(3.5)
  expect(troubled.clock).toBeGreaterThan(3.5)
})

it.each([3, 7].slice(0, rounds(1, 2)))(
  'in a calm cluster of %i, a frozen owner loses its room within 2.4 s, and gossip follows',
  (shards) => {
    for (const seed of [1, 2, 3].slice(0, rounds(1, 3))) {
      const { rig, owner } = calmCluster(shards, seed)
      dies(rig, owner, 'frozen')
      rig.run(2_400)
      expect(runnersOf(rig)).toHaveLength(1)
      rig.run(3_000)
      for (const { node, nowMs } of rig.nodes.filter(({ isUp }) => isUp))
        expect(node.status(nowMs).gossip.members.find(({ name }) => name === owner.name)?.state).toBe('dead')
    }
  },
)

it('a new shard joins a calm cluster within two seconds', () => {
  const { rig } = calmCluster(3)
  rig.add('new').begin()
  rig.run(2_000)
  expect(rig.nodes.map(({ node }) => node.view?.members.length)).toEqual([4, 4, 4, 4])
})
