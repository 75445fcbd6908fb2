/** Tests and pages get a store and accounts by themselves. */
import { defineCharacter, defineGame, defineRules } from 'tickmesh'
import { playLocally } from 'tickmesh/local'
import { checkGame, testMatch, testUpgrade } from 'tickmesh/testing'
import { expect, it } from 'vitest'

const hero = defineCharacter({ initial: { visits: 0 } })
const game = defineGame({ id: 'inn', input: {}, entities: {} })

function inn() {
  const visits: number[] = []
  const rules = defineRules(game, {
    character: hero,
    upgrade: {},
    onJoin: (_room, player) => void visits.push(hero.change(player, (data) => ++data.visits)),
  })
  return { rules, visits }
}

it('a player of a test finds its character after leaving and after a restart, and a crash loses the newest change', async () => {
  const { rules, visits } = inn()
  const match = testMatch(game, rules)
  await (await match.join({ auth: 'ann' })).leave()
  await match.join({ auth: 'ann' })
  await match.join()
  await match.stop()
  for (let starts = 0; starts < 2; starts++)
    await testMatch(game, rules, { database: match.database }).join({ auth: 'ann' })
  expect(visits).toEqual([1, 2, 1, 3, 3])
})

it('checkGame and testUpgrade play a game that saves', { tags: ['long'] }, async () => {
  const { rules } = inn()
  expect(await checkGame({ game, rules }, { seconds: 1 })).toEqual([])
  const match = testMatch(game, rules, { record: true })
  await match.join()
  await match.run(200)
  const recordings = [match.recording()]
  expect(await testUpgrade(game, rules, { from: game, recordings, times: 2 })).toMatchObject({ tried: 2, failures: [] })
})

it('a player in a page keeps its character when it joins again', async () => {
  const { rules, visits } = inn()
  await (await (await playLocally(game, rules, { auth: 'guest of the inn' })).joinAgain()).leave()
  expect(visits).toEqual([1, 2])
})
