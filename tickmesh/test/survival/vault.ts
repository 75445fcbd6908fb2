/**
 * Players pay saved gold to a bank: a deposit in `onLeave`, a toll for each travel, and the price of a sword, by an effect
 * that answers. The bank sells no sword to the player `poor`.
 */
import { defineCharacter, defineGame, defineRules, int, NetError, request, text } from 'tickmesh'

/** What is wrong with this release. For a deploy, builds.ts edits this line and builds again. */
const mistake = process.env.MISTAKE ?? 'none'
export const GOLD = { first: 100, deposit: 7, toll: 3, sword: 10 }
const bag = defineCharacter({ initial: { gold: GOLD.first, swords: 0 } })

export const game = defineGame({
  id: 'vault',
  build: 'one',
  tickRate: 10,
  snapshotRate: 10,
  input: {},
  entities: { miner: { fields: { gold: int(0, 999) } } },
  messages: {
    toServer: {
      look: request({}, { gold: int(0, 999), swords: int(0, 99) }),
      buy: request({}),
      ferry: { to: text(16) },
    },
  },
})

function pay(room, player, kind) {
  const payment = { account: player.identity.id, kind, gold: GOLD[kind] }
  if (kind === 'sword') room.effect('order', payment, { player })
  else room.effect('pay', payment)
  bag.change(player, (own) => {
    own.gold -= payment.gold
  })
}

async function send({ id, data }) {
  const { ok } = await fetch(`${process.env.BACKEND}`, { method: 'POST', body: JSON.stringify({ id, data }) })
  if (!ok) throw new Error('the bank has not answered')
}

export const rules = defineRules(game, {
  character: bag,
  savedFields: { miner: ['gold'] },
  // The first player is waiting by then, and so joins in the first tick.
  onCreate: () => new Promise((resolve) => setTimeout(resolve, 500)),
  onJoin(room, player) {
    room.spawn('miner', { owner: player.seat })
    if (mistake !== 'bad' || room.tick > 1) return
    pay(room, player, 'toll')
    throw new Error('a mistake in the first tick')
  },
  onLeave: (room, player) => pay(room, player, 'deposit'),
  messages: {
    look: (_room, player) => bag.of(player),
    buy: (room, player) => pay(room, player, 'sword'),
    ferry: (room, player, { to }) =>
      void (room.travel(player, { room: to, noRefund: true }) && pay(room, player, 'toll')),
  },
  effects: {
    pay: (effect) => (mistake === 'bad' && effect.data.account === 'cursed' ? process.exit(1) : send(effect)),
    async order(effect) {
      if (effect.data.account === 'poor') throw new NetError('REQUEST_REFUSED', 'No credit.')
      await send(effect)
    },
  },
  answers: {
    order: (_room, { player, data, refusal }) =>
      bag.change(player, (own) => {
        if (refusal) own.gold += data.gold
        else own.swords++
      }),
  },
})

export const options = { authenticate: ({ auth }) => ({ id: auth }), roomIdleMs: 1_000, limits: { maxBusyShare: 1 } }
