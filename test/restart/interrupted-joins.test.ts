/** An `async` `onJoin` that is interrupted runs again, unless it has committed a stake. In virtual time. */

import { inspect } from 'node:util'
import { joinThrough } from '@tickmesh/client'
import { defineCharacter, defineGame, grid, int, request } from 'tickmesh'
import { describe, expect, it } from 'vitest'
import { hostsRig } from './hosts-rig.ts'
import { NoCoins } from './market-rig.ts'

const purse = defineCharacter({ initial: { gold: 10, seen: 0, isGifted: false } })
const give = (player, gold) => purse.change(player, (own) => Object.assign(own, { gold: own.gold + gold }))
const annOf = (room) => room.players.get(1)

/** Bob's first `onJoin` calls `steps` one by one, and waits for the test after each. His later ones call `again`. */
async function joining(steps, settings = {}) {
  const { again = () => {}, onEffect = () => {}, more = {}, retries = false } = settings
  const game = defineGame({
    ...{ id: 'table', tickRate: 10, input: {} },
    entities: { pot: { fields: { gold: int(0, 99) } } },
    grids: { floor: grid(2, 2, int(0, 9)) },
    messages: { toServer: { look: request({}, { gold: int(0, 99) }) } },
  })
  const rig = hostsRig({ census: new NoCoins(1) })
  const [gates, ledger, kept] = [[], new Map(), {}]
  let [tries, throws] = [0, 0]
  const rules = {
    character: purse,
    lasting: true,
    onCreate(room) {
      room.spawn('pot', {})
      kept.debt = room.schedule('debt', 900_000)
    },
    async onJoin(room, player) {
      if (player.identity === 'ann') return
      if (tries++ > 0) return again(room, player)
      for (const step of steps) {
        await step(room, player, kept)
        await new Promise((resolve) => gates.push(resolve))
      }
    },
    onTick() {
      if (throws-- > 0) throw new Error('a mistake')
    },
    timers: { prize() {}, debt() {} },
    effects: { book: ({ id, data }) => onEffect(ledger.set(id, data)) },
    messages: { look: (_room, player) => ({ gold: purse.of(player).gold }) },
    ...more,
  }
  const first = rig.start({ game, rules, rewindsRooms: true })
  const room = () => rig.route().host.runner.roomNamed('den')
  await rig.join('ann', 'den', game)
  await rig.run(500)
  const options = { auth: 'bob', room: 'den', retryMs: 60_000, onRetry() {} }
  const joined = retries
    ? joinThrough(game, 'ws://den.test/', rig.clientHost(), rig.dial, options)
    : rig.enter('bob', 'den', game, settings.client)
  const outcome = joined.then(
    () => 'joined',
    ({ code }) => code,
  )
  const waitedMs = await rig.run(8_000, () => gates.length > 0)
  return {
    ...{ rig, game, room, waitedMs },
    /** How Bob's first `join` ends, and how often his `onJoin` has run by then. */
    outcome: async () => [await rig.finish(outcome), tries],
    warnings: () => rig.lines.filter(({ event }) => event === 'join-repeated').map(({ message }) => message),
    booked: () => [...ledger.values()],
    goOn() {
      gates.shift()()
      return rig.run(300)
    },
    async throw() {
      const failing = room()
      await rig.run(300)
      throws = 1
      await rig.run(1_000, () => room() !== failing)
      await rig.run(500)
    },
    /** The next server has only the database, with a save that was made during the join. */
    async kill() {
      await rig.finish(room().saves.whenSaved())
      first.kill()
      first.files.clear()
      rig.start({ game, rules })
      await rig.run(16_000)
    },
    /** The next server has the journal. */
    async restart() {
      await rig.run(300)
      first.kill()
      rig.start({ game, rules })
      await rig.run(1_000)
    },
    async disconnect() {
      first.links[1].close({ code: 'CONNECTION_LOST', message: '' })
    },
    timeout: () => rig.run(10_000),
    async deploy() {
      await first.stop(5_000)
      rig.start({ game, rules })
      await rig.run(1_000)
    },
    /** Lets Bob join again. Unless his client has retried, the server may take this join for that retry. */
    async gold() {
      const join = () => rig.join('bob', 'den', game)
      const bob = await (retries ? join() : join().catch(join))
      return (await rig.finish(bob.request('look', {}))).gold
    },
  }
}

