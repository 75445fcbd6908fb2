/** Tests that the lobby follows the seats that the rules give each room: on a single server, and in a cluster. */
import { join, type Lobby, lobby, type Room } from '@tickmesh/client'
import { type Rules, type Server, serve } from '@tickmesh/server'
import { NetError } from '@tickmesh/shared'
import { defineGame, defineRules } from 'tickmesh'
import { afterEach, describe, expect, it, onTestFinished } from 'vitest'
import { type Duel, duel, duelRules } from '../../bench/src/lab/duel.ts'
import { endingsInBackground } from '../../scripts/rigs/in-background.ts'

const PATIENCE = { timeout: 20_000 }
const KEYS = [Buffer.alloc(32, 7).toString('base64')]
const servers: Server<Duel>[] = []
const lobbies: Lobby[] = []
const rooms: Room<Duel>[] = []
const inBackground = endingsInBackground()

afterEach(async () => {
  for (const one of lobbies.splice(0)) one.close()
  await Promise.all(rooms.splice(0).map((room) => room.leave()))
  inBackground(Promise.all(servers.splice(0).map((server) => server.close())))
})

const PLAIN = { host: '127.0.0.1', log: () => {}, development: false, roomIdleMs: 60_000 }

async function startAlone(rules: Partial<Rules<Duel>>): Promise<void> {
  servers.push(await serve(duel, { ...duelRules, ...rules }, { ...PLAIN, lobby: true }))
}

async function startCluster(rules: Partial<Rules<Duel>>, keys: { keys?: string[] } = { keys: KEYS }): Promise<void> {
  for (const name of ['a', 'b']) {
    const seed = servers[0]?.cluster?.address
    const bootstrap = seed === undefined ? { found: 'alone' as const } : { join: [seed] }
    const cluster = { cluster: 'test', name, port: 0, rebalance: false as const, ...keys, ...bootstrap }
    servers.push(await serve(duel, { ...duelRules, ...rules }, { ...PLAIN, cluster }))
  }
  const members = () => servers.map(({ cluster }) => cluster?.status()?.views.view?.members.length)
  await expect.poll(members, PATIENCE).toEqual([2, 2])
}

async function visit(): Promise<Lobby> {
  const visitor = await lobby(duel, servers[lobbies.length % servers.length]?.url ?? '', { name: 'guest' })
  lobbies.push(visitor)
  return visitor
}

/** Lets six players use quick match at the same moment. Returns the room of each, or the code of its error. */
async function matchSix(): Promise<string[]> {
  for (let n = 0; n < 6; n++) await visit()
  const play = async (visitor: Lobby) => {
    const room = await join(duel, await visitor.quickMatch())
    rooms.push(room)
    return room.id
  }
  return Promise.all(lobbies.map((visitor) => play(visitor).catch((error: NetError) => error.code)))
}

const listed = (visitor = lobbies[0]) =>
  visitor?.rooms.map((room) => `${room.players}/${room.maxPlayers} ${room.state}`)
const sizesOf = (ids: string[]) => [...new Set(ids)].map((id) => ids.filter((each) => each === id).length)

const FOR_TWO: Partial<Rules<Duel>> = { onCreate: (room) => room.setSeats(2) }
const LATER_FOR_TWO: Partial<Rules<Duel>> = {
  async onCreate(room) {
    // The room loads something until quick match has promised it to a player.
    await expect.poll(() => listed()?.includes(`1/${duel.maxPlayers} open`), PATIENCE).toBe(true)
    return () => room.setSeats(2)
  },
}

