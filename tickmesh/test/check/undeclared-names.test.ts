import { button, defineBots, defineGame, defineRules, type Shape } from 'tickmesh'
import { testMatch } from 'tickmesh/testing'
import { expect, it, onTestFinished, vi } from 'vitest'
import { type CheckedGame, checkGame, checkWithCopies } from '../../src/testing/check/check-game.ts'

const game = defineGame({ id: 'undeclared', tickRate: 20, input: { run: button() }, entities: {} })
const rules = defineRules(game, {})
const sample = (): object => ({ sprint: true })
const checked = { game, rules, bots: defineBots(game, { fill: 0, play: sample }) } as unknown as CheckedGame<Shape>

it("the command names a bot's undeclared input", {
  tags: ['long'],
}, async () => {
  const copies = { forServer: async () => checked, forPage: async () => checked.game }
  const problems = await checkWithCopies(checked, copies, { seconds: 1 })
  expect(problems.flatMap(({ level, code, where }) => (level === 'note' ? [] : `${code} ${where}`)).sort()).toEqual([
    'WRONG_SAMPLE input',
  ])
})

it('checkGame leaves it out, so that the tests of a working game still pass', { tags: ['long'] }, async () => {
  expect(await checkGame(checked, { seconds: 1 })).toEqual([])
})

it.for(['sample', 'hold'])('testMatch warns once of an undeclared input in %s', async (way) => {
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => {})
  onTestFinished(() => warn.mockRestore())
  const match = testMatch(game, rules)
  const ann = await match.join(way === 'sample' ? { sample } : {})
  if (way === 'hold') ann.hold(sample())
  await match.run(300)
  expect(warn.mock.calls).toEqual([[expect.stringContaining('"sprint", but the game has no such input. It has: run')]])
})
