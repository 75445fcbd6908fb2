import { bool, defineGame, entityRef } from 'tickmesh'
import { physics2d } from 'tickmesh/physics2d'
import { describe, expect, it } from 'vitest'
import { benchTop } from './bench-top.ts'

const circle = (radius: number) => ({ kind: 'circle', radius })
const box = (width: number, height: number, x?: number, y = 0) => ({
  kind: 'box',
  width,
  height,
  ...(x !== undefined && { at: { x, y } }),
})
const ground = { name: 'ground', shape: box(100, 1, 0, -0.5) }
const gravity = { x: 0, y: -10 }

function top(options, bodies, more = {}) {
  const physics = physics2d(options)
  const fields = { ...physics.fields, to: entityRef(), ghost: bool() }
  const entities = Object.fromEntries(
    Object.entries(bodies).map(([name, body]) => [name, { fields, body: physics.body(body), ...more[name] }]),
  )
  return { physics, ...benchTop(defineGame({ id: 'bodies', input: {}, entities })) }
}

describe('a body', () => {
  it('falls as gravity says, lands, and comes to rest', { tags: ['long'] }, () => {
    const { physics, add, run } = top({ gravity, scenery: [ground] }, { ball: { shape: circle(0.5) } })
    const ball = add('ball', { y: 20 })
    run(60)
    expect(ball().y).toBeCloseTo(15, 1)
    expect(ball().vy).toBeCloseTo(-10, 0)
    run(180, () => expect(ball().y).toBeGreaterThan(0.45))
    expect(ball().y).toBeCloseTo(0.5, 1)
    expect(physics.isResting(ball())).toBe(true)
  })

  it.each([1, 3, 6.5, 10, 20, 47, 150])(
    'bounces off a thin wall at %d m/s with the declared part of its speed',
    { tags: ['long'] },
    (speed) => {
      const wall = {
        shape: {
          kind: 'line',
          points: [
            { x: 0, y: -900 },
            { x: 0, y: 900 },
          ],
        },
      }
      for (let start = 0; start < 1; start += 0.13) {
        const { add, run } = top({ unitsPerMetre: 100, scenery: [wall] }, { ball: { shape: circle(12), bounce: 0.6 } })
        const ball = add('ball', { x: -12 - ((5 + start) * speed * 100) / 60, vx: speed * 100 })
        run(12, () => expect(ball().x).toBeLessThan(-12 + 1.2))
        expect(ball().vx / (speed * 100)).toBeCloseTo(-0.6, 1)
      }
    },
  )

  it.each([2, 9, 25])(
    'does not enter another one that it meets at %d m/s, and both keep their momentum',
    { tags: ['long'] },
    (speed) => {
      for (let start = 0; start < 1; start += 0.13) {
        const { add, run } = top(
          {},
          { ball: { shape: circle(0.12), bounce: 1 }, player: { shape: circle(0.2), mass: 9 } },
        )
        const ball = add('ball', { x: -0.32 - ((5 + start) * speed) / 60, vx: speed })
        const player = add('player')
        run(12, () => expect(player().x - ball().x).toBeGreaterThan(0.32 - 0.012))
        expect((ball().vx + 9 * player().vx) / speed).toBeCloseTo(1, 1)
        expect(ball().vx / speed).toBeCloseTo(-0.8, 1)
      }
    },
  )

  it('does not bounce off a body that it passes closely', () => {
    for (let start = 0; start < 1; start += 0.13) {
      const { add, run } = top(
        {},
        { ball: { shape: circle(0.12), bounce: 1 }, player: { shape: circle(0.2), mass: 9 } },
      )
      const ball = add('ball', { x: -1 - start / 6, y: 0.35, vx: 10 })
      add('player')
      run(12)
      expect(ball()).toMatchObject({ vx: 10, vy: 0 })
    }
  })

  it('keeps its speed without drag, and stops with a weak one', { tags: ['long'] }, () => {
    const { add, run } = top({}, { free: { shape: circle(1) }, slowed: { shape: circle(1), drag: 0.2 } })
    const [free, slowed] = [add('free', { vx: 0.75, spin: 2 }), add('slowed', { y: 9, vx: 0.75 })]
    run(900)
    expect(free()).toMatchObject({ vx: 0.75, spin: 2 })
    expect(slowed().vx).toBe(0)
  })

  it('stops at the end of the world, also in development', () => {
    const { physics, add, run } = top({ gravity, reach: 5 }, { ball: { shape: circle(1) } })
    const ball = add('ball')
    run(200)
    expect(ball().y).toBe(-5)
    expect(physics.isResting(ball())).toBe(true)
  })

  it('stands still while its entity is asleep, and others bounce off it', () => {
    const { add, run } = top({}, { ball: { shape: circle(1), bounce: 1 } })
    const [still, other] = [add('ball', { vx: -3 }), add('ball', { x: -4, vx: 5 })]
    still().asleep = true
    run(60)
    expect(still()).toMatchObject({ x: 0, vx: -3 })
    expect(other().vx).toBeCloseTo(-5, 1)
  })

  it('rides on a kinematic one, which nothing stops', () => {
    const { add, run } = top(
      { gravity },
      { crate: { shape: box(1, 1), mass: 500 }, lift: { shape: box(4, 1), kind: 'kinematic' } },
    )
    const [crate, lift] = [add('crate', { y: 1 }), add('lift')]
    run(90)
    lift().vy = 0.0625
    run(600)
    expect(lift().y).toBeCloseTo(0.6, 1)
    expect(crate().y - lift().y).toBeCloseTo(1, 1)
  })

  it('of several shapes lies on all of them', () => {
    const table = [box(4, 0.2, 0, 1), box(0.2, 1, -1.8, 0.5), box(0.2, 1, 1.8, 0.5)]
    const { add, run } = top(
      { gravity, scenery: [ground] },
      { table: { shape: table, mass: 30 }, ball: { shape: circle(0.25) } },
    )
    const [below, above] = [add('ball', { y: 0.25 }), add('ball', { y: 3 })]
    add('table', { y: 0.2 })
    run(120)
    expect([below().y, above().y]).toEqual([expect.closeTo(0.25, 1), expect.closeTo(1.35, 1)])
  })
})

