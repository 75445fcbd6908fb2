import { axis2, defineGame, defineRules, fixed, int, level, type Rules, type Shape, type ShapeOf } from 'tickmesh'
import { describe, expect, it } from 'vitest'
import { type CheckedGame, type CheckOptions, checkGame, checkWithCopies } from '../../src/testing/check/check-game.ts'

/** Stands for the variables of a game's module. */
interface Module {
  speed: number
  readonly speeds: Map<string, number>
  count: number
}

function walkIn(module: Module) {
  return defineGame({
    id: 'walk',
    tickRate: 30,
    snapshotRate: 15,
    input: { move: axis2() },
    messages: { toServer: { tune: { speed: int(1, 100) } } },
    attributes: { room: { number: 0 } },
    entities: {
      hero: {
        max: 8,
        fields: { x: fixed(-90_000, 90_000, 1 / 8), colour: int(0, 9999) },
        motion(hero, { move }) {
          hero.x += move.x * (module.speeds.get('hero') ?? module.speed)
        },
      },
    },
  })
}
type WalkRules = Rules<ShapeOf<ReturnType<typeof walkIn>>>

/** Each call of the result is like loading the game's modules anew. */
function walkWith(rulesIn: (module: Module) => Partial<WalkRules>) {
  return () => {
    const module: Module = { speed: 2, speeds: new Map(), count: 0 }
    const game = walkIn(module)
    const rules = defineRules(game, {
      onJoin: (room, { seat }) => void room.spawn('hero', { owner: seat }),
      messages: { tune: () => {} },
      ...rulesIn(module),
    })
    return { game, rules } as unknown as CheckedGame<Shape>
  }
}

function checkCopies(load: () => CheckedGame<Shape>, options: CheckOptions = {}) {
  const copies = { forServer: async () => load(), forPage: async () => load().game }
  return checkWithCopies(load(), copies, { seconds: 3, ...options })
}

const SETTERS: Record<string, (module: Module) => Partial<WalkRules>> = {
  'onCreate, from a random number': (module) => ({
    onCreate: (room) => void Object.assign(module, { speed: 1 + Math.floor(3 * room.random()) }),
  }),
  'onCreate, from a number in the options': (module) => ({
    onCreate: ({ options: { speed = 2 } }) => void Object.assign(module, { speed }),
  }),
  'onCreate, from a name in the options': (module) => ({
    onCreate: (room) => void Object.assign(module, { speed: room.options.mode === 'turbo' ? 9 : 2 }),
  }),
  'onJoin, in a Map': (module) => ({
    onJoin(room, { seat }) {
      room.spawn('hero', { owner: seat })
      module.speeds.set('hero', seat)
    },
  }),
  onTick: (module) => ({ onTick: ({ tick }) => void Object.assign(module, { speed: 1 + Math.floor(tick / 40) }) }),
  'a message': (module) => ({
    messages: { tune: (_room, _player, { speed }) => void Object.assign(module, { speed }) },
  }),
}

describe('a variable of a module that a motion reads', () => {
  const found = expect.objectContaining({ level: 'error', code: 'MODULE_STATE', where: 'entities.hero.x' })

  it.each(Object.entries(SETTERS))('is found if it is set by %s', async (_, rulesIn) => {
    expect(await checkCopies(walkWith(rulesIn))).toContainEqual(found)
    expect(await checkGame(walkWith(rulesIn)(), { seconds: 3 })).toContainEqual(found)
  })

  it('is found if all rooms give it the same value, which no page has', async () => {
    const load = walkWith((module) => ({ onCreate: () => void Object.assign(module, { speed: 5 }) }))
    expect(await checkCopies(load)).toEqual([found])
  })

  it('is found with room options that cannot be guessed, if the author gives them', async () => {
    const speeds: Record<string, number> = { ice: 7 }
    const load = walkWith((module) => ({
      onCreate: (room) => void Object.assign(module, { speed: speeds[String(room.options.map)] ?? 2 }),
    }))
    const problems = await checkCopies(load, { roomOptions: [{ map: 'sand' }, { map: 'ice' }] })
    expect(problems).toEqual([found])
    expect(problems[0]?.message).toContain('a second room with the options {"map":"ice"}')
  })
})

