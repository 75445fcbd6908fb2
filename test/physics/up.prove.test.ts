/** Bodies obey the game's `up`. */
import { defineGame, fixed } from 'tickmesh'
import { physics2d } from 'tickmesh/physics2d'
import { physics3d } from 'tickmesh/physics3d'
import { testMatch } from 'tickmesh/testing'
import { expect, it } from 'vitest'

it.each(['y', 'z'] as const)(
  'with %s up, a capsule falls, stands on a turned beam, and turns only about it',
  async (up) => {
    const ground = up === 'y' ? 'z' : 'y'
    // The beam lies along x, and its angle turns it to the other axis of the ground.
    const beam = { kind: 'box', width: 20, height: 1, depth: 1, angle: Math.PI / 2 } as const
    const physics = physics3d({ scenery: [{ shape: beam }] })
    const body = physics.body({ shape: { kind: 'capsule', radius: 0.25, height: 2 }, turns: up })
    const game = defineGame({ id: 'beam', up, input: {}, entities: { hero: { fields: physics.fields, body } } })
    const match = testMatch(game, { onCreate: (room) => void room.spawn('hero', { [up]: 2, [ground]: 5 }) })
    await match.join()
    await match.run(700)
    const hero = match.room.world.hero.at(0)
    expect(hero[up]).toBeCloseTo(1.5, 1)
    expect(hero[ground]).toBeCloseTo(5, 1)
    match.room.call(() => physics.torque(hero, 1, 1, 1))
    await match.run(50)
    const turned = { x: hero.qx, y: hero.qy, z: hero.qz }
    expect([turned.x, turned[ground]]).toEqual([0, 0])
    expect(turned[up]).toBeGreaterThan(0)
  },
)

it("an event with a place on the ground plays when the screen shows the nearest body, with predict: 'near'", async () => {
  const physics = physics3d({ gravity: { x: 0, y: 0, z: 0 } })
  const place = fixed(-500, 500, 1)
  const body = physics.body({ shape: { kind: 'sphere', radius: 1 } })
  const game = defineGame({
    id: 'pings',
    up: 'y',
    input: {},
    events: { ping: { x: place, z: place } },
    entities: { ball: { fields: physics.fields, body } },
    step(_world, ctx) {
      if (ctx.tick === 120) for (const z of [400, 0]) ctx.emit('ping', { z })
    },
  })
  const match = testMatch(
    game,
    {
      onCreate: (room) => void room.spawn('ball', { z: 400 }),
      onJoin: (room, { seat }) => void room.spawn('ball', { owner: seat }),
    },
    { network: { rttMs: 200 } },
  )
  const ann = await match.join()
  await match.until(() => ann.events('ping').length > 0)
  expect(ann.events('ping').map(({ z }) => z)).toEqual([0])
})

it("2D bodies are refused with up: 'y'", () => {
  const { fields, body } = physics2d()
  const ball = { fields: { ...fields, z: fixed(0, 9, 1) }, body: body({ shape: { kind: 'circle', radius: 1 } }) }
  expect(() => defineGame({ id: 'flat', up: 'y', input: {}, entities: { ball } })).toThrow('ball.body is 2D')
})
