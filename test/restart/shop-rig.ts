/** The market, in which a sword costs 10 gold, and a bank answers when the test says so. Ann begins with 30 gold and no sword. */
import { defineCharacter, NetError } from 'tickmesh'
import { marketRig } from './market-rig.ts'

export const customer = defineCharacter({ initial: { swords: 0, gold: 30 } })

/** With `isOwned: false`, the answers belong to the match, and go to the character in seat 1. */
export async function shopRig({ isOwned = true, rules: more = {}, ...options } = {}) {
  /** It repeats its decision for an id. A call waits until there is one. */
  const bank = {
    calls: [],
    decision: undefined,
    waiting: [],
    decide(decision) {
      bank.decision = decision
      for (const answer of bank.waiting.splice(0)) answer()
    },
    ids: () => [...new Set(bank.calls.map(({ id }) => id))],
  }
  async function charge(effect) {
    bank.calls.push(effect)
    if (bank.decision === undefined) await new Promise((resolve) => bank.waiting.push(resolve))
    if (bank.decision === 'declined') throw new NetError('REQUEST_REFUSED', 'No credit.')
    return bank.decision
  }
  const handled = []
  const mails = []
  /** `afterGrant` runs at the end of the handler. */
  const shop = { afterGrant() {} }
  const look = (_room, player) => ({ ...customer.of(player) })
  const rules = {
    character: customer,
    onLeave() {},
    onDispose() {},
    messages: {
      look,
      win: (room) => room.close(),
      sell(room, player) {
        room.effect('charge', { price: 10 }, isOwned ? { player } : {})
        customer.change(player, (own) => Object.assign(own, { gold: own.gold - 10 }))
        return look(room, player)
      },
    },
    effects: { charge, mail: ({ id }) => void mails.push(id) },
    answers: {
      charge(room, answer) {
        const { player = room.players.get(1), data, refusal } = answer
        handled.push(answer)
        customer.change(player, (own) =>
          Object.assign(own, refusal ? { gold: own.gold + data.price } : { swords: own.swords + 1 }),
        )
        room.effect('mail')
        shop.afterGrant(room)
      },
    },
    ...more,
  }
  const market = await marketRig({ rules, ...options })
  const buy = async (who = market.ann) => {
    const { length } = bank.calls
    await who.ask('sell')
    await market.rig.run(1_000, () => bank.calls.length > length)
  }
  return Object.assign(shop, market, { bank, handled, mails, buy })
}
