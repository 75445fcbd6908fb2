import { setImmediate as turn } from 'node:timers/promises'
import { defineGame, NetError, type Shape } from '@tickmesh/shared'
import { describe, expect, it } from 'vitest'
import type { Room, Rules } from '../../src/index.ts'
import { later, settled } from '../later.ts'
import { type RawClient, TestServer } from '../raw-client.ts'
import { type Walkers, walkerRules, walkers } from '../test-game.ts'
import { line, SECOND, twoShards } from './two-shards.ts'

const tickets = { audience: 'walkers', keys: [{ id: 'k1', secret: 'a very secret secret of 32 bytes!' }] }
const FOR_TWO: Partial<Rules<Walkers>> = { onCreate: (room) => room.setSeats(2) }

function start(rules: Partial<Rules<Walkers>>): TestServer<Walkers> {
  return new TestServer(walkers, { ...walkerRules, ...rules } as Rules<Walkers>, { tickets })
}

const roomOf = (server: TestServer<Walkers>) => server.host.rooms.get('main') as Room<Walkers>
const outcomeOf = (client: RawClient) => client.welcome?.seat ?? client.of('refused')[0]?.code

/** Lets a client join with each of these hellos, all before the same tick. */
async function come<S extends Shape>(server: TestServer<S>, ...hellos: object[]): Promise<RawClient[]> {
  const clients = hellos.map((hello) => {
    const client = server.connect()
    client.hello({ room: 'main', ...hello })
    return client
  })
  server.run(0)
  while (server.host.stats.authenticating > 0) await turn()
  server.run(100)
  return clients
}

async function outcomes<S extends Shape>(server: TestServer<S>, ...hellos: object[]): Promise<unknown[]> {
  return (await come(server, ...hellos)).map(outcomeOf)
}

/** Starts a server whose `onCreate` sets two seats when `load` is called. */
function loading() {
  const loaded = later()
  const server = start({
    async onCreate(room) {
      await loaded.promise
      return () => room.setSeats(2)
    },
  })
  const load = async () => {
    loaded.resolve()
    await settled()
    server.run(100)
  }
  const reserve = () => server.host.reserve({ room: 'main' }).catch((error: NetError) => error.code)
  return { server, load, reserve }
}

describe('a room whose rules set its seats', () => {
  it('refuses one more player, and counts its seats in the figures of the server', async () => {
    const server = start(FOR_TWO)
    const clients = await come(server, {}, {}, {})
    expect(clients.map(outcomeOf)).toEqual([1, 2, 'ROOM_FULL'])
    expect(clients[2]?.of('refused')[0]?.message).toContain('all 2 seats of the room "main"')
    await expect(server.host.reserve({ room: 'main' })).rejects.toThrow('ROOM_FULL')
    expect([roomOf(server).seats, server.host.stats.seats]).toEqual([2, 2])
  })

  it('keeps its players and reservations if the number falls, and takes new ones only below it', async () => {
    const server = start({})
    const [first, second] = await come(server, {}, {}, {})
    expect(roomOf(server).seats).toBe(walkers.maxPlayers)
    const ticket = await server.host.reserve({ room: 'main' })
    server.call((room) => room.setSeats(2))
    expect(await outcomes(server, { ticket })).toEqual([4])
    for (const client of [first, second]) client?.control({ t: 'leave' })
    expect(await outcomes(server, {})).toEqual(['ROOM_FULL'])
    server.call((room) => room.setSeats(3))
    expect(await outcomes(server, {}, {})).toEqual([1, 'ROOM_FULL'])
    expect([...roomOf(server).players.keys()].sort()).toEqual([1, 3, 4])
  })

  it('refuses players of the same tick if the onJoin of the first one lowers the number', async () => {
    const joined: number[] = []
    const server = start({
      onJoin(room, { seat }) {
        joined.push(seat)
        room.setSeats(2)
      },
    })
    expect(await outcomes(server, {}, {}, {}, {})).toEqual([1, 2, 'ROOM_FULL', 'ROOM_FULL'])
    expect([joined, server.host.stats.players]).toEqual([[1, 2], 2])
  })

  it.each([0, 1.5, 5, Number.NaN, '2'])('refuses the number %s', async (count) => {
    const server = start({})
    await come(server, {})
    expect(() => server.call((room) => room.setSeats(count as number))).toThrow(/BAD_ARGUMENT.*from 1 to 4/)
  })
})

