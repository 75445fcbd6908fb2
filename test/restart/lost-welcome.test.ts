/** A retry of `join` finds the seat of a hello whose welcome was lost. In virtual time. */
import { joinOver } from '@tickmesh/client'
import { describe, expect, it } from 'vitest'
import { fee, game, table } from './entry-fee.ts'
import { goldGame } from './gold-game.ts'
import { losing } from './losing-link.ts'

const lost = (how, onLoss) => (link) => losing(link, 'welcome', how, onLoss)
const greet = (room, player) => void room.send(player, 'greeted', {})
const payAndGreet = (room, player) => fee(room, player) ?? greet(room, player)
const TICKETS = { audience: 'table', keys: [{ id: 'k1', secret: 'a very secret secret of 32 bytes!' }] }

/** Bob is in, as a new player. He has paid once, and got the message of his only `onJoin`. */
async function expectSeated(den, joining, gold = 97) {
  const bob = await den.finish(joining)
  expect(bob).toMatchObject({ open: true, resumed: false })
  let greetings = 0
  bob.onMessage('greeted', () => greetings++)
  expect(await den.rig.finish(bob.request('look', {}))).toEqual({ gold })
  expect([greetings, den.calls, den.links.length > 1]).toEqual([1, ['join'], true])
  return bob
}

/** Loses Bob's welcome, and keeps him offline until `meanwhile` is done. */
async function away(den, meanwhile, options) {
  const joining = den.join(
    lost('cut', () => (den.isOffline = true)),
    options,
  )
  await den.rig.run(5_000, () => den.isOffline)
  await meanwhile()
  den.isOffline = false
  return [joining]
}

it('a retry resumes its seat at once, and can reconnect later', async () => {
  const den = table(payAndGreet)
  const bob = await expectSeated(den, den.join(lost()))
  await den.disconnect()
  await den.rig.run(1_000)
  expect([bob.stats.reconnects, den.calls]).toEqual([1, ['join']])
})

describe('a retry resumes its seat', { tags: ['long'] }, () => {
  it.each([
    ['paid', payAndGreet, 97],
    ['free', greet, 100],
  ])('if neither end notices the loss of a %s join', async (_, onJoin, gold) => {
    const den = table(onJoin)
    await expectSeated(den, den.join(lost('silence')), gold)
  })

  it('if the server has not noticed the loss yet', async () => {
    const den = table(payAndGreet)
    await expectSeated(den, den.join(lost('silence'), { timeoutMs: 1_000 }))
  })

  it('after an outage of 8 s, if it has paid', async () => {
    const den = table(payAndGreet)
    await expectSeated(den, ...(await away(den, () => den.rig.run(8_000))))
  })

  it.each(['crash', 'deploy'])('after a %s', async (fault) => {
    const den = table(payAndGreet)
    const bob = await expectSeated(den, ...(await away(den, den[fault])))
    await den.disconnect()
    await den.rig.run(1_000)
    expect([bob.stats.reconnects, den.calls]).toEqual([1, ['join']])
  })

  it('in a room that is full and locked by now', async () => {
    const den = table(payAndGreet)
    const fill = async () => {
      await den.rig.join('ann', 'den', game)
      const { forRules } = den.room()
      forRules.call(() => forRules.list({ locked: true }))
    }
    await expectSeated(den, ...(await away(den, fill)))
  })

  it('with a ticket that is used up', async () => {
    const den = table(payAndGreet, { server: { tickets: { ...TICKETS, required: true } } })
    const ticket = await den.rig.route().host.reserve({ room: 'den', identity: 'bob' })
    const joining = den.join(lost(), { ticket, room: undefined })
    // The ticket is verified outside virtual time.
    while (den.calls.length === 0) await new Promise(setImmediate).then(() => den.rig.run(10))
    await expectSeated(den, joining)
  })

  it('with a token that counts only once', async () => {
    const tokens = ['bob']
    const den = table(payAndGreet, { server: { authenticate: () => tokens.pop() ?? false } })
    await expectSeated(den, den.join(lost()))
  })

  it('in its overflow room, although the first room has a seat again', async () => {
    const den = table(payAndGreet)
    const [ann] = [await den.rig.join('ann', 'den', game), await den.rig.join('eve', 'den', game)]
    const asked = []
    const options = { overflow: true, wrapLink: (link) => (asked.push(link) === 2 ? lost()(link) : link) }
    const joining = den.join(undefined, { ...options, onRetry: () => void ann.leave() })
    expect((await expectSeated(den, joining)).id).toBe('den-2')
    expect(asked).toHaveLength(3)
  })

  it('as the guest that the server has made for it', async () => {
    const den = table(payAndGreet, { server: { authenticate: undefined } })
    const bob = await expectSeated(
      den,
      den.join((link) => losing(link, 'secret', 'silence'), { timeoutMs: 1_000 }),
    )
    const again = await den.finish(bob.joinAgain())
    expect(await den.rig.finish(again.request('look', {}))).toEqual({ gold: 94 })
  })

  it('without an account', async () => {
    const rules = { character: undefined, messages: { ...goldGame().rules.messages, look: () => ({ gold: 97 }) } }
    const den = table(greet, { rules })
    await expectSeated(den, den.join(lost(), { auth: 'visitor' }))
  })

  it('in `joinAgain`, which is a join of its own', async () => {
    const den = table(fee)
    let links = 0
    const bob = await den.finish(den.join(undefined, { wrapLink: (link) => (++links === 2 ? lost()(link) : link) }))
    const again = await den.finish(bob.joinAgain())
    expect(await den.rig.finish(again.request('look', {}))).toEqual({ gold: 94 })
    expect([links, den.calls]).toEqual([3, ['join', 'leave LEFT', 'join']])
  })
})

