/** A backend delivers something to an account. */
import { type Delivery, defineCharacter, defineGame, defineRules } from 'tickmesh'
import { testMatch } from 'tickmesh/testing'
import { describe, expect, it } from 'vitest'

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
