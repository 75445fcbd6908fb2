/** A player's fast kinematic flipper, in a whole match. Lengths are in pixels. */
import type { Rules } from '@tickmesh/server'
import { defineGame, type ShapeOf, stick } from '@tickmesh/shared'
import { physics2d } from 'tickmesh/physics2d'
import { expect, test } from 'vitest'
import { Lab } from '../../bench/src/lab/lab.ts'

test.each(['near', 'all'] as const)(
  "with predict: '%s', a page predicts its flipper's hit to the bit",
  async (predict) => {
    const physics = physics2d({ unitsPerMetre: 50 })
    const server = new Map<number, number[]>()
    const predicted = new Map<number, number[]>()
    const game = defineGame({
      id: 'pinball',
      predict,
      input: { move: stick() },
      entities: {
        flipper: {
          fields: physics.fields,
          body: physics.body({ kind: 'kinematic', shape: { kind: 'box', width: 50, height: 2, at: { x: 25, y: 0 } } }),
          step(flipper, { move }, ctx) {
            flipper.spin = Math.max(-40, Math.min(40, (move.y - flipper.angle) / ctx.dt))
          },
        },
        ball: {
          fields: physics.fields,
          body: physics.body({ shape: { kind: 'circle', radius: 2 }, bounce: 0.5, drag: 3 }),
          step(ball, _input, ctx) {
            const states = ctx.predicting ? predicted : server
            if (ball.vy !== 0 && !states.has(ctx.tick))
              states.set(ctx.tick, [ball.x, ball.y, ball.vx, ball.vy, ball.spin])
          },
        },
      },
    })
    const rules: Rules<ShapeOf<typeof game>> = {
      onCreate: (room) => void room.spawn('ball', { x: 40, y: 14 }),
      onJoin: (room, { seat }) => void room.spawn('flipper', { owner: seat }),
    }
    const lab = new Lab({ game, rules, seed: 1 })
    let y = 0
    const page = await lab.join({ path: { rttMs: 100, ordered: false }, sample: () => ({ move: { x: 0, y } }) })
    await lab.run(1_000)
    const { rollbacks } = page.stats
    y = 1
    await lab.run(500)

    const [[tick, state] = [0, []]] = server
    expect(state[3]).toBeGreaterThan(1_500)
    for (let later = tick; later < tick + 10; later++) expect(predicted.get(later)).toEqual(server.get(later) ?? [])
    expect(page.stats.rollbacks).toBe(rollbacks)
  },
)
