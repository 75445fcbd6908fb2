/** Every way into a room passes `authenticate` with that room, on a single server and in a cluster. */
import { createHmac, randomUUID } from 'node:crypto'
import { defineCharacter, defineGame, defineRules, watchable } from 'tickmesh'
import { join, type Lobby, lobby, spectate } from 'tickmesh/client'
import { type AuthRequest, makeTickets, type Server, serve } from 'tickmesh/server'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'

const game = defineGame({ id: 'club', tickRate: 20, maxPlayers: 2, input: {}, entities: {}, watch: watchable() })
const rules = defineRules(game, {})
const key = Buffer.alloc(32, 7).toString('base64')
const REFUSED = { code: 'UNAUTHENTICATED' }
const link = 'websocket'

/** What the hook answers to further tokens. */
const tokens = new Map<unknown, () => unknown>()

/** Ann may enter every room. Bob may enter only the lobby, `main`, and the rooms whose ids begin with `open`. */
function authenticate({ auth, room, ticketIdentity }: AuthRequest) {
  if (tokens.has(auth)) return tokens.get(auth)?.()
  const id = auth === 'used up' ? ticketIdentity : auth
  return (id === 'ann' || (id === 'bob' && /^(|main|open.*)$/.test(room))) && id
}

describe.each([
  ['a single server', 1],
  ['a cluster', 2],
])('on %s', (_, count) => {
  const servers: Server<NonNullable<typeof game.shape>>[] = []
  const lobbies: Lobby[] = []
  const url = (at = count - 1) => servers[at]?.url ?? ''
  const roomOf = (id: string) => servers.flatMap(({ rooms }) => rooms.get(id) ?? [])[0] ?? expect.unreachable()

  async function visit(auth: string, at?: number): Promise<Lobby> {
    const visitor = await lobby(game, url(at), { auth })
    lobbies.push(visitor)
    return visitor
  }

  beforeAll(async () => {
    for (let at = 0; at < count; at++) {
      const seed = servers[0]?.cluster?.address
      const bootstrap = seed === undefined ? { found: 'alone' as const } : { join: [seed] }
      const cluster = { cluster: 'test', name: `shard-${at}`, port: 0, keys: [key], ...bootstrap }
      const options = { host: '127.0.0.1', port: 0, log() {}, development: false, limits: { maxBusyShare: 1 } }
      const guarded = { lobby: true, spectators: {}, authenticate, ...(count > 1 && { cluster }) }
      servers.push(await serve(game, rules, { ...options, ...guarded }))
    }
    const members = () => servers.map(({ cluster }) => cluster?.status()?.views.view?.members.length ?? 1)
    await vi.waitFor(() => expect(members()).toEqual(servers.map(() => count)), 20_000)
  }, 30_000)

  afterAll(async () => {
    for (const one of lobbies) one.close()
    await Promise.all(servers.map((server) => server.close()))
  })

  it.each([
    ['create', (visitor: Lobby) => visitor.create({})],
    ['find', async (visitor: Lobby) => visitor.find((await (await visit('ann', 0)).create({})).room)],
  ])('a place from %s admits only a player whom the hook accepts for its room', async (_, placeOf) => {
    const place = await placeOf(await visit('bob'))
    await expect(join(game, place, { link })).rejects.toMatchObject(REFUSED)
    // The refusal has not used up the ticket.
    const room = await join(game, place.url, { link, ticket: place.ticket ?? '', auth: 'ann' })
    expect(roomOf(place.room).players.get(room.seat)?.identity).toBe('ann')
    await room.leave()
  })

  it('a refused player frees its reserved seat', async () => {
    const ann = await visit('ann', 0)
    const place = await (await visit('bob')).find((await ann.create({})).room)
    await expect(ann.find(place.room)).rejects.toMatchObject({ code: 'ROOM_FULL' })
    await expect(join(game, place, { link })).rejects.toMatchObject(REFUSED)
    await ann.find(place.room)
  })

  it('quick match passes over a room that refuses the player, and reserves no seat in it', async () => {
    const [ann, bob] = [await visit('ann', 0), await visit('bob')]
    const attributes = { mode: 'duel' }
    await ann.create({ room: 'duel-of-ann', attributes })
    await expect.poll(() => ann.rooms.some(({ id }) => id === 'duel-of-ann'), { timeout: 5_000 }).toBe(true)
    await expect(bob.quickMatch({ attributes })).rejects.toMatchObject(REFUSED)
    await ann.create({ room: 'open-duel', attributes })
    const lists = () => [ann, bob].every(({ rooms }) => rooms.some(({ id }) => id === 'open-duel'))
    await expect.poll(lists, { timeout: 5_000 }).toBe(true)
    const room = await join(game, await bob.quickMatch({ attributes }), { link })
    expect(room.id).toBe('open-duel')
    await room.leave()
    await ann.find('duel-of-ann')
  })

  it.each([
    ['has expired', 'cy', () => false],
    ['takes long to check', 'dee', () => new Promise(() => {})],
  ])('quick match leaves a token that %s to the join', async (_, auth, later) => {
    tokens.set(auth, () => auth)
    const visitor = await visit(auth)
    tokens.set(auth, later)
    const place = await visitor.quickMatch({ attributes: { mode: auth } })
    await (await join(game, place, { link, auth: 'ann' })).leave()
  })

  it.each([0, count - 1])('a party gets no room that refuses a member on server %i', async (at) => {
    const [ann, bob] = [await visit('ann', 0), await visit('bob', at)]
    await bob.joinParty((await ann.createParty()).code)
    await expect.poll(() => ann.party?.members.length, { timeout: 5_000 }).toBe(2)
    await expect(ann.quickMatch({ attributes: { mode: 'party' } })).rejects.toMatchObject(REFUSED)
  })

  it('a hook for single-use tokens gets the identity of the lobby, and still judges the room', async () => {
    const bob = await visit('bob')
    const enter = async (room: string) => join(game, await bob.create({ room }), { link, auth: 'used up' })
    await expect(enter('vault')).rejects.toMatchObject(REFUSED)
    await (await enter('open-bar')).leave()
  })

  it('overflow and spectators are checked for the room that they reach', async () => {
    const enter = (auth: string) => join(game, url(), { link, auth, overflow: true })
    for (const name of ['cy', 'di']) tokens.set(name, () => name)
    const rooms = [await enter('cy'), await enter('di'), await enter('ann')]
    await expect(enter('bob')).rejects.toMatchObject(REFUSED)
    await expect(spectate(game, url(), { room: 'main-2', auth: 'bob' })).rejects.toMatchObject(REFUSED)
    await (await spectate(game, url(), { room: 'main-2', auth: 'ann' })).leave()
    await Promise.all(rooms.map((room) => room.leave()))
  })

  it('a traveller with a ticket is checked for its destination, and gets back if it is refused', async () => {
    const room = await join(game, await (await visit('bob')).create({ room: 'open-hall' }), { link })
    const hall = roomOf('open-hall')
    const closed = new Promise((resolve) => room.onClose(resolve))
    hall.call(() => hall.travel(hall.players.get(room.seat) ?? expect.unreachable(), { room: 'cellar' }))
    await closed
    await expect(room.joinDestination(game)).rejects.toMatchObject(REFUSED)
    const back = await room.joinAgain()
    expect(roomOf('open-hall').players.get(back.seat)).toMatchObject({ identity: 'bob', options: { turnedBack: true } })
    await back.leave()
  })
})

