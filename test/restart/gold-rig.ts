/** A game in which gold is in a bag, in a room's chest, or in a backend's bank. Ann and Bob begin with 100 each. */

import { defineCharacter, defineGame, int, request } from 'tickmesh'
import { failTick } from '../../server/test/room/fail-tick.ts'
import { hostsRig } from './hosts-rig.ts'
import { NoCoins } from './market-rig.ts'

export const KINDS = {
  characters: {},
  'saved fields': { savedFields: { miner: ['gold'] } },
  'a persistent world': { lasting: (id) => id === 'den' },
}

const bag = defineCharacter({ initial: { gold: 100 } })
const gold = int(0, 999)

export function goldRig({ host = {}, rules: more = {} } = {}) {
  const rig = hostsRig({ census: new NoCoins(1), ...host })
  const bugs = { tick: false, drift: 1, bankIsDown: false }
  const calls = []
  const bank = new Map()
  const clock = {
    fields: { time: gold },
    step: (one) => void Object.assign(one, { time: (one.time + bugs.drift) % 1_000 }),
  }
  const toServer = { sell: request({}), pay: request({}), stash: request({}), look: request({}, { gold }), win: {} }
  const definition = { id: 'gold', tickRate: 10, input: {}, attributes: { room: { chest: 0 } } }
  const game = defineGame({ ...definition, entities: { clock, miner: { fields: { gold } } }, messages: { toServer } })
  function add(room, player, amount) {
    if (more.savedFields) room.world.miner.ownedBy(player.seat).gold += amount
    else bag.change(player, (own) => void Object.assign(own, { gold: own.gold + amount }))
  }
  const note = (name, { id }) => void (id === 'den' && calls.push(name))
  const rules = {
    character: bag,
    onCreate(room) {
      note('onCreate', room)
      room.spawn('clock', {})
    },
    onRestore: (room) => note('onRestore', room),
    onJoin: (room, { seat }) => void room.spawn('miner', { owner: seat }),
    onTick({ id }) {
      if (bugs.tick && id === 'den') failTick()
    },
    messages: {
      sell(room, player) {
        add(room, player, -10)
        room.effect('deposit', 10)
      },
      pay(room, player) {
        for (const other of room.players.values()) add(room, other, other === player ? -5 : 5)
      },
      stash(room, player) {
        add(room, player, -1)
        room.setAttributes({ chest: room.attributes.chest + 1 })
      },
      look: (_room, player) => ({ gold: bag.of(player).gold }),
      win: (room) => room.close(),
    },
    onLeave(room, player) {
      note('onLeave', room)
      if (room.id !== 'den') return
      room.effect('deposit', bag.of(player).gold)
      add(room, player, -bag.of(player).gold)
    },
    onDispose: (room) => note('onDispose', room),
    effects: {
      deposit({ id, data }) {
        if (bugs.bankIsDown) throw new Error('the bank is down')
        bank.set(id, data)
      },
    },
    ...more,
  }
  const start = (changes) => rig.start({ game, rules, rewindsRooms: true, ...changes })
  async function enter(name, room = 'den', version = game) {
    const client = await rig.join(name, room, version)
    return { client, ask: (what) => rig.finish(client.request(what, {}, { timeoutMs: 50_000 })) }
  }
  /** What the player's save has, as another room loads it. This waits for a dead server's locks. */
  async function bagOf(name, version = game, tries = 8) {
    try {
      return (await (await enter(name, 'inn', version)).ask('look')).gold
    } catch (error) {
      if (tries === 1) throw error
      return bagOf(name, version, tries - 1)
    }
  }
  const banked = () => [...bank.values()].reduce((sum, one) => sum + one, 0)
  return { rig, definition, toServer, game, rules, bugs, calls, start, enter, bagOf, banked }
}
