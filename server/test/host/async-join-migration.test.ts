/** Tests what happens to players whose `async` `onJoin` still waits when their room moves or its shard dies. */
import { expect, it, vi } from 'vitest'
import type { Player, Room } from '../../src/index.ts'
import { later, settled } from '../later.ts'
import type { Walkers } from '../test-game.ts'
import { SECOND, twoShards } from './two-shards.ts'

function joining() {
  const account = later()
  const shards = twoShards({
    async onJoin(room: Room<Walkers>, { seat, options }: Player<Walkers>) {
      if (options !== undefined) await account.promise
      return () => room.spawn('walker', { owner: seat, x: seat })
    },
  })
  const client = shards.first.connect()
  client.hello({ room: 'main', options: { slow: true } })
  shards.run(100)
  return { shards, account, client }
}

const owners = (room: Room<Walkers>) => [...room.world.walker].map(({ owner }) => owner)

it('a player who is joining when its room moves is told to try again, and leaves nothing behind', async () => {
  const { shards, account, client } = joining()
  const { late } = shards.core.lifecycle.stop()
  shards.run(10)
  expect(client.of('refused')[0]?.code).toBe('NOT_READY')
  shards.second.host.runner.restoreRoom('main', { epoch: SECOND, created: {} }, shards.replica, late)
  shards.first.host.runner.handOver('main', { url: 'ws://second', epoch: SECOND })
  account.resolve()
  await settled()
  shards.run(50)
  expect(owners(shards.room(shards.second))).toEqual([])
  const again = shards.second.connect()
  again.hello({ room: 'main' })
  shards.run(50)
  await settled()
  shards.run(50)
  expect([again.welcome?.seat, owners(shards.room(shards.second))]).toEqual([1, [1]])
  expect([...shards.first.lines, ...shards.second.lines].filter(({ level }) => level === 'error')).toEqual([])
})

it('a player with a ticket who is joining when its room moves finds its seat reserved there', async () => {
  const tickets = { audience: 'walkers', keys: [{ id: 'k1', secret: 'a very secret secret of 32 bytes!' }] }
  const shards = twoShards({ onJoin: () => later().promise }, { tickets })
  const { first, second, core } = shards
  const client = first.connect()
  client.hello({ ticket: await first.host.reserve({ room: 'main' }) })
  shards.run(0)
  await vi.waitUntil(() => first.host.stats.authenticating === 0)
  shards.run(100)
  expect([core.seats.players.length, core.seats.free.taken]).toEqual([1, 1])
  const { late } = core.lifecycle.stop()
  const next = second.host.runner.restoreRoom('main', { epoch: SECOND, created: {} }, shards.replica, late)
  expect([next.seats.players.length, next.seats.free.taken]).toEqual([0, 1])
})

it('a player who is joining when its shard dies leaves nothing behind on the next one', () => {
  const { shards } = joining()
  shards.first.host.runner.dropRoom('main', { code: 'CONNECTION_LOST', message: '' })
  shards.second.host.runner.restoreRoom('main', { epoch: SECOND, created: {} }, shards.replica)
  shards.run(100)
  const room = shards.room(shards.second)
  expect([owners(room), room.stats.players]).toEqual([[], 0])
})

it('a player who is joining when a move fails loses its place, but its seat is free again', async () => {
  const { shards, account, client } = joining()
  shards.core.lifecycle.stop()
  shards.run(10)
  expect(client.closed?.code).toBe('NOT_READY')
  shards.core.lifecycle.stay(SECOND)
  shards.run(100)
  account.resolve()
  await settled()
  shards.run(50)
  expect([owners(shards.room(shards.first)), shards.room(shards.first).stats.players]).toEqual([[], 0])
  const again = shards.first.connect()
  again.hello({ room: 'main' })
  shards.run(50)
  await settled()
  shards.run(50)
  expect(again.welcome?.seat).toBe(1)
})
