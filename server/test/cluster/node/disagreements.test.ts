/** Tests that shards say it in the log if their clocks or versions differ. */
import { expect, it } from 'vitest'
import { NodesRig } from './nodes-rig.ts'

it('a shard whose clock is wrong by more than a few seconds says so, and others do not', () => {
  const rig = new NodesRig(['a'])
  for (const [name, aheadMs] of Object.entries({ b: -63_000, c: 1_000 })) {
    const shard = rig.add(name)
    shard.aheadMs = aheadMs
    shard.begin()
  }
  rig.run(30_000)
  const said = rig.nodes.map(({ notes }) => [...new Set(notes.filter((note) => note.includes('clock-differs')))])
  expect(said).toEqual([[], [expect.stringMatching(/ 63 s behind the time of the cluster\. Run NTP/)], []])
})

it('a shard names the other one whose messages it does not understand', () => {
  const rig = new NodesRig(['a', 'b'])
  rig.run(3_000)
  const [a, b] = [rig.at(0), rig.at(1)]
  const message = {
    cluster: 'rig',
    from: b.node.life,
    to: a.node.life,
    part: 'rooms',
    body: { t: 'from later' },
  } as const
  expect([...a.notes, ...b.notes].join()).not.toContain('other-version')
  a.node.network.message(message, rig.nowMs)
  expect(a.notes.at(-1)).toMatch(/^other-version: .* \(rooms\) of b\. Probably they run different versions/)
})

it('a shard that is more than 20 ms from the oldest says so once, and a brief delay causes no warning', () => {
  const rig = new NodesRig(['a', 'near', 'far'])
  for (const other of [0, 1]) rig.slowDown(other, 2, 15)
  rig.slowDown(0, 1, 40)
  rig.run(12_000)
  rig.slowDown(0, 1, 8)
  rig.run(48_000)
  const said = rig.nodes.map(({ notes }) => notes.filter((note) => note.startsWith('far-apart')))
  expect(said).toEqual([[], [], [expect.stringMatching(/ to the shard a takes at least 3\d ms/)]])
})
