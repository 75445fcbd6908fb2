/** Revision 5 moves the bodies that can touch nothing without Rapier. Revision 4, which gives it all bodies, is the oracle. */
import { SeededRandom } from '@tickmesh/shared'
import { defineGame, entityRef, int } from 'tickmesh'
import { physics2d } from 'tickmesh/physics2d'
import { physics3d } from 'tickmesh/physics3d'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { searchRounds } from '../../../scripts/rigs/rounds.ts'
import { Solver } from '../../src/physics/solver.ts'
import { benchTop } from './bench-top.ts'

const SIDE = 8
const KINDS = ['ball', 'crate', 'balloon', 'wedge', 'hammer', 'ghost', 'probe', 'lift'] as const

/** A closed room of thin walls, turned and away from the origin, with a post and a hull that lies far from its position. */
function sceneryOf(dimensions: 2 | 3, v) {
  const square = [-1, 1].flatMap((y) => [y, -y].map((x) => [x * SIDE, y * SIDE]))
  const line = { kind: 'line', points: [...square, square[0]].map(([x, y]) => v(x, y)) }
  const sides = [0, 1, 2, 3].map((a) => [a, (a + 1) % 4, 4 + ((a + 1) % 4), 4 + a])
  const mesh = {
    kind: 'mesh',
    points: [-SIDE, SIDE].flatMap((z) => square.map(([x, y]) => v(x, y, z))),
    triangles: [...sides, [3, 2, 1, 0], [4, 5, 6, 7]].flatMap(([a, b, c, d]) => [a, c, b, a, d, c]),
  }
  return [
    { name: 'wall', bounce: 0.5, shape: { ...(dimensions === 3 ? mesh : line), at: v(1, 1, 1), angle: 0.1 } },
    { name: 'post', shape: { kind: 'capsule', radius: v(0.5, 0).x, height: v(3, 0).x, at: v(-5, -4) } },
    { name: 'rock', shape: { kind: 'hull', points: [v(4, -4, -2), v(7, -4, -2), v(5, -2), v(5, -5, 2)] } },
    { name: 'mist', sensor: true, shape: { kind: 'capsule', radius: v(3, 0).x, height: v(7, 0).x } },
  ]
}

function makeHall(dimensions: 2 | 3, { metre = 1, tickRate = 60, gravity = 10 } = {}) {
  const v = (x: number, y: number, z = 0) => ({ x: x * metre, y: y * metre, ...(dimensions === 3 && { z: z * metre }) })
  const { fields, body, force } = (dimensions === 3 ? physics3d : physics2d)({
    unitsPerMetre: metre,
    topSpeed: 900 * metre,
    gravity: v(gravity / 7, -gravity, gravity / 9),
    scenery: sceneryOf(dimensions, v),
  })
  const round = { kind: dimensions === 3 ? 'sphere' : 'circle', radius: 0.2 * metre }
  const box = { kind: 'box', width: metre, height: metre / 2, ...(dimensions === 3 && { depth: metre / 3 }) }
  const hull = { kind: 'hull', points: [v(-0.3, -0.2, -0.2), v(0.3, -0.2, -0.2), v(0, 0.3), v(0, -0.25, 0.3)] }
  const type = (options, more = {}) => ({
    max: 4,
    fields: { ...fields, to: entityRef(), contacts: int(0, 10_000) },
    body: body(options),
    onContact: (entity) => void entity.contacts++,
    ...more,
  })
  const step = (entity) => force(entity, 0.3 * metre, 0, ...(dimensions === 3 ? [0] : []))
  const entities = {
    ball: type({ shape: round, mass: 0.45, drag: 0.6, bounce: 0.8, friction: 0, turns: false }),
    crate: type({ shape: box, mass: 31, spinDrag: 0.3 }),
    balloon: type({ shape: round, mass: 7, gravity: -0.3, drag: 5 }, { step }),
    wedge: type({ shape: hull, mass: 3 }),
    hammer: type({ shape: [round, { ...box, at: v(0.3, 0.6) }], turns: false, gravity: 0.7 }),
    ghost: type({ shape: round, ignores: ['wall'], gravity: 0, drag: 9 }),
    probe: type({ shape: round, sensor: true }),
    lift: type({ shape: { ...box, at: v(0.5, 0) }, kind: 'kinematic', drag: 0.2 }),
    bob: type({ shape: round, joints: [{ kind: 'rope', to: 'to', length: 2 * metre }] }),
  }
  return { v, game: defineGame({ id: 'hall', tickRate, input: {}, entities }) }
}

function countJobs(): () => number {
  const solve = vi.spyOn(Solver.prototype, 'solve')
  onTestFinished(() => solve.mockRestore())
  return () => solve.mock.calls.length
}

