import { expect, test } from 'vitest'
import { NodesRig, type RigNode } from './nodes-rig.ts'

function membersOf({ node }: RigNode): string {
  return (node.view?.members ?? [])
    .map(({ name }) => name)
    .sort()
    .join()
}

function grown(names: readonly string[]): NodesRig {
  const rig = new NodesRig(names)
  rig.run(3_000)
  for (const one of rig.nodes) expect(membersOf(one)).toBe(names.join())
  return rig
}

test('a shard that may start a cluster alone does so within half a second', () => {
  const rig = new NodesRig(['a'])
  rig.run(500)
  expect(rig.at(0).node.mayAct(rig.nowMs)).toBe(true)
})

test('the first shard joins its cluster again after a restart without saved data, and does not start a second cluster', {
  tags: ['long'],
}, () => {
  for (let downMs = 0; downMs <= 200; downMs += 40) {
    const rig = grown(['a', 'b', 'c'])
    rig.stop(rig.at(0))
    rig.run(downMs)
    rig.restart(rig.at(0), true)
    rig.run(6_000)
    const [generation] = [rig.at(1).node.view?.generation]
    for (const one of rig.nodes) {
      expect(membersOf(one)).toBe('a,b,c')
      expect(one.node.view?.generation).toBe(generation)
      expect(one.node.mayAct(rig.nowMs)).toBe(true)
    }
    for (const one of [rig.at(1), rig.at(2)]) expect(one.ended).toEqual([])
  }
})

test('a shard that returns after its removal starts a cluster alone, finds the old one by gossip, and joins it with a new shard id', () => {
  const rig = grown(['a', 'b', 'c'])
  rig.stop(rig.at(0))
  rig.run(5_000)
  expect(membersOf(rig.at(1))).toBe('b,c')
  // Gossip may reach the shard before it has started a cluster. It would then join at once.
  rig.split([[rig.at(0)]])
  rig.restart(rig.at(0), true)
  rig.run(1_000)
  expect(membersOf(rig.at(0))).toBe('a')
  rig.heal()
  for (let waited = 0; waited < 60 && rig.at(0).ended.length === 0; waited++) rig.run(1_000)
  expect(rig.at(0).remembered?.voterNames).toEqual(expect.arrayContaining(['b']))
  rig.restart(rig.at(0), true)
  for (let waited = 0; waited < 60 && membersOf(rig.at(1)) !== 'a,b,c'; waited++) rig.run(1_000)
  for (const one of rig.nodes) expect(membersOf(one)).toBe('a,b,c')
  for (const one of [rig.at(1), rig.at(2)]) expect(one.ended).toEqual([])
})

test('a second shard that may start a cluster alone joins the first one if its seed addresses lead there', () => {
  const rig = new NodesRig(['a'])
  rig.run(3_000)
  rig.restart(rig.add('b'), true)
  rig.run(5_000)
  expect(rig.nodes.map(membersOf)).toEqual(['a,b', 'a,b'])
})

test('a restarted shard starts a new cluster if the other one has no majority without it, and the other leaves the old cluster', () => {
  const rig = grown(['a', 'b'])
  rig.restart(rig.at(0), true)
  rig.run(8_000)
  expect(rig.at(0).node.mayAct(rig.nowMs)).toBe(true)
  expect(rig.at(1).ended).toHaveLength(1)
})
