import { advanceByMotion, LagCompensation, LazyLagCompensation, Simulation, World } from '@tickmesh/shared/internal'
import {
  axis,
  bool,
  defineGame,
  defineRules,
  enumeration,
  fixed,
  flags,
  type Grid,
  grid,
  int,
  moveBox,
  press,
  SeededRandom,
  serverOnly,
} from 'tickmesh'
import { checkGame, testMatch } from 'tickmesh/testing'
import { describe, expect, test } from 'vitest'
import { rounds } from '../../../scripts/rigs/rounds.ts'
import { boxWorld, CELL, DT, NO_WALLS } from './box-world.ts'

const SIZE = { width: 16, height: 24, gravity: 900 }
const HERO = { ...SIZE, solidGrid: 'ground' }

describe.each([1 / 256, 0.1, 1].flatMap((step) => [{}, { arcade: {} }].map((mode) => ({ step, mode }))))(
  'with steps of $step and $mode',
  ({ step, mode }) => {
    const options = { ...HERO, ...mode }

    test('cells stop a box as a list of the same walls does, at any speed, also if it starts in them', () => {
      const random = new SeededRandom(1)
      const { ground, spawn } = boxWorld(step)
      const walls = Array.from({ length: 80 * 40 }, (_, n) => ({
        x: n % 80,
        y: Math.floor(n / 80),
        value: random.int(1, 9),
      }))
        .filter(({ value }) => value <= 2)
        .map(({ x, y, value }) => {
          ground.set(x, y, value)
          return { x: (x + 0.5) * CELL, y: (y + 0.5) * CELL, width: CELL, height: CELL, oneWay: value === 2 }
        })
      const solidCell = (value: number) => (value === 2 ? 'oneWay' : value === 1)
      const [a, b] = [spawn({}), spawn({})]
      const speed = () => 90_000 * (2 * random.next() - 1) ** 9
      for (let round = 0; round < rounds(300, 20_000); round++) {
        const box = { ...SIZE, ...mode, width: 16 + 30 * random.next(), height: 16 + 30 * random.next() }
        const start = { x: 1400 * random.next() - 60, y: 760 * random.next() - 60, vx: speed(), vy: speed() }
        const sides = moveBox(Object.assign(a, start), DT, NO_WALLS, { ...box, solidGrid: 'ground', solidCell })
        expect(sides).toBe(moveBox(Object.assign(b, start), DT, walls, box))
        expect(Math.max(Math.abs(a.x - b.x), Math.abs(a.y - b.y))).toBeLessThan(1.01 * step)
      }
    })

    test('a box runs over seams between cells, chunks and walls, and falls in the tick after its floor is removed', () => {
      const { ground, spawn } = boxWorld(step)
      const walls = [{ x: -50, y: 520, width: 100, height: 16 }]
      ground.fill(0, 32, 80, 1, 1)
      const box = spawn({ x: -60, y: 500, vx: 420 })
      for (let tick = 0; tick < 100; tick++)
        expect(moveBox(box, DT, walls, options)).toMatchObject({ down: true, right: false })
      expect([box.x, box.y]).toEqual([640, 500])
      ground.fill(0, 32, 80, 1, 0)
      expect(moveBox(box, DT, walls, options).down).toBe(false)
    })

    test('a cell that appears in a box pushes it to the nearest free place', () => {
      const { ground, spawn } = boxWorld(step)
      ground.fill(0, 32, 80, 1, 1)
      const box = spawn({ x: 100, y: 500 })
      ground.set(6, 31, 1)
      expect([moveBox(box, DT, NO_WALLS, options).down, box.x, box.y]).toEqual([true, 88, 500])
      ground.fill(0, 31, 80, 1, 1)
      expect([moveBox(box, DT, NO_WALLS, options).down, box.x, box.y]).toEqual([true, 88, 484])
    })

    test('a box stays grounded up and down a slope on cells', () => {
      const { ground, spawn } = boxWorld(step)
      const walls = [
        { ax: 100, ay: 512, bx: 200, by: 430 },
        { ax: 200, ay: 430, bx: 300, by: 512 },
      ]
      ground.fill(0, 32, 80, 1, 1)
      const box = spawn({ x: 50, y: 500, vx: 187 })
      for (let tick = 0; tick < 100; tick++)
        expect(moveBox(box, DT, walls, options)).toMatchObject({ down: true, right: false })
      expect(box.y).toBe(500)
    })
  },
)

test.each([
  [bool(true), false, true],
  [int(-5, 5), 0, -5],
  [enumeration('air', 'rock'), 'air', 'rock'],
  [flags('hot'), { hot: false }, { hot: true }],
])('without `solidCell`, only the zero value is empty: %#', (cell, empty, solid) => {
  const { ground, spawn } = boxWorld(1, cell)
  ground.fill(0, 0, 80, 32, empty)
  ground.fill(0, 32, 80, 1, solid)
  const box = spawn({ x: 50, y: 50, vy: 90_000 })
  moveBox(box, DT, NO_WALLS, HERO)
  expect(box.y).toBe(500)
})