describe.each([2, 3] as const)('in %dD', (dimensions) => {
  const { game } = makeHall(dimensions)

  function expectSameBits(options, seed: number, throws: number): void {
    const { game, v } = makeHall(dimensions, options)
    const random = new SeededRandom(seed)
    const upTo = (max: number) => (2 * random.next() - 1) * max
    const jobs = countJobs()
    const counts = { 4: 0, 5: 0, contacts: 0 }
    for (let round = 0; round < throws; round++) {
      const kind = KINDS[round % KINDS.length]
      const speed = [0, 0.05, 3, 30, 150, 500][Math.floor(6 * random.next())]
      const { x: vx, y: vy, z: vz } = v(upTo(speed), upTo(speed), upTo(speed))
      const turn = dimensions === 3 ? { qx: upTo(1), qy: upTo(1), qz: upTo(1), qw: upTo(1) } : { angle: upTo(3.14) }
      const fields = {
        ...v(upTo(7), upTo(7), upTo(7)),
        ...{ vx, vy, ...(dimensions === 3 && { vz }) },
        ...(random.next() < 0.6 && turn),
        ...(random.next() < 0.1 && { [dimensions === 3 ? 'spinY' : 'spin']: upTo(20) }),
      }
      const [before, after] = ([4, 5] as const).map((revision) => {
        const { world, add, run } = benchTop(game)
        world.physicsRevision = revision
        const body = add(kind, fields)
        const states: string[] = []
        const from = jobs()
        run(45, () => void states.push(`${body().contacts} ${world.ints.join()}`))
        counts[revision] += jobs() - from
        counts.contacts += body().contacts
        return states
      })
      const tick = after.findIndex((state, at) => state !== before[at])
      expect(tick, `the first other tick of ${kind} ${JSON.stringify(fields)}`).toBe(-1)
    }
    expect(counts[5]).toBeLessThan(0.7 * counts[4])
    expect(counts.contacts).toBeGreaterThan(0)
  }

  it('a single body flies, bounces and sleeps with the same bits as in Rapier', () => expectSameBits({}, 1, 8))

  it.each([
    { metre: 1, tickRate: 60, gravity: 10 },
    { metre: 100, tickRate: 50, gravity: 0 },
    { metre: 32, tickRate: 10, gravity: 60 },
  ])('it does so with %o', { tags: ['long'] }, (options) => expectSameBits(options, 2, searchRounds(24, 100, 400)))

  it('a body moves alike whether or not a neighbour that it never touches is known', () => {
    const jobs = countJobs()
    const [alone, beside] = [false, true].map((hasNeighbour) => {
      const { add, run } = benchTop(game)
      const ball = add('ball', { y: 3, vx: 3.3, vy: 4.1 })
      if (hasNeighbour) add('ball', { x: 0.35, y: 3.35, vx: 3.3, vy: 4.1 })
      const from = jobs()
      const path: number[] = []
      run(40, () => void path.push(ball().x, ball().y, ball().vx, ball().vy))
      return { path, jobs: jobs() - from }
    })
    expect([alone.jobs, beside.jobs]).toEqual([0, 40])
    expect(beside.path).toEqual(alone.path)
  })

  it.each([20, 90, 350])('a ball at %d m/s stays inside of thin walls', (speed) => {
    const { add, run } = benchTop(game)
    const ball = add('ball', { y: 3, vx: 0.8 * speed, vy: 0.6 * speed })
    run(60, () => expect(Math.max(Math.abs(ball().x - 1), Math.abs(ball().y - 1))).toBeLessThan(SIDE + 1))
    expect(ball().contacts).toBeGreaterThan(0)
  })

  it('a ball that leaves a bat much faster than either was stays inside of thin walls', () => {
    const { add, run } = benchTop(game)
    add('lift', { x: 3.19, y: 1, vx: 120 })
    const ball = add('ball', { x: 4.4, y: 1, vx: -120 })
    run(1)
    expect(ball().contacts).toBe(2)
    expect(ball().x).toBeLessThan(9.05)
  })

  it('two fast bodies that were alone hit each other', () => {
    const { add, run } = benchTop(game)
    const [left, right] = [-1, 1].map((side) => add('ball', { x: 1 + 5 * side, y: 3, vx: -70 * side }))
    run(7)
    expect(left().x).toBeLessThan(right().x)
    expect(left().contacts).toBeGreaterThan(0)
  })

  it('a sensor hears of a lone body that crosses it within a tick', () => {
    const jobs = countJobs()
    const { add, run } = benchTop(game)
    const probe = add('probe', { y: 6 })
    add('ball', { x: -3, y: 6, vx: 120 })
    run(3)
    expect([probe().contacts, jobs()]).toEqual([1, 0])
  })

  it('a joint holds a body that is far from all others', () => {
    const { add, run } = benchTop(game)
    const bob = add('bob', { y: 3.5, to: add('lift', { y: 5 })().id })
    run(60)
    expect(bob().y).toBeGreaterThan(2.9)
  })

  it('in revision 4, Rapier computes every moving body', () => {
    const jobs = countJobs()
    const { add, run, world } = benchTop(game)
    world.physicsRevision = 4
    add('ball', { y: 3 })
    run(10)
    expect(jobs()).toBe(10)
  })
})
