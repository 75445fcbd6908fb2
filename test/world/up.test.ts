/** One declaration says which field is the height. Every part obeys it, or is refused. */
import { circle, defineGame, fixed, int, keepOut, keepOutOfWalls, placeIndex, type ShapeOf } from 'tickmesh'
import type { Interest } from 'tickmesh/server'
import { testMatch } from 'tickmesh/testing'
import { afterEach, describe, expect, it, vi } from 'vitest'

afterEach(() => void vi.restoreAllMocks())

const place = fixed(-512, 512, 1 / 64)
const fields = { x: place, y: place, z: place }

function define(up?: 'y' | 'z') {
  return defineGame({
    id: 'tower',
    ...(up && { up }),
    input: {},
    events: { bang: { x: place, z: place } },
    entities: {
      hero: { fields },
      coin: { fields, index: placeIndex() },
      wall: { fields: { ...fields, length: int(0, 500) } },
    },
  })
}
type Tower = ShapeOf<ReturnType<typeof define>>

/** Ann stands at z = 200. With y up, one coin is high above her, and one far away at her height. */
async function play(up: 'y' | 'z' | undefined, interest?: Interest<Tower>) {
  const match = testMatch(define(up), {
    ...(interest && { interest }),
    onCreate(room) {
      room.spawn('coin', { x: 1, y: 300, z: 200 })
      room.spawn('coin', { x: 2, y: 0, z: 0 })
      room.spawn('wall', { x: 3, y: 100, z: 400, length: 380 })
      for (let n = 0; n < 40; n++) room.spawn('coin', { x: -400 - n })
    },
    onJoin: (room, { seat }) => void room.spawn('hero', { owner: seat, z: 200 }),
    onTick(room) {
      for (const z of room.tick % 5 === 0 ? [0, 200] : []) room.emit('bang', { z })
    },
  })
  const ann = await match.join()
  await match.run(300)
  return { match, ann, coins: ann.state('coin').map(({ x }) => x) }
}

const ownHero: Interest<Tower>['center'] = (room, viewer) => viewer && room.world.hero.ownedBy(viewer.seat)
const RENAMED = { x: 'x', y: 'z', radius: 50 }

describe('interest measures on the ground', () => {
  it.each<[string, 'y' | 'z' | undefined, Interest<Tower>, number]>([
    ['around a type', 'y', { grid: { radius: 50, around: ['hero'] } }, 1],
    ['around a type, with z up', 'z', { grid: { radius: 50, around: ['hero'] } }, 2],
    ['around an entity of `center`', 'y', { grid: { radius: 50 }, center: ownHero }, 1],
    ['around a point', 'y', { grid: { radius: 50 }, center: () => [{ x: 0, z: 200 }] }, 1],
    ['around an entity, in the fields that the grid names', undefined, { grid: RENAMED, center: ownHero }, 1],
    ['around a point with x and y, as released', undefined, { grid: RENAMED, center: () => ({ x: 0, y: 200 }) }, 1],
  ])('%s', async (_, up, interest, coin) => {
    expect((await play(up, interest)).coins).toEqual([coin])
  })

  it('for extents and events', async () => {
    const extents = { wall: { width: 1, depth: 'length' } } as const
    const { ann } = await play('y', { grid: { radius: 50, around: ['hero'] }, extents })
    expect(ann.state('wall')).toHaveLength(1)
    expect(new Set(ann.events('bang').map(({ z }) => z))).toEqual(new Set([200]))
  })

  it('and warns of a point that is not on it', async () => {
    const warn = vi.spyOn(console, 'warn').mockImplementation(() => {})
    expect((await play('y', { grid: { radius: 50 }, center: () => ({ x: 0, y: 0 }) })).coins).toEqual([])
    expect(warn).toHaveBeenCalledWith(expect.stringContaining('a point without "x" and "z"'))
  })

  it.each<[Interest<Tower>, string]>([
    [{ grid: { x: 'x', y: 'y', radius: 50 } }, "which is the game's height"],
    [{ grid: { radius: 50, around: ['hero'] }, extents: { wall: { width: 1, height: 1 } } }, '`width` and `depth`'],
  ])('and refuses the height: %j', async (interest, text) => {
    await expect(play('y', interest)).rejects.toThrow(text)
  })
})

it.each([
  ['y', [1, 0]],
  ['z', []],
  [undefined, []],
] as const)('with up %s, `within` measures on the ground, with and without an index', async (up, expected) => {
  const { world } = (await play(up)).match.room
  const found: number[] = []
  for (const table of [world.coin, world.hero]) table.within(0, 200, 4, ({ x }) => found.push(x))
  expect(found).toEqual(expected)
})

it('a place index follows an entity that moves on the ground', async () => {
  const { room } = (await play('y')).match
  const { coin } = room.world
  const found: number[] = []
  coin.within(0, 100, 4, ({ x }) => found.push(x))
  room.call(() => (coin.at(1).z = 100))
  coin.within(0, 100, 4, ({ x }) => found.push(x))
  expect(found).toEqual([2])
})

it('`up` does not change the schema', () => {
  const games = [define(), define('y'), define('z')]
  expect(new Set(games.map(({ schemaHash }) => schemaHash)).size).toBe(1)
})

it.each<[string, string, object]>([
  ['up is x', 'x', { fields }],
  ['no entity type has a field z', 'y', { fields: { x: place, y: place } }],
  ['hero.hitbox is 2D', 'y', { fields, hitbox: circle(1) }],
  ['hero.index uses "y", which is the height', 'y', { fields, index: placeIndex({ y: 'y' }) }],
  ['hero.index uses "z", which is the height', 'z', { fields, index: placeIndex({ y: 'z' }) }],
])('defineGame refuses: %s', (text, up, hero) => {
  expect(() => defineGame({ id: 'a', up: up as 'y', input: {}, entities: { hero: hero as never } })).toThrow(text)
})

it('walls in x and y refuse an entity whose height is y', async () => {
  const wall = { x: 0, y: 0, radius: 1 }
  const hero = (await play('y')).match.room.world.hero.at(0)
  expect(() => keepOut(hero, 1, wall)).toThrow('y is the height')
  expect(() => keepOutOfWalls(hero, 1, [wall])).toThrow('y is the height')
  expect(keepOut({ x: hero.x, y: 1 }, 1, wall)).toBe(true)
})
