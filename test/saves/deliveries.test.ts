/** A backend delivers something to an account. */
import { type Delivery, defineCharacter, defineGame, defineRules } from 'tickmesh'
import { testMatch } from 'tickmesh/testing'
import { Lab } from 'tickmesh/testing/advanced'
import { describe, expect, it, vi } from 'vitest'
import { deliver } from '../../server/src/features/deliveries/deliver.ts'

const game = defineGame({ id: 'shop' })
const wallet = defineCharacter({ initial: { coins: 0, orders: [] as string[] } })
const rules = defineRules(game, {
  character: wallet,
  effects: { charge: () => 1 },
  answers: {
    charge() {},
    coins(_room, { id, player, data }: Delivery<{ amount: number }, typeof game>) {
      wallet.change(player, (own) => {
        own.coins += data.amount
        own.orders.push(id)
      })
    },
  },
})

async function joined(match: ReturnType<typeof testMatch>, auth = 'ann') {
  const { seat } = await match.join({ auth })
  const player = match.room.players.get(seat)
  return { player, own: () => wallet.of(player) }
}

describe('a delivery', () => {
  it('reaches an online player in the next ticks, and counts once through a restart', async () => {
    const match = testMatch(game, rules)
    const { own } = await joined(match)
    await match.run(5_000)
    expect(await match.deliver('ann', 'coins', { amount: 5, a: 1 }, { id: 'one' })).toEqual({ isRepeated: false })
    await match.until(() => own().coins === 5, 100)
    await match.stop()
    const next = testMatch(game, rules, { database: match.database })
    expect(await next.deliver('ann', 'coins', { a: 1, amount: 5 }, { id: 'one' })).toEqual({ isRepeated: true })
    const ann = await joined(next)
    await next.run(3_000)
    expect(ann.own()).toEqual({ coins: 5, orders: ['one'] })
  })

  it('waits for an account that has never played, and many arrive in their order', async () => {
    const match = testMatch(game, rules)
    const orders = Array.from({ length: 200 }, (_, n) => `order-${n}`)
    for (const id of orders) await match.deliver('ann', 'coins', { amount: 1 }, { id })
    const { own } = await joined(match)
    await match.run(200)
    expect(own()).toEqual({ coins: 200, orders })
  })

  it('is refused with the cause, and its id stays free', async () => {
    const match = testMatch(game, rules)
    await match.deliver('ann', 'coins', { amount: 1 }, { id: 'used' })
    for (const [call, cause] of [
      [['ann', 'coins', { amount: 2 }, { id: 'used' }], 'another account, name or data'],
      [['bob', 'coins', { amount: 1 }, { id: 'used' }], 'another account, name or data'],
      [['ann', 'coisn', 1, { id: 'a' }], 'The handlers for deliveries are: coins'],
      [['ann', 'charge', 1, { id: 'a' }], 'a name that no effect has'],
      [['ann', 'toString', 1, { id: 'a' }], 'no game with a character has a handler'],
      [['ann', '', [], { id: 'a' }], 'no game with a character has a handler'],
      [['ann', 'coins', 'x'.repeat(70_000), { id: 'a' }], 'at most 65536'],
      [['ann', 'coins', { amount: Number.NaN }, { id: 'a' }], 'NaN'],
      [['ann', 'coins', new Date(), { id: 'a' }], 'is a Date'],
      [['ann', 'coins', 1], 'Pass { id }'],
      [['ann', 'coins', 1, { id: 'x'.repeat(201) }], '1 to 200'],
      [[undefined, 'coins', 1, { id: 'a' }], 'the account of a delivery'],
      [['ann', 'coins', 1, { id: 'a', character: 'pilot' }], 'no game has the character "pilot"'],
    ])
      await expect(match.deliver(...call), cause).rejects.toThrow(cause)
    expect(await match.deliver('ann', 'coins', { amount: 1 }, { id: 'a' })).toEqual({ isRepeated: false })
    await expect(testMatch(game, {}).deliver('ann', 'coins', 1, { id: 'a' })).rejects.toThrow('`character`')
  })
})

