import { type LevelMesh, platformAt, solidMesh } from 'tickmesh'
import { testMatch } from 'tickmesh/testing'
import { expect, it } from 'vitest'
import { searchRounds, searchSeed } from '../../scripts/rigs/rounds.ts'
import { box, floor } from '../../shared/test/mesh/shapes.ts'
import { countFailedWalks } from '../src/fights/random-walks.ts'
import { walkingGame } from '../src/fights/walking-game.ts'
import { walkAlone } from '../src/fights/walks.ts'

it('no random walk leads through a wall or a floor', { tags: ['long'] }, () => {
  expect(countFailedWalks(searchRounds(30, 90, 3_000), searchSeed(7))).toBe(0)
})

it('a page predicts walking among obstacles and platforms without corrections', { tags: ['long'] }, async () => {
  const { corrections, metres } = await walkAlone(100, 60, 4, 1)
  expect(metres).toBeGreaterThan(5)
  expect(corrections).toBe(0)
})

it('a page that draws a lift at frame.tick has it under the feet of its player, and rays meet it there', async () => {
  const lift = { ...box([-2, -1, -2], [2, 0, 2]), path: [0, 0, 0, 0, 2, 1, 6, 0, 4, 0, 0, 0] }
  const mesh: LevelMesh = { ...floor(50, -5), platforms: [lift] }
  const match = testMatch(walkingGame, {
    onCreate: (room) => room.setLevel(mesh),
    onJoin: (room, { seat }) => void room.spawn('player', { owner: seat, y: 3 }),
  })
  const ann = await match.join({ network: { rttMs: 150 } })
  await match.run(1_500)
  const gaps = new Set<number>()
  ann.room.onFrame((view, frame) => {
    const { x = 0, y = 0 } = view.player.ownedBy(ann.seat) ?? {}
    const seconds = frame.tick / walkingGame.tickRate
    gaps.add(y - platformAt(lift, seconds).y).add(solidMesh(mesh).ray(x, y + 1, 0, 0, -1, 0, 9, seconds) - 1)
  })
  await match.run(2_000)
  expect(gaps.size).toBeGreaterThan(0)
  expect(Math.max(...[...gaps].map(Math.abs))).toBeLessThan(1e-9)
})
