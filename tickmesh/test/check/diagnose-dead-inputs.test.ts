import { defineGame, defineRules, type Field, fixed, int, press, type Shape, stick } from 'tickmesh'
import { describe, expect, it } from 'vitest'
import { type CheckedGame, checkGame } from '../../src/testing/check/check-game.ts'

type Ship = { x: number; vx: number }
type Held = { readonly move: { readonly x: number } }
type Context = { move(ship: Ship): void; inputOf(seat: number): Held }

interface Parts {
  readonly x?: Field<number, 'public'>
  readonly motion?: (ship: Ship, held: Held, dt: number) => unknown
  readonly step?: (ship: Ship, input: Held, ctx: Context) => unknown
  /** The type that players get. */
  readonly owned?: string
  readonly onTick?: (ship: Ship) => void
}

const steer = (ship: Ship, { move }: Held, dt: number) => (ship.x += move.x * 20 * dt)

function problemsOf({ x = fixed(0, 100, 1 / 256), motion = steer, step, owned = 'ship', onTick }: Parts) {
  const ship = { fields: { x, vx: fixed(-9, 9, 1 / 256) }, motion, ...(step && { step }) }
  const definition = { id: 'keys', tickRate: 20, input: { move: stick() }, entities: { ship, flag: { fields: { x } } } }
  const game = defineGame(definition as never) as CheckedGame<Shape>['game']
  const rules = defineRules(game, {
    commands: {},
    onJoin(room, { seat }) {
      for (const type of ['ship', 'flag']) room.spawn(type, { owner: type === owned ? seat : 0 })
    },
    onTick(room) {
      for (const one of room.world.ship ?? []) onTick?.(one as unknown as Ship)
    },
  })
  return checkGame({ game, rules }, { seconds: 3, source: 'ship.owner; input.move' })
}

const found = (code: string, where: string, text: string) => ({ code, where, message: expect.stringContaining(text) })
const idle = (where: string, text: string) => found('INPUT_WITHOUT_EFFECT', where, text)

describe('checkGame says why keys do nothing', () => {
  it('names a forgotten owner, whatever the source says', async () => {
    expect(await problemsOf({ owned: '' })).toMatchObject([found('NO_OWNER', 'rules.onJoin', 'No ship belongs')])
  })

  it.for<[string, Parts, object]>([
    ['an owner on the wrong entity', { owned: 'flag' }, found('NO_OWNER', 'rules.onJoin', 'No ship belongs')],
    ['an input that nothing reads', { motion: () => {} }, found('UNUSED_INPUT', 'input.move', '"move"')],
    [
      'a motion that returns its result',
      { motion: (ship, { move }) => ({ x: ship.x + move.x }) },
      idle('entities.ship.motion', 'returns'),
    ],
    [
      'a step that returns its result',
      { motion: () => {}, step: (ship, { move }, ctx) => [ctx.move(ship), ship.x + move.x] },
      idle('entities.ship.step', 'returns'),
    ],
    ['a step without ctx.move', { step: () => {} }, idle('entities.ship.step', 'never ran')],
    ['a change that is rounded away', { x: fixed(0, 100, 4) }, idle('entities.ship.x', 'rounded away')],
    ['a range that one tick crosses', { x: fixed(0, 0.5, 1 / 256) }, idle('entities.ship.x', 'ends of its range')],
    [
      'a place beyond the range',
      { motion: (ship, { move }) => (ship.x = move.x - 5) },
      idle('entities.ship.x', 'ends of its range'),
    ],
    [
      'a factor that is 0',
      { motion: (ship, { move }) => (ship.x += move.x * ship.vx) },
      idle('input.move', 'changed no field'),
    ],
    [
      'a velocity that moves nothing',
      { motion: (ship, { move }) => (ship.vx = move.x) },
      idle('entities.ship.vx', 'never moves'),
    ],
    ['rules that set the entity back', { onTick: (ship) => (ship.x = 50) }, idle('entities.ship.x', 'set it back')],
  ])('names %s', { tags: ['long'] }, async ([, parts, problem]) => {
    const problems = await problemsOf(parts)
    expect(problems.filter(({ code }) => !code.includes('MISPREDICTED'))).toMatchObject([problem])
  })

  it('accepts a motion that writes and returns, and a step that reads inputs without an owner', {
    tags: ['long'],
  }, async () => {
    expect(await problemsOf({})).toEqual([])
    const step: Parts['step'] = (ship, _input, ctx) => (ship.x = 50 + ctx.inputOf(1).move.x)
    expect(await problemsOf({ owned: '', step })).toEqual([])
  })

  it('only notes a press that waits for its occasion, and sees the values of presses', { tags: ['long'] }, async () => {
    const game = defineGame({
      id: 'doors',
      tickRate: 20,
      input: { go: press({ x: int(1, 9) }), open: press() },
      entities: {
        hero: {
          fields: { x: int(0, 99) },
          step(hero, { go, open }) {
            if (go) hero.x = go.x
            if (open && hero.x > 50) hero.x = 0
          },
        },
      },
    })
    const rules = defineRules(game, { onJoin: (room, { seat }) => void room.spawn('hero', { owner: seat }) })
    expect(await checkGame({ game, rules }, { seconds: 3, source: '' })).toMatchObject([
      found('NOT_REACHED', 'match', ': an effect of input.open.'),
    ])
  })
})

it.for<[string, () => number, RegExp]>([
  ['Math.random', () => Math.random(), /Give the entity a step/],
  ['Date.now', () => Date.now() % 2, /in a field/],
  ['Math.sin', () => Math.sin(1), /Import sin/],
])('%s in a motion is one error, whose remedy needs no ctx there', { tags: ['long'] }, async ([name, read, remedy]) => {
  expect(await problemsOf({ motion: (ship, held, dt) => steer(ship, held, dt * read()) })).toMatchObject([
    { message: expect.stringContaining(`${name} was called inside a motion`), remedy: expect.stringMatching(remedy) },
  ])
})
