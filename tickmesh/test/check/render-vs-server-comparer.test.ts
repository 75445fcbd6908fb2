/** What `tickmesh check` says about the screens: each faulty game beside its fixed twin. */
import {
  defineGame,
  defineRules,
  entityRef,
  fixed,
  float32,
  int,
  linear,
  NO_ENTITY,
  parentRef,
  publicInput,
  type Shape,
  stick,
} from 'tickmesh'
import { describe, expect, it } from 'vitest'
import { type CheckedGame, checkGame, checkWithCopies } from '../../src/testing/check/check-game.ts'
import { ProblemCollector } from '../../src/testing/check/problem.ts'
import { RandomMatch } from '../../src/testing/check/random-match.ts'

const place = fixed(-500, 500, 1 / 256)
const at = { x: place, y: place }
const SECONDS = 3

/** Plays only the main match of the check. */
async function findings(played: object) {
  const { game, rules } = played as CheckedGame<Shape>
  const problemCollector = new ProblemCollector()
  const match = new RandomMatch({ game, rules, games: undefined }, problemCollector, 1, undefined)
  await match.play(undefined, { seconds: SECONDS, source: undefined, notes: false, screens: true })
  return problemCollector.list
}

function warning(code: string, type: string, remedy: string) {
  return [{ level: 'warning', code, where: `entities.${type}`, remedy: expect.stringContaining(remedy) }]
}

interface Towing {
  readonly predict?: 'all'
  /** The trailer is placed before the tractor moves, so it is a tick behind. */
  readonly lags?: boolean
  /** The trailer swings around the tractor. */
  readonly swings?: boolean
  readonly isAttached?: boolean
}

/** Each player drives a tractor, whose trailer has no owner. */
function towing({ predict, lags = false, swings = false, isAttached = false }: Towing) {
  const game = defineGame({
    id: 'towing',
    tickRate: 20,
    maxPlayers: 2,
    ...(predict && { predict }),
    input: { move: publicInput(stick()) },
    entities: {
      tractor: {
        fields: { ...at, lastX: place, lastY: place },
        step(tractor, { move }, { dt }) {
          tractor.lastX = tractor.x
          tractor.lastY = tractor.y
          // Random players hold a direction for seconds, so the tractor also zigzags.
          const side = Math.floor(tractor.x) % 2 === 0 ? 4 : -4
          tractor.x += (4 + move.x) * dt
          tractor.y += (side + move.y) * dt
        },
      },
      trailer: {
        fields: { ...at, tractor: isAttached ? parentRef() : entityRef() },
        step(trailer, _input, { world, tick }) {
          const tractor = world.tractor.get(trailer.tractor)
          if (tractor === undefined) return
          const isBeside = swings && tick % 20 < 10
          trailer.x = (lags ? tractor.lastX : tractor.x) - (isBeside ? 0 : 1)
          trailer.y = (lags ? tractor.lastY : tractor.y) - (isBeside ? 1 : 0)
        },
      },
    },
  })
  const rules = defineRules(game, {
    onJoin(room, { seat }) {
      room.spawn('trailer', { x: -1, y: 9 * seat, tractor: room.spawn('tractor', { owner: seat, y: 9 * seat }).id })
    },
  })
  return { game, rules }
}

describe('entities that move together on the server', () => {
  it.for<Towing>([{}, { lags: true }, { swings: true }])(
    'are named if a screen draws them apart: %o',
    { tags: ['long'] },
    async (how) => {
      const found = await findings(towing(how))
      expect(found).toMatchObject(warning('DRAWN_APART', 'trailer', 'parentRef()'))
      expect(found[0]?.message).toContain('"trailer" moves with one of type "tractor"')
      expect(await findings(towing({ ...how, predict: 'all' }))).toEqual([])
      expect(await findings(towing({ ...how, isAttached: true }))).toEqual([])
    },
  )

  it('are not named if they only go side by side', { tags: ['long'] }, async () => {
    const game = defineGame({
      id: 'lanes',
      tickRate: 20,
      input: {},
      entities: { runner: { fields: { ...at, vx: place }, motion: linear(['x', 'vx']) } },
    })
    const rules = defineRules(game, {
      onJoin: (room, { seat }) => void room.spawn('runner', { owner: seat, y: seat, vx: 6 }),
    })
    expect(await findings({ game, rules })).toEqual([])
  })
})

interface Marching {
  readonly x?: typeof place
  readonly stride?: number
  readonly teleports?: boolean
  readonly ants?: number
  readonly budget?: number
  /** Clients predict the ants, and get few snapshots. */
  readonly predictedIn?: 'step' | 'rules'
}

function marching({ x = place, stride = 3, teleports = false, ants = 1, budget, predictedIn }: Marching) {
  const game = defineGame({
    id: 'marching',
    ...(predictedIn && { predict: 'all', snapshotRate: 5 }),
    tickRate: 20,
    maxPlayers: 1,
    input: {},
    entities: {
      ant: {
        max: ants,
        fields: { x },
        step(ant) {
          if (predictedIn !== 'rules') ant.x += stride
          if (teleports) ant.teleported()
        },
      },
    },
  })
  const rules = defineRules(game, {
    ...(budget && { interest: { visible: () => true, budgetBytesPerSecond: budget, maxStalenessMs: 1_000 } }),
    onCreate(room) {
      for (let n = 0; n < ants; n++) room.spawn('ant', { x: n - 490 })
    },
    onTick(room) {
      if (predictedIn === 'rules') for (const ant of room.world.ant) ant.x += stride
    },
  })
  return { game, rules }
}

