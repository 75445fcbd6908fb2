/** Tests how the server moves children with their parents, and that this survives all that a room goes through. */
import {
  angle,
  defineGame,
  fixed,
  float32,
  int,
  NO_ENTITY,
  openJournal,
  ownerOnly,
  parentRef,
  placeIndex,
  Replay,
  stick,
} from 'tickmesh'
import { testMatch } from 'tickmesh/testing'
import { describe, expect, it } from 'vitest'
import { teleportsOf } from '../../shared/src/world/entity-rows.ts'
import { ResumeRig, WAYS } from '../resume/resume-rig.ts'
import { kitchenGame } from './kitchen.ts'

const place = fixed(-1000, 1000, 1 / 1024)

function trainGame(build = 'one') {
  return defineGame({
    id: 'yard',
    build,
    tickRate: 20,
    input: { move: stick() },
    entities: {
      flag: { fields: { x: fixed(-1000, 1000, 1 / 4), y: float32(), on: parentRef() } },
      car: {
        fields: { x: place, y: place, vx: place, heading: angle(16), seen: place, on: parentRef({ turns: true }) },
        step(car, _input, ctx) {
          car.x += car.vx * ctx.dt
          car.seen = ctx.world.car.get(car.on)?.x ?? 0
        },
      },
      seat: { fields: { number: int(0, 9), in: parentRef({ steers: true }) } },
      boat: {
        fields: { x: place, y: place },
        motion(boat, { move }, dt) {
          boat.x += move.x * dt
        },
      },
    },
  })
}

async function train(length: number) {
  const match = testMatch(trainGame(), {})
  await match.join()
  const cars = Array.from({ length }, (_, n) => match.room.call(() => match.room.spawn('car', { x: n })))
  return { match, cars }
}

describe('a child', () => {
  it('moves with a chain of parents in the same tick, steps after them, and adds its own way', async () => {
    const { match, cars } = await train(3)
    const [last, middle, first] = cars
    match.room.call(() => {
      Object.assign(last, { on: middle.id, vx: 5 })
      middle.on = first.id
      first.vx = 20
    })
    await match.run(1_000)
    const way = first.x - 2
    expect(way).toBeGreaterThan(15)
    expect([middle.x, last.x, last.seen]).toEqual([1 + way, 1.25 * way, middle.x])
  })

  it('with coarser fields does not drift', async () => {
    const { match, cars } = await train(1)
    match.room.call(() => (cars[0].vx = 1))
    const flag = match.room.call(() => match.room.spawn('flag', { on: cars[0].id }))
    await match.run(5_000)
    expect(Math.abs(flag.x - cars[0].x)).toBeLessThanOrEqual(1 / 8)
  })

  it('is teleported and turned with its parent, unless the same code has placed it', async () => {
    const { match, cars } = await train(3)
    const [parent, child, placed] = cars
    match.room.call(() => (child.on = placed.on = parent.id))
    await match.run(100)
    match.room.call(() => {
      Object.assign(parent, { x: 100, heading: Math.PI / 2 }).teleported()
      placed.x = 7
    })
    await match.run(100)
    expect([child.x, child.y, child.heading, placed.x]).toEqual([100, 1, parent.heading, 7])
    const { type } = match.room.world.car
    expect(teleportsOf(type, child.ints, child.row)).toBe(teleportsOf(type, parent.ints, parent.row))
  })

  it('is teleported only once if the same code teleports it and its parent', async () => {
    const { match, cars } = await train(2)
    match.room.call(() => (cars[1].on = cars[0].id))
    await match.run(100)
    match.room.call(() => {
      for (const car of cars) car.teleported()
    })
    await match.run(100)
    const [ofParent, ofChild] = cars.map(({ ints, row }) => teleportsOf(match.room.world.car.type, ints, row))
    expect(ofChild).toBe(ofParent)
  })

  it('without `turns` keeps its offset when its parent turns', async () => {
    const { match, cars } = await train(1)
    const flag = match.room.call(() => match.room.spawn('flag', { x: 3, on: cars[0].id }))
    await match.run(100)
    match.room.call(() => Object.assign(cars[0], { x: 10, heading: Math.PI / 2 }))
    await match.run(100)
    expect([flag.x, flag.y]).toEqual([13, 0])
  })

  it('does not follow a parent that the rules move as they detach it', async () => {
    const { match, cars } = await train(2)
    match.room.call(() => (cars[1].on = cars[0].id))
    await match.run(100)
    match.room.call(() => {
      cars[1].on = NO_ENTITY
      cars[0].x = 50
    })
    await match.run(100)
    expect(cars[1].x).toBe(1)
  })

  it('stays where it is when its parent is despawned, and its field is cleared', async () => {
    const { match, cars } = await train(2)
    match.room.call(() => (cars[1].on = cars[0].id))
    await match.run(100)
    match.room.call(() => match.room.despawn(cars[0]))
    await match.run(100)
    expect([cars[1].on, cars[1].x, cars[1].alive]).toEqual([NO_ENTITY, 1, true])
  })

  it.each([1, 2, 5])('in a cycle of %i becomes the root if it has the lowest id', async (length) => {
    const { match, cars } = await train(length)
    match.room.call(() => {
      for (const [n, car] of cars.entries()) car.on = cars[(n + 1) % length].id
    })
    await match.run(100)
    expect(cars.map(({ on }) => on !== NO_ENTITY)).toEqual(cars.map((_, n) => n > 0))
  })

  it('steers its parent if it is the first of several that want to', async () => {
    const match = testMatch(trainGame(), {})
    const players = [await match.join(), await match.join()]
    const boat = match.room.call(() => match.room.spawn('boat'))
    const [first] = players.map(({ seat }) =>
      match.room.call(() => match.room.spawn('seat', { owner: seat, in: boat.id })),
    )
    players[0].hold({ move: { x: 1, y: 0 } })
    players[1].hold({ move: { x: -1, y: 0 } })
    await match.run(1_000)
    expect(boat.x).toBeGreaterThan(0.5)
    match.room.call(() => (first.in = NO_ENTITY))
    await match.run(2_000)
    expect(boat.x).toBeLessThan(-0.5)
  })
})

