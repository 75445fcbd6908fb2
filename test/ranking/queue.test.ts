/** Queues and leaderboards on several shards, in virtual time. */
import type { Lobby } from '@tickmesh/client'
import type { LobbyPlace, NetError, QueueProgress } from '@tickmesh/shared'
import { expect, it } from 'vitest'
import { checkedQueues } from '../../server/src/lobby/ranked/queue-options.ts'
import { ROSTER } from '../../server/src/room/api/ranked-reserved-names.ts'
import { MemoryStore } from '../../server/src/store/memory-store.ts'
import type { Store } from '../../server/src/store/store-api.ts'
import { line, SECOND } from '../../server/test/host/two-shards.ts'
import { LobbyShards, Tab } from '../lobby/lobby-shards.ts'

const queues = { duel: { teams: 2, size: 1 }, pairs: { teams: 2, size: 2 } }
const teams = ['ann', 'bob'].map((account) => [{ account, name: account }])
const created = { [ROSTER]: { id: 'one', queue: 'duel', teams } }

function start(count: number, builds: string[] = []) {
  const memory = new MemoryStore(() => 0)
  const database = { isAway: false, losesResults: false, asked: [] as string[] }
  const store: Store = {
    ask(name, given, done) {
      database.asked.push(name)
      if (database.isAway) done({ ok: false, problem: 'away' })
      else memory.ask(name, given, database.losesResults && name === 'rate' ? () => {} : done)
    },
  }
  const net = new LobbyShards(count, builds, { queues, store })
  return {
    net,
    database,
    visit: (auth: string, shards = [0], build?: string) =>
      net.open(Object.assign(new Tab(), { build }), shards, { auth, name: auth.toUpperCase() }),
    give(account: string, mu: number) {
      const changes = [{ account, name: account.toUpperCase(), mu, sigma: 0 }]
      memory.ask('rate', { match: account, board: 'duel', places: [], initial: { mu: 0, sigma: 1 }, changes }, () => {})
    },
    async join(hello: object, shard = 0) {
      const client = net.server(shard).connect()
      client.hello(hello)
      await net.run(400)
      return client
    },
  }
}

function search(hall: Lobby, queue = 'duel') {
  const stop = new AbortController()
  const seen: { place?: LobbyPlace; code?: string; progress?: QueueProgress; stop: AbortController } = { stop }
  hall.queue(queue, { signal: stop.signal, onProgress: (progress) => Object.assign(seen, { progress }) }).then(
    (place) => Object.assign(seen, { place }),
    ({ code }: NetError) => Object.assign(seen, { code }),
  )
  return seen
}

const roomsOf = (...searches: ReturnType<typeof search>[]) => [...new Set(searches.map(({ place }) => place?.room))]
const ONE_ROOM = [expect.stringMatching(/^ranked-/)]

it('players on several shards wait for a full match, which strangers neither see nor enter', async () => {
  const { net, visit } = start(2)
  const three = [await visit('ann'), await visit('bob', [1]), await visit('cy', [1])].map((one) => search(one, 'pairs'))
  await net.run(20_000)
  expect(roomsOf(...three)).toEqual([undefined])
  expect(three[0]?.progress).toMatchObject({ waiting: 3, needed: 4 })
  const last = search(await visit('di'), 'pairs')
  await net.run(3_000)
  expect(roomsOf(...three, last)).toEqual(ONE_ROOM)
  const eve = await visit('eve')
  expect(eve.rooms).toEqual([])
  await expect(net.get(eve.find(last.place?.room ?? ''))).rejects.toMatchObject({ code: 'JOIN_REFUSED' })
})

it('a search keeps its widened range when the matchmaker dies, and pages of that shard search again', async () => {
  const { net, visit, give } = start(2)
  give('ann', 38)
  const both = [search(await visit('ann', [1])), search(await visit('bob', [0, 1]))]
  await net.run(17_000)
  expect(roomsOf(...both)).toEqual([undefined])
  await net.kill(0)
  await net.run(6_000)
  expect(roomsOf(...both)).toEqual(ONE_ROOM)
})

