/** The answer for a player with a character outlasts her stay and her match: she ends with her gold or her sword. In virtual time. */
import { defineGame, int } from 'tickmesh'
import { playLocally } from 'tickmesh/local'
import { testMatch } from 'tickmesh/testing'
import { describe, expect, it, vi } from 'vitest'
import { customer, shopRig } from './shop-rig.ts'

const LONG = { tags: ['long'] }
const [UNTOUCHED, BOUGHT] = [
  { swords: 0, gold: 30 },
  { swords: 1, gold: 20 },
]

/** Lets Ann join another room, and returns what she has once answers had time to arrive. */
async function later({ rig, enter }, room = 'bank') {
  const ann = await enter('ann', room)
  await rig.run(600)
  return ann.ask('look')
}

it.each([
  ['has left', 'paid', ({ ann }) => ann.client.leave()],
  ['has left', 'declined', ({ ann }) => ann.client.leave()],
  ['was in a match that has ended', 'paid', ({ ann }) => ann.client.send('win', {})],
])('a buyer who %s gets the answer "%s" in her next room, and only there', async (_, decision, end) => {
  const shop = await shopRig()
  await shop.buy()
  end(shop)
  await shop.rig.run(500)
  shop.bank.decide(decision)
  const outcome = decision === 'paid' ? BOUGHT : UNTOUCHED
  expect([await later(shop), await later(shop, 'cave')]).toEqual([outcome, outcome])
  expect([shop.handled.length, shop.bank.calls.length]).toEqual([1, 1])
})

it('another server makes the call while she is away, and her next room needs none', async () => {
  const shop = await shopRig()
  const { rig, first, start, ann, bank } = shop
  await shop.buy()
  ann.client.leave()
  await rig.run(500)
  first.kill()
  bank.decision = 'paid'
  start()
  await rig.run(6_000)
  expect([bank.calls.length, shop.handled.length]).toEqual([2, 0])
  bank.decision = undefined
  expect([await later(shop), bank.calls]).toEqual([BOUGHT, [bank.calls[0], bank.calls[0]]])
})

it('a database without an outbox refuses the purchase before it costs anything', async () => {
  const line = (store) => ({
    ask: (name, given, done) =>
      /effect/i.test(name) ? done({ ok: false, problem: 'old' }) : store.ask(name, given, done),
  })
  const { rig, ann } = await shopRig({ line })
  await rig.run(5_000, () => rig.events().includes('outbox-missing'))
  await expect(ann.ask('sell')).rejects.toThrow()
  expect([await ann.ask('look'), rig.lines.at(-1).message]).toEqual([UNTOUCHED, expect.stringContaining('no outbox')])
})

it('the bank is called only once the price is saved', async () => {
  let isCut = false
  const line = (store) => ({
    ask: (name, given, done) =>
      isCut && name === 'save' ? done({ ok: false, problem: 'away' }) : store.ask(name, given, done),
  })
  const { rig, ann, bank } = await shopRig({ line })
  isCut = true
  await ann.ask('sell')
  await rig.run(1_500)
  expect(bank.calls).toEqual([])
  isCut = false
  await rig.run(1_000)
  expect(bank.calls).toHaveLength(1)
})

it('a match that is lost without a journal, at any moment, leaves her the gold or the sword', LONG, async () => {
  const outcomes = new Set()
  for (let afterMs = 0; afterMs <= 500; afterMs += 50) {
    const shop = await shopRig({ host: { keepsMatches: false } })
    const { rig, first, start, ann, bank, mails } = shop
    bank.decide('paid')
    ann.client.request('sell', {}).catch(() => {})
    await rig.run(afterMs)
    first.kill()
    ann.client.leave()
    start()
    await rig.run(16_000)
    const outcome = await later(shop)
    expect([outcome, bank.ids().length, new Set(mails).size]).toEqual(
      outcome.swords === 0 ? [UNTOUCHED, 0, 0] : [BOUGHT, 1, 1],
    )
    outcomes.add(outcome.swords)
  }
  expect(outcomes.size).toBe(2)
})

it('a handler that throws changes nothing, and runs again until it succeeds, also after a crash', async () => {
  const shop = await shopRig()
  const { rig, first, start, ann, bank, mails, handled } = shop
  shop.afterGrant = () => JSON.parse('')
  bank.decide('paid')
  await shop.buy()
  await rig.run(1_500)
  expect([await ann.ask('look'), mails]).toEqual([{ swords: 0, gold: 20 }, []])
  expect(rig.lines.filter(({ level }) => level === 'error')).toMatchObject([{ event: 'answer-failed' }])
  expect([handled.length > 3, handled.length < 10, bank.calls.length]).toEqual([true, true, 1])
  first.kill()
  start()
  await rig.run(2_000)
  shop.afterGrant = () => {}
  expect([await later(shop), await later(shop, 'cave')]).toEqual([BOUGHT, BOUGHT])
  expect([bank.calls.length, mails.length]).toEqual([1, 1])
})

it('a purchase that no save has is completed after a crash', async () => {
  let isCut = true
  const line = (store) => ({
    ask: (name, given, done) =>
      isCut && name === 'save' ? done({ ok: false, problem: 'away' }) : store.ask(name, given, done),
  })
  const { rig, first, start, ann, bank } = await shopRig({ line })
  await ann.ask('sell')
  first.kill()
  isCut = false
  bank.decide('paid')
  start()
  await rig.run(2_500)
  expect(await ann.ask('look')).toEqual(BOUGHT)
})

