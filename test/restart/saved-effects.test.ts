/** In a room that saves, an effect and its tick count together, or neither does. In virtual time. */
import { describe, expect, it } from 'vitest'
import { goldGame, KINDS } from './gold-game.ts'
import { annPlays, goldRig } from './gold-rig.ts'

const LONG = { tags: ['long'] }
const NO_JOURNALS = { keepsMatches: false }
const QUIET = { onLeave() {}, onDispose() {} }
const { messages } = goldGame().rules
const LIST = { skip: 0, limit: 9_999 }

describe.each(Object.entries(KINDS))('with %s', (kind, saving) => {
  const tags = kind === 'characters' ? {} : LONG
  const setting = { host: NO_JOURNALS, rules: { ...saving, ...QUIET } }

  it('a sale is paid at once, and a lost match does not give its gold back', tags, async () => {
    const { rig, first, start, ann, banked, bagOf } = await annPlays(setting)
    await ann.ask('sell')
    expect(await rig.run(2_000, () => banked() === 10)).toBeLessThan(200)
    first.kill()
    start()
    expect([await bagOf('ann'), banked()]).toEqual([90, 10])
  })

  it('a sale that is not saved is not paid', tags, async () => {
    const { rig, first, start, ann, banked, bagOf } = await annPlays(setting)
    rig.outage('refused', /^save$/, first)
    await ann.ask('sell')
    await rig.run(3_000)
    first.kill()
    start()
    expect([await bagOf('ann'), banked()]).toEqual([100, 0])
  })

  it.each(['the bank is down', 'the answer to its save is lost'])(
    'a saved sale is paid after its match is lost, if %s',
    tags,
    async (fault) => {
      const { rig, first, start, ann, bugs, banked, bagOf } = await annPlays(setting)
      if (fault === 'the bank is down') bugs.bankIsDown = true
      else rig.outage('unanswered', /^save$/, first)
      await ann.ask('sell')
      await rig.run(500)
      first.kill()
      expect(banked()).toBe(0)
      bugs.bankIsDown = false
      start()
      await rig.run(21_000)
      expect([await bagOf('ann'), banked()]).toEqual([90, 10])
    },
  )

  it('a server that is cut off pays nothing for a character that another server has taken', LONG, async () => {
    const { rig, first, start, ann, banked, bagOf } = await annPlays(setting)
    const heal = rig.outage('refused', /./, first)
    await ann.ask('sell')
    start()
    const gold = await bagOf('ann')
    heal()
    await rig.run(3_000)
    expect([gold, banked(), rig.events().includes('effects-dropped')]).toEqual([100, 0, true])
  })
})

it('a room that has loaded no character yet saves its effects, too', async () => {
  const onCreate = (room) => room.effect('deposit', 7)
  const { rig, start, bugs, banked } = goldRig({ host: NO_JOURNALS, rules: { ...QUIET, onCreate } })
  const first = start()
  bugs.bankIsDown = true
  first.host.runner.openRoom('den')
  await rig.run(500)
  first.kill()
  bugs.bankIsDown = false
  start()
  await rig.run(6_000)
  expect(banked()).toBe(7)
})

it('an effect that answers to the match waits for its save', async () => {
  const answered = []
  const rules = { ...QUIET, answers: { deposit: (_room, { data }) => void answered.push(data) } }
  const { rig, ann, banked } = await annPlays({ rules })
  const heal = rig.outage('refused', /^save$/)
  await ann.ask('sell')
  await rig.run(1_000)
  expect(banked()).toBe(0)
  heal()
  await rig.run(1_000)
  expect([banked(), answered]).toEqual([10, [10]])
})

it('the last write that a save has is delivered, although unsaved writes with its key follow', async () => {
  const writes = []
  let [next, isOn] = [0, false]
  const onTick = (room) => void (isOn && room.effect('write', ++next, { key: 'ann' }))
  const rules = { ...QUIET, onTick, effects: { write: ({ data }) => void writes.push(data) } }
  const saves = []
  const line = (store) => ({
    ask: (name, given, done) =>
      name === 'save' ? saves.push([given, () => store.ask(name, given, done)]) : store.ask(name, given, done),
  })
  const { rig } = await annPlays({ host: NO_JOURNALS, rules, line })
  isOn = true
  for (let save = 0; save < 2; save++) {
    await rig.run(700)
    saves[save][1]()
  }
  await rig.run(500)
  expect(writes.at(-1)).toBe(Number(saves[1][0].effects.at(-1).data))
})

describe('two rooms that write one key at once', () => {
  /** Each sale writes the key. A save takes 500 ms. */
  async function bothSell() {
    const [saves, writes] = [[], []]
    const rules = {
      ...QUIET,
      messages: { ...messages, sell: (room) => room.effect('write', room.id, { key: 'shared' }) },
      effects: { write: ({ data }) => void writes.push(data) },
    }
    let running = 0
    const played = await annPlays({
      rules,
      line: (store) => ({
        ask(name, given, done) {
          if (name !== 'save') return store.ask(name, given, done)
          saves.push({ beside: running++, effects: (given.effects ?? []).map(({ room }) => room) })
          played.rig.time.at(played.rig.time.now() + 500, () => {
            running--
            store.ask(name, given, done)
          })
        },
      }),
    })
    const bob = await played.enter('bob', 'inn')
    await played.ann.ask('sell')
    await bob.ask('sell')
    return { ...played, saves, writes }
  }

  it('save in turn, each with its write', async () => {
    const { rig, saves, writes } = await bothSell()
    await rig.run(2_000)
    expect(saves).toEqual([
      { beside: 0, effects: ['den'] },
      { beside: 0, effects: ['inn'] },
    ])
    expect(writes.at(-1)).toBe('inn')
  })

  it('leave out a write that a newer one has replaced while its save waited', async () => {
    const { rig, enter, ann, saves, writes } = await bothSell()
    const cat = await enter('cat', 'hut')
    await ann.ask('sell')
    await cat.ask('sell')
    await rig.run(4_000)
    expect([writes.at(-1), saves.filter(({ beside, effects }) => beside > 0 && effects.length > 0)]).toEqual([
      'hut',
      [],
    ])
  })
})

it('while the database is away, effects fill their queue, and then `room.effect` says why', LONG, async () => {
  const refusals = []
  function sell(room) {
    try {
      for (;;) room.effect('deposit', 1)
    } catch (error) {
      refusals.push(error.message)
    }
  }
  const { rig, ann, banked } = await annPlays({ rules: { ...QUIET, messages: { ...messages, sell } } })
  const heal = rig.outage('refused')
  await ann.ask('sell')
  await ann.ask('sell')
  expect([banked(), refusals.at(-1)]).toEqual([0, expect.stringContaining('for the database to save its tick')])
  heal()
  await rig.run(10_000)
  expect([banked(), await rig.ask('listEffects', LIST)]).toEqual([4_000, []])
})

it('a server calls at most 1,024 saved effects at once', LONG, async () => {
  let calls = 0
  function sell(room) {
    for (let n = 0; n < 1_024; n++) room.effect('hang')
  }
  const rules = { ...QUIET, messages: { ...messages, sell }, effects: { hang: () => new Promise(() => calls++) } }
  const { rig, ann } = await annPlays({ rules })
  for (let n = 0; n < 3; n++) {
    await ann.ask('sell')
    await rig.run(300)
  }
  expect([calls, (await rig.ask('listEffects', LIST)).length]).toEqual([1_024, 3_072])
})
