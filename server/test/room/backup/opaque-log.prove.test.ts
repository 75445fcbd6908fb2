/** Which records carry a game's `opaque` state. */
import { defineGame } from '@tickmesh/shared'
import { saveOpaque } from '@tickmesh/shared/internal'
import { expect, it } from 'vitest'
import { RoomReplica } from '../../../src/room/backup/room-replica.ts'
import { TestServer } from '../../raw-client.ts'
import { EPOCH, FakeStream } from './standby-rig.ts'

/** The state is `valueAt` the tick. `save` reuses its buffer. */
function logged(bytes: number, valueAt: (tick: number) => number) {
  const buffer = new Uint8Array(bytes)
  const calls = { load: 0 }
  const game = defineGame({
    id: 'opaque',
    input: {},
    entities: {},
    opaque: {
      create: () => ({ value: 0 }),
      save: ({ value }) => buffer.fill(value),
      load(own, saved) {
        calls.load++
        own.value = saved[0] ?? 0
      },
    },
    step: (_world, ctx) => void Object.assign(ctx.opaque, { value: valueAt(ctx.tick) }),
  })
  const server = new TestServer(game, {}, { roomIdleMs: 60_000 })
  const standby = new FakeStream()
  const room = server.host.runner.openRoom('main', { epoch: EPOCH, created: {}, standby })
  server.join()
  function follower() {
    const replica = new RoomReplica(room.match.game, room.backup.keyframe(), { nowMs: () => 0 })
    return () => {
      for (const record of standby.records) if (record.tick > replica.tick) replica.append(record)
      replica.replay(Number.POSITIVE_INFINITY)
      return saveOpaque(replica.match.sim)[0]
    }
  }
  const withOpaque = () => standby.records.filter(({ journal }) => journal.length > bytes).length
  return { server, room, calls, follower, withOpaque }
}

it('a standby has the state of each tick, and never loads it', () => {
  const { server, room, calls, follower } = logged(1_000, (tick) => tick % 256)
  const valueOfCopy = follower()
  for (let i = 0; i < 20; i++) {
    server.run(17)
    expect(valueOfCopy()).toBe(room.match.tick % 256)
  }
  expect(calls.load).toBe(0)
})

it('a state that stays the same is not sent again', () => {
  const { server, follower, withOpaque } = logged(1_000, (tick) => (tick < 30 ? 0 : 1))
  const valueOfCopy = follower()
  server.run(2_000)
  expect([valueOfCopy(), withOpaque()]).toEqual([1, 1])
})

it('a large state skips ticks in a room that saves nothing', () => {
  const { server, room, follower, withOpaque } = logged(160_000, (tick) => tick % 256)
  const valueOfCopy = follower()
  server.run(2_000)
  expect(withOpaque()).toBeLessThan(15)
  expect(valueOfCopy()).toBeGreaterThan(room.match.tick - 11)
})

it('all standbys get a large state that only a new one has had in its keyframe', () => {
  let value = 0
  const { server, follower } = logged(1_000_000, () => value)
  const first = follower()
  value = 1
  server.run(100)
  const second = follower()
  expect([first(), second()]).toEqual([0, 1])
  server.run(1_000)
  expect([first(), second()]).toEqual([1, 1])
})
