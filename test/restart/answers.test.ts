/** The handler of an effect's answer runs once, and a player with a character gets her goods or her price. In virtual time. */
import { NetError } from 'tickmesh'
import { describe, expect, it } from 'vitest'
import { CrashReplay } from '../../server/src/dev/crash-replay.ts'
import { packCrash, unpackCrash } from '../../server/src/journal/crash-file.ts'
import { give } from './gold-game.ts'
import { goldRig } from './gold-rig.ts'

const LONG = { tags: ['long'] }
const [UNTOUCHED, WAITING, BOUGHT] = [{ gold: 100 }, { gold: 90 }, { gold: 140 }]

/** `sell` orders 50 gold for 10. With `isOwned: false`, the answers belong to the match, and go to seat 1. */
async function shopping({ isOwned = true, rules: more = {}, outage, ...options } = {}) {
  /** It repeats its decision for an id. A call waits until there is one. */
  const bank = {
    ...{ calls: [], waiting: [], decision: undefined },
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
  const shop = { bank, handled: [], mails: [], afterGrant() {} }
  function grant(room, answer) {
    const { player = room.players.get(1), data, refusal } = answer
    shop.handled.push(answer)
    give(player, refusal ? data.price : 50)
    room.effect('mail')
    shop.afterGrant(room)
  }
  const effects = { charge, mail: ({ id }) => void shop.mails.push(id) }
  const gold = goldRig({ rules: { onLeave() {}, effects, answers: { charge: grant }, ...more }, ...options })
  gold.rules.messages.sell = (room, player) => {
    room.effect('charge', { price: 10 }, isOwned ? { player } : {})
    give(player, -10)
  }
  if (outage !== undefined) gold.rig.outage('refused', outage)
  async function buy() {
    const { length } = bank.calls
    await shop.ann.ask('sell')
    await gold.rig.run(1_000, () => bank.calls.length > length)
  }
  return Object.assign(shop, await gold.play(), { buy })
}

describe.each([
  ['the match', false],
  ['a character', true],
])('an answer that belongs to %s', (_, isOwned) => {
  it('brings the result or the refusal, with the id and the data', async () => {
    const { rig, ann, bank, buy, handled } = await shopping({ isOwned })
    for (const decision of [{ receipt: 7 }, 'declined']) {
      bank.decide(decision)
      await buy()
      await rig.run(300)
    }
    expect(handled).toMatchObject([
      { id: bank.calls[0].id, data: { price: 10 }, result: { receipt: 7 }, refusal: undefined },
      { id: bank.calls[1].id, result: undefined, refusal: { code: 'REQUEST_REFUSED', text: 'No credit.' } },
    ])
    expect([handled[0].player?.identity, await ann.ask('look')]).toEqual([isOwned ? 'ann' : undefined, BOUGHT])
  })

  it.each(['kill', 'stop'])('counts once after a %s at any moment', LONG, async (how) => {
    for (const afterMs of [-1, 0, 100, 300]) {
      const { rig, first, start, ann, bank, buy, mails, saved } = await shopping({ isOwned })
      await buy()
      if (afterMs >= 0) bank.decide('paid')
      await rig.run(afterMs)
      await first[how]()
      bank.decide('paid')
      start()
      await rig.run(2_500)
      expect([await ann.ask('look'), await saved()]).toEqual([BOUGHT, BOUGHT.gold])
      expect([bank.ids().length, new Set(mails).size]).toEqual([1, 1])
    }
  })

  it('counts once if the room fails while the call runs, and again in the tick of the handler', async () => {
    const shop = await shopping({ isOwned })
    const { rig, ann, bank, buy, bugs, handled, mails } = shop
    await buy()
    bugs.tick = 1
    await rig.run(1_000)
    shop.afterGrant = () => Object.assign(bugs, { tick: handled.length === 1 ? 1 : 0 })
    bank.decide('paid')
    await rig.run(2_000)
    expect([await ann.ask('look'), handled.length, bank.ids().length, mails.length]).toEqual([BOUGHT, 2, 1, 1])
  })

  it('waits for a result that can be kept', async () => {
    const { rig, ann, bank, buy } = await shopping({ isOwned })
    for (const result of [new Date(), 'x'.repeat(70_000), '\0'.repeat(60_000)]) {
      bank.decide(result)
      const failures = rig.lines.length
      if (bank.calls.length === 0) await buy()
      await rig.run(5_000, () => rig.lines.length > failures)
    }
    bank.decide('paid')
    await rig.run(4_500)
    expect(rig.messagesOf('effect-failed')).toEqual(
      Array(3).fill(expect.stringContaining('the data that rules.effects.charge returned')),
    )
    expect(await ann.ask('look')).toEqual(BOUGHT)
  })
})

it("a match's answer whose handler throws is undone and logged, and runs again until it succeeds", async () => {
  const shop = await shopping({ isOwned: false })
  shop.afterGrant = () => JSON.parse('')
  shop.bank.decide('paid')
  await shop.buy()
  await shop.rig.run(1_500)
  expect(shop.rig.errors()).toMatchObject([
    { event: 'answer-failed', message: expect.stringMatching(`${shop.bank.ids()[0]}.*{"result":"paid"}`) },
  ])
  expect([await shop.ann.ask('look'), shop.mails]).toEqual([WAITING, []])
  shop.afterGrant = () => {}
  await shop.rig.run(3_000)
  expect([await shop.ann.ask('look'), shop.bank.calls.length, shop.mails.length]).toEqual([BOUGHT, 1, 1])
})

it('the effect of a match that has ended runs on through a kill, and a refusal ends it', async () => {
  const { rig, first, start, ann, bank, buy, handled, saved } = await shopping({ isOwned: false })
  await buy()
  ann.client.send('win', {})
  await rig.run(500)
  first.kill()
  bank.decide('declined')
  start()
  await saved()
  await rig.run(90_000, () => bank.calls.length > 1)
  await rig.run(5_000)
  expect([bank.calls.length, bank.ids().length, handled]).toEqual([2, 1, []])
  expect(rig.events()).toContain('answers-unhandled')
})

it('a crash file repeats the answers of its tick, and has no id of an effect', async () => {
  const files = []
  const crashFolder = { keep: (_room, _cause, report) => files.push(unpackCrash(packCrash(report()), 'file')) }
  const shop = await shopping({ crashFolder })
  const { rig, first, start, bank, buy, bugs, handled } = shop
  await buy()
  await buy()
  shop.afterGrant = () => Object.assign(bugs, { onTick: 1 })
  bank.decision = 'paid'
  bank.waiting.shift()()
  await rig.run(1_000, () => files.length > 0)
  first.kill()
  expect(new TextDecoder().decode(files[0].keyframe.session)).not.toContain(bank.ids()[1])

  handled.length = 0
  first.files.clear()
  const { host, keeper } = start()
  const replay = new CrashReplay(
    files[0],
    { host: () => host, database: undefined, timer: rig.timer, log() {} },
    keeper,
  )
  await rig.finish(replay.open())
  expect(await rig.finish(replay.play())).toBe('failed')
  expect(handled[0]).toMatchObject({ result: 'paid', data: { price: 10 }, player: { identity: 'ann' } })
})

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
  const shop = await shopping()
  await shop.buy()
  end(shop)
  await shop.rig.run(500)
  shop.bank.decide(decision)
  const outcome = decision === 'paid' ? BOUGHT : UNTOUCHED
  expect([await later(shop), await later(shop, 'cave')]).toEqual([outcome, outcome])
  expect([shop.handled.length, shop.bank.calls.length]).toEqual([1, 1])
})