it('a refused traveller keeps its character, and a ticket that the game has issued needs no token', async () => {
  const purse = defineCharacter({ initial: { gold: 0 } })
  const options = { host: '127.0.0.1', port: 0, log() {}, database: 'memory', lobby: true, authenticate }
  const server = await serve(game, defineRules(game, { character: purse }), { ...options, limits: { maxBusyShare: 1 } })
  try {
    const room = await join(game, server.url, {
      link,
      ticket: await server.reserve({ room: 'final', identity: 'bob' }),
    })
    const final = () => server.rooms.get('final') ?? expect.unreachable()
    const bob = (seat: number) => final().players.get(seat) ?? expect.unreachable()
    const closed = new Promise((resolve) => room.onClose(resolve))
    final().call(() => purse.change([bob(room.seat)], (data) => void data.gold++))
    final().call(() => final().travel(bob(room.seat), { room: 'cellar' }))
    await closed
    await expect(room.joinDestination(game)).rejects.toMatchObject(REFUSED)
    const back = await room.joinAgain()
    expect(purse.of(bob(back.seat)).gold).toBe(1)
    await back.leave()
  } finally {
    await server.close()
  }
})

it("a backend's ticket replaces the hook, unless it has the claim `authenticate`", async () => {
  const tickets = { audience: 'club', keys: [{ id: 'k', secret: key }] }
  const options = { host: '127.0.0.1', port: 0, log() {}, tickets, authenticate, limits: { maxBusyShare: 1 } }
  const server = await serve(game, rules, options)
  const signed = (more = {}) => {
    const claims = { room: 'vault', jti: randomUUID(), sub: 'bob', aud: 'club', exp: Date.now() / 1000 + 30, ...more }
    const parts = [{ alg: 'HS256', kid: 'k' }, claims]
    const text = parts.map((part) => Buffer.from(JSON.stringify(part)).toString('base64url')).join('.')
    return `${text}.${createHmac('sha256', key).update(text).digest('base64url')}`
  }
  const enter = async (ticket: string, auth = 'bob') => (await join(game, server.url, { link, ticket, auth })).leave()
  try {
    await expect(enter(signed({ authenticate: true }))).rejects.toMatchObject(REFUSED)
    await enter(signed({ authenticate: true }), 'ann')
    await enter(signed())
    await enter(await makeTickets({ ...tickets, nowMs: Date.now }).issue({ room: 'vault' }))
  } finally {
    await server.close()
  }
})
