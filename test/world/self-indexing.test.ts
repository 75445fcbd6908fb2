/** Wherever a game can ask, a table that has indexed itself gives what a loop gives. */
import { defineGame, defineRules, fixed, linear, stick } from 'tickmesh'
import { testMatch } from 'tickmesh/testing'
import { expect, it } from 'vitest'

it('`within` agrees with a loop after moves, spawns, undone calls and rollbacks', async () => {
  const wrong = new Set()
  const found = new Set()
  function check(where, table) {
    for (let x = 5; x < 100; x += 15) {
      const ids = []
      table.within(x, x, 12, ({ id }) => ids.push(id))
      const near = [...table].filter((dot) => (dot.x - x) ** 2 + (dot.y - x) ** 2 <= 144)
      if (ids.join() !== near.map(({ id }) => id).join()) wrong.add(where)
      if (ids.length > 0) found.add(where)
    }
  }
  const place = fixed(0, 100, 1 / 16)
  const game = defineGame({
    id: 'self-indexing',
    tickRate: 20,
    snapshotRate: 10,
    predict: 'all',
    input: { move: stick() },
    entities: {
      dot: { max: 80, fields: { x: place, y: place, v: fixed(-99, 99, 1) }, motion: linear(['x', 'v']) },
      hero: {
        fields: { x: place, y: place },
        step(hero, _input, ctx) {
          const side = ctx.predicting ? 'client' : 'server'
          check(`${side} step`, ctx.world.dot)
          ctx.world.dot.at(ctx.tick % 50).y = (ctx.tick * 37) % 100
          check(`${side} step, after a write`, ctx.world.dot)
          check(`${side} past`, ctx.seenBy(hero).world.dot)
        },
      },
    },
  })
  const scatter = (room) => {
    for (let n = 0; n < 9; n++)
      Object.assign(room.world.dot.at(n * 5), { x: 100 * room.random(), y: 100 * room.random() })
    room.despawn(room.world.dot.at(51))
    room.spawn('dot', { x: 50, y: 50 })
  }
  const rules = defineRules(game, {
    onCreate(room) {
      for (let n = 0; n < 70; n++) room.spawn('dot', { x: 100 * room.random(), y: 100 * room.random(), v: 70 - 2 * n })
    },
    onJoin: (room, { seat }) => void room.spawn('hero', { owner: seat }),
    timers: {
      fail(room) {
        check('timer', room.world.dot)
        scatter(room)
        check('timer, after writes', room.world.dot)
        throw new Error('undo this')
      },
      look: (room) => check('after an undone call', room.world.dot),
    },
    onTick(room) {
      check('rules', room.world.dot)
      scatter(room)
      check('rules, after writes', room.world.dot)
      if (room.tick === 20) for (const name of ['fail', 'look']) room.schedule(name, 100)
    },
  })
  const match = testMatch(game, rules, { network: { rttMs: 80 } })
  const { room } = await match.join()
  room.onFrame((view) => check('frame', view.dot))
  await expect(match.run(1_500)).rejects.toThrow('undo this')
  expect([...wrong]).toEqual([])
  expect(found.size).toBe(12)
  expect(room.stats.resimulatedTicks).toBeGreaterThan(0)
})
