/** Tests what screens draw of entities that are attached to others. */
import { defineBots, defineGame, entityRef, fixed, int, linear, parentRef, press, stick, watchable } from 'tickmesh'
import { testMatch } from 'tickmesh/testing'
import { Lab } from 'tickmesh/testing/advanced'
import { describe, expect, it } from 'vitest'
import { gapsOf, Kitchen, kitchenGame, wayBack } from './kitchen.ts'

const INTEREST = { interest: { grid: { radius: 50, around: ['cook'], limitsSpectators: false } } }

describe.each([20, 200])('at a round trip of %i ms', (rttMs) => {
  it.each([
    ['', {}, {}],
    [', with interest', {}, INTEREST],
    [", with predict: 'all'", { predict: 'all' }, {}],
  ])(
    'a pot on a passenger in a van is in its place in every frame%s',
    { tags: ['long'] },
    async (_, options, rules) => {
      const kitchen = new Kitchen(kitchenGame(options), rules)
      const { lab } = kitchen
      const [ann, bob, cat] = [await kitchen.join(rttMs), await kitchen.join(rttMs), await kitchen.join(rttMs)]
      const spectator = await kitchen.join(rttMs, { spectateMs: 0 })
      bob.room.press('grab')
      for (bob.move.x of [1, -1, 0]) await lab.run(300)
      ann.room.press('drive')
      bob.room.press('ride')
      // Players slide onto their seats first.
      await lab.run(1_000)
      for (const { frames } of [ann, bob, cat, spectator]) frames.length = 0
      for (const [x, y] of [
        [1, 0],
        [0.7, 0.7],
        [-1, 0],
        [0, 0],
      ]) {
        Object.assign(ann.move, { x, y })
        await lab.run(500)
      }
      for (const { frames } of [ann, bob, cat, spectator]) {
        expect(gapsOf(frames).length).toBeGreaterThan(300)
        expect(Math.max(...gapsOf(frames))).toBeLessThan(0.01)
        expect(Math.max(...frames.map(({ van }) => van[0]?.x ?? 0))).toBeGreaterThan(5)
      }
      expect(kitchen.findings).toEqual([])
    },
  )

  it('a grab and a throw show in the next frame, and the pot never moves backwards', { tags: ['long'] }, async () => {
    const kitchen = new Kitchen()
    const { room, move, frames } = await kitchen.join(rttMs)
    move.x = 1
    await kitchen.lab.run(1_000)
    frames.length = 0
    room.press('grab')
    await kitchen.lab.run(500)
    expect(frames.filter(({ pot }) => pot[0].carrier === 0)).toEqual([])
    const thrownAt = frames.length
    room.press('hurl')
    await kitchen.lab.run(3_000)
    expect(frames.slice(thrownAt).filter(({ pot }) => pot[0].carrier !== 0)).toEqual([])
    expect(wayBack(frames.map(({ pot }) => pot[0].x))).toBeLessThan(0.002)
    expect(frames.slice(thrownAt, thrownAt + 40).filter(({ pot, cook }) => pot[0].x < cook[0].x)).toEqual([])
    expect(frames.at(-1)?.pot[0].x).toBe(kitchen.room.world.pot.at(0).x)
  })

  it('a driver steers a van that it does not own without delay, and the van stays when it leaves', {
    tags: ['long'],
  }, async () => {
    const kitchen = new Kitchen()
    const [ann] = [await kitchen.join(rttMs), await kitchen.join(rttMs)]
    ann.room.press('drive')
    await kitchen.lab.run(50)
    ann.move.x = 1
    await kitchen.lab.run(40)
    expect(ann.frames.at(-1)?.van[0].x).toBeGreaterThan(0.1)
    await kitchen.lab.run(600)
    ann.room.press('leave')
    await kitchen.lab.run(1_500)
    expect(wayBack(ann.frames.map(({ van }) => van[0].x))).toBeLessThan(0.002)
    ann.room.press('drive')
    await kitchen.lab.run(300)
    await ann.room.leave()
    await kitchen.lab.run(500)
    expect([...kitchen.room.world.van].map(({ owner }) => owner)).toEqual([0])
  })

  it('of two players who grab at once, one gets the pot, and both screens agree', { tags: ['long'] }, async () => {
    const kitchen = new Kitchen()
    const players = [await kitchen.join(rttMs), await kitchen.join(rttMs)]
    for (const [n, { room, move }] of players.entries()) {
      move.x = n === 0 ? 1 : -1
      room.press('grab')
    }
    await kitchen.lab.run(20)
    expect(players.map(({ frames }) => frames.at(-1)?.pot[0].carrier)).toEqual([3, 4])
    await kitchen.lab.run(1_500)
    const { carrier } = kitchen.room.world.pot.at(0)
    expect([3, 4]).toContain(carrier)
    for (const { frames } of players) {
      expect(frames.at(-1)?.pot[0].carrier).toBe(carrier)
      expect(Math.max(...gapsOf(frames))).toBeLessThan(0.01)
    }
  })

  it('shots from and at a passenger are judged where the shooter drew it', { tags: ['long'] }, async () => {
    const shots = []
    const kitchen = new Kitchen(kitchenGame({}, (shot) => shots.push(shot)))
    const [ann, bob] = [await kitchen.join(rttMs), await kitchen.join(rttMs)]
    ann.room.press('drive')
    bob.room.press('ride')
    ann.move.x = 1
    await kitchen.lab.run(1_500)
    const drawn = bob.frames.at(-1)?.cook[1]
    bob.room.press('shoot')
    await kitchen.lab.run(400)
    ann.room.press('shoot')
    await kitchen.lab.run(400)
    expect(Math.hypot(shots[0].x - drawn.x, shots[0].y - drawn.y)).toBeLessThan(0.01)
    expect(shots[1].hit).toBe(drawn.id)
  })

  it('an entity that a step gives away goes on without a parentRef, too', { tags: ['long'] }, async () => {
    const place = fixed(-100, 100, 1 / 1024)
    const game = defineGame({
      id: 'bowling',
      input: { move: stick(), roll: press() },
      entities: {
        ball: {
          fields: { x: place, vx: place },
          motion: linear(['x', 'vx']),
          step(ball, { roll }, ctx) {
            if (roll) Object.assign(ball, { vx: 10, owner: 0 })
            ctx.move(ball)
          },
        },
      },
    })
    const onJoin = (room, { seat }) => void room.spawn('ball', { owner: seat })
    const lab = new Lab({ game, rules: { onJoin }, seed: 1 })
    const ann = await lab.join({ path: { rttMs } })
    const xs: number[] = []
    ann.onFrame((view) => void xs.push(view.ball.at(0).x))
    await lab.run(1_500)
    xs.length = 0
    ann.press('roll')
    await lab.run(2_500)
    const steps = xs.slice(2).map((x, n) => x - xs[n + 1])
    expect(Math.min(...steps)).toBeGreaterThan(0.1)
    expect(Math.max(...steps)).toBeLessThan(0.2)
  })
})

