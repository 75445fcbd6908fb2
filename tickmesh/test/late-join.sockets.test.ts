import { defineGame, defineRules, fixed, stick } from 'tickmesh'
import { join } from 'tickmesh/client'
import { serve } from 'tickmesh/server'
import { expect, it } from 'vitest'

const game = defineGame({
  id: 'late',
  maxPlayers: 2,
  input: { move: stick() },
  entities: { dot: { fields: { x: fixed(0, 800, 1 / 256) } } },
})

it('players who gave up while onJoin hung keep nobody out, and get nothing on the seats of others', async () => {
  let answer = (): void => {}
  const database = new Promise<void>((resolve) => {
    answer = resolve
  })
  let waiting = 0
  const rules = defineRules(game, {
    async onJoin(room, { seat, options }) {
      if (options !== undefined) {
        waiting++
        await database
      }
      return () => room.spawn('dot', { owner: seat, x: 100 })
    },
  })
  const server = await serve(game, rules, { host: '127.0.0.1', log() {} })
  const ann = await join(game, server.url)
  for (let reload = 1; reload <= 3; reload++) {
    const tab = new AbortController()
    const joining = join(game, server.url, { options: {}, signal: tab.signal })
    joining.catch(() => {})
    await expect.poll(() => waiting).toBe(reload)
    tab.abort()
    await expect(joining).rejects.toThrow()
    await expect.poll(() => server.stats.players).toBe(1)
  }
  const bob = await join(game, server.url)
  expect([ann.seat, bob.seat]).toEqual([1, 2])
  answer()
  const room = server.rooms.get('main')
  const tick = room?.tick ?? 0
  await expect.poll(() => room?.tick).toBeGreaterThan(tick + 1)
  expect([...(room?.world.dot ?? [])].map(({ owner }) => owner)).toEqual([1, 2])
  await Promise.all([ann.leave(), bob.leave()])
  await server.close()
})
