/** A room whose own state cannot be saved is saved from its last record, with what it has answered and paid. In virtual time. */
import { defineCharacter, int, level, list, SeededRandom, serverOnly } from 'tickmesh'
import { assert, describe, expect, it } from 'vitest'
import { KINDS } from './gold-game.ts'
import { goldRig } from './gold-rig.ts'

const random = new SeededRandom(1)
const crate = { fields: { items: serverOnly(list(int(0, 2 ** 30), 4_000)) }, max: 400 }
const entities = { clock: { fields: {} }, miner: { fields: { gold: int(0, 999) } }, crate }

/** Each crate has about 16 kB. */
function addCrates(room, count) {
  for (let left = count; left > 0; left--)
    room.spawn('crate', { items: Array.from({ length: 4_000 }, () => random.int(0, 2 ** 30)) })
}

/**
 * Ann has sold for 10 and put 1 into the chest. Both are answered, but neither is saved, and the bank is down.
 * `onLeave` banks her bag, so an audit also shows whether the last hooks count.
 */
async function answered({ hasOpaque = false, rules: more = {}, isCut = false, hasLevel = false } = {}) {
  const kinds = { ...KINDS['a persistent world'], ...KINDS['saved fields'] }
  const gold = goldRig({ rules: { ...kinds, ...more } })
  const { rig, rules, bugs, enter } = gold
  const faults = { isAway: false, isCut: false, losesReplies: false, failsToSave: false, bytes: 1 }
  const due = []
  rules.onTick = (room) => room.id === 'den' && due.shift()?.(room)
  const opaque = {
    create: () => ({}),
    save: () => (faults.failsToSave ? assert.fail('a mistake') : new Uint8Array(faults.bytes)),
    load() {},
  }
  const version = (changes) =>
    gold.version({ ...(hasOpaque && { opaque }), ...(hasLevel && { level: level() }), entities, ...changes })
  const game = version({ build: 'one' })
  const line = (store) => ({
    ask(name, asked, done) {
      const refuse = () => done({ ok: false, problem: 'the connection broke' })
      if (faults.isAway || (faults.isCut && name === 'save')) refuse()
      else store.ask(name, asked, faults.losesReplies && name === 'save' ? refuse : done)
    },
  })
  const start = (changes) => gold.start({ game, line, ...changes })
  const first = start()
  const ann = await enter('ann', 'den', game)
  await rig.run(1_500)
  bugs.bankIsDown = true
  faults.isCut = isCut
  for (const what of ['sell', 'stash']) await ann.ask(what)

  // After a deploy, a failing room is first held for three minutes.
  const ended = (server = first) => rig.run(server === first ? 15_000 : 200_000, () => !server.host.rooms.has('den'))
  /** Ann's gold, the chest, and the bank, once all faults are gone. */
  async function audit(server = first, of = game) {
    Object.assign(faults, { isCut: false, losesReplies: false, failsToSave: false, bytes: 1 })
    bugs.bankIsDown = false
    const bag = await gold.bagOf('ann', of)
    await enter('cid', 'den', of)
    await rig.run(35_000, () => gold.banked() > 0)
    await rig.run(2_000)
    return [bag, server.host.rooms.get('den').attributes.chest, gold.banked()]
  }
  return { ...gold, game, version, faults, due, start, first, ann, ended, audit }
}

const KEPT = [89, 1, 10]

const FAULTS = [
  ['`opaque.save` throws', { hasOpaque: true }, ({ faults }) => Object.assign(faults, { failsToSave: true })],
  [
    '`opaque.save` throws only in the last save',
    { hasOpaque: true },
    ({ due, faults, rules }) => {
      const { onLeave } = rules
      rules.onLeave = (...given) => {
        faults.failsToSave ||= given[0].world.crate.count > 0
        return onLeave(...given)
      }
      due.push((room) => addCrates(room, 1))
      due.push((room) => room.close())
    },
  ],
]

describe.each(FAULTS)('when %s', (_, setting, cause) => {
  it('the room keeps what it has answered, and pays once', async () => {
    const gold = await answered(setting)
    cause(gold)
    await gold.ended()
    expect(gold.calls).toContain('onLeave')
    expect(await gold.audit()).toEqual(KEPT)
  })

  it.each([
    ['dies', (server) => server.kill()],
    ['stops', (server) => server.stop(1_000)],
  ])('the next server keeps it, if this one %s before the database is back', async (_, end) => {
    const gold = await answered({ ...setting, isCut: true })
    cause(gold)
    await gold.ended()
    await gold.rig.run(500)
    await end(gold.first)
    void gold.ann.client.leave()
    gold.faults.isCut = false
    const second = gold.start()
    await gold.rig.finish(second.keeper.ready())
    await gold.rig.run(20_000)
    expect(await gold.audit(second)).toEqual(KEPT)
  })
})

