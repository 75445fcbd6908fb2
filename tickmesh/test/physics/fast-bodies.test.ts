import { describe, expect, it, vi } from 'vitest'
import { JOB_SLICES } from '../../src/physics/solver-job.ts'
import { batRig, PHASES } from './bat-rig.ts'

describe('in 2D', () => testFastBodies(2))
describe('in 3D', { tags: ['long'] }, () => testFastBodies(3))

function testFastBodies(dimensions: number) {
  const { game, round, box, vector, turned, angleOf, spinOf } = batRig(dimensions)
  const kind = 'kinematic'

  /** For each phase, the speed of the ball as a part of the right one, and how deep it was in the bat, in radii. */
  function swingStraight({ speed = 30, radius = 0.1, width = 0.1, bounce = 0.5, toward = 0, metre = 1, ...options }) {
    const newTop = game(
      { bat: { kind, shape: box(width * metre, metre) }, ball: { shape: round(radius * metre), bounce } },
      { unitsPerMetre: metre, ...options },
    )
    const gap = radius + width / 2
    return PHASES.map((phase) => {
      const { add, run } = newTop()
      const way = ((2 + phase) * (speed + toward)) / (options.tickRate ?? 60)
      const [bat, ball] = [
        add('bat', { x: -(gap + way) * metre, vx: speed * metre }),
        add('ball', { vx: -toward * metre }),
      ]
      let depth = 0
      run(6, () => {
        depth = Math.max(depth, ((bat().x - ball().x) / metre + gap) / radius)
      })
      return { part: ball().vx / metre / (speed + bounce * (speed + toward)), depth }
    })
  }

  /** The bat is 1 m long and turns about its end. The ball lies 0.8 m from there. */
  function swingRound({ spin = 30, radius = 0.1, width = 0.1, batKind = kind, ...options }) {
    const shape = batKind === kind ? box(1, width, 0.5) : box(2, width)
    const newTop = game(
      { bat: { kind: batKind, mass: 1000, shape }, ball: { shape: round(radius), bounce: 0.5 } },
      options,
    )
    return PHASES.map((phase) => {
      const { add, run } = newTop()
      add('bat', turned(-(radius + width / 2) / 0.8 - (phase * spin) / (options.tickRate ?? 60), spin))
      const ball = add('ball', { x: 0.8 })
      run(2)
      return ball().vy / (1.5 * 0.8 * spin)
    })
  }

  describe('a kinematic bat', () => {
    it.each([
      ['at 5 m/s', { speed: 5 }],
      ['at 10 m/s', { speed: 10 }],
      ['at 15 m/s', { speed: 15 }],
      ['at 30 m/s', {}],
      ['that does not bounce', { bounce: 0 }],
      ['that is small, at 90 m/s', { speed: 90, radius: 0.02, width: 0.01 }],
      ['that flies toward it', { toward: 40, radius: 0.04 }],
      ['at 10 ticks a second', { tickRate: 10 }],
      ['in pixels', { metre: 50, tickRate: 30 }],
    ])('hits a ball %s in each swing, and does not enter it', { tags: ['long'] }, (_name, options) => {
      for (const { part, depth } of swingStraight(options)) {
        expect(part).toBeCloseTo(1, 1)
        expect(depth).toBeLessThan(0.1)
      }
    })

    it.each([
      ['slowly', { spin: 3 }],
      ['fast', {}],
      ['and is thin', { spin: 60, radius: 0.02, width: 0.02 }],
      ['at 20 ticks a second', { tickRate: 20, radius: 0.05 }],
    ])('that turns about its end %s hits a ball in each swing', { tags: ['long'] }, (_name, options) => {
      for (const part of swingRound(options)) expect(part).toBeCloseTo(1, 1)
    })

    it('turns about its position, as fast as its spin says', () => {
      const { add, run } = game({ bat: { kind, shape: box(1, 0.1, 0.5) } }, { tickRate: 20 })()
      const bat = add('bat', { x: 3, ...turned(0, 40) })
      run(1)
      expect([bat().x, bat().y, spinOf(bat())]).toEqual([3, 0, 40])
      expect(angleOf(bat())).toBeCloseTo(2, 1)
    })

    it('wakes and hits a ball that rests on the ground', { tags: ['long'] }, () => {
      const newTop = game(
        { bat: { kind, shape: box(0.1, 1) }, ball: { shape: round(0.1) } },
        { gravity: vector(0, -10), scenery: [{ shape: box(40, 1, 0, -0.6) }] },
      )
      for (const phase of PHASES) {
        const { physics, add, run } = newTop()
        const [bat, ball] = [add('bat', { x: -1 - phase / 2 }), add('ball')]
        run(45)
        expect(physics.isResting(ball())).toBe(true)
        bat().vx = 30
        run(5)
        expect(ball().x - bat().x).toBeGreaterThan(0.14)
      }
    })

    it('leaves a ball alone that it passes closely, or that it is teleported past', () => {
      const newTop = game({ bat: { kind, shape: box(0.1, 1) }, ball: { shape: round(0.1), bounce: 0.5 } })
      for (const phase of PHASES) {
        const { add, run } = newTop()
        const bat = add('bat', { x: -1 - phase / 2, vx: 30 })
        const balls = [add('ball', { y: 0.63 }), add('ball', { x: 5 })]
        run(6)
        bat().x = 5.2
        run(2)
        for (const ball of balls) expect(ball()).toMatchObject({ vx: 0, vy: 0 })
      }
    })

    it('sends a ball into another one that is out of its own reach, in the same tick', () => {
      const newTop = game({ bat: { kind, shape: box(0.1, 1) }, ball: { shape: round(0.05), bounce: 1 } })
      const { add, run } = newTop()
      add('bat', { x: -0.11, vx: 30 })
      const [first, second] = [add('ball'), add('ball', { x: 0.7 })]
      run(1)
      expect(second().vx).toBeCloseTo(60, 0)
      expect(second().x).toBeGreaterThan(first().x)
    })

    it.each(['scenery', 'a fixed body'])(
      'never presses a ball through a thin wall of %s',
      { tags: ['long'] },
      (wall) => {
        const shape = box(0.02, 9, 1.01)
        const newTop = game(
          {
            bat: { kind, shape: box(0.1, 1) },
            ball: { shape: round(0.1), bounce: 0.8 },
            wall: { kind: 'fixed', shape },
          },
          { scenery: wall === 'scenery' ? [{ shape }] : [] },
        )
        for (const speed of [10, 30, 60]) {
          for (const phase of PHASES) {
            const { add, run } = newTop()
            if (wall !== 'scenery') add('wall')
            add('bat', { x: -0.2 - phase / 2, vx: speed })
            const ball = add('ball', { x: 0.3 })
            run(2 + 120 / speed, () => expect(ball().x).toBeLessThan(1))
          }
        }
      },
    )

    it('and the ball hear of a hit once, with its speed', () => {
      const hits = []
      const onContact = (self, { normalX, speed }) => hits.push([self.type, Math.round(normalX), Math.round(speed)])
      const newTop = game({
        bat: { kind, shape: box(0.1, 1), onContact },
        ball: { shape: round(0.1), bounce: 0.5, onContact },
      })
      for (const phase of PHASES) {
        const { add, run } = newTop()
        add('bat', { x: -1 - phase / 2, vx: 30 })
        add('ball')
        run(6)
        expect(hits.splice(0).sort()).toEqual([
          ['ball', 1, 30],
          ['bat', -1, 30],
        ])
      }
    })

    it('that pushes a ball through a whole tick tells of it once', () => {
      const speeds = []
      const onContact = (_ball, { speed }) => speeds.push(Math.round(speed))
      const { add, run } = game({
        bat: { kind, shape: box(0.1, 1) },
        ball: { shape: round(0.1), drag: 5, onContact },
      })()
      add('bat', { x: -0.15, vx: 30 })
      add('ball')
      run(1)
      expect(speeds).toEqual([30])
    })

    it('changes no bit of a body that is far away, and costs slices only near a ball', () => {
      const newTop = game({ bat: { kind, shape: box(0.1, 1) }, ball: { shape: round(0.1), drag: 2 } })
      const [alone, beside] = [newTop(), newTop()]
      const balls = [alone, beside].map(({ add }) => add('ball', { y: 50, vx: 7 }))
      const slices = []
      const { solver } = beside
      const solve = solver.solve.bind(solver)
      vi.spyOn(solver, 'solve').mockImplementation((job, result) => {
        slices.push(job.ints[JOB_SLICES])
        solve(job, result)
      })
      beside.add('bat', { x: -2, vx: 30 })
      beside.add('ball')
      beside.run(2)
      expect(slices.filter((count) => count > 1)).toEqual([])
      beside.run(6)
      expect(Math.max(...slices)).toBeGreaterThan(1)
      alone.run(8)
      expect([balls[1]().x, balls[1]().vx]).toEqual([balls[0]().x, balls[0]().vx])
    })
  })

  it('a dynamic bat that turns fast hits a small ball in each swing', () => {
    for (const part of swingRound({ batKind: 'dynamic', spin: 40, radius: 0.02, width: 0.02 }))
      expect(part).toBeCloseTo(1, 1)
  })

  it('two small dynamic balls meet at 150 m/s each', () => {
    const newTop = game({ ball: { shape: round(0.05), bounce: 1 } })
    for (const phase of PHASES) {
      const { add, run } = newTop()
      const ball = add('ball', { x: -2.5 * (2 + phase), vx: 150 })
      add('ball', { x: 2.5 * (2 + phase), vx: -150 })
      run(6)
      expect(ball().vx).toBeCloseTo(-150, 0)
    }
  })

  it('a thin lift that starts at 30 m/s carries its crate, which does not tumble', () => {
    const { add, run } = game(
      { lift: { kind, shape: box(4, 0.1) }, crate: { shape: box(0.5, 0.5) } },
      { gravity: vector(0, -10) },
    )()
    const [lift, crate] = [add('lift'), add('crate', { y: 0.3 })]
    run(45)
    lift().vy = 30
    run(30, () => expect(crate().y - lift().y).toBeCloseTo(0.3, 1))
    expect(crate().x).toBeCloseTo(0, 1)
  })

  describe('a sensor', () => {
    function listen(bodies, options = {}) {
      const heard = []
      const onContact = (_sensor, { type, isSensor }) => heard.push(isSensor ? type : 'no sensor')
      return { heard, newTop: game({ ...bodies, sensor: { sensor: true, onContact, ...bodies.sensor } }, options) }
    }
    const goal = { kind: 'fixed', shape: box(0.02, 2) }

    it.each([kind, 'dynamic'])('hears once of a %s body that crosses it within a tick', (ballKind) => {
      const { heard, newTop } = listen({ sensor: goal, ball: { kind: ballKind, shape: round(0.05) } })
      for (const phase of PHASES) {
        const { add, run } = newTop()
        add('sensor')
        add('ball', { x: -1 - phase, vx: 60 })
        add('ball', { x: -1 - phase, y: 1.1, vx: 60 })
        run(4)
        expect(heard.splice(0)).toEqual(['ball'])
      }
    })

    it('that swings hears of its target', () => {
      const { heard, newTop } = listen({ sensor: { kind, shape: box(1, 0.02, 0.5) }, ball: { shape: round(0.05) } })
      for (const phase of PHASES) {
        const { add, run } = newTop()
        add('sensor', turned(-1 - phase, 60))
        add('ball', { x: 0.8 })
        run(3)
        expect(heard.splice(0)).toEqual(['ball'])
      }
    })

    it('that flies hears of scenery and bodies in the order in which it crosses them, but not of what it ignores', () => {
      const { heard, newTop } = listen(
        {
          sensor: { kind, shape: round(0.02), ignores: ['ghost'] },
          ball: { shape: round(0.1) },
          ghost: { shape: round(0.1) },
        },
        { scenery: [{ name: 'wall', shape: box(0.05, 2, 1) }] },
      )
      const { add, run } = newTop()
      add('sensor', { vx: 180 })
      add('ball', { x: 2 })
      add('ghost', { x: 0.5 })
      run(1)
      expect(heard).toEqual(['wall', 'ball'])
    })

    it('hears nothing of a body that is teleported across it', () => {
      const { heard, newTop } = listen({ sensor: goal, ball: { kind, shape: round(0.05) } })
      const { add, run } = newTop()
      add('sensor')
      const ball = add('ball', { x: -1.2, vx: 60 })
      run(1)
      ball().x = 0.2
      run(2)
      expect(heard).toEqual([])
    })

    it('of revision 1 sees only the end of a tick', () => {
      const { heard, newTop } = listen({ sensor: goal, ball: { kind, shape: round(0.05) } }, { revision: 1 })
      const { add, run } = newTop()
      add('sensor')
      add('ball', { x: -1.5, vx: 60 })
      run(4)
      expect(heard).toEqual([])
    })
  })

  it('in revision 1, a bat still passes through a ball, and turns about its centre of mass', () => {
    expect(swingStraight({ revision: 1 }).filter(({ part }) => part === 0).length).toBeGreaterThan(4)
    const { add, run } = game({ bat: { kind, shape: box(1, 0.1, 0.5) } }, { revision: 1 })()
    const bat = add('bat', turned(0, 10))
    run(1)
    expect([bat().x, bat().y]).toEqual([0.0068359375, -0.0830078125])
  })

  it('a client computes the bits of the server for a hit, also when it remembers the results', () => {
    const newTop = game({ bat: { kind, shape: box(1, 0.1, 0.5) }, ball: { shape: round(0.05), bounce: 0.7 } })
    const [server, client] = [newTop(), newTop('client')]
    server.add('bat', turned(-1, 30))
    const balls = [0.1, 0.3, 0.6].map((y) => server.add('ball', { x: 0.8, y }))
    server.world.settle()
    const snapshot = server.world.ints.slice()
    server.run(10)
    for (let round = 0; round < 2; round++) {
      client.world.load(snapshot)
      client.run(10)
      expect(client.world.ints).toEqual(server.world.ints)
    }
    expect(balls[0]().y).not.toBeCloseTo(0.1, 1)
  })
}
