/** A real shard drains while a delayed spectator watches its room. */
import { join, spectate } from '@tickmesh/client'
import { type Rules, serve } from '@tickmesh/server'
import { defineGame, int } from '@tickmesh/shared'
import type { ShapeOf } from '@tickmesh/shared/internal'
import { afterEach, expect, it } from 'vitest'

const game = defineGame({
  id: 'show',
  tickRate: 20,
  input: {},
  entities: {},
  messages: { toClient: { beat: { tick: int(0, 99_999) } } },
})
const rules: Rules<ShapeOf<typeof game>> = { onTick: (room) => room.broadcast('beat', { tick: room.tick }) }
const ends: (() => unknown)[] = []

afterEach(async () => {
  for (const end of ends.splice(0).reverse()) await end()
})

it.each(['redirect', 'proxy'] as const)(
  'the spectator gets the broadcast of each tick once, with ingress "%s"',
  { timeout: 60_000 },
  async (ingress) => {
    const start = async (name: string, more: object) => {
      const keys = [Buffer.alloc(32, 7).toString('base64')]
      const cluster = { cluster: 'show', host: '127.0.0.1', port: 0, rebalance: false, keys, ingress, name, ...more }
      const shard = await serve(game, rules, { host: '127.0.0.1', port: 0, log: () => {}, spectators: {}, cluster })
      ends.push(() => shard.close())
      return shard
    }
    const first = await start('first', { found: 'alone' })
    const second = await start('second', { join: [first.cluster?.address] })
    await expect.poll(() => second.cluster?.status()?.views.view?.members.length, { timeout: 20_000 }).toBe(2)
    await first.cluster?.create({ id: 'main' })
    const [owner, other] = first.rooms.has('main') ? [first, second] : [second, first]
    const player = await join(game, other.url, { retryMs: 10_000 })
    player.onMessage('beat', () => {})
    const watcher = await spectate(game, other.url, { delayMs: 1_500 })
    ends.push(() => Promise.all([player.leave(), watcher.leave()]))
    const seen: number[] = []
    watcher.onMessage('beat', ({ tick }) => seen.push(tick))

    await owner.drain({ timeoutMs: 20_000 })
    const tick = other.rooms.get('main')?.tick ?? Number.NaN
    await expect.poll(() => seen.at(-1), { timeout: 20_000 }).toBeGreaterThan(tick)
    expect(seen).toEqual(seen.map((_, at) => (seen[0] ?? 0) + at))
  },
)