it('a room that loses her character after an unsaved handler reverts, because her next room runs it again', async () => {
  let isCut = false
  const line = (store) => ({
    ask: (name, given, done) => (isCut ? done({ ok: false, problem: 'away' }) : store.ask(name, given, done)),
  })
  const giveToBob = (room) => {
    const bob = [...room.players.values()].find(({ identity }) => identity === 'bob')
    if (bob) customer.change(bob, (own) => own.swords++)
  }
  const shop = await shopRig({ line, host: { keepsMatches: false }, rules: { answers: { charge: giveToBob } } })
  const { rig, start, enter, bank } = shop
  const bob = await enter('bob')
  await shop.buy()
  isCut = true
  bank.decide('paid')
  start({ line: (store) => store })
  await rig.run(16_000)
  await later(shop)
  isCut = false
  await rig.run(4_000)
  expect(bob.closed).toBe('ROOM_LOST')
})

describe('without a real database', () => {
  const entities = { purse: { fields: { gold: int(0, 99), swords: int(0, 99) } } }
  const gameOf = (id) => defineGame({ id, tickRate: 10, input: {}, entities })
  const [game, cave] = [gameOf('shop'), gameOf('cave')]
  const never = () => new Promise(() => {})
  const grant = (room, { player }) => void room.world.purse.ownedBy(player.seat).swords++
  const rulesOf = (charge, handler = grant, more = {}) => ({
    character: customer,
    savedFields: { purse: ['gold', 'swords'] },
    onJoin: (room, { seat }) => void room.spawn('purse', { owner: seat }),
    effects: { charge },
    answers: { charge: handler },
    ...more,
  })
  const buy = ({ room }) => room.effect('charge', null, { player: room.players.get(1) })
  async function visit(rules, database, of = game) {
    const match = testMatch(of, rules, { database })
    const ann = await match.join({ auth: 'ann' })
    await match.run(500)
    return Object.assign(match, { ann, swords: () => match.state('purse')[0].swords })
  }

  it('the answer waits through another game, and through a release without its handler', async () => {
    const warn = vi.spyOn(console, 'warn').mockImplementation(() => {})
    const first = await visit(rulesOf(never))
    buy(first)
    await first.stop()
    const { database } = first
    const paid = () => 'paid'
    const swords = []
    for (const [rules, of] of [
      [rulesOf(paid), cave],
      [rulesOf(paid, grant, { answers: {} })],
      [rulesOf(paid)],
      [rulesOf(paid)],
    ]) {
      const match = await visit(rules, database, of)
      swords.push(match.swords())
      await match.ann.leave()
      await match.run(1_500)
      await match.stop()
    }
    expect(swords).toEqual([0, 0, 1, 1])
    expect(warn.mock.calls.join()).toContain('there is no rules.answers.charge')
    warn.mockRestore()
  })

  it('a release that renames the effect gets its answer', async () => {
    const first = await visit(rulesOf(never))
    buy(first)
    await first.stop()
    const upgrade = { renamedFrom: { 'effects.pay': 'charge' } }
    const renamed = rulesOf(never, grant, { effects: { pay: () => 'paid' }, answers: { pay: grant }, upgrade })
    expect((await visit(renamed, first.database)).swords()).toBe(1)
  })

  it('onLeave can buy, and the next server gives its own purchases other ids', async () => {
    const ids = []
    const onLeave = (room, player) => room.effect('charge', null, { player })
    const first = await visit(rulesOf(never, grant, { onLeave }))
    const player = first.room.players.get(1)
    buy(first)
    await first.ann.leave()
    expect(() => first.room.effect('charge', null, { player })).toThrow('the player has left')
    await first.run(300)
    const second = await visit(
      rulesOf(({ id }) => void ids.push(id)),
      first.database,
    )
    buy(second)
    await second.run(500)
    expect([second.swords(), new Set(ids).size]).toEqual([3, 3])
  })

  it('a handler that throws leaves the saved fields as they were', async () => {
    const match = await visit(
      rulesOf(
        () => 'paid',
        (...given) => JSON.parse(grant(...given)),
      ),
    )
    buy(match)
    await expect(match.run(1_000)).rejects.toThrow('rules.answers.charge threw')
    expect(match.swords()).toBe(0)
  })

  it('an offline game gets its answer', async () => {
    let heard = (_result) => {}
    const result = new Promise((resolve) => {
      heard = resolve
    })
    const onJoin = (room, player) => room.effect('charge', null, { player })
    const rules = rulesOf(
      async () => 'paid',
      (_room, answer) => heard(answer.result),
      { onJoin },
    )
    const room = await playLocally(game, rules, { auth: 'offline buyer' })
    expect(await result).toBe('paid')
    await room.leave()
  })

  it('a character waits for at most 32 answers, and an async onJoin hears of that before it takes a price', async () => {
    const match = await visit(rulesOf(never))
    for (let n = 0; n < 32; n++) buy(match)
    expect(() => buy(match)).toThrow('already waits for 32 answers')
    await match.stop()
    const onJoin = vi.fn(async (room, player) => {
      expect(() => room.effect('charge', null, { player })).toThrow('already waits for 32 answers')
    })
    await visit(rulesOf(never, grant, { onJoin: async (room, player) => onJoin(room, player) }), match.database)
    expect(onJoin).toHaveResolved()
  })
})