describe('a retry whose seat is gone', { tags: ['long'] }, () => {
  const faults = { 'its grace time': (den) => den.rig.run(20_000), 'a lost match': (den) => den.loseMatch() }

  it.each(Object.keys(faults))('does not pay again after %s', async (fault) => {
    const den = table(fee)
    const [joining] = await away(den, () => faults[fault](den))
    expect([await den.finish(joining), await den.gold()]).toEqual(['JOIN_REFUSED', 97])
  })

  it('does not queue its effect again, even if `onJoin` catches errors', async () => {
    const den = table((room) => {
      try {
        room.effect('deposit', 3)
      } catch {}
    })
    const [joining] = await away(den, () => den.rig.run(20_000))
    expect([await den.finish(joining), den.booked()]).toEqual(['JOIN_REFUSED', [3]])
  })

  it('does not pay a saved field again', async () => {
    const onJoin = (room, { seat }) => {
      room.spawn('miner', { owner: seat }).gold -= 3
    }
    const den = table(onJoin, { rules: { savedFields: { miner: ['gold'] } } })
    const [joining] = await away(den, () => den.rig.run(20_000))
    expect([await den.finish(joining), await den.gold()]).toEqual(['JOIN_REFUSED', 97])
  })

  it.each(Object.keys(faults))('joins anew after %s, if that costs nothing', async (fault) => {
    const onJoin = (room, { seat }) => void room.spawn('miner', { owner: seat })
    const den = table(onJoin, { rules: { savedFields: { miner: ['gold'] } } })
    const [joining] = await away(den, () => faults[fault](den))
    expect(await den.finish(joining)).toMatchObject({ open: true })
  })

  it('pays if its first hello has only waited for `authenticate`', async () => {
    let asked = 0
    const den = table(fee, { server: { authenticate: ({ auth }) => (asked++ === 0 ? new Promise(() => {}) : auth) } })
    const bob = await den.finish(den.join(undefined, { timeoutMs: 1_000 }))
    expect([await den.rig.finish(bob.request('look', {})), den.calls]).toEqual([{ gold: 97 }, ['join']])
  })

  it('pays on the next server if the last one has refused it', async () => {
    const den = table(fee)
    const [ann] = [await den.rig.join('ann', 'den', game), await den.rig.join('eve', 'den', game)]
    const joining = den.join()
    await den.rig.run(1_000)
    den.isOffline = true
    await den.rig.finish(ann.leave())
    await den.deploy()
    den.isOffline = false
    expect(await den.rig.finish((await den.finish(joining)).request('look', {}))).toEqual({ gold: 97 })
  })
})

