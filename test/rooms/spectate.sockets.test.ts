/** Tests a player and spectators over real sockets on this machine. */
import { join, lobby, spectate } from '@tickmesh/client'
import { type Server, serve } from '@tickmesh/server'
import { afterEach, expect, it } from 'vitest'
import { type Duel, duel, duelRules } from '../../bench/src/lab/duel.ts'

let server: Server<Duel> | undefined
afterEach(() => server?.close())

async function served(options: Parameters<typeof serve<Duel>>[2]): Promise<string> {
  server = await serve(duel, duelRules, { host: '127.0.0.1', log: () => {}, ...options })
  return server.url
}

it('a spectator sees the match to its end, half a second after the players', { tags: ['long'] }, async () => {
  const url = await served({ spectators: { maxDelayMs: 1_000 } })
  const player = await join(duel, url)
  const spectator = await spectate(duel, url, { delayMs: 500 })
  expect(spectator.seat).toBe(0)
  const tick = server?.rooms.get('main')?.tick ?? 0
  expect(tick - spectator.stats.serverTick).toBeGreaterThanOrEqual(30)
  await expect.poll(() => [...spectator.players.keys()], { timeout: 10_000 }).toEqual([1])
  expect(server?.stats).toMatchObject({ connections: 2, players: 1, spectators: 1 })
  const ended = new Promise((resolve) => spectator.onClose(({ code }) => resolve(code)))
  const room = server?.rooms.get('main')
  room?.call(() => room.close())
  await expect.poll(() => player.open, { timeout: 10_000 }).toBe(false)
  expect(await ended).toBe('ROOM_CLOSED')
})

it('a server that does not allow spectators refuses them', async () => {
  const url = await served({})
  await join(duel, url)
  await expect(spectate(duel, url)).rejects.toMatchObject({ code: 'JOIN_REFUSED' })
})

it("a spectator watches at a lobby's place, also where tickets are required, and takes no seat", async () => {
  const tickets = { required: true, audience: 'duel', keys: [{ id: 'a', secret: 's'.repeat(32) }] }
  const url = await served({ lobby: true, spectators: {}, tickets })
  const [players, audience] = [await lobby(duel, url), await lobby(duel, url)]
  const place = await players.create()
  await join(duel, place)
  await expect(spectate(duel, url, { room: place.room })).rejects.toMatchObject({ code: 'UNAUTHENTICATED' })
  const spectator = await spectate(duel, await audience.find(place.room))
  expect([spectator.id, spectator.seat]).toEqual([place.room, 0])
  expect(server?.stats).toMatchObject({ players: 1, spectators: 1 })
  expect(await join(duel, await audience.find(place.room))).toMatchObject({ seat: 2 })
})
