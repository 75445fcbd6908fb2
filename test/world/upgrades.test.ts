import { describeGame } from '@tickmesh/shared/internal'
import { defineGame, enumeration, grid, int, list, ownerOnly, record, textField } from 'tickmesh'
import { testMatch, testUpgrade } from 'tickmesh/testing'
import { beforeAll, expect, it } from 'vitest'
import { compareGames } from '../../tickmesh/src/commands/check/compare-games.ts'

const FIELDS = {
  name: textField(8),
  path: list(int(0, 99), 4),
  home: record({ x: int(0, 9) }),
  bag: ownerOnly(list(record({ kind: enumeration('gem', 'key'), count: int(1, 9) }), 3)),
}
const version = (fields = {}, ground = grid(100, 50, int(0, 9))) =>
  defineGame({ id: 'kept', input: {}, grids: { ground }, entities: { hero: { fields: { ...FIELDS, ...fields } } } })
const from = version()
const recordings: Uint8Array[] = []

beforeAll(async () => {
  const match = testMatch(
    from,
    {
      onJoin(room, { seat }) {
        room.spawn('hero', {
          owner: seat,
          name: 'Änne',
          path: [5, 60],
          home: { x: 3 },
          bag: [{ kind: 'key', count: 7 }],
        })
        room.world.ground.set(99, 40, 8)
      },
    },
    { record: true },
  )
  await match.join()
  await match.run(200)
  recordings.push(match.recording())
})

async function upgraded(game, upgrade: unknown = true) {
  let found: unknown
  const onTick = ({ world: { hero, ground } }) => {
    const { name, path, home, bag } = hero.at(0)
    found = JSON.parse(JSON.stringify({ name, path, home, bag, cells: [ground.get(99, 40), ground.get(0, 0)] }))
  }
  const { failures } = await testUpgrade(game, { upgrade, onTick }, { from, recordings, times: 1, playMs: 100 })
  return failures[0]?.message ?? found
}

it('items carry over by the names of their fields, and cells by their coordinates', async () => {
  const bag = list(
    record({ worn: int(0, 5, { initial: 2 }), count: int(0, 99), kind: enumeration('key', 'map', 'gem') }),
    9,
  )
  const game = version(
    { bag, name: textField(4), home: record({ y: int(1, 9), x: int(0, 99) }) },
    grid(2_000, 1_000, int(-9, 999, { initial: 1 })),
  )
  expect(await upgraded(game)).toEqual({
    ...{ name: 'Änne', path: [5, 60], home: { x: 3, y: 1 }, cells: [8, 0] },
    bag: [{ kind: 'key', count: 7, worn: 2 }],
  })
})

it.each([
  [version({ path: list(int(0, 99), 1) }), 'hero.path is [5,60], which list(int(0, 99), 1) cannot hold', 'some'],
  [
    version({ path: list(int(0, 9), 4) }),
    'list(int(0, 9), 4) cannot hold. Set it in rules.upgrade.entities.hero',
    'some',
  ],
  [version({ path: int(0, 99) }), 'int(0, 99) cannot hold', 'none'],
  [version({ name: textField(3) }), 'hero.name is "Änne", which textField(3) cannot hold', 'some'],
  [version({}, grid(99, 50, int(0, 9))), 'the cell 99, 40 of ground is 8, which is outside of 99 × 50 cells', 'some'],
  [version({}, grid(100, 50, int(0, 7))), 'the cell 99, 40 of ground is 8, which int(0, 7) cannot hold', 'some'],
])(
  'an upgrade that would lose something is refused, and `tickmesh diff` warns of it: %#',
  async (game, message, fits) => {
    expect(await upgraded(game)).toContain(message)
    expect(compareGames(describeGame(from), describeGame(game)).map((change) => change.fits)).toEqual([fits])
  },
)

it("the author's function gets and sets lists as arrays", async () => {
  const game = version({ path: list(record({ x: int(0, 9), y: int(0, 9) }), 2) })
  const hero = (old, next) => {
    next.path = old.path.map((place) => ({ x: place % 10, y: Math.floor(place / 10) }))
    next.bag[0].count++
  }
  expect(await upgraded(game, { entities: { hero } })).toMatchObject({
    path: [
      { x: 5, y: 0 },
      { x: 0, y: 6 },
    ],
    bag: [{ count: 8 }],
  })
  const tooMany = (_old, next) => Object.assign(next, { path: [{}, {}, {}] })
  expect(await upgraded(game, { entities: { hero: tooMany } })).toContain('hero.path was set to 3 items')
})
