import { expect, it } from 'vitest'
import { type RawClient, TestServer } from '../raw-client.ts'
import { type Walkers, walkerRules, walkers } from '../test-game.ts'
import { line, SECOND, twoShards } from './two-shards.ts'

const MINUTE_MS = 60_000

it('a room that was made with attributes keeps them if its shard dies before anybody has joined', {
  tags: ['long'],
}, () => {
  const { first, second, replica, run } = twoShards({}, { roomIdleMs: 5_000 })
  for (let second = 0; second < 30; second++) run(1_000)
  expect(first.host.rooms.size).toBe(1)
  second.host.runner.restoreRoom('main', { epoch: SECOND, created: replica.head.created, standby: line() }, replica)
  second.run(MINUTE_MS)
  const room = second.host.rooms.get('main')
  expect([room?.options, second.host.runner.roomNamed('main')?.match.listing?.attributes]).toEqual([
    { mode: 'duel' },
    { mode: 'duel' },
  ])
  second.run(5 * MINUTE_MS)
  expect(second.host.rooms.size).toBe(0)
})

it('rooms that wait for their first player make place for others, the oldest first, and do not count as load', () => {
  const { host } = new TestServer(walkers, walkerRules, { maxRooms: 2 })
  host.runner.openRoom('one', { created: { mode: 'duel' } })
  host.runner.openRoom('two', { created: { mode: 'race' } })
  expect(host.runner.load).toBe(0)
  host.runner.openRoom('three')
  expect([...host.rooms.keys()]).toEqual(['two', 'three'])
  host.runner.openRoom('four')
  expect([[...host.rooms.keys()], host.runner.load]).toEqual([['three', 'four'], 1])
  expect(() => host.runner.openRoom('five')).toThrow(/ROOM_FULL/)
})

const lobby = { enter: () => ({ send() {}, close() {} }) }

function come(server: TestServer<Walkers>, hello: object): RawClient {
  const client = server.connect()
  client.hello(hello)
  server.run(200)
  return client
}

it('a player who returns after a restart brings the attributes with which the lobby had made the room', () => {
  const before = new TestServer(walkers, walkerRules, { lobby })
  before.host.runner.openRoom('den', { created: { mode: 'quick', private: true } })
  const created = { mode: 'quick', private: true }
  expect(come(before, { room: 'den' }).welcome?.created).toEqual(created)
  const after = new TestServer(walkers, walkerRules, { lobby })
  expect(come(after, { room: 'den', created }).welcome?.created).toEqual(created)
  expect([after.host.rooms.get('den')?.options, after.host.runner.roomNamed('den')?.match.listing?.attributes]).toEqual(
    [created, created],
  )
  // Who comes later changes nothing.
  expect(come(after, { room: 'den', created: { mode: 'race' } }).welcome?.created).toEqual(created)
})

it('attributes that the lobby would not accept, or without a lobby, make a room without attributes', () => {
  const nested = new TestServer(walkers, walkerRules, { lobby })
  expect(come(nested, { created: { mode: { of: 'play' } } }).welcome?.created).toBeUndefined()
  const alone = new TestServer(walkers, walkerRules)
  expect(come(alone, { created: { mode: 'quick' } }).welcome?.created).toBeUndefined()
  for (const { host } of [nested, alone]) expect(host.rooms.get('main')?.options).toEqual({})
})
