import { type LevelMesh, platformAt, SeededRandom, solidMesh } from 'tickmesh'
import { testMatch } from 'tickmesh/testing'
import { expect, it } from 'vitest'
import { searchRounds, searchSeed } from '../../scripts/rigs/rounds.ts'
import { box, floor, playground } from '../../shared/test/mesh/shapes.ts'
import { countFailedWalks } from './random-walks.ts'
import { walkingGame } from './walking-game.ts'

it('no random walk leads through a wall or a floor', { tags: ['long'] }, () => {
  expect(countFailedWalks(searchRounds(30, 90, 3_000), searchSeed(7))).toBe(0)
})

it('a page predicts walking among obstacles and platforms without corrections', { tags: ['long'] }, async () => {
  const random = new SeededRandom(1)
  const match = testMatch(walkingGame, {
    onCreate: (room) => room.setLevel(playground(random)),
    // The player begins on the lift.
    onJoin: (room, { seat }) => void room.spawn('player', { owner: seat, x: -6, y: 5, z: -6 }),
  })
  let held = { move: { x: 0, y: 0 }, yaw: 0, crouch: false }
  const { room } = await match.join({ network: { rttMs: 100 }, sample: () => held })
  let metres = 0
  room.onFrame((view) => {
    const me = view.player.ownedBy(room.seat)
    if (me !== undefined) metres += Math.hypot(me.vx, me.vz) / 60
  })
  // The client needs this long to find its lead.
  await match.run(3_000)
  const { corrections } = room.stats
  for (let turn = 0; turn < 8; turn++) {
    held = { move: { x: 0, y: -1 }, yaw: 7 * random.next(), crouch: random.next() < 0.2 }
    if (random.next() < 0.4) room.press('jump')
    await match.run(500)
  }
  expect(metres).toBeGreaterThan(5)
  expect(room.stats).toMatchObject({ corrections, checkFailures: 0 })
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
