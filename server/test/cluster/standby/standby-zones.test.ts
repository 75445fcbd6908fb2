/** Tests that a standby leaves the zone of its room's owner when another zone can take it. */
import { expect, it } from 'vitest'
import { lifeOf } from '../ownership/test-membership.ts'
import { Rig } from './standby-rig.ts'

/** A room runs on shard 0 while only the first three shards are members. Then the others join. */
function grown(zones: readonly string[], holders = 1) {
  const rig = new Rig(zones.length, { holders })
  rig.zones = zones
  rig.install([0, 1, 2])
  const room = rig.open(0, 'r')
  rig.run(500)
  rig.install([...zones.keys()])
  return { rig, room }
}

it.each([
  ['the only standby follows to a new zone', ['a', 'a', 'a', 'a', 'b'], 1, [4]],
  ['two standbys both follow', ['a', 'a', 'a', 'b', 'c'], 2, [3, 4]],
  ['one of two standbys follows if the new zone has one shard', ['a', 'a', 'a', 'b'], 2, [1, 3]],
  ['a standby in another zone stays', ['a', 'b', 'a', 'c'], 1, [1]],
  ['a standby does not follow to a shard whose zone is unknown', ['a', 'a', 'a', ''], 1, [1]],
  ['a standby stays if the zone of the owner is unknown', ['', '', '', 'b'], 1, [1]],
])('%s', (_name, zones, holders, expected) => {
  const { rig, room } = grown(zones, holders)
  for (let step = 0; step < 100; step++) {
    rig.run(50)
    expect(room.holders.length).toBeGreaterThanOrEqual(holders)
  }
  // Either of two equal standbys may be the one that stays.
  expect(room.holders.map((life) => zones[rig.of(life)?.index ?? -1])).toEqual(expected.map((at) => zones[at]))
  expect(room.holders.at(-1)).toBe(lifeOf(expected.at(-1) ?? -1))
  expect(rig.shard(0).standby.status(rig.nowMs).replaced).toBe(0)
  expect(rig.violations).toEqual([])
})

it('the standby of an idle room follows, too', () => {
  const { rig, room } = grown(['a', 'a', 'a', 'b'])
  room.restTicks = 10_000
  rig.run(3_000)
  expect(room.holders).toEqual([lifeOf(3)])
})

it('a standby follows to a slow shard only once that has recovered', () => {
  const { rig, room } = grown(['a', 'a', 'a', 'b'])
  rig.shard(3).slackMs = 300
  rig.run(5_000)
  expect(room.holders).toEqual([lifeOf(1)])
  rig.shard(3).slackMs = 0
  rig.run(3_000)
  expect(room.holders).toEqual([lifeOf(3)])
})

it('a room keeps its standby while the other zone refuses the copy', () => {
  const { rig, room } = grown(['a', 'a', 'a', 'b'])
  rig.shard(3).isFull = true
  rig.run(5_000)
  expect(room.holders).toEqual([lifeOf(1)])
  rig.shard(3).isFull = false
  rig.run(12_000)
  expect(room.holders).toEqual([lifeOf(3)])
})