describe('pushes', () => {
  it('an impulse changes the speed by impulse over mass, and a force does so in a second', () => {
    const { physics, add, run } = top({}, { ball: { shape: circle(1), mass: 4 } })
    const [kicked, pushed] = [add('ball'), add('ball', { y: 50 })]
    physics.impulse(kicked(), 8, -2)
    expect(kicked()).toMatchObject({ vx: 2, vy: -0.5, spin: 0 })
    run(60, () => physics.force(pushed(), 8, 0))
    expect(pushed().vx).toBeCloseTo(2, 1)
  })

  it('an impulse beside the middle, and a torque, turn a disc as its inertia says', () => {
    const { physics, add } = top(
      {},
      { disc: { shape: circle(2), mass: 3 }, player: { shape: circle(2), turns: false } },
    )
    const [hit, twisted, player] = [add('disc', { x: 10 }), add('disc'), add('player', { y: 10 })]
    physics.impulse(hit(), 0, 6, { x: 12, y: 0 })
    physics.torque(twisted(), 360)
    physics.impulse(player(), 0, 6, { x: 2, y: 10 })
    expect([hit().spin, twisted().spin, player().spin]).toEqual([2, 1, 0])
  })

  it('a wrong argument is named', () => {
    const { physics, add } = top({}, { ball: { shape: circle(1) } })
    const ball = add('ball')
    expect(() => physics.impulse(ball(), 1, undefined)).toThrow('physics.impulse got a number that is missing')
    expect(() => physics.force({ ...ball }, 1, 1)).toThrow('no entity of a game with bodies')
  })
})

describe('rest', () => {
  function stack() {
    const made = top({ gravity, scenery: [ground] }, { crate: { shape: box(1, 1) } })
    const crates = [0, 1, 2, 3, 4].map((level) => made.add('crate', { y: 0.5 + level }))
    made.run(60)
    expect(crates.map((crate) => made.physics.isResting(crate()))).not.toContain(false)
    return { ...made, crates }
  }

  it('a stack at rest does not change by a bit', () => {
    const { world, run, crates } = stack()
    const before = world.ints.slice(1)
    run(600)
    expect(world.ints.slice(1)).toEqual(before)
    expect(crates[4]().y).toBeCloseTo(4.5, 1)
  })

  it.each([
    ['is despawned', (world, crate) => world.despawn(crate)],
    ['is put elsewhere', (_world, crate) => Object.assign(crate, { x: 9 })],
    ['gets a speed', (_world, crate) => Object.assign(crate, { vx: 30 })],
  ])('a stack falls when its lowest crate %s', (_what, disturb) => {
    const { world, run, crates } = stack()
    disturb(world, crates[0]())
    run(60)
    expect(crates[4]().y).toBeLessThan(3.7)
  })
})

describe('groups', () => {
  it('a body passes through what it ignores, always or while a field says so', () => {
    const { add, run } = top(
      { scenery: [{ name: 'fence', shape: box(0.2, 40, 5), ignores: ['bird'] }] },
      { bird: { shape: circle(0.5) }, man: { shape: circle(0.5), ignoresWhile: { ghost: ['fence'] } } },
    )
    const all = [add('bird', { vx: 10 }), add('man', { y: 3, vx: 10 }), add('man', { y: 6, vx: 10, ghost: true })]
    run(60)
    expect(all.map((body) => body().x > 5)).toEqual([true, false, true])
  })
})