const hasTimer = (room, name) => Number(room.unschedule(name))
/** How to put one coin into the room, and how to count it. */
const STAKES = {
  'a room attribute': [(room) => room.setAttributes({ pot: 1 }), (room) => room.attributes.pot ?? 0],
  'a field': [(room) => void room.world.pot.at(0).gold++, (room) => room.world.pot.at(0).gold],
  'a new item': [(room) => room.spawn('pot', { gold: 1 }), (room) => room.world.pot.count - 1],
  'a grid': [(room) => room.world.floor.set(1, 1, 1), (room) => room.world.floor.get(1, 1)],
  'a named timer': [(room) => room.schedule('prize', 900_000), (room) => hasTimer(room, 'prize')],
  'a cancelled timer': [(_room, kept) => kept.debt.cancel(), (room) => 1 - hasTimer(room, 'debt')],
  "another player's attribute": [
    (room) => annOf(room).setAttributes({ tip: 1 }),
    (room) => annOf(room).attributes.tip ?? 0,
  ],
}

describe.each(Object.entries(STAKES))('a stake in %s', (kind, [put, count]) => {
  const pay = (room, player) => give(player, -1) && room.effect('book', 'stake')
  const stake = (room, _player, kept) => void put(room, kept)
  const orders = {
    'after its price': [(...given) => void [pay(...given), stake(...given)]],
    'before its price': [(...given) => void [stake(...given), pay(...given)]],
    'an await after its price': [pay, stake],
  }
  const cases = [
    ['after its price', 'throw'],
    // A player's attributes do not outlive its server.
    ['before its price', kind.includes('player') ? 'throw' : 'kill'],
    ['an await after its price', 'throw'],
  ]

  it.each(cases)('that is put %s is paid for across a %s', { tags: ['long'] }, async (order, fault) => {
    const table = await joining(orders[order])
    if (orders[order].length > 1) await table.goOn()
    await table[fault]()
    expect([await table.gold(), count(table.room().forRules), table.booked()]).toEqual([9, 1, ['stake']])
  })
})

const pot = (room) => void room.world.pot.at(0).gold++
let stamps = 0
const stamp = (_room, player) => void purse.change(player, (own) => Object.assign(own, { seen: ++stamps }))
const entryFee = (room, player) => void [give(player, -3), pot(room)]
const retrying = (hook) => joining([hook], { again: hook, retries: true })

describe('one join of a client that retries', () => {
  const setGold = (room, player, gold) => pot(room) ?? purse.change(player, (own) => void Object.assign(own, { gold }))

  it.each(['throw', 'restart', 'deploy', 'kill', 'disconnect', 'timeout'])(
    'pays its fee once across a %s, and the next join is admitted',
    { tags: ['long'] },
    async (fault) => {
      const table = await retrying(entryFee)
      await table[fault]()
      expect(await table.outcome()).toEqual(['JOIN_REFUSED', 1])
      expect([await table.gold(), table.room().forRules.world.pot.at(0).gold]).toEqual([4, 2])
    },
  )

  it.each([
    ['an effect before a change of the room', (room) => void [room.effect('book', 'fee'), pot(room)]],
    ['an effect after a change of the room', (room) => void [pot(room), room.effect('book', 'fee')]],
    ["another player's character", (room) => void give(annOf(room), 1)],
    ['a fee that it has computed from `of`', (room, player) => setGold(room, player, purse.of(player).gold - 3)],
    [
      'a fee that it has computed in an earlier `change`',
      (room, player) => setGold(room, player, purse.change(player, ({ gold }) => gold) - 3),
    ],
    [
      'a counter in a new property',
      (room, player) => pot(room) ?? purse.change(player, (own) => void Object.assign(own, { n: (own.n ?? 0) + 1 })),
    ],
  ])('is refused after %s', { tags: ['long'] }, async (_, hook) => {
    const table = await retrying(hook)
    await table.throw()
    expect(await table.outcome()).toEqual(['JOIN_REFUSED', 1])
  })

  it('pays its fee once if the hook rejects', async () => {
    const table = await joining([entryFee, () => Promise.reject(new Error('a mistake'))], { retries: true })
    await table.goOn()
    expect(await table.outcome()).toEqual(['JOIN_REFUSED', 1])
  })

  it('is refused if the server has not noticed that its first connection is lost', async () => {
    const table = await joining([entryFee])
    await expect(table.rig.join('bob', 'den', table.game)).rejects.toMatchObject({ code: 'JOIN_REFUSED' })
  })

  it('is refused after a second throw, too', { tags: ['long'] }, async () => {
    const table = await joining([entryFee])
    await table.throw()
    await table.throw()
    await expect(table.rig.join('bob', 'den', table.game)).rejects.toMatchObject({ code: 'JOIN_REFUSED' })
  })

  it('may stamp a character of which it has read other properties', async () => {
    const table = await retrying((room, player) => void [purse.of(player).gold, stamp(room, player), pot(room)])
    await table.throw()
    expect(await table.outcome()).toEqual(['joined', 2])
  })

  it('gets a character from `of` that works like plain data', async () => {
    const seen = []
    const table = await retrying((room, player) => {
      const own = purse.of(player)
      seen.push(structuredClone(own), inspect(own))
      player.setAttributes(own)
      room.effect('book', own)
    })
    await table.goOn()
    const plain = { gold: 10, seen: 0, isGifted: false }
    expect([...seen, ...table.booked()]).toEqual([plain, inspect(plain), plain])
  })
})

