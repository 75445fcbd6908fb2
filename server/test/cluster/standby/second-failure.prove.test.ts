/** A room's owner may die at any moment, also right after it has got the room, or while it replaces a standby. */
import { assert, expect, it } from 'vitest'
import { Rig } from './standby-rig.ts'

const WEATHER = { delayMs: 5, spreadMs: 10 }

const canResume = (rig: Rig) => rig.shards.some(({ isUp, standby }) => isUp && standby.held.get('r')?.isHolder)

/** The moments in the next half second at which `isWrong` holds. */
function momentsWhen(rig: Rig, isWrong: () => boolean): number[] {
  return Array.from({ length: 500 }, (_, ms) => ms).filter(() => {
    rig.run(1)
    return isWrong()
  })
}

function afterTakeover(holders: number) {
  const rig = new Rig(4, { holders, weather: WEATHER })
  rig.open(0, 'r')
  rig.run(500)
  rig.kill(0)
  rig.install([1, 2, 3])
  const taken = rig.takeOver('r')
  assert(taken)
  return { rig, owner: taken.shard, room: rig.open(taken.shard.index, 'r', 1, taken.replica.tick) }
}

it('a new owner reports a standby only once that one can resume the room', () => {
  const { rig, owner, room } = afterTakeover(1)
  const isReported = () =>
    room.holders.length > 0 || owner.standby.status(rig.nowMs).rooms[0]?.holders[0]?.state === 'holding'
  expect(momentsWhen(rig, () => isReported() && !canResume(rig))).toEqual([])
  expect(isReported()).toBe(true)
})

it('with two standbys, the second can resume the room at every moment after a takeover', () => {
  const { rig, room } = afterTakeover(2)
  expect(momentsWhen(rig, () => !canResume(rig))).toEqual([])
  expect([room.holders.length, rig.violations]).toEqual([2, []])
})

it('a standby that is replaced keeps its copy until the next one can resume the room', () => {
  const rig = new Rig(3, { weather: { delayMs: 2 } })
  const room = rig.open(0, 'r')
  rig.run(500)
  rig.install([0, 1, 2], [0, 1, 2], [1])
  expect(momentsWhen(rig, () => !canResume(rig))).toEqual([])
  expect([room.holders, rig.violations]).toEqual([[rig.shard(2).shardId], []])
})
