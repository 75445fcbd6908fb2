/** No code of a client can change what it keeps of the server's data. */
import { runInThisContext } from 'node:vm'
import { defineBots, defineGame, defineRules, defineState, int, stateOf } from 'tickmesh'
import type { RoomOf } from 'tickmesh/client'
import { playLocally } from 'tickmesh/local'
import { testMatch } from 'tickmesh/testing'
import { expect, it } from 'vitest'

const DECLARED = { room: { pile: [{ card: 0 }] }, player: { played: [0], look: { hat: 'none' } } }
const table = defineState({
  initial: () => ({ hand: [9, 2, 7, 4, 8, 3, 6], seen: {} as Record<string, { by: number[] }> }),
  view: (state) => state,
})
const game = defineGame({
  id: 'cards',
  attributes: DECLARED,
  state: stateOf<typeof table>(),
  messages: { toServer: { play: { card: int(1, 9) } } },
})
const rules = defineRules(game, {
  state: table,
  messages: {
    play({ state, attributes }, player, { card }) {
      state.hand.splice(state.hand.indexOf(card), 1)
      state.seen[`card ${card}`] = { by: [player.seat] }
      attributes.pile.push({ card })
      player.attributes.played.push(card)
    },
  },
})

type Replica = Pick<RoomOf<typeof game>, 'state' | 'attributes' | 'players'>

function objectsIn(value: unknown): object[] {
  return typeof value === 'object' && value !== null ? [value, ...Object.values(value).flatMap(objectsIn)] : []
}

const changeableIn = ({ state, attributes, players }: Replica) =>
  [state, attributes, ...players.values()].flatMap(objectsIn).filter((part) => !Object.isFrozen(part))

it('players, spectators and bots have only frozen data, after a welcome, a patch and a reconnect', async () => {
  const changeable: object[] = []
  const look = (room: Replica) => void changeable.push(...changeableIn(room))
  const match = testMatch(game, rules, { bots: defineBots(game, { fill: 2, play: ({ room }) => look(room) }) })
  const ann = await match.join()
  const spectator = await match.spectate()
  for (const { room } of [ann, spectator]) {
    look(room)
    room.onState(() => look(room))
    room.onAttributes(() => look(room))
  }
  ann.send('play', { card: 9 })
  await match.run(300)
  spectator.disconnect()
  ann.send('play', { card: 4 })
  await match.run(300)
  await spectator.reconnect()
  await match.run(300)
  expect([spectator.room.state.hand, ann.room.players.size, changeable]).toEqual([[2, 7, 8, 3, 6], 2, []])
})

it.each([
  'room.state.hand.sort()',
  'room.state.hand.length = 0',
  'delete room.state.seen',
  'room.attributes.pile[0].card = 5',
  'room.players.get(1).attributes.played.push(5)',
  'room.players.get(1).attributes = {}',
  'room.players.delete(1)',
  'room.players.set(7, {})',
  'room.players.clear()',
])('`%s` throws in strict mode, and changes nothing in sloppy mode', async (write) => {
  const match = testMatch(game, rules)
  const ann = await match.join()
  expect(() => runInThisContext(`(room) => { 'use strict'; ${write} }`)(ann.room)).toThrow(TypeError)
  runInThisContext(`(room) => { try { ${write} } catch {} }`)(ann.room)
  ann.send('play', { card: 9 })
  await match.run(300)
  expect([ann.room.state, ann.room.attributes]).toEqual([match.room.state, match.room.attributes])
  expect([...ann.room.players.values()].map(({ attributes }) => attributes.played)).toEqual([[0, 9]])
})

it('an offline page has frozen data, and the declared attributes stay the objects of their author', async () => {
  const room = await playLocally(game, rules, { development: false })
  expect([room.players.size, changeableIn(room)]).toEqual([1, []])
  await room.leave()
  expect(objectsIn(DECLARED).filter(Object.isFrozen)).toEqual([])
})