it('`testMatch` edits a character as a server does, online and offline', async () => {
  const match = testMatch(game, rules)
  const { own } = await joined(match)
  await match.deliver('ann', 'coins', { amount: 1 }, { id: 'one' })
  await match.run(100)
  const gift = [{ path: 'coins', add: 5 }]
  expect((await match.change('ann', gift, { id: 'a' })).differences).toEqual([{ path: ['coins'], from: 1, to: 6 }])
  expect(own().coins).toBe(6)
  await expect(match.change('ann', [{ path: 'coins', from: 1, to: 2 }])).rejects.toThrow('coins is 6 now')
  await match.stop()
  const next = testMatch(game, rules, { database: match.database })
  for (const id of ['a', 'b']) await next.change('ann', gift, { id })
  expect((await joined(next)).own().coins).toBe(11)
})

it('a delivery waits through a game without its handler, and one whose handler throws holds up no other', async () => {
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => {})
  const first = testMatch(game, rules)
  for (const [id, data] of [
    ['bad', null],
    ['good', { amount: 5 }],
  ])
    await first.deliver('ann', 'coins', data, { id })
  const { database } = first
  const without = testMatch(game, { character: wallet }, { database })
  await joined(without)
  await without.run(3_000)
  await without.stop()
  expect(warn.mock.calls.join()).toContain('there is no rules.answers.coins')
  warn.mockRestore()
  const throwing = new Lab({ seed: 1, game, rules, database, log() {}, development: false })
  await throwing.join({ auth: 'ann', room: 'main', path: { rttMs: 20 } })
  await throwing.run(3_000)
  const fixed = { coins: (room, given) => rules.answers.coins(room, { ...given, data: given.data ?? { amount: 1 } }) }
  const last = testMatch(game, { character: wallet, answers: fixed }, { database })
  const { own } = await joined(last)
  await last.run(200)
  expect(own()).toEqual({ coins: 6, orders: ['good', 'bad'] })
})

it('a delivery that another server has stored wakes an idle room within a second, and counts once despite slow reads', async () => {
  const tapDatabase = (store) => ({
    ask: (name, given, done) =>
      store.ask(name, given, (answer) =>
        name === 'readDeliveries' ? lab.scheduler.at(lab.scheduler.now() + delayMs, () => done(answer)) : done(answer),
      ),
  })
  let delayMs = 0
  const lab = new Lab({ seed: 1, game, rules, tapDatabase, log() {} })
  const { seat } = await lab.join({ auth: 'ann', room: 'main', path: { rttMs: 20 } })
  const send = (id) => deliver(lab.saves, { account: 'ann', name: 'coins', data: { amount: 1 }, id })
  const orders = () => wallet.of(lab.host.rooms.get('main').players.get(seat)).orders
  await lab.run(10_000)
  await send('a')
  await lab.run(1_100)
  expect(orders()).toEqual(['a'])
  delayMs = 2_500
  for (const id of 'bcd') await Promise.all([send(id), lab.run(1_000)])
  await lab.run(10_000)
  expect(orders()).toEqual([...'abcd'])
})

it('a delivery goes to the character whose game has its handler, and needs a name if there are two', async () => {
  const pilot = defineCharacter({ name: 'pilot', initial: {} })
  const games = [{ game: defineGame({ id: 'race' }), rules: { character: pilot, answers: { coins() {}, fuel() {} } } }]
  const match = testMatch(game, rules, { games })
  await match.deliver('ann', 'fuel', 1, { id: 'a' })
  await expect(match.deliver('ann', 'coins', { amount: 1 }, { id: 'b' })).rejects.toThrow('`character`: main, pilot')
  await match.deliver('ann', 'coins', { amount: 1 }, { id: 'b', character: 'pilot' })
  await match.deliver('ann', 'coins', { amount: 1 }, { id: 'c', character: 'main' })
  const { own } = await joined(match)
  await match.run(200)
  expect(own().orders).toEqual(['c'])
})
