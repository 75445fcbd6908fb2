import { defineBots, defineGame, defineRules, fixed, int, serverOnly } from 'tickmesh'
import { testMatch } from 'tickmesh/testing'
import { expect, it } from 'vitest'

const place = fixed(0, 4_000, 1)

it('bots see the same in a large table, which they share, as in a small one', async () => {
  const fields = { x: place, y: place, secret: serverOnly(int(0, 9)) }
  const entities = { few: { max: 64, fields }, many: { max: 1_000, fields } }
  const coins = defineGame({ id: 'coins', maxPlayers: 4, input: { noise: int(0, 1) }, entities })
  const rules = defineRules(coins, {
    onTick(room) {
      for (const name of ['few', 'many'] as const) {
        room.spawn(name, { x: room.tick, secret: 5 })
        for (const coin of room.world[name]) {
          coin.y++
          if (coin.y === 20 + (coin.x % 7)) room.despawn(coin)
          else if (room.tick === 80 && coin.x === 70) coin.owner = 2
        }
      }
    },
  })
  const objects = new Set<object>()
  const seen = { few: [] as string[], many: [] as string[] }
  const bots = defineBots(coins, {
    fill: 4,
    play({ view, seat, seconds }) {
      for (const name of ['few', 'many'] as const) {
        const all = [...view[name]]
        expect(all.filter((coin) => view.find(coin.id) !== coin)).toEqual([])
        // A new bot's first ticks show the small table from its join on.
        if (seconds > 0.1) seen[name].push(`${seat}: ${all.map(({ x, y, owner }) => [x, y, owner]).join(' ')}`)
      }
      for (const coin of view.many) if (coin.x === 100) objects.add(coin)
    },
  })
  const match = testMatch(coins, rules, { bots })
  await match.join()
  await match.run(2_000)
  expect(seen.many).toEqual(seen.few)
  expect(seen.many.join()).toMatch(/2: [^:]* 70,11,2/)
  // Seat 2 has owned a coin, and the other two bots share.
  expect(objects.size).toBe(2)
})
