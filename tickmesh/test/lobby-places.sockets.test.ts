import { axis2, defineGame, defineRules, fixed } from 'tickmesh'
import { join, lobby } from 'tickmesh/client'
import { serve } from 'tickmesh/server'
import { expect, it } from 'vitest'

const game = defineGame({
  id: 'places',
  tickRate: 30,
  snapshotRate: 15,
  maxPlayers: 2,
  input: { move: axis2() },
  entities: { dot: { fields: { x: fixed(0, 800, 1 / 256) } } },
})
const rules = defineRules(game, { onJoin: (room, { seat }) => void room.spawn('dot', { owner: seat, x: 100 }) })

it('a place from the lobby can be joined again, also after its room has ended, and stays private', async () => {
  const server = await serve(game, rules, { host: '127.0.0.1', lobby: true, log: () => {}, roomIdleMs: 0 })
  const hall = await lobby(game, server.url)
  const place = await hall.create({ code: true })
  await join(game, place)
  const first = await join(game, place)
  const both = await join(game, { ...place })
  expect([first.seat, both.seat, first.id === both.id]).toEqual([1, 2, true])
  // A copy of the place does not know the lobby's guest, so each join is another one.
  await expect(join(game, { ...place })).rejects.toMatchObject({ code: 'ROOM_FULL' })
  // `keepPlaying` passes the same options for a URL and for a place.
  const anyRoom = { overflow: true, timeoutMs: 5_000 }
  await expect(join(game, { ...place }, anyRoom)).rejects.toMatchObject({ code: 'ROOM_FULL' })
  await Promise.all([first.leave(), both.leave()])
  await expect.poll(() => server.rooms.size).toBe(0)
  const again = await join(game, place)
  const listed = await join(game, server.url, { room: 'kitten' })
  await expect.poll(() => hall.rooms.map(({ id }) => id)).toEqual(['kitten'])
  expect(hall.counts.rooms).toBe(2)
  await Promise.all([again.leave(), listed.leave()])
  hall.close()
  await server.close()
})