describe('a client that retries', { tags: ['long'] }, () => {
  const book = (room) => room.effect('book', 'fee')

  it.each([
    ['nothing', () => {}, 0],
    ['only the room', pot, 0],
    ['an effect that keeps its id', book, 1],
    ['a blind write', (room, player) => stamp(room, player) ?? pot(room), 0],
    ['a blind write and an effect', (room, player) => stamp(room, player) ?? book(room) ?? room.save(), 1],
    ['an effect, and a blind write after an await', async (room, player) => stamp(await book(room), player), 1],
  ])('is admitted without a warning if its first run has left %s behind', async (_, hook, effects) => {
    const table = await retrying(hook)
    await table.throw()
    expect(await table.outcome()).toEqual(['joined', 2])
    await table.rig.run(300)
    expect([table.booked().length, table.warnings()]).toEqual([effects, []])
  })

  it('shares no effect id with another join of its browser', async () => {
    const client = { auth: 'visitor', guest: 'the secret of a browser' }
    const keyed = (room) => room.effect('book', 'prize', { key: 'guests' })
    const more = { character: undefined, messages: { look: () => ({ gold: 0 }) } }
    const table = await joining([keyed], { again: keyed, client, more })
    await table.throw()
    expect(await table.outcome()).toEqual(['STALE_EPOCH', 1])
    const join = () => table.rig.join(client.auth, 'den', table.game, client)
    await expect(join()).rejects.toMatchObject({ code: 'JOIN_REFUSED' })
    await join()
    await table.rig.run(300)
    expect(table.booked()).toEqual(['prize', 'prize'])
  })
})

describe('an entry fee that `onLeave` refunds', () => {
  const pay = (_room, player) => void [give(player, -3), player.setAttributes({ fee: 3 })]
  const order = (room, player) => void [pay(room, player), room.effect('order', null, { player })]
  const wait = () => {}

  it.each([
    ['before an await', 'throw', [pay]],
    ['between two awaits', 'restart', [wait, pay]],
    ['before an await', 'deploy', [pay]],
    ['beside an effect that answers', 'throw', [order]],
    ['not yet', 'throw', [wait]],
  ])('is paid %s, and a %s follows (%#)', { tags: ['long'] }, async (_, fault, steps) => {
    const left = []
    function onLeave(_room, player) {
      left.push(player.identity)
      give(player, player.attributes.fee ?? 0)
    }
    const more = { onLeave, effects: { order() {} }, answers: { order() {} } }
    const table = await joining(steps, { again: pay, more })
    if (steps.length > 1) await table.goOn()
    await table[fault]()
    expect(left).toEqual(steps.at(-1) !== wait ? ['bob'] : [])
    expect(await table.gold()).toBe(7)
  })
})