describe('an entity that moves evenly on the server', () => {
  const pixels = [-500, 5_000] as const

  it.for<[string, Marching, Marching]>([
    ['fixed(', { x: int(...pixels) }, { x: int(...pixels, { smooth: true }) }],
    ['only after a jump', { stride: 1, teleports: true }, { stride: 1 }],
    ['budgetBytesPerSecond', { stride: 1, ants: 30, budget: 100 }, { stride: 1, ants: 30, budget: Infinity }],
    ['not in the rules', { stride: 1, predictedIn: 'rules' }, { stride: 1, predictedIn: 'step' }],
  ])(
    'is named if it stutters on a screen, with the remedy "%s"',
    { tags: ['long'] },
    async ([remedy, faulty, twin]) => {
      const found = (await findings(marching(faulty))).filter(({ code }) => code !== 'STAYS_MISPREDICTED')
      expect(found).toMatchObject(warning('STUTTERS', 'ant', remedy))
      expect(await findings(marching(twin))).toEqual([])
    },
  )

  it('is not named if it is meant to move in steps', { tags: ['long'] }, async () => {
    expect(await findings(marching({ x: int(...pixels), stride: 1 }))).toEqual([])
    expect(await findings(marching({ x: fixed(...pixels, 0.5, { smooth: false }) }))).toEqual([])
  })
})

interface Jumping {
  readonly x?: typeof place
  /** The frog belongs to the player, who predicts it. */
  readonly isOwn?: boolean
  readonly crawl?: number
  readonly jump?: number
  readonly teleports?: boolean
}

/** Once a second, the rules move a frog to the other bank. */
function jumping({ x = place, isOwn = false, crawl = 0, jump = 30, teleports = false }: Jumping) {
  const game = defineGame({
    id: 'jumping',
    tickRate: 20,
    maxPlayers: 1,
    input: {},
    entities: {
      frog: {
        fields: { x },
        step(frog) {
          frog.x += crawl
        },
      },
    },
  })
  const rules = defineRules(game, {
    onJoin: (room, { seat }) => void room.spawn('frog', { owner: isOwn ? seat : 0 }),
    onTick(room) {
      if (room.tick % 20 !== 0) return
      for (const frog of room.world.frog) {
        frog.x += room.tick % 40 === 0 ? jump : -jump
        if (teleports) frog.teleported()
      }
    },
  })
  return { game, rules }
}

describe('an entity that jumps on the server', () => {
  it.for<Jumping>([{}, { crawl: 0.25 }, { isOwn: true }, { x: float32() }])(
    'is named if a screen draws it on the way: %o',
    { tags: ['long'] },
    async (how) => {
      expect(await findings(jumping(how))).toMatchObject(warning('SLIDES_ACROSS_JUMP', 'frog', 'frog.teleported()'))
      expect(await findings(jumping({ ...how, teleports: true }))).toEqual([])
    },
  )

  it('is not named for a short push, or if its position is not interpolated', async () => {
    expect(await findings(jumping({ crawl: 0.25, jump: 2 }))).toEqual([])
    expect(await findings(jumping({ x: int(-500, 500) }))).toEqual([])
  })

  it('is named by the command, but not by checkGame, so that the tests of a working game still pass', {
    tags: ['long'],
  }, async () => {
    const checked = jumping({}) as unknown as CheckedGame<Shape>
    const copies = { forServer: async () => checked, forPage: async () => checked.game }
    const found = await checkWithCopies(checked, copies, { seconds: SECONDS })
    expect(found.filter(({ level }) => level !== 'note')).toMatchObject(warning('SLIDES_ACROSS_JUMP', 'frog', 'frog'))
    expect(await checkGame(checked, { seconds: SECONDS })).toEqual([])
  })
})

/** Each player's hero boards and leaves a ferry that clients draw in the past. */
function boarding() {
  const game = defineGame({
    id: 'boarding',
    maxPlayers: 2,
    input: {},
    entities: {
      ferry: { fields: { ...at, vx: place }, motion: linear(['x', 'vx']) },
      hero: {
        fields: { ...at, on: parentRef() },
        step(hero, _input, { world, tick }) {
          for (const ferry of world.ferry) hero.on = tick % 44 < 22 ? ferry.id : NO_ENTITY
        },
      },
    },
  })
  const rules = defineRules(game, {
    onCreate: (room) => void room.spawn('ferry', { vx: 10 }),
    onJoin: (room, { seat }) => void room.spawn('hero', { owner: seat, y: 50 * seat }),
  })
  return { game, rules }
}

it('a slide onto a parent is not reported', async () => {
  expect(await findings(boarding())).toEqual([])
})

/** Only the rules move the hero, so each snapshot of a gust corrects its client. */
function gusts(slide: boolean) {
  const game = defineGame({
    id: 'gusts',
    snapshotRate: 10,
    maxPlayers: 2,
    input: {},
    entities: { hero: { fields: { x: float32({ slide }), y: float32({ slide }) }, step: () => {} } },
  })
  const rules = defineRules(game, {
    onJoin: (room, { seat }) => void room.spawn('hero', { owner: seat, y: 50 * seat }),
    onTick(room) {
      for (const hero of room.world.hero) if (room.tick % 40 < 12) hero.x += 1
    },
  })
  return { game, rules }
}

it('a jump that only a screen has is reported, and a slide is not', async () => {
  const jumpsIn = async (played: object) => (await findings(played)).filter(({ code }) => code === 'JUMPS_ON_SCREEN')
  expect(await jumpsIn(gusts(false))).toMatchObject(warning('JUMPS_ON_SCREEN', 'hero', 'slide: true'))
  expect(await jumpsIn(gusts(true))).toEqual([])
})
