/** Nothing of a tick leaves its room before the tick is final, and hooks meet throws and stops. In virtual time. */
import { AsyncLocalStorage } from 'node:async_hooks'
import { defineCharacter } from 'tickmesh'
import { describe, expect, it, onTestFinished } from 'vitest'
import { ListingPublisher } from '../../server/src/cluster/hosting/listing-publisher.ts'
import { marketRig } from './market-rig.ts'

const bag = defineCharacter({ initial: { swords: 5, gold: 0 } })
const look = (_room, player) => ({ ...bag.of(player) })
const give = (player, gold) => bag.change(player, (own) => Object.assign(own, { gold: own.gold + gold }))

/** Only the room "den" throws. */
async function den(more = {}, options = {}) {
  const next = { call: undefined }
  const onTick = (room) => {
    const { call } = next
    if (room.id !== 'den' || call === undefined) return
    next.call = undefined
    call(room)
  }
  const rules = { character: bag, onTick, onLeave() {}, onDispose() {}, messages: { look, sell: look }, ...more }
  const market = await marketRig({ rules, ...options })
  const { rig, first } = market
  const room = () => first.host.runner.roomNamed('den')
  return {
    ...{ ...market, room },
    /** Returns when the room has been replaced. */
    fail(before = () => {}) {
      const failing = room()
      next.call = (forRules) => {
        before(forRules)
        throw new Error('a mistake')
      }
      return rig.run(1_000, () => room() !== failing)
    },
  }
}

function ferry(room) {
  const player = room.players.get(1)
  if (room.travel(player, { room: 'island' })) give(player, 10)
}

describe('an undone tick', () => {
  it('does not travel, and neither creates the destination nor reserves a seat there', async () => {
    const { rig, first, ann, room, fail } = await den()
    await fail(ferry)
    await rig.run(1_000)
    // The same after an `await`, although the journal takes a keyframe before the next tick.
    ferry(room().forRules)
    room().backup.keyframe()
    await fail()
    expect([await ann.ask('look'), first.host.stats.roomsMade]).toEqual([{ swords: 5, gold: 0 }, 1])
    ferry(room().forRules)
    await rig.run(500)
    expect([ann.closed, first.host.runner.roomNamed('island').seats.free.taken]).toEqual(['TRAVEL', 1])
  })

  it('does not end the session of a kicked player who reconnects meanwhile, nor show in the lobby', async () => {
    const { rig, first, ann, room, fail } = await den()
    const { forRules, seats } = room()
    const resume = seats.players[0].who.pass.nextSecret()
    forRules.kick(forRules.players.get(1), 'Bye')
    forRules.list({ state: 'closed' })
    expect(() => first.host.admission.admit({ resume, room: 'den' }, {}, {})).toThrow('NOT_READY')
    const states = []
    const lobby = new ListingPublisher(() => ({ put: ({ state }) => states.push(state) }))
    const list = () => lobby.list('den', {}, room(), { standbys: [] })
    list()
    await fail()
    await ann.ask('look')
    list()
    expect(states).toEqual(['open'])
    room().forRules.list({ state: 'closed' })
    await rig.run(300)
    list()
    expect(states).toEqual(['open', 'closed'])
  })

  it('unloads the replaced room once, and disposes only the last', async () => {
    const calls = []
    const hooks = ['onCreate', 'onRestore', 'onUnload', 'onDispose'].map((name) => [name, () => void calls.push(name)])
    const { rig, ann, room, fail } = await den(Object.fromEntries(hooks))
    await fail()
    await ann.ask('look')
    room().forRules.close()
    await rig.run(500)
    expect(calls).toEqual(['onCreate', 'onUnload', 'onRestore', 'onDispose', 'onUnload'])
  })
})