it('another server makes the call while she is away, and her next room needs none', async () => {
  const shop = await shopping()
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

it('the bank is called only once the price is saved', async () => {
  const { rig, ann, bank } = await shopping()
  const heal = rig.outage('refused', /^save$/)
  await ann.ask('sell')
  await rig.run(1_500)
  expect(bank.calls).toEqual([])
  heal()
  await rig.run(1_000)
  expect(bank.calls).toHaveLength(1)
})

it('a match that is lost without a journal, at any moment, leaves her the price or the goods', LONG, async () => {
  const outcomes = new Set()
  for (let afterMs = 0; afterMs <= 500; afterMs += 50) {
    const shop = await shopping({ host: { keepsMatches: false } })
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
      outcome.gold === 100 ? [UNTOUCHED, 0, 0] : [BOUGHT, 1, 1],
    )
    outcomes.add(outcome.gold)
  }
  expect(outcomes.size).toBe(2)
})

it('a handler that throws changes nothing, and runs again until it succeeds, also after a crash', async () => {
  const shop = await shopping()
  const { rig, first, start, ann, bank, mails, handled } = shop
  shop.afterGrant = () => JSON.parse('')
  bank.decide('paid')
  await shop.buy()
  await rig.run(1_500)
  expect([await ann.ask('look'), mails]).toEqual([WAITING, []])
  expect(rig.errors()).toMatchObject([{ event: 'answer-failed' }])
  expect([handled.length > 3, handled.length < 10, bank.calls.length]).toEqual([true, true, 1])
  first.kill()
  start()
  await rig.run(2_000)
  shop.afterGrant = () => {}
  expect([await later(shop), await later(shop, 'cave')]).toEqual([BOUGHT, BOUGHT])
  expect([bank.calls.length, mails.length]).toEqual([1, 1])
})

it('a purchase that no save has is completed after a crash', async () => {
  const { rig, first, start, ann, bank } = await shopping()
  const heal = rig.outage('refused', /^save$/)
  await ann.ask('sell')
  first.kill()
  heal()
  bank.decide('paid')
  start()
  await rig.run(2_500)
  expect(await ann.ask('look')).toEqual(BOUGHT)
})

it('a room that loses her character after an unsaved handler reverts, because her next room runs it again', async () => {
  const giveToBob = (room) => {
    const bob = [...room.players.values()].find(({ identity }) => identity === 'bob')
    if (bob) give(bob, 50)
  }
  const shop = await shopping({ host: { keepsMatches: false }, rules: { answers: { charge: giveToBob } } })
  const { rig, first, start, enter, bank } = shop
  const bob = await enter('bob')
  await shop.buy()
  const heal = rig.outage('refused', /./, first)
  bank.decide('paid')
  start()
  await rig.run(16_000)
  await later(shop)
  heal()
  await rig.run(4_000)
  expect(bob.closed).toBe('ROOM_LOST')
})