describe('while an async onCreate has not set the seats', () => {
  it('players wait, and those who are too many are refused afterwards', async () => {
    const { server, load } = loading()
    const clients = await come(server, {}, {}, {})
    await load()
    expect(clients.map(outcomeOf)).toEqual([1, 2, 'ROOM_FULL'])
  })

  it('all reservations but the first wait', async () => {
    const { server, load, reserve } = loading()
    const first = await reserve()
    const more = Promise.all([reserve(), reserve()])
    await load()
    const [second, third] = await more
    expect(third).toBe('ROOM_FULL')
    expect((await outcomes(server, { ticket: first }, { ticket: second })).sort()).toEqual([1, 2])
  })

  it('reservations wait for 3 s at most, and those that are too many then lapse', async () => {
    const { server, load, reserve } = loading()
    const all = Promise.all([reserve(), reserve(), reserve()])
    server.run(3_100)
    const [, , third] = await all
    const clients = await come(server, { ticket: third })
    await load()
    expect(clients.map(outcomeOf)).toEqual(['ROOM_FULL'])
    expect(server.host.bots.seatsOfPeople).toBe(2)
  })

  it('a waiting reservation fails if the room ends', async () => {
    const { server, reserve } = loading()
    await reserve()
    const second = reserve()
    server.host.runner.closeRoom('main', { code: 'ROOM_CLOSED', message: '' })
    server.run(100)
    expect(await second).toBe('NOT_READY')
  })
})

it('a player that onJoin refuses loses its reserved seat, but may try its ticket again', async () => {
  let isOpen = false
  const server = start({
    onJoin() {
      if (!isOpen) throw new NetError('JOIN_REFUSED', 'not yet.', 'Wait.')
    },
  })
  const ticket = await server.host.reserve({ room: 'main' })
  expect(await outcomes(server, { ticket })).toEqual(['JOIN_REFUSED'])
  expect(server.host.bots.seatsOfPeople).toBe(0)
  isOpen = true
  expect(await outcomes(server, { ticket })).toEqual([1])
})

describe('the seats stay', () => {
  it.each(['a failover', 'a move'])('through %s, also if the rules change the listing', async (kind) => {
    const shards = twoShards(FOR_TWO)
    await come(shards.first, {})
    shards.first.call((room) => {
      room.setSeats(3)
      room.list({ attributes: { round: 2 } })
    })
    shards.run(100)
    const late = kind === 'a move' ? shards.core.lifecycle.stop().late : undefined
    shards.second.host.runner.restoreRoom('main', { epoch: SECOND, created: {} }, shards.replica, late)
    const clients = await come(shards.second, {}, {}, {})
    shards.second.run(500)
    expect(clients.map(outcomeOf)).toEqual([2, 3, 'ROOM_FULL'])
  })

  it.each([
    [8, 3],
    [2, 2],
  ])('in a stored copy that a version with maxPlayers %i continues', (maxPlayers, seats) => {
    const version = (max: number) => defineGame({ id: 'sizes', maxPlayers: max, input: {}, entities: {} })
    const old = new TestServer(version(4), { onCreate: (room) => room.setSeats(3) })
    const room = old.host.runner.openRoom('main', { epoch: [1, 1, 1], created: {}, standby: line() })
    old.run(100)
    const { host } = new TestServer(version(maxPlayers), { upgrade: true })
    const replica = host.games.upgrader.upgrade(room.backup.keyframe('for-restart'))
    expect(host.runner.restoreRoom('main', { epoch: SECOND, created: {} }, replica).forRules.seats).toBe(seats)
  })
})

