/** A player who walks over a floor of tiles, in a whole match. Lengths are in pixels. */
import type { Rules } from '@tickmesh/server'
import { defineGame, type ShapeOf, stick } from '@tickmesh/shared'
import { physics2d } from 'tickmesh/physics2d'
import { expect, test } from 'vitest'
import { Lab } from '../../bench/src/lab/lab.ts'

test.each(['near', 'all'] as const)(
  "with predict: '%s', a page predicts a walk over tiles to the bit",
  async (predict) => {
    const tile = { kind: 'box', width: 32, height: 32 } as const
    const scenery = [0, 2, 4, 6, 8].map((column) => ({ shape: { ...tile, at: { x: 32 * column, y: 16 } } }))
    const physics = physics2d({ unitsPerMetre: 32, gravity: { x: 0, y: 900 }, scenery })
    const server = new Map<number, number[]>()
    const predicted = new Map<number, number[]>()
    const game = defineGame({
      id: 'tiles',
      predict,
      input: { move: stick() },
      entities: {
        brick: { fields: physics.fields, body: physics.body({ kind: 'fixed', shape: tile }) },
        hero: {
          fields: physics.fields,
          body: physics.body({ shape: { kind: 'box', width: 20, height: 30 }, turns: false, friction: 0 }),
          step(hero, { move }, ctx) {
            const states = ctx.predicting ? predicted : server
            if (hero.vx !== 0 && !states.has(ctx.tick)) states.set(ctx.tick, [hero.x, hero.y, hero.vx, hero.vy])
            hero.vx = 200 * move.x
          },
        },
      },
    })
    const rules: Rules<ShapeOf<typeof game>> = {
      onCreate(room) {
        for (const column of [1, 3, 5, 7]) room.spawn('brick', { x: 32 * column, y: 16 })
      },
      onJoin: (room, { seat }) => void room.spawn('hero', { owner: seat, y: -15 }),
    }
    const lab = new Lab({ game, rules, seed: 1 })
    let x = 0
    const page = await lab.join({ path: { rttMs: 100, ordered: false }, sample: () => ({ move: { x, y: 0 } }) })
    await lab.run(1_000)
    const { rollbacks } = page.stats
    x = 1
    await lab.run(1_100)

    expect(server.size).toBeGreaterThan(50)
    for (const [tick, state] of server) {
      expect(state[2]).toBeCloseTo(200, 0)
      expect(predicted.get(tick)).toEqual(state)
    }
    expect(page.stats.rollbacks).toBe(rollbacks)
  },
)
