/** Mistakes in the rules of interest management that would otherwise hide or lose something without a word. */
import { defineGame, defineState, entityRef, int, stateOf } from 'tickmesh'
import { testMatch } from 'tickmesh/testing'
import { afterEach, expect, it, vi } from 'vitest'

const game = defineGame({
  id: 'careless',
  state: stateOf(),
  events: { died: { killer: entityRef() } },
  entities: { rock: { fields: { size: int(0, 9) } } },
})
const state = defineState({ initial: () => ({}) })

afterEach(() => void vi.restoreAllMocks())

async function warningsOf(rules, act = () => {}) {
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => {})
  const match = testMatch(game, { state, onCreate: (room) => void room.spawn('rock', {}), ...rules })
  await match.join()
  await match.run(200)
  match.room.call(() => act(match.room))
  await match.run(200)
  return warn.mock.calls.join('\n')
}

it('a `visible` that returns 1 is reported', async () => {
  expect(await warningsOf({ interest: { visible: () => 1 } })).toContain('Only true counts')
})

it('an event whose entityRef names nothing is reported, because it reaches no one', async () => {
  const warnings = await warningsOf({ interest: { visible: () => true } }, (room) => room.emit('died', {}))
  expect(warnings).toContain('name no entity that can be seen')
})

it('a `visible` outside `interest` is told where it belongs', async () => {
  expect(await warningsOf({ visible: () => false })).toContain('Move it to rules.interest.visible.')
})

it('a `view` that forgets spectators is told of them', async () => {
  const match = testMatch(game, { state: defineState({ initial: () => ({}), view: (_state, { seat }) => ({ seat }) }) })
  await match.join()
  await expect(match.spectate().then(() => match.run(500))).rejects.toThrow('whose viewer is undefined')
})