it('a client that vanishes from a free join blocks its seat for 5 s', async () => {
  const den = table(greet)
  await away(den, async () => {
    await den.rig.run(4_500)
    expect(den.calls).toEqual(['join'])
    await den.rig.run(1_000)
    expect(den.calls).toEqual(['join', 'leave CONNECTION_LOST'])
  })
})

describe('a join whose secret leads to no seat', { tags: ['long'] }, () => {
  /** Bob says one hello, without a secret. Resolves to the room, or to the code of the error. */
  const hello = async (den, wrap = (link) => link, options = {}) => {
    const asked = { auth: 'bob', room: 'den', ...options }
    return joinOver(game, wrap(await den.rig.dial()), den.rig.clientHost(), asked).catch(({ code }) => code)
  }
  const lookOf = async (den, joining) => den.rig.finish((await den.finish(joining)).request('look', {}))

  it('resumes the seat that its account has paid for, with the messages of onJoin', async () => {
    const den = table(payAndGreet)
    await den.finish(hello(den, lost()))
    await den.rig.run(3_000)
    const joining = hello(den)
    const bob = await den.finish(joining)
    let greetings = 0
    bob.onMessage('greeted', () => greetings++)
    expect([await lookOf(den, joining), greetings, den.calls]).toEqual([{ gold: 97 }, 1, ['join']])
  })

  it.each([
    ['with', {}],
    ['without', { character: undefined }],
  ])('pays once if its first onJoin still waits, %s characters', async (_, rules) => {
    const den = table((room, _player, wait) => wait().then(() => () => room.effect('deposit', 3)), { rules })
    void hello(den, (link) => den.links.push(link) && link)
    await den.untilWaiting()
    await den.disconnect()
    await den.rig.run(300)
    const again = hello(den)
    await den.rig.run(300)
    expect([(await den.finish(again)).open, den.booked(), den.calls]).toEqual([true, [3], ['join', 'join']])
  })

  describe('resumes that seat', () => {
    it.each(['crash', 'deploy'])('after a %s', async (fault) => {
      const den = table(fee)
      await den.finish(hello(den, lost()))
      await den[fault]()
      expect([await lookOf(den, hello(den)), den.calls]).toEqual([{ gold: 97 }, ['join']])
    })

    it.each(['cut', 'silence'])('after a reload, and a welcome that was lost by %s', async (how) => {
      const den = table(fee)
      await den.finish(den.join(lost(how), { retryMs: 0, timeoutMs: 500 }))
      expect([await lookOf(den, den.join()), den.calls]).toEqual([{ gold: 97 }, ['join']])
    })

    it('with its ticket, which lets no second connection in', async () => {
      const den = table(fee, { server: { tickets: { ...TICKETS, required: true } } })
      const ticket = await den.rig.route().host.reserve({ room: 'den', identity: 'bob' })
      const show = async (wrap) => {
        const results = []
        void hello(den, wrap, { ticket }).then((result) => results.push(result))
        // The ticket is verified outside virtual time.
        while (results.length === 0) await new Promise(setImmediate).then(() => den.rig.run(10))
        return results[0].open ?? results[0]
      }
      const unheard = (link) => ({
        ...losing(link, 'no message has this text'),
        send: (lane, bytes) => Buffer.from(bytes).includes('hello') && link.send(lane, bytes),
      })
      const outcomes = [await show(lost()), await show(unheard), await show()]
      expect([outcomes, den.calls]).toEqual([['CONNECTION_LOST', true, 'TICKET_USED'], ['join']])
    })
  })

  const book = (room) => room.effect('deposit', 3)
  const rules = { character: undefined }

  it.each([
    ['of another account', { auth: 'carl' }, {}],
    ['without an account', {}, { authenticate: () => ({ name: 'bob' }) }],
  ])('is a new player %s', async (_, options, server) => {
    const den = table(book, { rules, server })
    await den.finish(hello(den, lost()))
    expect((await den.finish(hello(den, undefined, options))).seat).toBe(2)
  })

  it("gets its account's seat, also with other options, and pays nothing", async () => {
    const den = table(book, { rules })
    await den.finish(hello(den, lost()))
    expect([(await den.finish(hello(den, undefined, { options: { team: 2 } }))).seat, den.calls]).toEqual([1, ['join']])
  })
})