describe('a gift before the first await', () => {
  const gift = (room, player) => give(player, 10) && room.effect('book', 'gift')

  it.each(['throw', 'kill'])('counts once across a %s', async (fault) => {
    const table = await joining([gift, () => {}], { again: gift })
    await table.goOn()
    await table[fault]()
    expect(await table.gold()).toBe(20)
    await table.rig.run(300)
    expect(table.booked()).toEqual(['gift'])
  })

  it('is dropped with its effect if the hook throws', async () => {
    const fail = () => Promise.reject(new Error('a mistake'))
    const table = await joining([gift, fail])
    await table.goOn()
    expect([await table.gold(), table.booked()]).toEqual([10, []])
  })

  it.each([
    ['queues a keyed effect', (room) => room.effect('book', 'key', { key: 'bob' }) ?? room.effectsDone('bob')],
    ['saves', (room) => room.save()],
    ['changes another character', (room) => give(annOf(room), 1)],
  ])('is paid at once if the hook also %s', async (_, then) => {
    const { rig, booked, waitedMs } = await joining([(room, player) => gift(room, player) ?? then(room)])
    await rig.run(300)
    expect([booked()[0], waitedMs < 1_000]).toEqual(['gift', true])
  })

  it.each([
    ['changes its character', (_room, player) => give(player, 1)],
    ['queues an effect', (room) => room.effect('book', 'more')],
    ['closes the room', (room) => room.close()],
  ])('is paid when the hook %s after an await', async (_, then) => {
    const { rig, booked, goOn } = await joining([gift, then])
    await rig.run(300)
    expect(booked()).toEqual([])
    await goOn()
    expect(booked()[0]).toBe('gift')
  })
})

describe('the effect of an interrupted onJoin', { tags: ['long'] }, () => {
  const fee = (room) => room.effect('book', 'fee')
  const keyedFee = (room) => room.effect('book', 'fee', { key: 'bob' })
  const spawn = (room, { seat }) => void room.spawn('pot', { owner: seat }).gold++
  const stake = (room) => void room.world.pot.at(0).gold++
  const pay = (_room, player) => void give(player, -1)

  it.each([
    ['counts once', [fee], 1, 1],
    ['keeps its id if it has a key', [keyedFee], 1, 1],
    ['keeps its id beside one that has a key', [fee, keyedFee], 2, 1],
    ["keeps its id after the player's own entity", [spawn, fee], 1, 2],
    ["keeps its id before the player's own entity", [fee, spawn], 1, 2],
    ['is a second trade beside a stake in the room', [fee, stake], 2, 1],
    ['is a second trade beside a price', [pay, keyedFee], 2, 1],
  ])('%s', async (_, calls, fees, pots) => {
    const hook = (...given) => calls.map((call) => call(...given))
    const table = await joining([hook], { again: hook })
    await table.throw()
    await table.gold()
    await table.rig.run(300)
    expect([table.booked().length, table.room().forRules.world.pot.count]).toEqual([fees, pots])
  })

  it('gives its id to no join that comes much later', async () => {
    const table = await joining([keyedFee], { again: keyedFee })
    await table.throw()
    await table.rig.run(300_000)
    await table.gold()
    await table.rig.run(300)
    expect(table.booked()).toHaveLength(2)
  })

  it.each(['throw', 'restart', 'deploy'])('keeps its id across a %s, but not for the next stay', async (fault) => {
    const table = await joining([keyedFee], { again: keyedFee })
    await table[fault]()
    for (const fees of [1, 2]) {
      await table.gold()
      await table.rig.run(300)
      expect(table.booked()).toHaveLength(fees)
    }
  })
})

it('an onJoin that awaits its own effect takes about five seconds', async () => {
  let onEffect = () => {}
  const step = (room) =>
    new Promise((resolve) => {
      onEffect = resolve
      room.effect('book', 'load')
    })
  const { waitedMs } = await joining([step], { onEffect: () => onEffect() })
  expect(waitedMs).toBeGreaterThan(5_000)
  expect(waitedMs).toBeLessThan(5_600)
})
