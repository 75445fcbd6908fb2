/** An effect's answer waits for its handler through other shards, games and releases. In virtual time. */
import { defineCharacter, defineGame, int } from 'tickmesh'
import { playLocally } from 'tickmesh/local'
import { testMatch } from 'tickmesh/testing'
import { describe, expect, it, vi } from 'vitest'
import { ResumeRig, WAYS, yardGame } from '../resume/resume-rig.ts'

const LONG = { tags: ['long'] }
const customer = defineCharacter({ initial: { swords: 0, gold: 30 } })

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
    rig.room.call(() => {
      rig.room.effect('ask', 1)
      rig.room.effect('ask', 10, { player })
    })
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
    match.room.call(() => {
      for (const player of match.room.players.values()) match.room.effect('ask', null, { player })
    })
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
  const buy = ({ room }) => room.call(() => room.effect('charge', null, { player: room.players.get(1) }))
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
    expect(() => first.room.call(() => first.room.effect('charge', null, { player }))).toThrow('the player has left')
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
    const charge = vi.fn((room, player) => {
      expect(() => room.effect('charge', null, { player })).toThrow('already waits for 32 answers')
    })
    await visit(rulesOf(never, grant, { onJoin: async (room, player) => () => charge(room, player) }), match.database)
    expect(charge).toHaveReturned()
  })
})
