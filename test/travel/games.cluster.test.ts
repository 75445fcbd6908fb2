/** Several games on real servers: tickets, reloads, the lobby, and a release in a cluster. */

import { TravelFollower } from '@tickmesh/client/journey'
import type { CloseReason } from 'tickmesh'
import { join, lobby, otherGame } from 'tickmesh/client'
import { type ServeOptions, type Server, serve } from 'tickmesh/server'
import { afterEach, expect, it } from 'vitest'
import { endingsInBackground } from '../../scripts/rigs/in-background.ts'
import { cave, caveOf, caveRules, games, playerOf, TO_CAVE, town, townRules } from './town-and-cave.ts'

const servers: Server[] = []
const inBackground = endingsInBackground()

afterEach(() => inBackground(Promise.all(servers.splice(0).map((server) => server.close()))))

async function start(options: ServeOptions, further = games): Promise<Server> {
  const server = await serve([{ game: town, rules: townRules }, ...further], {
    host: '127.0.0.1',
    log: () => {},
    ...options,
  })
  servers.push(server)
  return server
}

const soon = <Value>(read: () => Value) => expect.poll(read, { timeout: 30_000 })
const closed = (room: { onClose(listener: (reason: CloseReason) => void): unknown }) =>
  new Promise<CloseReason>((resolve) => room.onClose(resolve))

function sendToCave(server: Server): void {
  const room = server.rooms.get('main')
  room?.call(() => room.travel(playerOf(room), TO_CAVE))
}

it('a player who came by ticket keeps its identity, and cannot use the way back, too', async () => {
  const server = await start({
    tickets: { required: true, audience: 'a', keys: [{ id: 'k', secret: 'k'.repeat(32) }] },
  })
  const first = await join(town, server.url, {
    ticket: await server.reserve({ room: 'main', identity: { id: 'ann' } }),
  })
  sendToCave(server)
  await closed(first)
  await expect(first.joinDestination(town)).rejects.toMatchObject({ code: 'BAD_STATE' })
  const second = await first.joinDestination(cave)
  expect(playerOf(server.roomsOf(cave).get('cave-1')).identity).toEqual({ id: 'ann' })
  await expect(first.joinAgain()).rejects.toMatchObject({ code: 'TICKET_USED' })
  second.send('climb')
  await closed(second)
  await second.joinAgain()
  expect(playerOf(server.roomsOf(cave).get('cave-1')).identity).toEqual({ id: 'ann' })
})

it('the lobby lists, matches and forms parties for each game by itself', async () => {
  const server = await start({ lobby: true })
  const [inTown, inCave] = [await lobby(town, server.url), await lobby(cave, server.url)]
  const [square, pit] = await Promise.all([inTown.quickMatch(), inCave.quickMatch()])
  expect([...server.roomsOf(cave).keys()]).toEqual([pit.room])
  await soon(() => [inTown, inCave].map(({ rooms }) => rooms.map(({ id }) => id))).toEqual([[square.room], [pit.room]])
  await expect(inCave.find(square.room)).rejects.toMatchObject({ code: 'GAME_MISMATCH' })
  const party = await inTown.createParty()
  await expect(inCave.joinParty(party.code)).rejects.toThrow('plays another game')
  expect((await join(cave, pit)).id).toBe(pit.room)
  inTown.close()
  inCave.close()
})

async function addShard(name: string, further = games): Promise<Server> {
  const others = servers
    .filter(({ cluster }) => cluster?.status()?.views.leaseLeftMs)
    .flatMap(({ cluster }) => cluster?.address ?? [])
  const keys = [Buffer.alloc(32, 7).toString('base64')]
  const shard = await start(
    {
      cluster: {
        cluster: 'games',
        name,
        port: 0,
        keys,
        ...(others.length === 0 ? { found: 'alone' } : { join: others }),
      },
    },
    further,
  )
  await soon(() => shard.cluster?.status()?.views.leaseLeftMs ?? 0).toBeGreaterThan(0)
  return shard
}

const copiesOn = ({ cluster }: Server) =>
  cluster
    ?.status()
    ?.standby.held.map(({ id }) => id)
    .sort()

it('rooms of all games have standbys and move, and a release upgrades only the game that has changed', {
  tags: ['long'],
  timeout: 180_000,
}, async () => {
  const a = await addShard('a')
  const travelFollower = new TravelFollower(otherGame(town), [otherGame(cave)])
  const first = await travelFollower.start(a.url, {})
  const stays = await join(town, a.url)
  sendToCave(a)
  await closed(first)
  const miner = await travelFollower.next(first)
  const b = await addShard('b')
  await soon(() => copiesOn(b)).toEqual(['cave-1', 'main'])
  await a.drain({ timeoutMs: 30_000 })
  servers.shift()
  await soon(() => [stays.url, miner.url]).toEqual([b.url, b.url])

  const c = await addShard('c', [{ game: caveOf('two'), rules: { ...caveRules, upgrade: true } }])
  await soon(() => copiesOn(c)).toEqual(['main'])
  await b.drain({ timeoutMs: 30_000 })
  expect((await closed(miner)).code).toBe('SCHEMA_MISMATCH')
  expect(c.roomsOf(cave).get('cave-1')?.world.miner.count).toBe(1)
  await soon(() => [stays.url, stays.open, stays.outdated]).toEqual([c.url, true, false])
})

it('seats of travellers are reserved on another shard, and stay so when the destination moves', {
  tags: ['long'],
  timeout: 120_000,
}, async () => {
  const a = await addShard('a')
  const friends = [await join(town, a.url), await join(town, a.url)]
  const b = await addShard('b')
  const c = await addShard('c')
  const square = a.rooms.get('main') ?? expect.unreachable()
  // Which shard gets a new room is not known. So the friends go to the first one that runs elsewhere.
  let room = ''
  for (let n = 1; room === ''; n++) {
    await (await join(cave, a.url, { room: `cave-${n}` })).leave()
    if (!a.roomsOf(cave).has(`cave-${n}`)) room = `cave-${n}`
  }
  const owner = b.roomsOf(cave).has(room) ? b : c
  square.call(() => {
    for (const player of square.players.values()) square.travel(player, { game: 'cave', room })
  })
  await Promise.all(friends.map(closed))
  await soon(() => a.lobby?.room(room)?.players).toBe(2)
  await owner.drain({ timeoutMs: 20_000 })
  await expect(join(cave, a.url, { room })).rejects.toMatchObject({ code: 'ROOM_FULL' })
  for (const friend of friends) expect((await friend.joinDestination(cave)).id).toBe(room)
})
