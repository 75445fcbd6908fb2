import { expect, test } from 'vitest'
import { NodesRig } from './nodes-rig.ts'

test('tags that are too long are refused at the start, not when the shard drains or leaves', () => {
  let longest: NodesRig | undefined
  let refused: unknown
  // Find the longest name that is accepted.
  for (let length = 250; refused === undefined; length++) {
    try {
      longest = new NodesRig(['n'.repeat(length)])
    } catch (error) {
      refused = error
    }
  }
  expect(refused).toMatchObject({ code: 'TOO_LARGE' })
  longest?.run(1_000)
  expect(longest?.at(0).node.view).toBeDefined()
  longest?.at(0).node.drain(longest.nowMs)
  longest?.at(0).node.leave(longest.nowMs)
})

test('a host name as the zone does not refuse a URL that fits without it', () => {
  const rig = new NodesRig()
  const shard = rig.add('a')
  const self = { name: 'a', address: shard.address, url: 'u'.repeat(380), weight: 10, draining: false }
  shard.begin({ self: { ...self, zone: 'z'.repeat(64) } })
  rig.run(1_000)
  expect(shard.node.view?.members[0]?.zone).toHaveLength(64)
})
