/** Only distance hides the cells of a grid. teams-and-collections.test.ts has the test that this holds. */
import { defineGame, fixed, grid, int } from 'tickmesh'
import type { Interest } from 'tickmesh/server'
import { testMatch } from 'tickmesh/testing'
import { expect, it } from 'vitest'

const place = fixed(0, 255, 1 / 16)
const game = defineGame({
  id: 'moles',
  grids: { soil: grid(256, 32, int(0, 9)) },
  entities: { mole: { fields: { x: place, y: place } } },
})

it('a player gets the whole chunks that its radius touches, and `visible` is asked only about entities', async () => {
  const asked = new Set<string>()
  const match = testMatch(game, {
    interest: { grid: { radius: 10 }, visible: (_room, _viewer, { type }) => !asked.add(type) },
    onCreate: (room) => room.world.soil.fill(0, 0, 256, 32, 7),
    onJoin: (room, { seat }) => void room.spawn('mole', { owner: seat, x: 25 }),
  })
  const ann = await match.join()
  await match.join()
  const frames: boolean[][] = []
  ann.room.onFrame(({ soil }) => void frames.push([0, 63, 64].map((x) => soil.has(x, 0))))
  await match.run(300)
  expect([frames.at(-1), ann.state('mole').length, [...asked]]).toEqual([[true, true, false], 1, ['mole']])
})

it('`extents` for a grid are refused, because they would have no effect', async () => {
  const interest = { grid: { radius: 10 }, extents: { soil() {} } } as Interest<NonNullable<typeof game.shape>>
  await expect(async () => testMatch(game, { interest }).join()).rejects.toThrow('names the grid "soil"')
})