it('a passenger that leaves a moving van slides to its own time', { tags: ['long'] }, async () => {
  const kitchen = new Kitchen()
  const { room, frames } = await kitchen.join(200)
  kitchen.room.call(() => (kitchen.room.world.van.at(0).cruise = 10))
  room.press('ride')
  await kitchen.lab.run(1_500)
  frames.splice(0, frames.length - 1)
  room.press('leave')
  await kitchen.lab.run(800)
  const xs = frames.map(({ cook }) => cook[0].x)
  expect(xs.at(-1) - xs[0]).toBeGreaterThan(2)
  expect(Math.max(...xs.slice(1).map((x, n) => Math.abs(x - xs[n])))).toBeLessThan(0.8)
})

it('a hazard that `predict` names is drawn where the server judges it', async () => {
  const place = fixed(-100, 100, 1 / 1024)
  const game = defineGame({
    id: 'bombs',
    input: {},
    predict: (entity, seat) => entity.owner === seat || entity.type === 'bomb',
    entities: {
      bomb: { fields: { x: place, vx: place }, motion: linear(['x', 'vx']) },
      hero: {
        fields: { x: place, hitAt: fixed(-100, 100, 1 / 1024, { smooth: false }) },
        step(hero, _input, ctx) {
          for (const { x } of ctx.world.bomb) if (hero.hitAt === 0 && x >= hero.x) hero.hitAt = x
        },
      },
    },
  })
  const onJoin = (room, { seat }) => void [room.spawn('hero', { owner: seat, x: 20 }), room.spawn('bomb', { vx: 10 })]
  const lab = new Lab({ game, rules: { onJoin }, seed: 1 })
  const gaps: number[] = []
  const ann = await lab.join({ path: { rttMs: 200 } })
  ann.onFrame(({ hero, bomb }) => void (hero.at(0).hitAt > 0 && gaps.push(bomb.at(0).x - hero.at(0).hitAt)))
  await lab.run(2_500)
  expect(Math.abs(gaps[0])).toBeLessThan(10 / 60)
})

it('a room with a parked passenger goes idle, and wakes when the rules move the van', { tags: ['long'] }, async () => {
  const kitchen = new Kitchen()
  const { room, frames } = await kitchen.join(60)
  for (const name of ['grab', 'ride']) room.press(name)
  await kitchen.lab.run(5_000)
  expect(kitchen.room.stats.isResting).toBe(true)
  kitchen.room.call(() => (kitchen.room.world.van.at(0).x = 8))
  await kitchen.lab.run(800)
  expect(frames.at(-1)?.pot[0].x).toBe(8.5)
})

