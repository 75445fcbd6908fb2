/** The short form of `attr` names attributes by their place, so both sides must always have the same keys. */
import { packControl, SHORT_ATTR, unpackShortAttributes } from '@tickmesh/shared/internal'
import { defineGame, defineRules, SeededRandom } from 'tickmesh'
import { testMatch } from 'tickmesh/testing'
import { expect, it } from 'vitest'
import { rounds } from '../../scripts/rigs/rounds.ts'

const initial: Record<string, unknown> = { a: undefined, b: null, Z: null, 10: null, 9: undefined, é: null }
const game = defineGame({ id: 'flags', attributes: { room: initial, player: initial } })
const KEYS = ['a', 'b', 'Z', '10', '9', 'é']
const VALUES = [0, 1.5, -300, true, false, '', 'text', null, undefined, [1], { deep: 1 }]

it("clients have the server's attributes, while keys and players come and go", async () => {
  const random = new SeededRandom(1)
  const any = <Item>(items: readonly Item[]) => items[random.int(0, items.length - 1)] as Item
  const match = testMatch(
    game,
    defineRules(game, { onJoin: (_room, player) => player.setAttributes({ b: undefined }) }),
  )
  const players = [await match.join(), await match.join()]
  const change = () => {
    const owner = any([match.room, ...match.room.players.values()])
    match.room.call(() => (owner.attributes[any(KEYS)] = structuredClone(any(VALUES))))
  }
  const all = (room: { attributes: object; players: ReadonlyMap<number, { attributes: object }> }) =>
    structuredClone([room, ...room.players.values()].map(({ attributes }) => attributes))
  for (let round = 1; round <= rounds(50, 150); round++) {
    change()
    if (round % 10 === 0) players[0]?.disconnect()
    if (round % 3 === 0) change()
    if (round % 10 === 0) {
      await match.until(() => players[0]?.room.connection.state === 'reconnecting')
      await players[0]?.reconnect()
    }
    if (round % 50 === 0) players.push(await match.join())
    await match.run(200)
    for (const [i, { room }] of players.entries())
      expect(all(room), `round ${round}, player ${i}`).toEqual(all(match.room))
  }
})

it('a place or seat that the client does not know is malformed', () => {
  const read = (values: object) =>
    unpackShortAttributes(packControl(values).with(0, SHORT_ATTR), (seat) => (seat === 1 ? { b: 0, a: 0 } : undefined))
  expect(read([1, 1, true, 1, 0, 'x'])).toEqual(new Map([[1, { set: { a: 'x', b: true } }]]))
  for (const values of [[1, 2, 0], [2, 0, 0], [1, 0], [1, 0, []], [1, 'length', 0], [1, 0.5, 0], { 0: 1 }])
    expect(read(values)).toBeUndefined()
})
