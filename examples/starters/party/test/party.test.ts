import { testMatch } from 'tickmesh/testing'
import { expect, test } from 'vitest'
import { bots, game, rules } from '../src/server.ts'

const roundOf = (match: { state(type: 'stage'): readonly { readonly round: string }[] }) =>
  match.state('stage')[0]?.round

test('the party starts when all are ready', async () => {
  const match = testMatch(game, rules)
  const ann = await match.join()
  const bob = await match.join()
  ann.send('ready', { on: true })
  await match.run(500)
  expect(roundOf(match)).toBe('waiting')
  bob.send('ready', { on: true })
  await match.run(500)
  expect(roundOf(match)).toBe('coins')
})

test('the host starts without a friend who is away, and the friend joins in later', async () => {
  const match = testMatch(game, rules)
  const ann = await match.join()
  const bob = await match.join()
  bob.disconnect()
  ann.send('start', {})
  await match.run(500)
  await bob.reconnect()
  expect(roundOf(match)).toBe('coins')
  expect(match.state('animal')).toHaveLength(2)
})

test('three rounds lead to the podium, and back to the ready buttons', async () => {
  const match = testMatch(game, rules)
  const ann = await match.join()
  ann.send('ready', { on: true })
  for (const round of ['coins', 'bomb', 'ice', 'podium']) {
    await match.until(() => roundOf(match) === round)
    match.room.call(() => (match.room.world.stage.at(0).left = 0.02))
  }
  await match.until(() => roundOf(match) === 'waiting')
  await match.run(200)
  expect(ann.attributes).toMatchObject({ wins: 1, isReady: false })
})

test('bots grab coins', async () => {
  const match = testMatch(game, rules, { bots })
  const ann = await match.join()
  ann.send('ready', { on: true })
  await match.run(12_000)
  const points = [...ann.room.players.values()].map(({ attributes }) => attributes.points)
  expect(points).toHaveLength(5)
  expect(Math.max(...points)).toBeGreaterThan(0)
})

test('who runs off the ice is out', async () => {
  const match = testMatch(game, rules)
  const ann = await match.join()
  await match.join()
  match.room.call(() => Object.assign(match.room.world.stage.at(0), { round: 'ice', left: 20 }))
  ann.hold({ move: { x: 1, y: 0 } })
  await match.until(() => ann.events('splash').length === 1)
  expect(ann.state('animal').map(({ isOut }) => isOut)).toEqual([true, false])
})

test('no one is out while the ice round is announced', async () => {
  const match = testMatch(game, rules)
  const ann = await match.join()
  match.room.call(() => Object.assign(match.room.world.stage.at(0), { round: 'ice', left: 23 }))
  await match.join()
  ann.hold({ move: { x: 1, y: 0 } })
  await match.run(2000)
  expect(match.state('animal').map(({ isOut }) => isOut)).toEqual([false, false])
})

test('equal points share a place, and the podium stays when a winner leaves', async () => {
  const match = testMatch(game, rules)
  const [ann, bob] = [await match.join(), await match.join(), await match.join()]
  match.room.call(() => {
    for (const player of match.room.players.values()) player.attributes.points = player.seat <= bob.seat ? 5 : 1
    Object.assign(match.room.world.stage.at(0), { round: 'ice', left: 0.02 })
  })
  await match.until(() => roundOf(match) === 'podium')
  ann.leave()
  await match.run(300)
  expect(bob.room.attributes.podium.map(({ place }) => place)).toEqual([1, 1, 3])
  expect(bob.attributes.wins).toBe(1)
})

test('a player who is away keeps the seat until the match is over', async () => {
  const match = testMatch(game, rules, { server: { graceMs: 200 } })
  const [ann, bob] = [await match.join(), await match.join()]
  for (const player of [ann, bob]) player.send('ready', { on: true })
  await match.until(() => roundOf(match) === 'coins')
  bob.disconnect()
  await match.run(1000)
  expect(match.room.players.size).toBe(2)
  match.room.call(() => Object.assign(match.room.world.stage.at(0), { round: 'podium', left: 0.02 }))
  await match.run(1000)
  expect(match.room.players.size).toBe(1)
})

test('who comes later reads the newest lines, too', async () => {
  const match = testMatch(game, rules)
  const ann = await match.join({ options: { name: 'Ann' } })
  for (const text of ['1', '2', '3', '4', '5', '6', ' ', ' Hello! ']) ann.send('say', { text })
  await match.run(500)
  const bob = await match.join()
  expect(bob.room.attributes.chat.map(({ from, text }) => `${from}: ${text}`).slice(-2)).toEqual([
    'Ann: 6',
    'Ann: Hello!',
  ])
  expect(bob.room.attributes.chat).toHaveLength(6)
})
