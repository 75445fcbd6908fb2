import { defineGame, entityRef, openJournal, press, Replay } from 'tickmesh'
import { physics2d } from 'tickmesh/physics2d'
import { physics3d } from 'tickmesh/physics3d'
import { testMatch } from 'tickmesh/testing'
import { describe, expect, it } from 'vitest'
import { benchTop } from './bench-top.ts'

const speedOf = ({ vx, vy, vz = 0 }) => Math.hypot(vx, vy, vz)
const placeOf = ({ x, y }) => [x, y].map((value) => Math.round(value * 10) / 10 + 0)

describe.each([2, 3])('in %dD', (dimensions) => {
  const is3d = dimensions === 3
  const point = (x: number, y = 0, z = 0) => (is3d ? { x, y, z } : { x, y })
  const shape = { kind: is3d ? 'sphere' : 'circle', radius: 0.25 }
  const ends = { at: point(-0.5), atOther: point(0.5) }
  const JOINTS = {
    fixed: ends,
    hinge: { ...ends, ...(is3d && { axis: point(0, 0, 1) }), limits: [-1, 1] },
    slider: { ...ends, axis: point(1), limits: [-0.1, 0.1] },
    rope: { length: 1.2 },
    spring: { length: 1, stiffness: 50 },
    ...(is3d && { ball: ends }),
  }
  const turnedBy = (angle: number) => (is3d ? { qz: Math.sin(angle / 2), qw: Math.cos(angle / 2) } : { angle })

  /** Each link is tied to the body that stands 1 m to its left. */
  function gameOf(kind: string, more = {}) {
    const physics = (is3d ? physics3d : physics2d)({ gravity: point(0) })
    const fields = { ...physics.fields, to: entityRef() }
    const joints = [{ kind, to: 'to', ...JOINTS[kind] }]
    const entity = (body) => ({ fields, body: physics.body({ shape, joints, ...body }) })
    const entities = { link: { ...entity({}), ...more }, heavy: entity({ mass: 5 }), post: entity({ kind: 'fixed' }) }
    return defineGame({ id: 'joined', predict: 'all', input: { jump: press() }, entities })
  }

  function chain(kind: string, types: string[]) {
    const { add, run } = benchTop(gameOf(kind))
    const bodies = []
    for (const [x, type] of types.entries()) bodies.push(add(type, { x, to: bodies.at(-1)?.().id ?? 0 }))
    run(2)
    /** Runs some ticks, in which nothing may fly off. */
    const places = () => {
      run(10, () => expect(Math.max(...bodies.map((body) => speedOf(body())))).toBeLessThan(0.5))
      return bodies.flatMap((body) => placeOf(body()))
    }
    return { add, run, bodies, places }
  }

  describe.each(Object.keys(JOINTS))('with a joint of the kind %s', (kind) => {
    it.each([0, 1, 3])('a chain follows its link %d when that is teleported', (moved) => {
      const { bodies, places } = chain(kind, ['link', 'heavy', 'link', 'link'])
      Object.assign(bodies[moved](), { x: 100 + moved, y: -30 })
      expect(places()).toEqual([100, -30, 101, -30, 102, -30, 103, -30])
    })

    it('a body that is tied to the world comes back to its joint', () => {
      const { bodies, places } = chain(kind, ['post', 'link'])
      bodies[1]().x = 100
      expect(places()).toEqual([0, 0, expect.closeTo(1.1, 0), 0])
    })

    it('all that hangs on a fixed body follows it', () => {
      const { bodies, places } = chain(kind, ['post', 'link', 'link'])
      bodies[0]().y = 40
      expect(places()).toEqual([0, 40, 1, 40, 2, 40])
    })
  })

  it('bodies that are teleported together stay where they were put', () => {
    const { bodies, places } = chain('rope', ['link', 'link'])
    Object.assign(bodies[0](), { x: 50 })
    Object.assign(bodies[1](), { x: 50, y: 0.8 })
    expect(places()).toEqual([50, 0, 50, 0.8])
  })

  it('of two bodies that are teleported apart, the lighter one goes to the heavier', () => {
    const { bodies, places } = chain('hinge', ['link', 'heavy'])
    bodies[0]().x = -70
    bodies[1]().x = 70
    expect(places()).toEqual([69, 0, 70, 0])
  })

  it.each(['fixed', 'hinge', 'slider'])('a body on a %s joint follows a turn', (kind) => {
    const { bodies, places } = chain(kind, ['link', 'link'])
    Object.assign(bodies[0](), turnedBy(Math.PI / 2))
    expect(places()).toEqual([0, 0, 0, 1])
  })

  it('a body that is spawned far from its joint starts at it', () => {
    const { add, bodies, places } = chain('hinge', ['link'])
    bodies.push(add('heavy', { x: -80, y: 9, to: bodies[0]().id }))
    expect(places()).toEqual([0, 0, 1, 0])
  })

  it('a light body that is joined to a far and heavy one goes there', () => {
    const { add, run, bodies, places } = chain('fixed', ['link'])
    bodies.push(add('heavy', { x: 20, ...turnedBy(Math.PI / 2) }))
    run(1)
    bodies[1]().to = bodies[0]().id
    expect(places()).toEqual([20, -1, 20, 0])
  })

  it('a chain between two fixed bodies breaks at the one that is teleported', () => {
    const { bodies, places } = chain('hinge', ['post', 'link', 'link', 'post'])
    bodies[3]().x = 60
    expect(places()).toEqual([0, 0, 1, 0, 2, 0, 60, 0])
    expect(bodies.map((body) => body().to !== 0)).toEqual([false, true, true, false])
  })

  it('a spring that is stretched a little pulls, unless its body says that it has teleported', () => {
    const pulled = chain('spring', ['link', 'link'])
    pulled.bodies[1]().x = 3
    pulled.run(2)
    expect(pulled.bodies[0]().vx).toBeGreaterThan(2)
    const { bodies, places } = chain('spring', ['link', 'link'])
    Object.assign(bodies[1](), { x: 3 }).teleported()
    expect(places()).toEqual([2, 0, 3, 0])
  })

  it('no short teleport makes a body fast', () => {
    for (const way of [0.02, 0.05, 0.09, 0.11, 0.3, 1]) {
      const { bodies, run } = chain('fixed', ['link', 'link'])
      bodies[1]().x += way
      run(10, () => expect(speedOf(bodies[0]())).toBeLessThan(3))
    }
  })

  it.each(['a step', 'the rules'])(
    'a teleport by %s is one jump of both bodies on the screen, and replays',
    { tags: ['long'] },
    async (who) => {
      const jump = (link) => Object.assign(link, { x: 200 }).teleported()
      const game = gameOf('hinge', { step: (link, input) => input.jump && jump(link) })
      const rules = {
        onJoin: (room, { seat }) => void room.spawn('heavy', { x: 1, to: room.spawn('link', { owner: seat }).id }),
      }
      const match = testMatch(game, rules, { record: true, network: { rttMs: 80 } })
      const player = await match.join()
      await match.run(300)
      const drawn = new Set()
      player.room.onFrame((view) => drawn.add(Math.round(view.heavy.at(0).x)))
      await match.run(50)
      if (who === 'a step') player.press('jump')
      else match.room.call(() => jump(match.room.world.link.at(0)))
      await match.run(500)
      expect([...drawn]).toEqual([1, 201])
      const replay = new Replay(openJournal(match.recording(), game))
      replay.seek(replay.lastTick)
      expect(replay.world.byName.heavy.at(0).x).toBeCloseTo(201, 1)
    },
  )
})
