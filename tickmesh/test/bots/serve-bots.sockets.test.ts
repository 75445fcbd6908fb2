import type { ShapeOf } from '@tickmesh/shared/internal'
import { axis2, type Bots, defineBots, defineGame, defineRules, fixed } from 'tickmesh'
import { join, lobby } from 'tickmesh/client'
import { serve } from 'tickmesh/server'
import { expect, it, vi } from 'vitest'

const game = defineGame({
  id: 'served-bots',
  tickRate: 30,
  snapshotRate: 15,
  maxPlayers: 2,
  input: { move: axis2() },
  entities: {
    dot: {
      fields: { x: fixed(0, 800, 1 / 256) },
      step(dot, { move }, { dt }) {
        dot.x += move.x * 100 * dt
      },
    },
  },
})

const rules = defineRules(game, {
  onJoin: (room, { seat }) => void room.spawn('dot', { owner: seat, x: 100 }),
})

it('bots play on a real server that admits nobody without a token, and make place for people', {
  tags: ['long'],
}, async () => {
  const show = vi.spyOn(console, 'error').mockImplementation(() => {})
  let calls = 0
  const bots = defineBots(game, {
    fill: 2,
    play() {
      if (calls++ < 3) throw new TypeError('play broke')
      return { move: { x: 1, y: 0 } }
    },
  })
  const authenticate = ({ auth }: { auth: string | undefined }) => (auth === 'token' ? 'a person' : undefined)
  const tickets = { audience: 'bots', keys: [{ id: 'first', secret: 'x'.repeat(32) }] }
  const lines: string[] = []
  const log = ({ message }: { message: string }) => void lines.push(message)
  const server = await serve(game, rules, { host: '127.0.0.1', authenticate, tickets, log, bots })
  const ann = await join(game, server.url, { auth: 'token' })
  await new Promise<void>((resolve) => {
    ann.onFrame(({ dot }) => {
      for (const { owner, x } of dot) if (owner === 2 && x > 110) resolve()
    })
  })
  const ticket = await server.reserve({ room: 'main' })
  expect(server.botDoor.count('main')).toEqual({ people: 1, bots: 0, reserved: 1 })
  const ben = await join(game, server.url, { ticket })
  expect(ben.seat).toBe(2)
  expect(server.botDoor.count('main')).toEqual({ people: 2, bots: 0, reserved: 0 })
  expect(show).toHaveBeenCalledTimes(1)
  expect(show.mock.calls[0]?.[1]).toEqual(new TypeError('play broke'))
  show.mockRestore()
  await ben.leave()
  await expect.poll(() => server.botDoor.count('main').bots).toBe(1)
  await server.drain({ timeoutMs: 100 })
  expect(lines.slice(-2)).toEqual([
    'the server stops within 100 ms. New players are refused; one player was told.',
    'the server stops: the time is over, and one player was still here.',
  ])
})

it('the lobby lists a room that is full of bots as open, and finds it for people', async () => {
  const bots = defineBots(game, { fill: 2, play: () => ({}) })
  const server = await serve(game, rules, { host: '127.0.0.1', lobby: true, log: () => {}, bots })
  const ann = await join(game, server.url, { room: 'kitchen' })
  await expect.poll(() => server.botDoor.count('kitchen').bots).toBe(1)
  const hall = await lobby(game, server.url)
  await expect.poll(() => hall.rooms).toMatchObject([{ id: 'kitchen', players: 1, state: 'open' }])
  const ben = await join(game, await hall.quickMatch())
  expect(ben.id).toBe('kitchen')
  await expect.poll(() => hall.rooms).toMatchObject([{ id: 'kitchen', players: 2, state: 'full' }])
  hall.close()
  await Promise.all([ann.leave(), ben.leave()])
  await server.close()
})

it('the server does not start with bots that cannot play', async () => {
  const bots = { fill: 2 } as unknown as Bots<ShapeOf<typeof game>>
  await expect(serve(game, rules, { host: '127.0.0.1', bots })).rejects.toThrow('Pass what `defineBots')
})