describe.each([
  ['a single server', startAlone, []],
  ['a cluster', startCluster, ['long']],
] as const)('on %s', (_name, start, tier) => {
  const tags = [...tier]

  it('six quick matches at the same moment fill three rooms for two', { tags }, async () => {
    await start(FOR_TWO)
    expect(sizesOf(await matchSix())).toEqual([2, 2, 2])
    await expect.poll(() => listed(), PATIENCE).toEqual(['2/2 full', '2/2 full', '2/2 full'])
  })

  it('they also do if onCreate sets the seats after it has waited', { tags: ['long'] }, async () => {
    await start(LATER_FOR_TWO)
    expect(sizesOf(await matchSix())).toEqual([2, 2, 2])
  })

  it('players that onJoin refuses do not count in the list', { tags }, async () => {
    await start({
      onJoin(room) {
        if (room.players.size > 2) throw new NetError('JOIN_REFUSED', 'two are enough.', 'Go away.')
      },
    })
    expect((await matchSix()).filter((id) => id === 'JOIN_REFUSED')).toHaveLength(4)
    await expect.poll(() => listed(), { timeout: 3_000 }).toEqual([`2/${duel.maxPlayers} open`])
  })

  it('the options of a new room reach its rules, but no list and no player', { tags }, async () => {
    const seen: unknown[] = []
    await start({ onCreate: (room) => void seen.push(room.options) })
    const [maker, other] = [await visit(), await visit()]
    const options = { words: Array.from({ length: 900 }, (_, n) => `word ${n}`), hint: 'secret', mode: 'hidden' }
    const wrong = [{ words: 'ä'.repeat(4_100) }, { words: 'x'.repeat(20_000) }, { at: new Date() }, { n: Number.NaN }]
    for (const options of wrong) await expect(maker.create({ options })).rejects.toThrow(/BAD_ARGUMENT.*create.options/)
    // In a cluster, some of the rooms open on the other shard.
    for (const room of ['a', 'b', 'c', 'd'])
      rooms.push(await join(duel, await maker.create({ room, attributes: { mode: 'draw' }, options })))
    expect(seen).toEqual(rooms.map(() => ({ ...options, mode: 'draw' })))
    const attributes = rooms.map(() => ({ mode: 'draw' }))
    expect(rooms.map((room) => Reflect.get(room, 'created'))).toEqual(attributes)
    await expect.poll(() => other.rooms.map((room) => room.attributes), PATIENCE).toEqual(attributes)
  })

  it('a party gets seats for all members or for none, as the options of the room say', { tags }, async () => {
    await start({ onCreate: (room) => room.setSeats(Number(room.options.size)) })
    const [leader, ...friends] = [await visit(), await visit(), await visit()] as const
    const { code } = await leader.createParty()
    for (const friend of friends) await friend.joinParty(code)
    await expect.poll(() => leader.party?.members.length, PATIENCE).toBe(3)
    await expect(leader.quickMatch({ attributes: { size: 2 } })).rejects.toThrow(
      /ROOM_FULL: 3 players want to stay together, but .* has 2 free seats/,
    )
    await leader.quickMatch({ attributes: { size: 3 } })
    await expect.poll(() => listed(leader)?.sort(), PATIENCE).toEqual(['0/2 open', '3/3 full'])
  })
})

it('a cluster without keys, which reserves no seats, fills rooms for two, too', { tags: ['long'] }, async () => {
  await startCluster(FOR_TWO, {})
  expect(sizesOf(await matchSix())).toEqual([2, 2, 2])
})

it.each([
  ['a single server', 1],
  ['a cluster', 2],
])('on %s, overflow, quick match and the list respect a locked room', { tags: ['long'] }, async (_, count) => {
  const game = defineGame({ id: 'locks', maxPlayers: 8, input: {}, entities: {} })
  const rules = defineRules(game, {
    onJoin: (room) => room.list({ state: room.players.size >= 2 ? 'closed' : 'open' }),
  })
  const start = async (name: string, seed?: string) => {
    const bootstrap = seed === undefined ? { found: 'alone' as const } : { join: [seed] }
    const cluster = { cluster: 'test', name, port: 0, rebalance: false as const, keys: KEYS, ...bootstrap }
    const server = await serve(game, rules, { ...PLAIN, ...(count === 1 ? { lobby: true } : { cluster }) })
    onTestFinished(() => inBackground(server.close()))
    return server
  }
  const first = await start('a')
  const other = count === 1 ? first : await start('b', first.cluster?.address)
  await expect.poll(() => other.cluster?.status()?.views.view?.members.length ?? 1, PATIENCE).toBe(count)
  const idOf = (room: { readonly id: string; leave(): Promise<unknown> }) => {
    onTestFinished(() => void room.leave())
    return room.id
  }
  const ids: string[] = []
  for (const { url } of [first, other, first]) ids.push(idOf(await join(game, url, { overflow: true })))
  expect(ids).toEqual(['main', 'main', 'main-2'])
  const visitor = await lobby(game, other.url, { name: 'guest' })
  lobbies.push(visitor)
  await expect.poll(() => listed()?.sort(), PATIENCE).toEqual(['1/8 open', '2/8 closed'])
  await expect(visitor.find('main')).rejects.toThrow(/ROOM_FULL.*closed/)
  expect(idOf(await join(game, await visitor.quickMatch()))).toBe('main-2')
  // The list may still show that room as open. The first visitor would get its own seat back.
  const newcomer = await lobby(game, other.url, { name: 'newcomer' })
  lobbies.push(newcomer)
  expect(idOf(await join(game, await newcomer.quickMatch()))).not.toMatch(/^main/)
})

it('in a cluster without keys, `find` leads a player back into its locked room', { tags: ['long'] }, async () => {
  const game = defineGame({ id: 'locks', maxPlayers: 8, input: {}, entities: {} })
  const rules = defineRules(game, { onJoin: (room) => room.list({ state: 'closed' }) })
  const cluster = { cluster: 'test', name: 'a', port: 0, found: 'alone' as const }
  const server = await serve(game, rules, { ...PLAIN, cluster, authenticate: ({ auth }) => auth })
  onTestFinished(() => inBackground(server.close()))
  const room = await join(game, server.url, { auth: 'ann' })
  onTestFinished(() => void room.leave())
  const find = async (auth: string) => {
    const visitor = await lobby(game, server.url, { name: auth, auth })
    lobbies.push(visitor)
    return visitor.find('main')
  }
  await expect(find('bob')).rejects.toThrow(/ROOM_FULL.*closed/)
  expect((await find('ann')).room).toBe('main')
})
