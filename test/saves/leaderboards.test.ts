import { defineCharacter, defineGame, defineRules } from 'tickmesh'
import { testMatch } from 'tickmesh/testing'
import { expect, it } from 'vitest'
import { accountLab } from '../accounts/account-lab.ts'

const game = defineGame({ id: 'race', input: {}, entities: {} })
const initial = { name: '', best: 0 }
const boards = ({ name, best }: typeof initial) => ({ name, scores: { best } })

it('of players who reach a score between two saves, the first stands first', async () => {
  const character = defineCharacter({ initial, boards })
  const match = testMatch(game, defineRules(game, { character }))
  for (const auth of ['ann', 'max', 'zoe']) await match.join({ auth })
  const players = [...match.room.players.values()].reverse()
  for (const player of players)
    match.room.call(() => character.change(player, (data) => Object.assign(data, { best: 100 })))
  for (const player of players.reverse())
    match.room.call(() => character.change(player, (data) => Object.assign(data, { name: `seat ${player.seat}` })))
  await match.run(2_100)
  expect((await match.room.board('best')).top.map(({ rank, name }) => `${rank} ${name}`)).toEqual([
    '1 seat 3',
    '1 seat 2',
    '1 seat 1',
  ])
})

it('a ban and its end show in the leaderboards at once', async () => {
  const { start, get } = accountLab()
  const { host, saves } = start()
  const changes = [{ account: 'cheat', name: 'Cheat', mu: 1, sigma: 0 }]
  await saves.database.request('rate', {
    match: '1',
    board: 'duel',
    places: [1],
    initial: { mu: 25, sigma: 8 },
    changes,
  })
  const read = () => get(saves.boards.read('duel', 'cheat'))
  const before = await read()
  await get(host.bans.stored?.write({ subject: 'cheat', ms: null, reason: '' }) ?? Promise.reject())
  expect(await read()).toEqual({ top: [], own: null })
  await get(host.bans.stored?.write({ subject: 'cheat', ms: 0, reason: '' }) ?? Promise.reject())
  expect([await read(), before.own?.rank]).toEqual([before, 1])
})

it.each([
  ['returns another board', ({ name }: typeof initial) => ({ name, scores: { other: 1 } }), 1],
  ['returns null', ({ name }: typeof initial) => ({ name, scores: { best: null } }), 0],
  ['is removed', undefined, 1],
  ['is the same', boards, 1],
])('after a release whose `boards` %s, a join deletes the old entry only for null', async (_how, next, entries) => {
  const before = testMatch(game, defineRules(game, { character: defineCharacter({ initial, boards }) }))
  await before.join({ auth: 'ann' })
  await before.stop()
  const character = defineCharacter({ initial, ...(next && { boards: next }) })
  const match = testMatch(game, defineRules(game, { character }), { database: before.database })
  await match.join({ auth: 'ann' })
  await match.run(2_100)
  expect((await match.room.board('best')).top).toHaveLength(entries)
})