test('a wrong grid, limit or acceleration gets a clear error', () => {
  const box = boxWorld(1).spawn({})
  for (const solidGrid of ['gruond', 'box'])
    expect(() => moveBox(box, DT, NO_WALLS, { ...HERO, solidGrid })).toThrow("Use one of: 'ground'")
  expect(() => moveBox(box, DT, NO_WALLS, { ...HERO, solidGrid: boxWorld(1).ground as never })).toThrow(
    'must be the name',
  )
  expect(() => moveBox(boxWorld(1, serverOnly(bool())).spawn({}), DT, NO_WALLS, HERO)).toThrow('a public grid')
  expect(() => moveBox({ ...box }, DT, NO_WALLS, HERO)).toThrow('Pass the entity itself')
  for (const arcade of [{ dragX: -1 }, { dragY: Number.NaN }, { maxVelocityY: -1 }, { maxSpeed: -1 }])
    expect(() => moveBox(box, DT, NO_WALLS, { ...HERO, arcade })).toThrow('numbers of at least 0')
  expect(() => moveBox(box, DT, NO_WALLS, HERO, Number.NaN)).toThrow('the acceleration NaN, 0')
})

const number = fixed(-2000, 2000, 1 / 1024)
const MINER = { ...HERO, arcade: { dragX: 800, maxVelocityX: 200 } }
const game = defineGame({
  id: 'miners',
  input: { run: axis(), dig: press() },
  grids: { ground: grid(120, 40, bool(), { cellSize: CELL, clips: true }) },
  entities: {
    hero: {
      fields: { x: number, y: number, vx: number, vy: number, grounded: bool() },
      motion(hero, { run }, dt) {
        hero.grounded = moveBox(hero, dt, NO_WALLS, MINER, 600 * run).down
      },
      step(hero, { dig }, ctx) {
        if (dig > 0) ctx.world.ground.fill(hero.x / CELL - 1, (hero.y + 20) / CELL, 3, 1, false)
        ctx.move(hero)
      },
    },
  },
})

test.each([{}, { interest: { grid: { radius: 400, around: ['hero' as const] } } }])(
  "a client predicts a fall into its own hole, and rolls back for the server's: %o",
  { tags: ['long'] },
  async (more) => {
    const rules = defineRules(game, {
      ...more,
      onCreate: (room) => room.world.ground.fill(0, 32, 120, 8, true),
      onJoin: (room, { seat }) => void room.spawn('hero', { owner: seat, x: 400, y: 500 }),
    })
    const match = testMatch(game, rules, { network: { rttMs: 200 } })
    const [ann, bob] = [await match.join(), await match.join()]
    await match.run(1_000)
    const { ownCorrections } = ann.room.stats
    ann.hold({ run: 1 })
    await match.run(1_000)
    ann.release()
    await match.run(400)
    ann.press('dig')
    await match.until(() => ann.own('hero').y > 500, 80)
    await match.run(800)
    expect(ann.own('hero')).toMatchObject({ y: 516, grounded: true })
    expect(ann.room.stats.ownCorrections).toBe(ownCorrections)
    match.room.call(() => match.room.world.ground.fill(0, 32, 120, 3, false))
    await match.run(1_500)
    for (const player of [ann, bob]) {
      expect(player.state('hero').map(({ y }) => Math.round(y))).toEqual([548, 548])
      expect(player.room.stats.checkFailures).toBe(0)
    }
    await match.stop()
    const problems = await checkGame({ game, rules }, { seconds: 2 })
    expect(problems.filter(({ level }) => level !== 'note')).toEqual([])
  },
)

test.each(['whole', 'lazy', 'lazy, after the grid'])(
  "a rewind extrapolates a box among the cells of its client's snapshot: %s",
  (how) => {
    const stored = new Map<number, Int32Array>()
    const snapshots = { find: (tick: number) => stored.get(tick) }
    const sim = new Simulation(game, { side: 'server', development: false, snapshots })
    const { world, context, inputs } = sim
    const ground = world.byName.ground as unknown as Grid<boolean>
    const viewer = world.spawn(0, 1, 1)
    world.assign(world.spawn(0, 2, 2), { x: 100, y: 490, vy: 300 })
    world.settle()
    // Only the oldest tick has a floor.
    stored.set(2, world.ints.slice()).set(3, world.ints.slice())
    ground.fill(0, 32, 120, 1, true)
    stored.set(1, world.ints.slice())
    context.past =
      how === 'whole'
        ? new LagCompensation(
            world,
            inputs,
            { predicting: false, strict: false, snapshots },
            context,
            context.observers,
          )
        : new LazyLagCompensation(sim, snapshots)
    world.tick = 4
    context.begin(4)
    inputs.setStamp(1, 1, 1, 9)
    const seen = context.seenBy(viewer).world
    if (how.endsWith('grid')) expect((seen.ground as unknown as Grid<boolean>).get(6, 32)).toBe(false)
    expect([...(seen.hero as Iterable<object>)][1]).toMatchObject({ y: 500, grounded: true })
  },
)

test('where the cells are unknown, a box that stands between two rows keeps standing, and any other falls', () => {
  const world = new World(game)
  const heroes = [500, 495].map((y) => Object.assign(world.spawn(0, y, 0), { x: 100, y }))
  advanceByMotion(world, DT)
  expect(heroes.map(({ y }) => y)).toEqual([500, 495.25])
})
