import { button, defineBots, defineGame, defineRules, flags, int, list, record, type Shape, textField } from 'tickmesh'
import { testMatch } from 'tickmesh/testing'
import { expect, it, onTestFinished, vi } from 'vitest'
import { type CheckedGame, checkGame, checkWithCopies } from '../../src/testing/check/check-game.ts'

const item = record({ count: int(0, 9) })
const game = defineGame({
  id: 'undeclared',
  tickRate: 20,
  input: { run: button() },
  entities: {
    hero: {
      fields: { name: textField(8), state: flags('stunned'), hand: item, bag: list(item, 2) },
      step: (hero) => void Object.assign(hero, { stepped: true }),
    },
    rock: { max: 100, fields: {} },
  },
})
const rules = defineRules(game, {
  onCreate(room) {
    for (let n = 0; n < 100; n++) Object.assign(room.spawn('rock', {}), n === 77 && { gold: 1 })
  },
  onJoin(room, { seat }) {
    const hero = room.spawn('hero', { owner: seat, bag: [{ count: 1 }] })
    Object.assign(hero.state, { stuned: true })
    Object.assign(hero.hand, { cuont: 1 })
  },
})
const sample = (): object => ({ sprint: true })
const checked = { game, rules, bots: defineBots(game, { fill: 0, play: sample }) } as unknown as CheckedGame<Shape>

it("the command names undeclared fields of rules and steps, and a bot's undeclared input", {
  tags: ['long'],
}, async () => {
  const copies = { forServer: async () => checked, forPage: async () => checked.game }
  const problems = await checkWithCopies(checked, copies, { seconds: 1 })
  expect(problems.flatMap(({ level, code, where }) => (level === 'note' ? [] : `${code} ${where}`)).sort()).toEqual([
    'UNDECLARED_FIELD entities.hero.hand.cuont',
    'UNDECLARED_FIELD entities.hero.state.stuned',
    'UNDECLARED_FIELD entities.hero.stepped',
    'UNDECLARED_FIELD entities.rock.gold',
    'WRONG_SAMPLE input',
  ])
})

it('checkGame leaves them out, so that the tests of a working game still pass', { tags: ['long'] }, async () => {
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