describe('a room that is listed as closed', () => {
  const duels = defineGame({ id: 'duels', maxPlayers: 4, input: {}, entities: {} })
  const CLOSES_AT_TWO = {
    onJoin(room: Pick<Room<Walkers>, 'list'> & { readonly players: { readonly size: number } }) {
      if (room.players.size === 2) room.list({ state: 'closed' })
    },
  }
  const serverOf = () => new TestServer(duels, CLOSES_AT_TWO, { tickets })

  it('refuses newcomers, also those of the same tick and after a player has left, until it opens', async () => {
    const server = serverOf()
    const clients = await come(server, {}, {}, {})
    expect(clients.map(outcomeOf)).toEqual([1, 2, 'ROOM_FULL'])
    expect(clients[2]?.of('refused')[0]?.message).toContain('the room "main" is closed to new players')
    clients[0]?.control({ t: 'leave' })
    expect(await outcomes(server, {})).toEqual(['ROOM_FULL'])
    await expect(server.host.reserve({ room: 'main' })).rejects.toThrow(/ROOM_FULL.*closed/)
    await expect(server.host.reserveAll('main', [])).rejects.toThrow(/ROOM_FULL.*closed/)
    server.call((room) => room.list({ state: 'open' }))
    expect(await outcomes(server, {})).toEqual([1])
  })

  it('admits those whose seats were reserved before', async () => {
    const server = serverOf()
    const party = await server.host.reserveAll('main', ['ann', 'bob', 'cy'])
    const hellos = party.tickets.map((ticket) => ({ ticket }))
    expect(await outcomes(server, ...hellos.slice(0, 2))).toEqual([1, 2])
    expect(await outcomes(server, {})).toEqual(['ROOM_FULL'])
    expect(await outcomes(server, ...hellos.slice(2))).toEqual([3])
  })

  it('stays locked in a stored copy', async () => {
    const [old, next] = [serverOf(), serverOf()]
    const room = old.host.runner.openRoom('main', { epoch: [1, 1, 1], created: {}, standby: line() })
    await come(old, {}, {})
    const replica = next.host.games.upgrader.upgrade(room.backup.keyframe('for-restart'))
    next.host.runner.restoreRoom('main', { epoch: SECOND, created: {} }, replica)
    expect(await outcomes(next, {})).toEqual(['ROOM_FULL'])
  })

  const authenticate = ({ auth }: { readonly auth?: string | undefined }) => ({ id: auth })

  it('admits an account that has a seat or has just left, but not one that was kicked', async () => {
    const server = new TestServer(duels, CLOSES_AT_TWO, { tickets, authenticate })
    const [ann] = await come(server, { auth: 'ann' }, { auth: 'bob' })
    expect(await outcomes(server, { ticket: await server.host.reserve({ room: 'main', identity: 'bob' }) })).toEqual([
      2,
    ])
    ann?.control({ t: 'leave' })
    expect(await outcomes(server, { auth: 'cy' })).toEqual(['ROOM_FULL'])
    const [again] = await come(server, { auth: 'ann' })
    expect(again?.welcome?.seat).toBe(1)
    server.call((room) => {
      for (const player of room.players.values()) if (player.seat === 1) room.kick(player, 'cheating')
    })
    server.run(50)
    expect(await outcomes(server, { auth: 'ann' })).toEqual(['KICKED'])
  })

  it.each([
    ['with an account', { auth: 'ann' }],
    ['without an account', { guest: 'the secret of a browser' }],
  ])('admits a player %s whose onJoin was interrupted in a room that was locked meanwhile', async (_, hello) => {
    const old = new TestServer(duels, { onJoin: () => later().promise }, { authenticate })
    const next = new TestServer(duels, {}, { authenticate })
    const room = old.host.runner.openRoom('main', { epoch: [1, 1, 1], created: {}, standby: line() })
    await come(old, hello)
    old.call((room) => room.list({ state: 'closed' }))
    old.run(50)
    const replica = next.host.games.upgrader.upgrade(room.backup.keyframe('for-restart'))
    next.host.runner.restoreRoom('main', { epoch: SECOND, created: {} }, replica)
    const others = [{ auth: 'bob' }, {}, { guest: 'the secret of another browser' }]
    expect(await outcomes(next, ...others, hello)).toEqual(['ROOM_FULL', 'ROOM_FULL', 'ROOM_FULL', 1])
    expect(await outcomes(next, {})).toEqual(['ROOM_FULL'])
  })
})
