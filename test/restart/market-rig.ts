/** A game in which players sell swords to a backend, and are paid their gold when they leave. It throws where a test says. */

import { defineCharacter, defineGame, int, list, request } from 'tickmesh'
import { failTick } from '../../server/test/room/fail-tick.ts'
import { CoinCensus } from './coin-census.ts'
import { hostsRig } from './hosts-rig.ts'

export const HOSTS = {
  'a volume': {},
  'a volume and PostgreSQL': { sharesDatabase: true },
  'PostgreSQL alone': { sharesDatabase: true, hasVolume: false },
}

/** This game has no coins, and the coin game cannot read its worlds. */
export class NoCoins extends CoinCensus {
  override count() {
    return { doubled: [], missing: [] }
  }
}

const bag = defineCharacter({ initial: { swords: 5, gold: 0 } })

export async function marketRig({ host = {}, rules: more = {}, ...options } = {}) {
  const rig = hostsRig({ census: new NoCoins(1), ...host })
  /** How often each place is yet to throw. `tick` stands for an error that the room cannot undo in place. */
  const bugs = {}
  const calls = []
  const at = (place) => {
    if (place.startsWith('on') && place !== 'onTick') calls.push(place)
    if (bugs[place]-- > 0) throw new Error(`a mistake in ${place}`)
  }
  /** It knows only ids. While it `isDown`, it takes a call, but its answer is lost. */
  const backend = { isDown: false, ledger: new Map(), answered: new Set() }
  const book = ({ id, data }) => {
    if (!backend.ledger.has(id)) backend.ledger.set(id, data)
    if (backend.isDown) throw new Error('the answer is lost')
    backend.answered.add(id)
  }
  const clock = {
    fields: { before: int(0, 99_999), after: int(0, 99_999), marks: list(int(0, 9), 9) },
    step(one) {
      one.before++
      at('step')
      one.after++
    },
  }
  const counts = { swords: int(0, 9), gold: int(0, 999) }
  const messages = { toServer: { sell: request({}, counts), look: request({}, counts), win: {} } }
  const game = defineGame({ id: 'market', tickRate: 10, input: {}, entities: { clock }, messages })
  const look = (_room, player) => ({ swords: bag.of(player).swords, gold: bag.of(player).gold })
  const rules = {
    character: bag,
    onCreate(room) {
      room.spawn('clock', {})
      room.scheduleEvery('bell', 100)
    },
    onRestore: () => at('onRestore'),
    onTick() {
      if (bugs.tick-- > 0) failTick()
      at('onTick')
    },
    timers: { bell: () => at('timer') },
    messages: {
      look,
      win: (room) => room.close(),
      sell(room, player) {
        bag.change(player, (own) => Object.assign(own, { swords: own.swords - 1, gold: own.gold + 10 }))
        room.world.clock.at(0).marks.push(1)
        room.effect('book', 'sword')
        Object.assign(bugs, bugs.afterSale, { afterSale: undefined })
        return look(room, player)
      },
    },
    onLeave(room, player) {
      at('onLeave')
      const { gold } = bag.of(player)
      bag.change(player, (own) => Object.assign(own, { gold: 0 }))
      if (gold > 0) room.effect('book', `${gold} gold`)
    },
    onDispose(room) {
      at('onDispose')
      if (room.id === 'den') room.effect('book', 'result')
    },
    effects: { book },
    ...more,
  }
  const start = (changes) => rig.start({ game, rules, rewindsRooms: true, ...options, ...changes })
  const enter = async (name, room = 'den', joinOptions = {}) => {
    const client = await rig.join(name, room, game, joinOptions)
    const player = { client, ask: (request) => rig.finish(client.request(request, {}, { timeoutMs: 50_000 })) }
    client.onClose(({ code }) => Object.assign(player, { closed: code }))
    return player
  }
  const first = start()
  const ann = await enter('ann')
  await rig.run(1_000)
  /** What Ann's save has, as another room loads it. */
  const saved = async () => (await enter('ann', 'bank')).ask('look')
  return {
    rig,
    game,
    rules,
    bugs,
    calls,
    backend,
    start,
    enter,
    first,
    ann,
    saved,
    booked: () => [...backend.ledger.values()].sort(),
  }
}