it('an account has one place, and a cancelled search has none', async () => {
  const { net, visit } = start(2)
  const first = search(await visit('ann'))
  const second = search(await visit('ann', [1]))
  await net.run(3_000)
  expect([first.code, second.code]).toEqual(['REPLACED', undefined])
  second.stop.abort()
  const bob = search(await visit('bob'))
  await net.run(3_000)
  expect([second.code, bob.place, bob.progress?.waiting]).toEqual(['LEFT', undefined, 1])
})

it('versions stay apart, and an outdated page leaves the queue', async () => {
  const { net, visit } = start(2, ['old', 'new'])
  const old = search(await visit('ann', [0], 'old'))
  const bob = search(await visit('bob', [1], 'new'))
  await net.run(3_000)
  const cy = search(await visit('cy', [1], 'new'))
  net.drain(0)
  await net.run(3_000)
  expect([...net.server(1).host.rooms.keys()]).toEqual(roomsOf(bob, cy))
  expect(old.code).toBe('SCHEMA_MISMATCH')
})

it('a player who has not come gets the same match again, until that is called off', async () => {
  const { net, visit, join } = start(1)
  const ann = await visit('ann')
  const [first] = [search(ann), search(await visit('bob'))] as const
  await net.run(3_000)
  const [again, cy] = [search(ann), search(await visit('cy'))]
  await net.run(30_000)
  expect(roomsOf(first, again, cy)).toEqual([...ONE_ROOM, undefined])
  const late = await join({ room: first.place?.room, auth: 'bob' })
  expect(late.messages).toMatchObject([{ code: 'JOIN_REFUSED', message: expect.stringContaining('is over') }])
  const next = search(ann)
  await net.run(3_000)
  expect(roomsOf(next, cy)).toEqual(ONE_ROOM)
})

it('after a no-show, only the player who came keeps its waiting time, and its range', async () => {
  const { net, visit, join, give } = start(2)
  give('cy', 45)
  const [ann, bob] = [await visit('ann', [1]), await visit('bob')]
  const first = search(ann)
  await net.run(10_000)
  search(bob)
  await net.run(3_000)
  await net.run(22_000)
  await join({ room: first.place?.room, auth: 'ann' })
  await net.run(8_000)
  const again = search(ann)
  const absent = search(bob, 'pairs')
  await net.run(2_000)
  expect(again.progress?.waitedMs).toBeGreaterThan(40_000)
  absent.stop.abort()
  const cy = search(await visit('cy'))
  await net.run(3_000)
  expect(roomsOf(again, cy)).toEqual(ONE_ROOM)
  const late = search(bob)
  await net.run(2_000)
  expect(late.progress?.waitedMs).toBeLessThan(3_000)
})

it('rules neither list a ranked room nor take its seats away', async () => {
  const { net, visit, join } = start(1)
  const room = net.server(0).host.runner.openRoom('main', { created }).forRules
  room.call(() => {
    room.setSeats(1)
    room.list({ state: 'open', attributes: { private: false } })
  })
  for (const auth of ['ann', 'bob']) await join({ room: 'main', auth })
  room.call(() => room.list({ state: 'open', attributes: { private: false } }))
  await net.run(1_000)
  expect([room.ranked?.state, (await visit('eve')).rooms]).toEqual(['playing', []])
})

it('a page cannot give a room a roster', async () => {
  const { net, visit, join } = start(1)
  await join({ room: 'forged', auth: 'ann', created })
  const { room } = await net.get((await visit('ann')).create({ attributes: { [ROSTER]: 'duel', ranked: 'playing' } }))
  const { rooms } = net.server(0).host
  const made = rooms.get(room)
  expect([rooms.get('forged')?.ranked, made?.call(() => made.rate([1, 2]))]).toEqual([undefined, false])
})