describe('a crate that a truck carries 20 units in a tick', () => {
  /** `drive` runs in the truck's step, after it has moved. Without other crates, queries would not use the index. */
  async function haul(drive, stepCrate = () => {}) {
    const step = (truck, _input, { world }) => {
      if (truck.x >= 100) return
      truck.x += 20
      drive(truck, world)
    }
    const crate = { max: 16, fields: { x: place, y: place, on: parentRef() }, index: placeIndex(), step: stepCrate }
    const entities = { crate, truck: { fields: { x: place, y: place }, step } }
    const game = defineGame({ id: 'haul', tickRate: 20, input: {}, entities })
    const match = testMatch(game, {})
    await match.join()
    match.room.call(() => {
      for (let n = 0; n < 10; n++) match.room.spawn('crate', { x: 5 * n, y: 50 })
    })
    const carried = match.room.call(() => match.room.spawn('crate', { on: match.room.spawn('truck').id }))
    await match.run(500)
    return carried
  }

  it('is found at its new place by `within`, in the same tick', async () => {
    const counts = new Set()
    // The truck's query builds the index before the crate moves.
    const buildIndex = (_truck, world) => world.crate.within(0, 0, 1, () => {})
    await haul(buildIndex, ({ x, y }, _input, { world }) => {
      let count = 0
      world.crate.within(x, y, 1, () => count++)
      counts.add(count)
    })
    expect([...counts]).toEqual([1])
  })

  it.each([
    ['follows a last time if a step detaches it', () => NO_ENTITY, false, 60],
    ['stays behind if a step detaches it and teleports the truck', () => NO_ENTITY, true, 40],
    ['stays behind if a step gives it another parent', (world) => world.crate.at(0).id, false, 40],
  ])('%s', async (_, parentIn, teleports, x) => {
    const crate = await haul((truck, world) => {
      if (truck.x !== 60) return
      world.crate.at(10).on = parentIn(world)
      if (teleports) truck.teleported()
    })
    expect(crate.x).toBe(x)
  })
})

it('a parentRef that some clients would lack is refused', () => {
  const entities = { pot: { fields: { on: ownerOnly(parentRef()) } } }
  expect(() => defineGame({ id: 'a', input: {}, entities })).toThrow('pot.on is a parentRef that is ownerOnly')
})

it.each(Object.keys(WAYS))('children stay on their parents after: %s', { tags: ['long'] }, async (way) => {
  const first = trainGame()
  const resumeRig = new ResumeRig(way === 'upgrade' ? trainGame('two') : first, {}, { game: first, rules: {} })
  await resumeRig.join('ann')
  resumeRig.room.call(() => resumeRig.room.spawn('car', { x: 2, on: resumeRig.room.spawn('car', { vx: 5 }).id }))
  resumeRig.rig.run(500)
  await WAYS[way].go(resumeRig)
  if (way === 'waking') await resumeRig.join('bob')
  const before = resumeRig.room.world.car.at(0).x
  // After an upgrade, the room waits longer for its player.
  for (let n = 0; n < 30 && resumeRig.room.world.car.at(0).x === before; n++) resumeRig.rig.run(500)
  const [parent, child] = resumeRig.room.world.car
  expect(parent.x).toBeGreaterThan(before)
  expect([child.on, child.x - parent.x]).toEqual([parent.id, 2])
})

it('a recording of grabs, rides, shots and a teleport replays', async () => {
  const game = kitchenGame()
  const onJoin = (room, { seat }) => void room.spawn('cook', { owner: seat })
  const onCreate = (room) => void [room.spawn('pot'), room.spawn('van')]
  const match = testMatch(game, { onCreate, onJoin }, { record: true, network: { rttMs: 100 } })
  const ann = await match.join()
  ann.hold({ move: { x: 1, y: 0.5 } })
  for (const name of ['grab', 'drive', 'shoot', 'hurl', 'grab', 'leave']) {
    ann.press(name)
    match.room.call(() => Object.assign(match.room.world.van.at(0), { y: 9 }).teleported())
    await match.run(300)
  }
  const xsOf = ({ pot, cook, van }) => [...pot, ...cook, ...van].map(({ x }) => x)
  const xs = xsOf(match.room.world)
  const replay = new Replay(openJournal(match.recording(), game))
  while (replay.step());
  expect(xsOf(replay.world.byName)).toEqual(xs)
})
