/** The check finds rules that break "only synchronous code changes a room", and names the line of the write. */
import { readFileSync } from 'node:fs'
import { defineCharacter, defineGame, int, type Rules, request, type ShapeOf } from 'tickmesh'
import { checkGame } from 'tickmesh/testing'
import { expect, it } from 'vitest'

const game = defineGame({
  id: 'shop',
  tickRate: 10,
  attributes: { room: { sold: 0 } },
  messages: { toServer: { buy: request({}) } },
  entities: { crate: { fields: { x: int(0, 9) } } },
})
type ShopRules = Rules<ShapeOf<typeof game>>
const purse = defineCharacter({ initial: { bought: 0 } })
const load = () => Promise.resolve()
const LINES = readFileSync(import.meta.filename, 'utf8').split('\n')

/** Each error, with the code of the first line of its stack that is in this file. */
async function errorsOf(rules: ShopRules) {
  const problems = await checkGame(
    { game, rules: { character: purse, messages: { buy() {} }, ...rules } },
    { seconds: 4 },
  )
  return problems
    .filter(({ level }) => level === 'error')
    .map(({ code, where, message, remedy, stack = '' }) => ({
      found: `${code} ${where}`,
      text: `${message} ${remedy}`,
      line: LINES[Number(/awaits\.test\.ts:(\d+)/.exec(stack)?.[1]) - 1]?.trim(),
    }))
}

it('accepts async rules that return the function that writes', async () => {
  const ran = new Set<string>()
  const later = (name: string, write: () => unknown) =>
    load().then(() => () => {
      write()
      ran.add(name)
    })
  const errors = await errorsOf({
    onCreate: (room) => later('onCreate', () => room.spawn('crate')),
    onJoin: (room, { seat }) => later('onJoin', () => room.spawn('crate', { owner: seat })),
    messages: { buy: (_room, player) => later('buy', () => purse.change(player, (own) => own.bought++)) },
  })
  expect([errors, [...ran]]).toEqual([[], ['onCreate', 'onJoin', 'buy']])
})

it('names the first write of a rule that writes and returns a promise', async () => {
  const errors = await errorsOf({
    onCreate: (room) => room.setAttributes({ sold: 1 }),
    messages: {
      async buy(room, player) {
        purse.change(player, (own) => own.bought++)
        room.attributes.sold++
        await load()
      },
    },
  })
  expect(errors).toEqual([
    {
      found: 'BAD_STATE rules.messages.buy',
      text: expect.stringMatching(/returned a promise.*return the function that writes/),
      line: 'purse.change(player, (own) => own.bought++)',
    },
  ])
})

it.each([
  ['onCreate', 'rules'],
  ['onJoin', 'rules.onJoin'],
  ['onTick', 'rules.onTick'],
])('names the write of an %s that is not declared async', async (hook, where) => {
  const writesFirst: ShopRules['onTick'] = (room) => {
    room.spawn('crate')
    return load()
  }
  expect(await errorsOf({ [hook]: writesFirst })).toMatchObject([
    { found: `BAD_STATE ${where}`, line: "room.spawn('crate')" },
  ])
})

it('names a write after an await', async () => {
  const errors = await errorsOf({
    async onJoin(room, { seat }) {
      await load()
      room.spawn('crate', { owner: seat })
    },
    messages: {
      async buy(room) {
        await load()
        room.attributes.sold++
      },
    },
  })
  const text = expect.stringMatching(/outside a call.*return the function that writes/)
  expect(errors).toEqual([
    { found: 'BAD_STATE rules.onJoin', text, line: "room.spawn('crate', { owner: seat })" },
    { found: 'BAD_STATE rules.messages.buy', text, line: 'room.attributes.sold++' },
  ])
})

it('names the line that throws inside the returned function', async () => {
  const errors = await errorsOf({
    messages: {
      async buy(room) {
        await load()
        return () => {
          room.spawn('crate', { x: 10 })
        }
      },
    },
  })
  expect(errors).toMatchObject([{ found: 'OUT_OF_RANGE rules.messages.buy', line: "room.spawn('crate', { x: 10 })" }])
})

it('reports an async onDispose that returns a function', async () => {
  const errors = await errorsOf({
    async onDispose(room) {
      await load()
      return () => room.setAttributes({ sold: 0 })
    },
  })
  expect(errors).toMatchObject([
    { found: 'BAD_STATE rules.onDispose', text: expect.stringContaining('Remove `async`') },
  ])
})
