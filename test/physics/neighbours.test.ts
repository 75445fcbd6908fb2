/** Tests `within` in a whole match: in steps, contacts, rules and pages, with bodies, corrections and rewinding. */
import type { Rules } from '@tickmesh/server'
import { circle, defineGame, fixed, linear, placeIndex, type ShapeOf, stick } from '@tickmesh/shared'
import { physics2d } from 'tickmesh/physics2d'
import { expect, test } from 'vitest'
import { Lab } from '../../bench/src/lab/lab.ts'

interface Spot {
  readonly id: number
  readonly x: number
  readonly y: number
}
interface Spots extends Iterable<Spot> {
  within(x: number, y: number, radius: number, visit: (spot: Spot) => void): void
}

test('the place index agrees with a loop wherever a game can ask', { tags: ['long'] }, async () => {
  const found = new Map<string, number>()
  const wrong = new Set<string>()
  const compare = (where: string, table: Spots, { x, y }: { x: number; y: number }, radius = 1.5) => {
    const ids: number[] = []
    table.within(x, y, radius, ({ id }) => ids.push(id))
    const near = [...table].filter((to) => (to.x - x) * (to.x - x) + (to.y - y) * (to.y - y) <= radius * radius)
    if (ids.join() !== near.map(({ id }) => id).join()) wrong.add(where)
    found.set(where, (found.get(where) ?? 0) + ids.length)
  }
  const physics = physics2d()
  const place = fixed(-99, 99, 1 / 256)
  const game = defineGame({
    id: 'crowd',
    input: { move: stick() },
    step({ ball: balls }) {
      // A ball that the physics has just moved to another cell must find itself there.
      for (const ball of balls) compare('bodies', balls, ball, 0)
    },
    entities: {
      ball: {
        fields: physics.fields,
        body: physics.body({ shape: { kind: 'circle', radius: 0.3 }, bounce: 0.9 }),
        index: placeIndex(),
        step(ball, { move }, ctx) {
          ball.vx += (40 * move.x - 4 * ball.x) * ctx.dt
          ball.vy += (40 * move.y - 4 * ball.y) * ctx.dt
          compare(ctx.predicting ? 'predicted step' : 'step', ctx.world.ball, ball)
          if (ball.owner === 0) return
          compare('past', ctx.seenBy(ball).world.ball, ball)
          compare('past', ctx.seenBy(ball).world.spark, ball)
          if (ctx.tick % 2 === 0) ctx.spawn('spark', { x: ball.x, y: ball.y, vx: 4 })
          compare('spawned', ctx.world.spark, ball)
        },
        onContact: (ball, _contact, ctx) => compare('contact', ctx.world.ball, ball),
      },
      spark: {
        fields: { x: place, y: place, vx: place },
        motion: linear(['x', 'vx']),
        hitbox: circle(0.1),
        index: placeIndex(),
        step(spark, _input, ctx) {
          ctx.move(spark)
          compare('motion', ctx.world.spark, spark)
          if (spark.x > 5) ctx.despawn(spark)
        },
      },
    },
  })
  const rules: Rules<ShapeOf<typeof game>> = {
    onCreate(room) {
      for (let n = 0; n < 25; n++) room.spawn('ball', { x: (n % 5) - 2, y: Math.floor(n / 5) - 2 })
    },
    onJoin: (room, { seat }) => void room.spawn('ball', { owner: seat, x: 3 + seat }),
    onTick: (room) => compare('rules', room.world.ball, { x: 0, y: 0 }),
  }
  const lab = new Lab({ game, rules, seed: 1 })
  let turns = 0
  const sample = () => ({ move: { x: turns++ % 50 < 25 ? 1 : -1, y: 0 } })
  const path = { rttMs: 100, ordered: false }
  const [page] = [await lab.join({ path, sample }), await lab.join({ path, sample })]
  page.onFrame((view) => {
    for (const ball of view.ball) compare('page', view.ball, ball)
  })
  await lab.run(1_500)

  expect([...wrong]).toEqual([])
  const places = ['bodies', 'contact', 'motion', 'page', 'past', 'predicted step', 'rules', 'spawned', 'step']
  expect(places.filter((where) => (found.get(where) ?? 0) < 20)).toEqual([])
  expect(page.stats.rollbacks).toBeGreaterThan(0)
})