it('a room that is not persistent ends from its last good tick when `opaque.save` throws, and its `onLeave` counts', async () => {
  const gold = await answered({ hasOpaque: true, rules: { lasting: false }, isCut: true })
  gold.faults.failsToSave = true
  gold.due.push(() => assert.fail('another mistake'))
  await gold.ended()
  expect(await gold.audit()).toEqual([0, 0, 99])
})

it('a request that is not answered yet is undone with its effect', async () => {
  const gold = await answered({ hasOpaque: true })
  gold.faults.failsToSave = true
  await expect(gold.ann.ask('sell')).rejects.toMatchObject({ code: 'INTERNAL' })
  expect(await gold.audit()).toEqual(KEPT)
})

it.each([
  ['resumes it', 0],
  ['saves it from its journal', 3],
])('a world that grows to 5 MB in an outage answers, and after a crash the next server %s', async (_, strikes) => {
  const gold = await answered({ isCut: true, rules: { onLeave() {} } })
  gold.due.push((room) => addCrates(room, 330))
  await gold.ann.ask('stash')
  await gold.rig.run(3_000)
  gold.first.kill()
  gold.first.blame('den', strikes)
  void gold.ann.client.leave()
  gold.faults.isCut = false
  const second = gold.start()
  expect([await gold.audit(second), second.host.rooms.get('den').world.crate.count]).toEqual([[88, 2, 10], 330])
})

describe.each([
  ['stop', (server) => server.stop(1_000)],
  ['crash', (server) => server.kill()],
])('a deploy after a %s, during an outage of the database', (_, end) => {
  it('keeps the answers if its `opaque` is large, and the match is then refused', async () => {
    const gold = await answered({ hasOpaque: true, isCut: true, rules: { onLeave() {} } })
    const { rig, faults } = gold
    await end(gold.first)
    void gold.ann.client.leave()
    faults.bytes = 300_000
    const game = gold.version({ build: 'two' })
    const second = gold.start({ game })
    await rig.finish(second.keeper.ready())
    await rig.run(20_000, () => second.host.rooms.get('den')?.tick > 60)
    second.kill()
    second.blame('den', 3)
    faults.isCut = false
    const third = gold.start({ game })
    expect([await gold.audit(third, game), rig.events().includes('match-not-saved')]).toEqual([KEPT, false])
  })

  it('keeps the answers if it adds `upgrade.back` to a large world, crashes, and is rolled back', async () => {
    const gold = await answered({ isCut: true, rules: { onLeave() {} } })
    const { rig, faults } = gold
    gold.due.push((room) => addCrates(room, 30))
    await rig.run(300)
    await end(gold.first)
    void gold.ann.client.leave()
    const rules = { ...gold.rules, upgrade: { back: { to: 'one' } } }
    const second = gold.start({ game: gold.version({ build: 'two' }), rules })
    await rig.finish(second.keeper.ready())
    await rig.run(20_000, () => second.host.rooms.get('den')?.tick > 60)
    second.kill()
    faults.isCut = false
    const third = gold.start()
    expect([await gold.audit(third), rig.events().includes('match-not-saved')]).toEqual([KEPT, false])
  })
})

describe('after a kill', () => {
  it.each([
    ['restores', { build: 'one' }, {}],
    ['refuses', { build: 'two' }, { upgrade: false }],
  ])(
    'a server that %s the ended match pays the effects of a fallback save that has arrived',
    async (_, changes, more) => {
      const gold = await answered({ hasOpaque: true })
      gold.faults.failsToSave = true
      await gold.ended()
      await gold.rig.run(1_000)
      gold.first.kill()
      gold.faults.failsToSave = false
      const game = gold.version(changes)
      const second = gold.start({ game, rules: { ...gold.rules, ...more } })
      await gold.rig.finish(second.keeper.ready())
      await gold.rig.run(3_000)
      expect(await gold.audit(second, game)).toEqual(KEPT)
    },
  )
})

it('a deploy that migrates saved fields keeps the answers if its first tick and `opaque.save` throw', async () => {
  const gold = await answered({ hasOpaque: true, isCut: true, rules: { lasting: false } })
  gold.first.kill()
  void gold.ann.client.leave()
  const character = defineCharacter({ initial: { gold: 100 }, migrations: [(old) => ({ gold: old.gold * 2 })] })
  function onRestore({ id }) {
    if (id !== 'den') return
    gold.faults.failsToSave = true
    assert.fail('a mistake')
  }
  const messages = { ...gold.rules.messages, look: (_room, player) => ({ ...character.of(player) }) }
  const game = gold.version({ build: 'two' })
  gold.faults.isCut = false
  const second = gold.start({ game, rules: { ...gold.rules, character, messages, onRestore, onLeave() {} } })
  await gold.rig.finish(second.keeper.ready())
  await gold.rig.run(60_000, () => gold.faults.failsToSave)
  await gold.ended(second)
  expect(await gold.audit(second, game)).toEqual([178, 0, 10])
})

