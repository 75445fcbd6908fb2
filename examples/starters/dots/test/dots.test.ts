import { testMatch } from 'tickmesh/testing'
import { expect, test } from 'vitest'
import { bots, game, rules } from '../src/game.ts'

test('a dot moves, eats crumbs and grows', async () => {
  const match = testMatch(game, rules)
  const ann = await match.join()
  ann.hold({ move: { x: 0, y: -1 } })
  await match.run(1_000)
  const dot = ann.state('dot').find(({ owner }) => owner === ann.seat)
  expect(dot?.y).toBeLessThan(400)
  await match.until(() => ann.events('eaten').length > 0)
})

test('a big dot eats a smaller one, which starts again', async () => {
  const match = testMatch(game, rules)
  const ann = await match.join()
  const bob = await match.join()
  match.room.call(() => {
    for (const dot of match.room.world.dot) {
      if (dot.owner) dot.x = 500
      if (dot.owner === ann.seat) dot.size = 80
    }
  })
  await match.run(100)
  const sizeOf = (seat: number) => match.state('dot').find(({ owner }) => owner === seat)?.size
  expect(sizeOf(ann.seat)).toBeGreaterThan(80)
  expect(sizeOf(bob.seat)).toBe(20)
})

test('two players see the same dots, in spite of a bad network', async () => {
  const match = testMatch(game, rules, { bots, network: { rttMs: 100, loss: 0.05 } })
  const ann = await match.join()
  const bob = await match.join()
  await match.run(2_000)
  const owners = (player: typeof ann) => player.state('dot').map(({ id, owner }) => ({ id, owner }))
  expect(owners(ann).filter(({ owner }) => owner)).toHaveLength(6)
  expect(owners(ann)).toEqual(owners(bob))
})