it.each([
  ['parentRef is drawn in the van', parentRef, true, []],
  ['entityRef is reported', entityRef, false, ['Declare passenger.van as parentRef() instead of entityRef().']],
])('a passenger that copies the place of the van in its %s', async (_, ref, isInside, remedies) => {
  const place = fixed(-100, 100, 1 / 1024)
  const game = defineGame({
    id: 'bus',
    input: {},
    entities: {
      passenger: {
        fields: { x: place, van: ref() },
        step(passenger, _input, ctx) {
          passenger.x = ctx.world.van.get(passenger.van)?.x ?? 0
        },
      },
      van: { fields: { x: place, vx: place }, motion: linear(['x', 'vx']) },
    },
  })
  const onJoin = (room, { seat }) =>
    void room.spawn('passenger', { owner: seat, van: room.spawn('van', { vx: 10 }).id })
  const lab = new Lab({ game, rules: { onJoin }, seed: 1 })
  const said: string[] = []
  const gaps: number[] = []
  const ann = await lab.join({ path: { rttMs: 100 }, report: ({ remedy }) => said.push(remedy) })
  ann.onFrame(({ passenger, van }) => void gaps.push(Math.abs(passenger.at(0).x - van.at(0).x)))
  await lab.run(2_500)
  expect([Math.max(...gaps) < 0.01, said]).toEqual([isInside, remedies])
})

it('a kill cam shows a passenger in the van that the watched player drives', { tags: ['long'] }, async () => {
  const kitchen = new Kitchen(kitchenGame({ watch: watchable() }))
  const [ann, bob, cat] = [await kitchen.join(200), await kitchen.join(20), await kitchen.join(20)]
  ann.room.press('drive')
  bob.room.press('ride')
  ann.move.x = 1
  kitchen.room.call(() => kitchen.room.players.get(3).watch(kitchen.room.players.get(1)))
  await kitchen.lab.run(1_000)
  cat.frames.length = 0
  await kitchen.lab.run(500)
  expect(gapsOf(cat.frames).length).toBeGreaterThan(40)
  expect(Math.max(...gapsOf(cat.frames))).toBeLessThan(0.01)
})

it('a direct bot sees itself in the van that it rides', async () => {
  const game = kitchenGame()
  const gaps: number[] = []
  const play = ({ view }) => {
    gaps.push(...gapsOf([{ pot: [], cook: [...view.cook], van: [...view.van] }]))
    return { ride: true }
  }
  const onCreate = (room) => void room.spawn('van', { cruise: 10 })
  const onJoin = (room, { seat }) => void room.spawn('cook', { owner: seat })
  const match = testMatch(game, { onCreate, onJoin }, { bots: defineBots(game, { fill: 2, direct: true, play }) })
  await match.join()
  await match.run(2_000)
  expect(gaps.length).toBeGreaterThan(20)
  expect(Math.max(...gaps)).toBeLessThan(0.01)
})

describe('with interest', () => {
  const seenBy = ({ frames }) => ['pot', 'cook', 'van'].map((type) => frames.at(-1)[type].length)

  it('a child is visible exactly while its parent is', async () => {
    const visible = (_room, _viewer, entity) => entity.isSecret !== true
    const kitchen = new Kitchen(kitchenGame(), { interest: { ...INTEREST.interest, visible } })
    const [ann] = [await kitchen.join(20), await kitchen.join(20)]
    const { pot, cook } = kitchen.room.world
    kitchen.room.call(() => Object.assign(pot.at(0), { carrier: cook.ownedBy(2).id, x: 200 }))
    await kitchen.lab.run(300)
    expect(seenBy(ann)).toEqual([1, 2, 1])
    kitchen.room.call(() => {
      pot.at(0).x = 0
      cook.ownedBy(2).isSecret = true
    })
    await kitchen.lab.run(300)
    expect(seenBy(ann)).toEqual([0, 1, 1])
  })

  it('sendToViewers reaches those who see a child, also before its first snapshot', async () => {
    const visible = (_room, _viewer, entity) => entity.isSecret !== true
    const game = kitchenGame({ messages: { toClient: { boils: { round: int(0, 9) } } } })
    const kitchen = new Kitchen(game, { interest: { ...INTEREST.interest, visible } })
    const players = [await kitchen.join(20), await kitchen.join(20)]
    const heard = players.map(({ room }) => {
      const rounds: number[] = []
      room.onMessage('boils', ({ round }) => rounds.push(round))
      return rounds
    })
    const { room } = kitchen
    const [pot, ann, bob] = [room.world.pot.at(0), room.world.cook.ownedBy(1), room.world.cook.ownedBy(2)]
    room.call(() => {
      Object.assign(pot, { carrier: bob.id, x: 200 })
      room.sendToViewers(pot, 'boils', { round: 1 })
      pot.x = 0
      bob.isSecret = true
      room.sendToViewers(pot, 'boils', { round: 2 })
      ann.rides = bob.id
      room.sendToViewers(pot, 'boils', { round: 3 })
      bob.rides = ann.id
      room.sendToViewers(pot, 'boils', { round: 4 })
    })
    await kitchen.lab.run(100)
    expect(heard).toEqual([
      [1, 3, 4],
      [1, 2, 3, 4],
    ])
  })

  it('a player sees what it rides, whatever `visible` says', async () => {
    const kitchen = new Kitchen(kitchenGame(), { interest: { visible: () => false } })
    const ann = await kitchen.join(20)
    expect(seenBy(ann)).toEqual([0, 1, 0])
    kitchen.room.call(() => (kitchen.room.world.cook.ownedBy(1).rides = kitchen.room.world.van.at(0).id))
    await kitchen.lab.run(300)
    expect(seenBy(ann)).toEqual([0, 1, 1])
  })
})