it.each(['before', 'after'])('a result counts once if the shard dies %s it, and the database fails', async (when) => {
  const { net, visit, join, database } = start(2)
  const [from, to] = [net.server(0).host.runner, net.server(1).host.runner]
  const old = from.openRoom('main', { epoch: [1, 1, 1], created, standby: { ...line(), heldTick: Infinity } })
  await join({ room: 'main', auth: 'bob' })
  expect(JSON.stringify((await join({ room: 'main', auth: 'ann' })).messages)).not.toContain('bob')
  database.losesResults = true
  if (when === 'after') old.forRules.call(() => old.forRules.rate([1, 2]))
  await net.run(100)
  const replica = to.openReplica(old.backup.keyframe())
  from.dropRoom('main', { code: 'CONNECTION_LOST', message: 'the shard died.' })
  Object.assign(database, { losesResults: false, isAway: true })
  const room = to.restoreRoom('main', { epoch: SECOND, created: replica.head.created }, replica).forRules
  expect([...room.players.values()].map(({ team }) => team)).toEqual([2, 1])
  expect(room.call(() => room.rate([1, 2]))).toBe(when === 'before')
  await net.run(2_000)
  database.isAway = false
  await net.run(3_000)
  expect(database.asked.filter((name) => name === 'rate')).toHaveLength(when === 'after' ? 2 : 1)
  // One win between new players gives mu 27.64 and sigma 8.07.
  expect((await net.get((await visit('ann')).board('duel'))).own?.score).toBeCloseTo(3.44, 1)
})

it('the teams that the rules have dealt out reach the next shard', async () => {
  const { net, join } = start(2)
  const [from, to] = [net.server(0).host.runner, net.server(1).host.runner]
  const old = from.openRoom('main', { epoch: [1, 1, 1], created, standby: { ...line(), heldTick: Infinity } })
  await join({ room: 'main', auth: 'bob' })
  const [bob] = old.forRules.players.values()
  old.forRules.call(() => Object.assign(bob ?? {}, { team: 1 }))
  await net.run(100)
  const replica = to.openReplica(old.backup.keyframe())
  from.dropRoom('main', { code: 'CONNECTION_LOST', message: 'the shard died.' })
  const room = to.restoreRoom('main', { epoch: SECOND, created: replica.head.created }, replica)
  expect(room.ranked?.teamOf('bob')).toBe(1)
})

it('a board is bounded, shared for a moment, and has no accounts', async () => {
  const { net, visit, give, database } = start(1)
  for (let n = 1; n <= 120; n++) give(`p${n}`, Math.min(n, 119))
  const [best, worst] = [await visit('p120'), await visit('p1')]
  expect(await net.get(best.board('duel', { limit: 3 }))).toEqual({
    top: [
      { rank: 1, name: 'P119', score: 116, isOwn: false },
      { rank: 1, name: 'P120', score: 116, isOwn: true },
      { rank: 3, name: 'P118', score: 115, isOwn: false },
    ],
    own: { rank: 1, name: 'P120', score: 116 },
  })
  expect((await net.get(worst.board('duel'))).own).toEqual({ name: 'P1', score: -2 })
  database.isAway = true
  expect((await net.get(best.board('duel'))).top).toHaveLength(10)
  await net.run(2_000)
  const refused = [
    best.board('duel'),
    best.queue('duel'),
    best.board('duel', { limit: 101 }),
    best.board('\0'),
    best.queue('toString'),
  ]
  const codes = await net.get(Promise.all(refused.map((asked) => asked.catch(({ code }: NetError) => code))))
  expect(codes).toEqual(['NOT_READY', 'NOT_READY', 'BAD_ARGUMENT', 'BAD_ARGUMENT', 'BAD_ARGUMENT'])
})

it.each([
  { teams: 1, size: 2 },
  { teams: 2, size: 3 },
  { teams: 2, size: 1, game: 'other' },
])('a server refuses the queue %j', (duel) => {
  expect(() => checkedQueues({ duel }, [{ id: 'cup', maxPlayers: 4 }])).toThrow(/the queue "duel"/)
})
