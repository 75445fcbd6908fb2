import { defineGame, entityRef } from 'tickmesh'
import { physics3d } from 'tickmesh/physics3d'
import { expect, it } from 'vitest'
import { benchTop } from './bench-top.ts'

const box = (width: number, height: number, depth: number) => ({ kind: 'box', width, height, depth })
const at = (x: number, y: number, z: number) => ({ x, y, z })
const ground = { name: 'ground', shape: { ...box(100, 1, 100), at: at(0, -0.5, 0) } }
const weightless = { gravity: at(0, 0, 0) }
const QUARTER_ABOUT_Y = { qy: Math.SQRT1_2, qw: Math.SQRT1_2 }

function top(options, bodies) {
  const physics = physics3d(options)
  const fields = { ...physics.fields, to: entityRef() }
  const entities = Object.fromEntries(
    Object.entries(bodies).map(([name, body]) => [name, { fields, body: physics.body(body) }]),
  )
  return { physics, ...benchTop(defineGame({ id: 'bodies', input: {}, entities })) }
}

it.each([
  [{ kind: 'sphere', radius: 0.3 }, 0.3],
  [box(1, 2, 3), 1],
  [{ kind: 'capsule', radius: 0.3, height: 1.8 }, 0.9],
  [{ kind: 'cylinder', radius: 1, height: 0.5 }, 0.25],
  [{ kind: 'hull', points: [at(-1, -0.4, -1), at(1, -0.4, -1), at(0, -0.4, 1), at(0, 1, 0)] }, 0.4],
  [{ ...box(1, 1, 1), at: at(0, -2, 0) }, 2.5],
])('%j lands on the ground, and rests at its height', (shape, y) => {
  const { physics, add, run } = top({ scenery: [ground] }, { thing: { shape, turns: false } })
  const thing = add('thing', { y: 6 })
  run(150)
  expect(thing().y).toBeCloseTo(y, 1)
  expect(physics.isResting(thing())).toBe(true)
})

it('a tower of ten crates stands, and a heavy ball topples it', { tags: ['long'] }, () => {
  const bodies = {
    crate: { shape: box(1, 1, 1), mass: 20 },
    ball: { shape: { kind: 'sphere', radius: 0.3 }, mass: 100 },
  }
  const { physics, add, run } = top({ scenery: [ground] }, bodies)
  const crates = Array.from({ length: 10 }, (_, level) => add('crate', { x: (level % 2) * 0.05, y: 0.5 + level }))
  run(600)
  expect(crates[9]()).toMatchObject({ x: expect.closeTo(0, 0), y: expect.closeTo(9.5, 1) })
  expect(physics.isResting(crates[9]())).toBe(true)
  add('ball', { x: -3, y: 1.2, z: 0.2, vx: 12 })
  run(240)
  expect(crates[9]().y).toBeLessThan(5)
})

it('a ball rolls down a mesh, and a crate with friction stays on it', () => {
  const points = [at(-10, 2, -10), at(-10, 2, 10), at(10, -2, 10), at(10, -2, -10)]
  const slope = { friction: 1, shape: { kind: 'mesh', points, triangles: [0, 1, 2, 0, 2, 3] } }
  const { add, run } = top(
    { scenery: [slope] },
    { ball: { shape: { kind: 'sphere', radius: 0.5 } }, crate: { shape: box(1, 1, 1) } },
  )
  const [ball, crate] = [add('ball', { y: 0.6, z: 3 }), add('crate', { y: 0.65, z: -3 })]
  run(120)
  expect(ball().x).toBeGreaterThan(2)
  expect(ball().spinZ).toBeCloseTo(-Math.hypot(ball().vx, ball().vy) / 0.5, 0)
  expect(Math.abs(crate().x)).toBeLessThan(0.3)
})

it('a torque turns a plank by the inertia of the axis as the plank lies', () => {
  const { physics, add } = top(weightless, { plank: { shape: box(4, 1, 2), mass: 12 } })
  const [straight, turned] = [add('plank'), add('plank', { y: 9, ...QUARTER_ABOUT_Y })]
  for (const plank of [straight, turned]) physics.torque(plank(), 600, 600, 600)
  const spins = (plank) => [plank().spinX, plank().spinY, plank().spinZ]
  expect(spins(straight)).toEqual([10 / 5, 10 / 20, 10 / 17].map((spin) => expect.closeTo(spin)))
  expect(spins(turned)).toEqual([10 / 17, 10 / 20, 10 / 5].map((spin) => expect.closeTo(spin)))
})

it("a body with turns: 'y' stays upright when it is hit at a corner", () => {
  const { physics, add, run } = top(weightless, { car: { shape: box(2, 1, 4), turns: 'y' } })
  const car = add('car')
  physics.impulse(car(), 1, 0, 0, at(-1, 0.5, 2))
  run(30)
  expect(car()).toMatchObject({ qx: 0, qz: 0 })
  expect(car().qy).toBeGreaterThan(0.1)
})

it.each([
  [{ kind: 'ball', at: at(0, 0, -2) }, { z: 2 }, -2],
  [{ kind: 'hinge', axis: at(1, 0, 0), at: at(0, 0, -2), limits: [0, 0.5] }, { z: 2 }, -2 * Math.sin(0.5)],
  [{ kind: 'hinge', axis: at(0, 1, 0), at: at(0, 0, -2) }, { z: 2 }, 0],
  [{ kind: 'slider', axis: at(0, 1, 0), limits: [-3, 0] }, {}, -3],
  [{ kind: 'fixed', atOther: at(1, 0, 0) }, { x: 1 }, 0],
  [{ kind: 'rope', length: 3 }, { y: -1 }, -3],
])('%j holds a body where it should', (joint, fields, y) => {
  const shape = { kind: 'sphere', radius: 0.3 }
  const { add, run } = top(
    {},
    { hook: { shape, kind: 'fixed' }, bob: { shape, drag: 3, joints: [{ to: 'to', ...joint }] } },
  )
  const bob = add('bob', { ...fields, to: add('hook')().id })
  run(300)
  expect(bob().y).toBeCloseTo(y, 1)
})

it('a ray hits a plank and a wall as they are turned', () => {
  const wall = { name: 'wall', shape: { ...box(8, 2, 1), at: at(0, 0, 20), angle: Math.PI / 2 } }
  const { physics, add } = top({ ...weightless, scenery: [wall] }, { plank: { shape: box(4, 1, 2) } })
  const eye = add('plank')
  add('plank', { x: 10, ...QUARTER_ABOUT_Y })
  expect(physics.raycast(eye(), 1, 0, 0)).toMatchObject({ distance: expect.closeTo(9), normalX: expect.closeTo(-1) })
  expect(physics.raycast(eye(), 0, 0, 1)).toMatchObject({ type: 'wall', z: expect.closeTo(16) })
})
