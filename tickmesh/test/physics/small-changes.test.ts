import { defineGame } from 'tickmesh'
import { physics2d } from 'tickmesh/physics2d'
import { physics3d } from 'tickmesh/physics3d'
import { describe, expect, it } from 'vitest'
import { benchTop } from './bench-top.ts'

/** Lengths are given in metres. `unit` is how many of the game's units that is. */
describe.each([
  { dimensions: 2, tickRate: 60, unit: 1 },
  { dimensions: 3, tickRate: 60, unit: 1, tags: ['long'] },
  { dimensions: 3, tickRate: 20, unit: 50 },
  { dimensions: 2, tickRate: 240, unit: 100, tags: ['long'] },
  { dimensions: 3, tickRate: 128, unit: 32, tags: ['long'] },
])(
  'in $dimensions dimensions at $tickRate Hz, with $unit units a metre',
  ({ dimensions, tickRate, unit, tags = [] }) => {
    const is3d = dimensions === 3
    const z = is3d ? [0] : []
    const box = (width: number, height: number) => ({
      kind: 'box',
      width: width * unit,
      height: height * unit,
      ...(is3d && { depth: width * unit }),
    })
    const test = (name: string, run: () => void) => it(name, { tags }, run)
    const angleOf = (body) => (is3d ? 2 * Math.atan2(body.qz, body.qw) : body.angle)
    const spin = is3d ? 'spinZ' : 'spin'

    function top(bodies, { gravity = 0, floor = undefined, step = undefined } = {}) {
      const point = (y: number) => ({ x: 0, y: y * unit, ...(is3d && { z: 0 }) })
      const scenery = floor === undefined ? [] : [{ shape: { ...box(40, 1), at: point(-1) }, ...floor }]
      const physics = (is3d ? physics3d : physics2d)({ unitsPerMetre: unit, gravity: point(-gravity), scenery })
      const entities = Object.fromEntries(
        Object.entries(bodies).map(([name, body]) => [
          name,
          {
            fields: physics.fields,
            body: physics.body({ shape: box(1, 1), ...body }),
            ...(step && { step: (entity) => step(physics, entity) }),
          },
        ]),
      )
      const { add, run } = benchTop(
        defineGame({ id: 'small', tickRate, snapshotRate: tickRate / 4, input: {}, entities }),
      )
      return { physics, add, wait: (seconds: number) => run(seconds * tickRate) }
    }

    const expectNear = (value: number, wanted: number) => expect(Math.abs(value / wanted - 1)).toBeLessThan(0.02)

    for (const newtons of [25, 100, -40])
      test(`${newtons} N speed 1,000 kg up as they should`, () => {
        const step = (physics, barge) => physics.force(barge, newtons * unit, 0, ...z)
        const { add, wait } = top({ barge: { mass: 1000 } }, { step })
        const barge = add('barge')
        wait(10)
        expectNear(barge().vx / unit, newtons / 100)
        expectNear(barge().x / unit, newtons / 20)
        expect(barge().y).toBe(0)
      })

    test('a small force also moves a body over ice', () => {
      const step = (physics, barge) => physics.force(barge, 25 * unit, 0, ...z)
      const { add, wait } = top({ barge: { mass: 1000 } }, { step, gravity: 10, floor: { friction: 0 } })
      const barge = add('barge')
      wait(10)
      expectNear(barge().x / unit, 1.25)
    })

    test('small impulses add up, and opposite ones cancel', () => {
      const step = (physics, barge) => {
        physics.impulse(barge, (30 * unit) / tickRate, 0.3 * unit, ...z)
        physics.impulse(barge, 0, -0.3 * unit, ...z)
      }
      const { add, wait } = top({ barge: { mass: 1000 } }, { step })
      const barge = add('barge')
      wait(5)
      expectNear(barge().vx / unit, 0.15)
      expect([barge().y, barge().vy]).toEqual([0, 0])
    })

    test('a small torque turns a heavy body', () => {
      const step = (physics, wheel) => physics.torque(wheel, ...(is3d ? [0, 0] : []), 5 * unit * unit)
      const { add, wait } = top({ wheel: { mass: 1000 } }, { step })
      const wheel = add('wheel')
      wait(10)
      expectNear(wheel()[spin], 0.3)
      expectNear(angleOf(wheel()), 1.5)
    })

    test('slow platforms go and turn as far as their speeds say, also far from the origin', () => {
      const { add, wait } = top({ platform: { kind: 'kinematic' } })
      const starts = [0, 100, -450]
      const platforms = starts.map((x) =>
        add('platform', { x: x * unit, vx: 0.05 * unit, vy: -unit / 32, [spin]: 1 / 128 }),
      )
      wait(10)
      for (const [index, platform] of platforms.entries()) {
        expectNear(platform().x / unit - starts[index], 0.5)
        expectNear(platform().y / unit, -10 / 32)
        expectNear(angleOf(platform()), 10 / 128)
      }
    })

    test('a crate rides on a slow platform', () => {
      const { add, wait } = top({ platform: { kind: 'kinematic', shape: box(4, 1) }, crate: {} }, { gravity: 10 })
      add('platform', { vx: 0.05 * unit })
      const crate = add('crate', { y: unit })
      wait(10)
      expectNear(crate().x / unit, 0.5)
    })

    test('a body falls in weak gravity, and does not rest before it has landed', () => {
      const { physics, add, wait } = top({ rock: {} }, { gravity: 0.03, floor: {} })
      const rock = add('rock', { y: 1.6 * unit })
      wait(10)
      expectNear(1.6 - rock().y / unit, 1.5)
      wait(8)
      expect(rock().y / unit).toBeCloseTo(0, 1)
      expect(physics.isResting(rock())).toBe(true)
    })

    test('a weak drag takes as much speed as it should', () => {
      const { add, wait } = top({ ship: { drag: 0.02, spinDrag: 0.02 } })
      const ship = add('ship', { vx: 0.5 * unit, [spin]: 0.5 })
      wait(10)
      expectNear(ship().vx / unit, 0.5 * Math.exp(-0.2))
      expectNear(ship()[spin], 0.5 * Math.exp(-0.2))
    })

    test('a slow body drifts on without drag, and comes to rest with it', () => {
      const { physics, add, wait } = top({ rock: {}, puck: { drag: 1 } })
      const rock = add('rock', { vx: 0.05 * unit })
      const puck = add('puck', { y: 5 * unit, vx: unit })
      wait(10)
      expectNear(rock().x / unit, 0.5)
      // It would go 1 m, but rests below 10 cm/s.
      expect(puck().x / unit).toBeGreaterThan(0.9)
      expect(physics.isResting(puck())).toBe(true)
    })

    test('a body that stands on the ground stays there, even if it never rests', () => {
      const { add, wait } = top({ crate: { sleeps: false } }, { gravity: 10, floor: {} })
      const crate = add('crate', { x: 3 * unit })
      wait(10)
      expect(Math.abs(crate().x / unit - 3)).toBeLessThan(0.002)
      expect(Math.abs(angleOf(crate()))).toBeLessThan(0.002)
    })
  },
)
