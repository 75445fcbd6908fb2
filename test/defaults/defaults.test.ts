/** The defaults that no other test file has a rig for. */
import { defineBots, defineCharacter, defineGame, fixed, int } from 'tickmesh'
import { testMatch, testUpgrade } from 'tickmesh/testing'
import { expect, it } from 'vitest'

const place = fixed(-128, 128, 1 / 256)
const gameOf = (more = {}) =>
  defineGame({ id: 'pond', input: {}, entities: { hero: { fields: { x: place, y: place } } }, ...more })
const onJoin = (room, { seat }) => void room.spawn('hero', { owner: seat })

it.each([
  [{ richest: null }, []],
  [{}, ['Ann']],
])('the scores %j leave %j on the leaderboard', async (scores, names) => {
  const character = defineCharacter({
    initial: { isListed: false },
    boards: ({ isListed }) => ({ name: 'Ann', scores: isListed ? { richest: 90 } : scores }),
  })
  const match = testMatch(gameOf({ tickRate: 5 }), { character })
  await match.join()
  const listedAfter = async (isListed) => {
    match.room.call(() => character.change(match.room.players.get(1), (data) => Object.assign(data, { isListed })))
    const board = match.room.save().then(() => match.room.board('richest'))
    // The server keeps a leaderboard for two seconds.
    await match.run(2_200)
    return (await board).top.map(({ name }) => name)
  }
  expect([await listedAfter(true), await listedAfter(false)]).toEqual([['Ann'], names])
})

it('the default budget of interest does not delay unpredictable movement', { tags: ['long'] }, async () => {
  async function bytesOf(budget = {}) {
    function step(fish, _input, ctx) {
      fish.x += (ctx.random() - 0.5) / 8
    }
    const fields = { x: place, y: place }
    const match = testMatch(gameOf({ entities: { hero: { fields }, fish: { max: 900, fields, step } } }), {
      interest: { grid: { radius: 60, around: ['hero'] }, ...budget },
      onCreate(room) {
        for (let n = 0; n < 900; n++) room.spawn('fish', { x: n % 30, y: n / 30 })
      },
      onJoin,
    })
    const ann = await match.join()
    await match.run(3_000)
    return ann.room.stats.bytesIn
  }
  const limited = await bytesOf({ budgetBytesPerSecond: 4_000 })
  expect(await bytesOf()).toBeGreaterThan(1.5 * limited)
  expect(await bytesOf({ budgetBytesPerSecond: Infinity })).toBeGreaterThan(1.5 * limited)
})

it.each([
  [undefined, true],
  [false, false],
])('bots with direct: %s read the room directly: %s', async (direct, isDirect) => {
  const game = gameOf({ tickRate: 10 })
  let ticks = 0
  const rules = { onJoin, rests: true, onTick: () => void ticks++ }
  const match = testMatch(game, rules, { bots: defineBots(game, { fill: 2, direct, play: () => ({}) }) })
  await match.join()
  await match.run(8_000)
  // Only a room with direct bots goes on ticking while nothing changes.
  const before = ticks
  await match.run(1_000)
  expect(ticks > before).toBe(isDirect)
})

it.each([
  [undefined, 0],
  [false, 1],
])('with upgrade: %s, %d matches stay on their version', async (upgrade, failed) => {
  const from = gameOf()
  const match = testMatch(from, { onJoin }, { record: true })
  await match.join()
  await match.run(100)
  const game = gameOf({ entities: { hero: { fields: { x: place, y: place, hp: int(0, 9) } } } })
  const options = { from, recordings: [match.recording()], times: 1, playMs: 100 }
  expect(await testUpgrade(game, { onJoin, upgrade }, options)).toMatchObject({ tried: 1, failed })
})
