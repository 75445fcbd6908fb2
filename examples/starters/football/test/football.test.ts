import { testMatch } from 'tickmesh/testing'
import { expect, test } from 'vitest'
import { pitch } from '../src/pitch.ts'
import { bots, game, rules } from '../src/server.ts'

test('a kick shows at once, in spite of a slow network', async () => {
  const match = testMatch(game, rules, { network: { rttMs: 200 } })
  const ann = await match.join()
  ann.hold({ move: { x: 1, y: 0 }, kick: true })
  await match.until(() => ann.events('kick').length > 0)
  await match.run(50)
  expect(ann.state('ball')[0]?.x).toBeGreaterThan(10)
  expect(match.state('ball')[0]?.x).toBe(0)
  await match.run(200)
  expect(match.state('ball')[0]?.x).toBeGreaterThan(10)
})

test('a trembling thumb does not correct other players', async () => {
  const match = testMatch(game, rules, { network: { rttMs: 100 } })
  const [ann, bob] = [await match.join(), await match.join()]
  bob.hold({ move: { x: 0, y: 0.3 } })
  await match.run(1_000)
  const { rollbacks } = ann.room.stats
  for (let n = 0; n < 20; n++) {
    bob.hold({ move: { x: 0.02 * Math.sin(n), y: 0.3 } })
    await match.run(50)
  }
  expect(ann.room.stats.rollbacks).toBe(rollbacks)
})

test('a goal counts once, and play goes on in the middle', async () => {
  const match = testMatch(game, rules)
  const ann = await match.join()
  match.room.call(() => {
    match.room.world.ball.at(0).x = pitch.halfLength - 30
    match.room.world.ball.at(0).vx = 500
  })
  await match.run(1_000)
  expect(match.room.attributes).toMatchObject({ blue: 1, red: 0, phase: 'goal' })
  expect(ann.events('goal')).toHaveLength(1)
  await match.run(3_000)
  expect(match.room.attributes).toMatchObject({ blue: 1, red: 0, phase: 'play' })
  expect(match.state('ball')[0]).toMatchObject({ x: 40, y: 0 })
})

test('the teams stay balanced when players join and leave', async () => {
  const match = testMatch(game, rules)
  const players = [await match.join(), await match.join(), await match.join(), await match.join()]
  const teams = () => match.state('player').map(({ team }) => team)
  expect(teams().sort()).toEqual(['blue', 'blue', 'red', 'red'])
  await players[0]?.leave()
  await players[2]?.leave()
  await match.run(100)
  expect(teams().sort()).toEqual(['blue', 'red'])
})

test('when the time is up, the better team wins, and a new match begins', async () => {
  const match = testMatch(game, rules)
  await match.join()
  match.room.call(() => {
    match.room.setAttributes({ red: 2 })
    match.room.world.clock.at(0).left = 0.2
  })
  await match.run(500)
  expect(match.room.attributes.phase).toBe('over')
  await match.run(8_000)
  expect(match.room.attributes).toMatchObject({ blue: 0, red: 0, phase: 'play' })
})

test('bots play, and everybody sees the same players', async () => {
  const match = testMatch(game, rules, { bots, network: { rttMs: 100, loss: 0.02 } })
  const ann = await match.join({ options: { name: 'Ann' } })
  const bob = await match.join({ options: { name: 'Bob' } })
  await match.run(4_000)
  expect(match.state('player')).toHaveLength(6)
  expect(ann.events('kick').length).toBeGreaterThan(0)
  const teams = (player: typeof ann) => player.state('player').map(({ owner, team }) => ({ owner, team }))
  expect(teams(ann)).toEqual(teams(bob))
})

test('the winner of a ranked match leads the leaderboard', async () => {
  const match = testMatch(game, rules, { bots, ranked: { queue: 'ranked', teams: [['ann'], ['bob']] } })
  const bob = await match.join({ auth: 'bob' })
  expect(match.room.attributes.phase).toBe('wait')
  await match.join({ auth: 'ann' })
  expect(bob.own('player').team).toBe('red')
  match.room.call(() => {
    match.room.setAttributes({ red: 1 })
    match.room.world.clock.at(0).left = 0
  })
  await match.run(1_500)
  expect(match.state('player')).toHaveLength(2)
  expect((await match.room.board('ranked')).top.map(({ name }) => name)).toEqual(['bob', 'ann'])
})
