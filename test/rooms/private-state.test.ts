import { defineGame, defineRules, defineState, stateOf, text } from 'tickmesh'
import { testMatch } from 'tickmesh/testing'
import { expect, it } from 'vitest'

it('each player gets its own view of the state, and a call that throws changes none', async () => {
  const table = defineState({
    initial: () => ({ deck: [7, 2, 9], hands: {} as Record<string, number[]> }),
    view: (state, player) => ({ left: state.deck.length, hand: (player && state.hands[player.id]) ?? [] }),
  })
  const game = defineGame({
    id: 'cards',
    state: stateOf<typeof table>(),
    messages: { toServer: { draw: { why: text(9) } } },
  })
  const rules = defineRules(game, {
    state: table,
    messages: {
      draw({ state }, player, { why }) {
        state.hands[player.id] = state.deck.splice(-1)
        if (why === 'fail') throw new Error('on purpose')
      },
    },
  })
  const match = testMatch(game, rules)
  const [ann, bob] = [await match.join(), await match.join()]
  expect(ann.room.state).toEqual({ left: 3, hand: [] })
  const { hand } = bob.room.state
  const seen: number[] = []
  bob.room.onState(() => seen.push(bob.room.state.left))

  ann.room.send('draw', { why: '' })
  await match.run(500)
  bob.room.send('draw', { why: 'fail' })
  await expect(match.run(500)).rejects.toThrow('on purpose')
  await match.run(500)

  expect([ann.room.state, bob.room.state, seen]).toEqual([{ left: 2, hand: [9] }, { left: 2, hand: [] }, [2]])
  expect(bob.room.state.hand).toBe(hand)
  expect(match.room.state.deck).toEqual([7, 2])
})
