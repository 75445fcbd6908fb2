import { defineGame, entityRef } from 'tickmesh'
import { physics2d } from 'tickmesh/physics2d'
import { expect, it } from 'vitest'
import { CoastingPlan, coastingPlans } from '../../src/physics/coasting-plan.ts'
import { benchTop } from './bench-top.ts'

/** Resimulates ten ticks of falling balls. All are drawn 20 ticks in the past, except for `near`. */
function rollBack(drawnTick: number) {
  const physics = physics2d({ gravity: { x: 0, y: -10 } })
  const body = physics.body({ shape: { kind: 'circle', radius: 0.5 }, joints: [{ kind: 'rope', to: 'to', length: 9 }] })
  const ball = { fields: { ...physics.fields, to: entityRef() }, body }
  const game = defineGame({ id: 'coaster', tickRate: 60, snapshotRate: 20, input: {}, entities: { ball } })
  const { world, add, run } = benchTop(game, 'client')
  const at = (x: number, more = {}) => add('ball', { x, ...more })
  const anchor = at(30)
  const balls = {
    anchor,
    near: at(0),
    touching: at(1),
    far: at(10, { vx: 3 }),
    fast: at(20, { vx: 20 }),
    joined: at(35, { to: anchor().id }),
  }
  for (let n = 1; n <= 6; n++) at(-5 * n)
  world.settle()
  world.tick = 100
  const bodies = Object.entries(balls).map(([name, find]) => {
    const lagTicks = name === 'near' ? 0 : 20
    return { id: find().id ?? 0, lagTicks, wantedLagTicks: lagTicks }
  })
  const plan = new CoastingPlan(world.game, { tables: [{ bodies, count: bodies.length }] })
  coastingPlans.set(world, plan)
  plan.drawnTick = drawnTick
  plan.beginRollback(100, 110)
  run(10)
  return { plan, balls, coasted: Object.entries(balls).flatMap(([name, find]) => (find().vy === 0 ? name : [])) }
}

it('a distant body coasts until the screen reaches it, unless it is fast, joined, or touches a near one', () => {
  const { plan, balls, coasted } = rollBack(110)
  expect(coasted).toEqual(['far'])
  expect(balls.far().x).toBeCloseTo(10.5)
  expect([plan.isInexact(100), plan.isInexact(101)]).toEqual([false, true])
  expect([plan.runsOutAt(121), plan.runsOutAt(122)]).toEqual([false, true])
})

it('no body coasts on a client that has stopped drawing', () => {
  expect(rollBack(50).coasted).toEqual([])
})
