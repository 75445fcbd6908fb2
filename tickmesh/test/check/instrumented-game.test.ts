import { defineGame, request } from 'tickmesh'
import { expect, it } from 'vitest'
import { InstrumentedGame } from '../../src/testing/check/instrumented-game.ts'
import { ProblemCollector } from '../../src/testing/check/problem.ts'

const game = defineGame({
  id: 'fails',
  input: {},
  entities: {},
  messages: { toServer: { say: {}, buy: request({}, {}) } },
})

it.each([
  ['onCreate', 'closes the room', 'closes the room'],
  ['onTick', 'undoes its call', 'undoes its call'],
  ['onRestore', 'rewinds the room', 'rewinds the room'],
  ['onJoin', 'JOIN_REFUSED', 'JOIN_REFUSED'],
  ['onDisconnect', 'goes on', 'goes on'],
  ['timers.end', 'undoes its call', 'undoes its call'],
  ['messages.say', 'undoes its call', 'undoes its call'],
  ['messages.buy', 'REQUEST_REFUSED', 'REQUEST_REFUSED'],
])('the remedy for %s says what follows if it throws, and if it rejects', async (place, ...outcomes) => {
  const [first = '', second] = place.split('.')
  const remedies = [() => JSON.parse('{'), async () => JSON.parse('{')].map(async (fail) => {
    const problemCollector = new ProblemCollector()
    const { rules } = new InstrumentedGame(
      game as never,
      { [first]: second ? { [second]: fail } : fail } as never,
      problemCollector,
    )
    const part = Reflect.get(rules, first)
    await Promise.allSettled([Promise.resolve().then(second ? part[second] : part)])
    return problemCollector.list[0]?.remedy
  })
  expect(await Promise.all(remedies)).toEqual(outcomes.map((text) => expect.stringContaining(text)))
})