it.each([
  ['arrives unconfirmed', { losesReplies: true }],
  ['does not arrive', { isCut: true }],
])('a leaver is paid once if the save that frees her %s, and the room then fails', async (_, outage) => {
  const gold = await answered({ hasOpaque: true })
  const bob = await gold.enter('bob', 'den', gold.game)
  Object.assign(gold.faults, outage)
  void gold.ann.client.leave()
  await gold.rig.run(500)
  await bob.ask('stash')
  gold.faults.failsToSave = true
  await gold.ended()
  const [bag, chest] = await gold.audit()
  await gold.rig.run(20_000, () => gold.banked() >= 99)
  expect([bag, chest, gold.banked(), await gold.bagOf('bob', gold.game)]).toEqual([0, 2, 99, 99])
})

it.each([
  ['the room', () => ({})],
  ['a character', (player) => ({ player })],
])('an unsaved effect that answers to %s is handled once', async (_, optionsOf) => {
  const gold = await answered({ hasOpaque: true, isCut: true, rules: { onLeave() {} } })
  const { rules, bugs, faults } = gold
  gold.first.kill()
  void gold.ann.client.leave()
  const second = gold.start({
    rules: {
      ...rules,
      effects: { ...rules.effects, order: () => assert(!bugs.bankIsDown) },
      answers: { order: (room) => room.setAttributes({ chest: room.attributes.chest + 100 }) },
      messages: { ...rules.messages, pay: (room, player) => room.effect('order', null, optionsOf(player)) },
    },
  })
  faults.isCut = false
  await gold.rig.finish(second.keeper.ready())
  await gold.rig.run(3_000)
  const ann = await gold.enter('ann', 'den', gold.game)
  faults.isCut = true
  await ann.ask('pay')
  faults.failsToSave = true
  await gold.ended(second)
  Object.assign(faults, { isCut: false, failsToSave: false })
  bugs.bankIsDown = false
  await gold.rig.run(2_000)
  await gold.enter('ann', 'den', gold.game)
  await gold.rig.run(3_000)
  expect(await gold.audit(second)).toEqual([89, 101, 10])
})

it.each([
  ['saves from its last record', false, KEPT],
  ['reverts with its effects if a character was taken', true, [100, 0, 0]],
])('a room that was cut off for 20 s %s', async (_, isTaken, result) => {
  const gold = await answered({ hasOpaque: true, isCut: true })
  Object.assign(gold.faults, { isAway: true, failsToSave: true })
  await gold.ended()
  gold.faults.failsToSave = false
  const other = gold.start({ line: (store) => store, volumeOf: { index: 1 } })
  await gold.rig.run(20_000)
  if (isTaken) expect(await gold.bagOf('ann', gold.game)).toBe(100)
  Object.assign(gold.faults, { isAway: false, isCut: false })
  await gold.rig.run(3_000)
  expect(await gold.audit(other)).toEqual(result)
})

it('the last record is saved with its level', async () => {
  const gold = await answered({
    hasOpaque: true,
    hasLevel: true,
    rules: { onCreate: (room) => room.setLevel({ wall: 7 }) },
  })
  gold.faults.failsToSave = true
  await gold.ended()
  expect([await gold.audit(), gold.first.host.rooms.get('den').level]).toEqual([KEPT, { wall: 7 }])
})

it('a world with `upgrade.back` that grows by megabytes just before its server closes keeps what it has answered', async () => {
  const gold = await answered({ rules: { upgrade: { back: { to: 'zero' } }, onLeave() {} } })
  gold.due.push((room) => addCrates(room, 300))
  await gold.rig.run(500, () => gold.due.length === 0)
  gold.first.host.close()
  await gold.rig.run(2_000)
  gold.first.kill()
  const second = gold.start()
  await gold.rig.finish(second.keeper.ready())
  expect(await gold.audit(second)).toEqual(KEPT)
})

it.each([
  ['two in one tick', [[1, 2]], 2],
  ['one in each tick', [[1], [2], [3], [4], [5], [6]], 6],
  ['three in one tick', [[1], [2, 3, 4]], 4],
])('a write with a key that waits for the disk is not replaced by one that is undone: %s', async (_, ticks, last) => {
  const written = []
  const write = (room, values) => values.map((value) => room.effect('write', value, { key: 'ann' }))
  const onDispose = (room) => room.id === 'den' && write(room, [98, 99])
  const gold = await answered({ hasOpaque: true, rules: { onDispose } })
  const { rig, rules, due, faults } = gold
  rules.effects.write = ({ data }) => void written.push(data)
  rig.beforeWrite = (_server, what) => what.startsWith('write') && assert.fail('the disk is full')
  for (const values of ticks) due.push((room) => write(room, values))
  due.push((room) => write(room, [97]) && Object.assign(faults, { failsToSave: true }))
  await rig.run(1_000)
  rig.beforeWrite = () => {}
  await rig.run(5_000)
  expect([written.at(-1), await gold.audit()]).toEqual([last, KEPT])
})