describe('a variable of a module that only the rules use', () => {
  it('is found if it is a counter that reaches the world', async () => {
    const load = walkWith((module) => ({
      onJoin: (room, { seat }) => void room.spawn('hero', { owner: seat, colour: module.count++ }),
    }))
    expect(await checkCopies(load)).toMatchObject([{ code: 'ROOMS_SHARE_STATE', where: 'entities.hero.colour' }])
  })

  it('is found if it reaches the attributes', async () => {
    const load = walkWith((module) => ({
      onCreate: (room) => void Object.assign(module, { count: Math.floor(999 * room.random()) }),
      onTick: (room) => room.setAttributes({ number: module.count }),
    }))
    expect(await checkGame(load(), { seconds: 3 })).toMatchObject([{ code: 'ROOMS_SHARE_STATE' }])
  })

  it('is fine if it changes no match, and so is Math.random', async () => {
    const load = walkWith((module) => ({
      onCreate: () => void module.count++,
      onJoin: (room, { seat }) => void room.spawn('hero', { owner: seat, colour: Math.floor(9999 * Math.random()) }),
    }))
    expect(await checkCopies(load)).toEqual([])
  })
})

describe('tiles that a step paints', () => {
  type Tiles = Set<number>
  interface Context {
    readonly opaque: Tiles
    readonly world: object
    readonly predicting: boolean
  }

  function paintInto(count: (tile: number, ctx: Context) => number, hasOpaque: boolean): CheckedGame<Shape> {
    const opaque = {
      create: (): Tiles => new Set(),
      save: (tiles: Tiles) => new Uint8Array(Int32Array.from(tiles).buffer),
      load(tiles: Tiles, bytes: Uint8Array) {
        tiles.clear()
        for (const tile of new Int32Array(bytes.slice().buffer)) tiles.add(tile)
      },
    }
    const game = defineGame({
      id: 'paint',
      tickRate: 30,
      snapshotRate: 15,
      input: { move: axis2() },
      ...(hasOpaque && { opaque }),
      entities: {
        hero: {
          fields: { x: fixed(-90_000, 90_000, 1 / 8), tiles: int(0, 99_999) },
          step(hero, { move }, ctx) {
            hero.x += 2 + move.x
            hero.tiles = count(Math.floor(hero.x / 8), ctx as Context)
          },
        },
      },
    })
    const rules = defineRules(game, { onJoin: (room, { seat }) => void room.spawn('hero', { owner: seat }) })
    return { game, rules } as unknown as CheckedGame<Shape>
  }

  const unsent = (place: string) =>
    expect.objectContaining({
      level: 'error',
      code: 'UNSENT_STATE',
      where: 'entities.hero.tiles',
      message: expect.stringContaining(place),
      remedy: expect.stringContaining('grid'),
    })

  it('into ctx.opaque are found, and the remedy is a grid', async () => {
    const checked = paintInto((tile, { opaque }) => opaque.add(tile).size, true)
    expect(await checkGame(checked, { seconds: 3 })).toContainEqual(unsent('ctx.opaque'))
  })

  it('into a WeakMap are found', async () => {
    const tilesOf = new WeakMap<object, Tiles>()
    const checked = paintInto((tile, { world }) => {
      const tiles = tilesOf.get(world) ?? new Set()
      tilesOf.set(world, tiles)
      return tiles.add(tile).has(tile - 6) ? 1 : 0
    }, false)
    expect(await checkGame(checked, { seconds: 3 })).toContainEqual(unsent('WeakMap'))
  })

  it('into a closure are found', async () => {
    const load = () => {
      const tiles: Tiles = new Set()
      return paintInto((tile) => tiles.add(tile).size, false)
    }
    for (const problems of [await checkCopies(load), await checkGame(load(), { seconds: 3 })])
      expect(problems).toContainEqual(
        expect.objectContaining({ level: 'error', remedy: expect.stringContaining('grid') }),
      )
  })

  it('are fine in ctx.opaque if it is only a cache', async () => {
    const checked = paintInto((tile, { opaque }) => (opaque.add(tile).has(tile) ? tile : 0), true)
    expect(await checkGame(checked, { seconds: 3 })).toEqual([])
  })
})

it('a level that the rules change is found', async () => {
  const game = defineGame({
    id: 'windy',
    level: level<{ wind: number }>(),
    input: {},
    entities: {
      leaf: {
        fields: { x: fixed(0, 90_000, 1 / 8) },
        step(leaf, _, ctx) {
          leaf.x += ctx.level.wind
        },
      },
    },
  })
  const rules = defineRules(game, {
    onCreate: (room) => room.setLevel({ wind: 1 }),
    onJoin(room, { seat }) {
      room.spawn('leaf', { owner: seat })
      Object.assign(room.level, { wind: seat + 1 })
    },
  })
  expect(await checkGame({ game, rules }, { seconds: 3 })).toContainEqual(expect.objectContaining({ level: 'error' }))
})
