/** The handler of an effect's answer runs exactly once within a match. In virtual time. */
import { defineGame } from 'tickmesh'
import { testMatch } from 'tickmesh/testing'
import { describe, expect, it } from 'vitest'
import { CrashReplay } from '../../server/src/dev/crash-replay.ts'
import { packCrash, unpackCrash } from '../../server/src/journal/crash-file.ts'
import { ResumeRig, WAYS, yardGame } from '../resume/resume-rig.ts'
import { shopRig } from './shop-rig.ts'

const LONG = { tags: ['long'] }
const BOUGHT = { swords: 1, gold: 20 }

describe.each([
  ['the match', false],
  ['a character', true],
])('an answer that belongs to %s', (_, isOwned) => {
  it('brings the result or the refusal, with the id and the data', async () => {
    const { rig, ann, bank, buy, handled } = await shopRig({ isOwned })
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
      const { rig, first, start, ann, bank, buy, mails, saved } = await shopRig({ isOwned })
      await buy()
      if (afterMs >= 0) bank.decide('paid')
      await rig.run(afterMs)
      await first[how]()
      bank.decide('paid')
      start()
      await rig.run(2_500)
      expect([await ann.ask('look'), await saved()]).toEqual([BOUGHT, BOUGHT])
      expect([bank.ids().length, new Set(mails).size]).toEqual([1, 1])
    }
  })

  it('counts once if the room fails while the call runs, and again in the tick of the handler', async () => {
    const shop = await shopRig({ isOwned })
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
    const { rig, ann, bank, buy } = await shopRig({ isOwned })
    for (const result of [new Date(), 'x'.repeat(70_000), '\0'.repeat(60_000)]) {
      bank.decide(result)
      const failures = rig.lines.length
      if (bank.calls.length === 0) await buy()
      await rig.run(5_000, () => rig.lines.length > failures)
    }
    bank.decide('paid')
    await rig.run(4_500)
    expect(rig.lines.filter(({ event }) => event === 'effect-failed').map(({ message }) => message)).toEqual(
      Array(3).fill(expect.stringContaining('the data that rules.effects.charge returned')),
    )
    expect(await ann.ask('look')).toEqual(BOUGHT)
  })
})

it("a match's answer whose handler throws is undone and logged, and runs again until it succeeds", async () => {
  const shop = await shopRig({ isOwned: false })
  shop.afterGrant = () => JSON.parse('')
  shop.bank.decide('paid')
  await shop.buy()
  await shop.rig.run(1_500)
  expect(shop.rig.lines.filter(({ level }) => level === 'error')).toMatchObject([
    { event: 'answer-failed', message: expect.stringMatching(`${shop.bank.ids()[0]}.*{"result":"paid"}`) },
  ])
  expect([await shop.ann.ask('look'), shop.mails]).toEqual([{ swords: 0, gold: 20 }, []])
  shop.afterGrant = () => {}
  await shop.rig.run(3_000)
  expect([await shop.ann.ask('look'), shop.bank.calls.length, shop.mails.length]).toEqual([BOUGHT, 1, 1])
})

it('the effect of a match that has ended runs on through a kill, and a refusal ends it', async () => {
  const { rig, first, start, ann, bank, buy, handled, saved } = await shopRig({ isOwned: false })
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
  const shop = await shopRig({ crashFolder })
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
  const timer = { nowMs: () => rig.time.now(), wakeAt: (ms, run) => rig.time.at(ms, run) }
  const replay = new CrashReplay(files[0], { host: () => host, database: undefined, timer, log() {} }, keeper)
  await rig.finish(replay.open())
  expect(await rig.finish(replay.play())).toBe('failed')
  expect(handled[0]).toMatchObject({ result: 'paid', data: { price: 10 }, player: { identity: 'ann' } })
})

describe('in a cluster', () => {
  async function asking(way, changes = {}) {
    const heard = []
    const yard = { isOpen: false }
    const rules = {
      effects: { ask: ({ data }) => (yard.isOpen ? data + 1 : JSON.parse('')) },
      answers: { ask: (_room, { result, player }) => void heard.push([result, player?.identity]) },
    }
    const rig = new ResumeRig(WAYS[way].game, { ...rules, ...changes }, { game: yardGame(), rules })
    const { player } = await rig.join('ann')
    rig.room.effect('ask', 1)
    rig.room.effect('ask', 10, { player })
    rig.rig.run(500)
    await WAYS[way].go(rig)
    yard.isOpen = true
    rig.rig.run(14_000)
    return { rig, heard }
  }

  it.each(['move', 'failover', 'upgrade', 'waking'])('answers arrive once after: %s', LONG, async (way) => {
    expect((await asking(way)).heard.sort()).toEqual([
      [11, 'ann'],
      [2, undefined],
    ])
  })

  it('rules without the handler take no match, and set the effect of a world aside', LONG, async () => {
    expect((await asking('move', { answers: {} })).rig.log).toContain('no rules.answers.ask any more')
    expect((await asking('waking', { answers: {} })).rig.log).toMatch(/set aside.*1 × effects.ask/)
  })
})

describe('without a database', () => {
  const game = defineGame({ id: 'plain', tickRate: 10, input: {}, entities: {} })

  it('an answer wakes an idle room, and has its player until that has left', async () => {
    const [waiting, heard] = [[], []]
    const match = testMatch(game, {
      effects: { ask: () => new Promise((resolve) => waiting.push(resolve)) },
      answers: { ask: (_room, { player, result }) => void heard.push([player?.seat, result]) },
    })
    const [ann] = [await match.join(), await match.join()]
    await match.until(() => match.room.stats.isResting)
    for (const player of match.room.players.values()) match.room.effect('ask', null, { player })
    await ann.leave()
    await match.run(3_000)
    for (const answer of waiting) answer()
    await match.run(200)
    expect(heard).toEqual([
      [undefined, undefined],
      [2, undefined],
    ])
    await match.until(() => match.room.stats.isResting)
  })
})