describe('joints', () => {
  const hook = { shape: circle(0.1), kind: 'fixed' }
  function hang(joint, fields) {
    const made = top({ gravity }, { hook, bob: { shape: circle(0.2), joints: [{ to: 'to', ...joint }] } })
    return { ...made, bob: made.add('bob', { ...fields, to: made.add('hook')().id }) }
  }

  it('a hinge lets a body swing at its distance, and lets go when the field is cleared', () => {
    const { run, bob } = hang({ kind: 'hinge', at: { x: -2, y: 0 } }, { x: 2 })
    let left = 0
    run(120, () => {
      expect(Math.hypot(bob().x, bob().y)).toBeCloseTo(2, 1)
      left = Math.min(left, bob().x)
    })
    expect(left).toBeLessThan(-1.8)
    bob().to = 0
    run(90)
    expect(bob().y).toBeLessThan(-4)
  })

  it.each([
    [{ kind: 'hinge', at: { x: -2, y: 0 }, limits: [-0.5, 0] }, { x: 2 }, -2 * Math.sin(0.5)],
    [{ kind: 'fixed', atOther: { x: 1, y: 0 } }, { x: 1 }, 0],
    [{ kind: 'rope', length: 3 }, { y: -1 }, -3],
    [{ kind: 'slider', axis: { x: 0, y: 1 }, limits: [-2, 0] }, { vx: 5 }, -2],
    [{ kind: 'spring', length: 1, stiffness: 20, damping: 5 }, { y: -1 }, -1.5],
  ])('%j holds a body where it should', (joint, fields, y) => {
    const { run, bob } = hang(joint, fields)
    run(240)
    expect(bob().y).toBeCloseTo(y, 1)
  })
})

describe('contacts', () => {
  it('onContact tells what a body hit, where, and how fast', () => {
    const hits = []
    const ball = { onContact: (_ball, contact) => hits.push({ ...contact }) }
    const { add, run } = top({ scenery: [ground] }, { ball: { shape: circle(0.5), bounce: 1 } }, { ball })
    add('ball', { x: 3, y: 2, vy: -20 })
    run(30)
    expect(hits).toMatchObject([{ id: 0, type: 'ground', x: expect.closeTo(3), normalX: 0, normalY: 1, speed: 20 }])
  })

  it('both bodies hear of each other, and may despawn themselves', () => {
    const hits = []
    const ball = {
      onContact(self, { id, normalX, speed }, ctx) {
        hits.push([self.id, id, normalX, speed])
        ctx.despawn(self)
      },
    }
    const { add, run, world } = top({}, { ball: { shape: circle(0.5) } }, { ball })
    add('ball', { x: -2, vx: 3 })
    add('ball', { x: 2, vx: -4 })
    run(60)
    expect(hits).toEqual([
      [1, 2, -1, 7],
      [2, 1, 1, 7],
    ])
    expect(world.byName.ball.count).toBe(0)
  })

  it('a sensor hears of bodies in it, and stops none', () => {
    const inside = new Set()
    const goal = { onContact: (_goal, { type, isSensor }) => inside.add(`${type} ${isSensor}`) }
    const { add, run } = top(
      {},
      { ball: { shape: circle(0.5) }, goal: { shape: box(2, 2), kind: 'fixed', sensor: true } },
      { goal },
    )
    const ball = add('ball', { x: -5, vx: 10 })
    add('goal')
    run(15)
    expect([...inside]).toEqual([])
    run(45)
    expect([...inside, ball().vx]).toEqual(['ball true', 10])
  })

  it('physics.contacts finds the ground under a body at rest, and sensors of the scenery', () => {
    const water = { name: 'water', sensor: true, shape: box(4, 4, 0, 1) }
    const { physics, add, run } = top({ gravity, scenery: [ground, water] }, { crate: { shape: box(1, 1) } })
    const [low, high] = [add('crate', { y: 0.5 }), add('crate', { y: 1.5 })]
    run(60)
    const found = {}
    physics.contacts(low(), (contact) => {
      physics.contacts(high(), () => {})
      found[contact.type] = contact.isSensor || Math.round(contact.normalY)
    })
    expect(found).toEqual({ crate: -1, ground: 1, water: true })
  })
})

it('a ray hits the nearest thing, as it is turned, but not the body that casts it', () => {
  const { physics, add } = top({ scenery: [ground] }, { crate: { shape: box(2, 2) }, eye: { shape: circle(1) } })
  const eye = add('eye', { y: 5 })
  add('crate', { x: 20, y: 5 })
  const near = add('crate', { x: 10, y: 5, angle: Math.PI / 4 })
  expect(physics.raycast(eye(), 3, 0)).toMatchObject({
    id: near().id,
    type: 'crate',
    distance: expect.closeTo(10 - Math.SQRT2),
  })
  expect(physics.raycast(eye(), 0, -1)).toMatchObject({ id: 0, type: 'ground', y: expect.closeTo(0), normalY: 1 })
  expect(physics.raycast(eye(), 1, 0, { maxDistance: 8 })).toBeUndefined()
  expect(physics.raycast(eye(), 1, 0, { types: ['ground'] })).toBeUndefined()
  expect(physics.raycast(eye(), 1, 0, { origin: { x: 15, y: 5 } })?.x).toBeCloseTo(19)
})