describe('an async onJoin', () => {
  /** Bob's `onJoin` calls `steps` one by one, and waits for the test in between. */
  async function joining(...steps) {
    const storage = new AsyncLocalStorage()
    onTestFinished(() => storage.disable())
    const caller = {
      get stay() {
        return storage.getStore()
      },
      set stay(stay) {
        storage.enterWith(stay)
      },
      running() {},
    }
    const gates = []
    async function onJoin(room, player) {
      for (const step of player.identity === 'bob' ? steps : []) {
        await step(room, player)
        await new Promise((resolve) => gates.push(resolve))
      }
    }
    const market = await den({ onJoin }, { caller })
    const { rig, game } = market
    const dial = async () => {
      const joined = rig.enter('bob', 'den', game)
      joined.catch(() => {})
      await rig.run(1_000, () => gates.length > 0)
      return { joined }
    }
    const goOn = () => {
      gates.shift()()
      return rig.run(300)
    }
    return { ...market, gates, dial, goOn }
  }

  const gift = (room, player) => {
    give(player, 10)
    room.effect('book', 'gift')
  }

  it('that a throw interrupts pays once, before and after its awaits', async () => {
    const { rig, dial, goOn, gates, fail, booked } = await joining(gift, gift)
    await dial()
    await goOn()
    await fail()
    await goOn()
    await rig.run(1_000)
    gates.length = 0
    const { joined } = await dial()
    await goOn()
    await goOn()
    const bob = await rig.finish(joined)
    expect([await rig.finish(bob.request('look', {})), booked()]).toEqual([{ swords: 5, gold: 20 }, ['gift', 'gift']])
    expect(rig.events()).not.toContain('effects-given-up')
  })

  it.each([
    [
      'waits for a keyed effect',
      (room) => room.effect('book', 'key', { key: 'bob' }) ?? room.effectsDone('bob'),
      'key',
    ],
    ['saves', (room) => room.save(), 'gift'],
    ['changes another character', (room) => give(room.players.get(1), 1), 'gift'],
  ])('that %s does not wait for its own end', async (_, then, data) => {
    const { rig, dial, gates, booked } = await joining((room, player) => gift(room, player) ?? then(room))
    await dial()
    await rig.run(300)
    expect([booked(), gates.length]).toEqual([[data], 1])
  })

  it('pays if its room closes, or it takes 5 s', async () => {
    const { rig, dial, room, booked } = await joining(gift)
    await dial()
    await rig.run(5_300)
    expect(booked()).toEqual(['gift'])
    await dial()
    await rig.run(1_000)
    room().forRules.close()
    await rig.run(1_000)
    expect([booked(), rig.database.rows.map(({ data }) => data).join()]).toEqual([
      ['gift', 'gift'],
      expect.stringContaining('"gold":20'),
    ])
  })
})

describe('a stop', () => {
  async function shopping() {
    const sleep = (ms) => new Promise((resolve) => market.rig.time.at(market.rig.time.now() + ms, resolve))
    async function sell(room, player) {
      bag.change(player, (own) => void own.swords--)
      await sleep(3_000)
      give(player, 10)
      return look(room, player)
    }
    const market = await den({ messages: { look, sell } })
    const sold = market.ann.client.request('sell', {}, { timeoutMs: 50_000 }).catch(({ text }) => text)
    await market.rig.run(200)
    return { ...market, sold }
  }

  it('waits for a running handler, while other rooms play on, and leaves new purchases to the next server', async () => {
    const { rig, first, start, enter, sold } = await shopping()
    const bob = await enter('bob', 'bank')
    const stopped = first.keeper.stop()
    const fromMs = rig.time.now()
    await bob.ask('look')
    expect(rig.time.now() - fromMs).toBeLessThan(500)
    const late = bob.client.request('sell', {}, { timeoutMs: 50_000 })
    await rig.finish(stopped)
    expect(rig.time.now() - fromMs).toBeLessThan(3_500)
    await first.stop()
    start()
    expect(await rig.finish(Promise.all([sold, late]))).toEqual(Array(2).fill({ swords: 4, gold: 10 }))
  })

  it('gives handlers only a third of a short timeout', async () => {
    const { rig, first, start, sold } = await shopping()
    expect(await first.stop(3_000)).toBeLessThan(2_300)
    start()
    expect([await rig.finish(sold), rig.events()]).toEqual([
      expect.stringContaining('moved or restarted'),
      expect.arrayContaining(['work-unfinished']),
    ])
  })
})
