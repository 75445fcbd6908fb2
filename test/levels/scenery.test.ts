/** Scenery that is a function of the room's level. */
import { defineGame, defineRules, fixed, level } from 'tickmesh'
import { physics2d } from 'tickmesh/physics2d'
import { testMatch } from 'tickmesh/testing'
import { Lab } from 'tickmesh/testing/advanced'
import { expect, it } from 'vitest'

interface Pit {
  readonly floor: number
  readonly thickness: number
  readonly group: string
}

const physics = physics2d({
  gravity: { x: 0, y: -20 },
  scenery: ({ floor, thickness, group }: Pit) => [
    { name: group, shape: { kind: 'box', width: 99, height: thickness, at: { x: 0, y: floor - thickness / 2 } } },
    { name: 'bottom', shape: { kind: 'box', width: 99, height: 2, at: { x: 0, y: -7 } } },
  ],
})

const game = defineGame({
  id: 'pits',
  level: level<Pit>(),
  input: {},
  entities: {
    ball: {
      fields: { ...physics.fields, above: fixed(0, 64, 1 / 4), touches: fixed(0, 9, 1) },
      body: physics.body({ shape: { kind: 'circle', radius: 1 }, ignores: ['water'] }),
      step(ball) {
        ball.above = physics.raycast(ball, 0, -1, { types: ['bottom'] })?.distance ?? 0
        ball.touches = 0
        physics.contacts(ball, () => ball.touches++)
      },
    },
  },
})

const rulesWith = (pitFor: (room: string) => Pit) =>
  defineRules(game, {
    onCreate: (room) => room.setLevel(pitFor(room.id)),
    onJoin: (room, player) => room.spawn('ball', { owner: player.seat, y: 2 }),
  })

it('bodies, rays and contacts of each room meet only the scenery of its level, on the server and in predictions', {
  tags: ['long'],
}, async () => {
  const pits: Record<string, Pit> = {
    high: { floor: 0, thickness: 1, group: 'rock' },
    low: { floor: -2, thickness: 1, group: 'rock' },
    wet: { floor: 0, thickness: 1, group: 'water' },
  }
  const lab = new Lab({ game, rules: rulesWith((id) => pits[id] as Pit), seed: 1, development: false })
  const rooms = []
  for (const room of Object.keys(pits)) rooms.push(await lab.join({ path: { rttMs: 40 }, room, displayHz: 0 }))
  await lab.run(1_800)
  const balls = rooms.map(({ debug }) => debug.server.ball.at(0))
  expect(balls.map(({ y, above, touches }) => [Math.round(y), above, touches])).toEqual([
    [1, 7, 1],
    [-1, 5, 1],
    [-5, 1, 1],
  ])
  expect(rooms.map(({ stats }) => stats.corrections)).toEqual([0, 0, 0])
})

it("a ray from `self` meets the level's scenery, or is refused if it does not name the seen world", async () => {
  const results: unknown[] = []
  const shooting = defineGame({
    id: 'shots',
    level: level<Pit>(),
    input: {},
    entities: {
      ball: {
        fields: physics.fields,
        body: physics.body({ shape: { kind: 'circle', radius: 1 } }),
        step(ball, _input, ctx) {
          if (ctx.predicting || results.length > 0) return
          const seen = ctx.seenBy(ball)
          results.push(physics.raycast(seen.self, 0, -1, { in: seen })?.distance)
          try {
            physics.raycast(seen.self, 0, -1)
          } catch (error) {
            results.push(String(error))
          }
        },
      },
    },
  })
  await testMatch(shooting, {
    onCreate: (room) => room.setLevel({ floor: 0, thickness: 1, group: 'rock' }),
    onJoin: (room, { seat }) => void room.spawn('ball', { owner: seat, y: 2 }),
  }).join()
  expect(results).toEqual([expect.closeTo(2, 1), expect.stringContaining('in: ctx.seenBy(entity)')])
})

it('setLevel names a mistake in the scenery', async () => {
  const rules = rulesWith(() => ({ floor: 0, thickness: -1, group: 'rock' }))
  await expect(testMatch(game, rules).join()).rejects.toThrow(/scenery\(level\)\[0\]\.shape\.height/)
})

it('defineGame refuses such scenery in a game without a level', () => {
  const ball = { fields: physics.fields, body: physics.body({ shape: { kind: 'circle', radius: 1 } }) }
  expect(() => defineGame({ id: 'flat', input: {}, entities: { ball } })).toThrow(/flat has no level/)
})
