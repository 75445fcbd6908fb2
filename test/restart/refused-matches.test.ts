/** What was answered is saved, even if no code of that match can run again. In virtual time. */
import { saveOpaque } from '@tickmesh/shared/internal'
import { int } from 'tickmesh'
import { assert, describe, expect, it } from 'vitest'
import { RoomReplica } from '../../server/src/room/backup/room-replica.ts'
import { ALWAYS, KINDS } from './gold-game.ts'
import { goldRig } from './gold-rig.ts'

const LONG = { tags: ['long'] }

/** Ann sells for 10, pays Bob 5, and puts 1 into the chest. The server dies before it has saved or banked any of it. */
async function crashed(rules, { drift = 1, strikes = 0 } = {}) {
  const gold = goldRig({ rules })
  const { rig, bugs, calls, start, enter } = gold
  bugs.drift = drift
  const first = start()
  const [ann, bob] = [await enter('ann'), await enter('bob')]
  await rig.run(1_500)
  rig.outage('lost', /./, first)
  bugs.bankIsDown = true
  for (const what of ['sell', 'pay', 'stash']) await ann.ask(what)
  first.kill()
  first.blame('den', strikes)
  bugs.bankIsDown = false
  calls.length = 0
  const audit = async (version) => [await gold.bagOf('ann', version), await gold.bagOf('bob', version), gold.banked()]
  return { ...gold, first, audit, players: [ann, bob] }
}

const SAVED = [84, 105, 10]
const withNewField = ({ version, entities }) =>
  version({ entities: { ...entities, clock: { fields: { time: int(0, 999), hour: int(0, 9) } } } })

describe.each(Object.entries(KINDS))('with %s', (kind, rules) => {
  it(
    'a match that is blamed again is saved without its hooks, and its pending effect runs',
    kind === 'saved fields' ? {} : LONG,
    async () => {
      const { start, enter, audit, calls, rig } = await crashed(rules, { strikes: 2 })
      const { host } = start()
      expect([await audit(), calls, rig.events().includes('effects-given-up')]).toEqual([SAVED, [], false])
      await enter('cid')
      const { attributes, world } = host.rooms.get('den')
      expect([attributes.chest, world.clock.count, world.miner.count]).toEqual([
        kind === 'a persistent world' ? 1 : 0,
        1,
        1,
      ])
    },
  )

  it('a version that cannot take the match saves it', LONG, async () => {
    const { start, audit, version, entities, rules: own } = await crashed(rules, { drift: 0 })
    const game = version({ entities: { ...entities, clock: { fields: { hour: int(0, 9) } } } })
    start({ game, rules: { ...own, upgrade: false } })
    expect(await audit(game)).toEqual(SAVED)
  })

  it('a version with other fields upgrades the match, although its server has crashed', LONG, async () => {
    const { start, audit, calls, ...gold } = await crashed(rules)
    const game = withNewField(gold)
    start({ game })
    const total = (await audit(game)).reduce((sum, gold) => sum + gold)
    expect([total, calls[0]]).toEqual([199, 'onRestore'])
  })

  it('a match whose steps have changed resumes with its trades', LONG, async () => {
    const { start, audit, bugs, rig } = await crashed(rules)
    bugs.drift = 2
    start()
    // It needs no steps to resume, so its `onLeave` runs, and banks both bags.
    expect([await audit(), rig.events().includes('match-not-saved')]).toEqual([[0, 0, 199], false])
  })
})

describe('a chest of a persistent world pays once', () => {
  it.each([
    ['steps that differ', { drift: 2 }],
    ['another schema', { drift: 2, hasNewField: true }],
    ['a replay that has crashed the server', { drift: 1, strikes: 3 }],
  ])('after a crash and %s', LONG, async (_, { drift, strikes = 0, hasNewField = false }) => {
    const gold = goldRig({ rules: { ...KINDS['a persistent world'], onLeave() {} } })
    const { rig, start, enter, bugs, banked } = gold
    gold.rules.messages.sell = (room) => {
      if (room.attributes.chest === 0) room.effect('deposit', 10)
      room.setAttributes({ chest: 1 })
    }
    const first = start()
    const ann = await enter('ann')
    await rig.run(1_500)
    await ann.ask('sell')
    await rig.run(300)
    expect(banked()).toBe(10)
    first.kill()
    void ann.client.leave()
    first.blame('den', strikes)
    bugs.drift = drift
    const game = hasNewField ? withNewField(gold) : gold.game
    start({ game })
    await rig.run(16_000)
    // A resumed room first waits for its own players.
    const bob = await enter('bob', 'den', game).catch(() => enter('bob', 'den', game))
    await bob.ask('sell')
    await rig.run(300)
    expect([banked(), rig.events().includes('match-not-saved')]).toEqual([10, false])
  })
})

describe('a chest in the `opaque` state of a persistent world pays once', () => {
  it.each([
    ['steps that differ', { drift: 2 }],
    ['steps that differ, during an outage of the database', { drift: 2, isCut: true }],
    ['a resume from states', { drift: 1, interest: { visible: () => true } }],
  ])('after a crash and %s', LONG, async (_, { drift, isCut = false, interest }) => {
    const { rig, bugs, version, banked, rules: all, start } = goldRig()
    let isOpening = false
    const clock = {
      fields: { time: int(0, 999) },
      step(one, _input, ctx) {
        one.time = (one.time + bugs.drift) % 1_000
        if (!isOpening || ctx.opaque[0] === 0) return
        ctx.command('pay', {})
        ctx.opaque[0] = 0
      },
    }
    const opaque = { create: () => Uint8Array.of(1), save: (own) => own.slice(), load: (own, bytes) => own.set(bytes) }
    const game = version({ opaque, entities: { clock }, messages: {}, commands: { pay: {} } })
    const commands = { pay: (room) => room.effect('deposit', 10) }
    const rules = { lasting: true, onCreate: all.onCreate, effects: all.effects, commands, interest }
    const first = start({ game, rules })
    const ann = await rig.join('ann', 'den', game)
    const { match } = first.host.runner.roomNamed('den')
    await rig.run(5_000, () => match.tick === 21)
    isOpening = true
    if (isCut) rig.outage('lost', /./, first)
    await rig.run(600)
    expect(banked()).toBe(isCut ? 0 : 10)
    first.kill()
    void ann.leave()
    bugs.drift = drift
    await rig.finish(start({ game, rules }).keeper.ready())
    await rig.run(16_000)
    await rig.join('bob', 'den', game).catch(() => rig.join('bob', 'den', game))
    await rig.run(3_000)
    expect(banked()).toBe(10)
  })
})

describe('a persistent world with `upgrade.back`', () => {
  async function crashedAfterSale(strikes, kind = {}) {
    const back = { to: 'one', roomAttributes: (now, earlier) => Object.assign(earlier, { chest: now.chest / 5 }) }
    const gold = goldRig({ rules: { ...KINDS['a persistent world'], ...kind, onLeave() {} } })
    const { rig, version, rules, start, enter } = gold
    const [one, two] = ['one', 'two'].map((build) => version({ build }))
    const later = { game: two, rules: { ...rules, upgrade: { back } } }
    const first = start(later)
    const ann = await enter('ann', 'den', two)
    await rig.run(1_500)
    for (const what of ['sell', ...Array(5).fill('stash')]) await ann.ask(what)
    first.kill()
    void ann.client.leave()
    first.blame('den', strikes)
    async function afterRollback() {
      const { host } = start({ game: one })
      const bag = await gold.bagOf('ann', one)
      await enter('cid', 'den', one)
      return [bag, host.rooms.get('den').attributes.chest, gold.banked()]
    }
    return { ...gold, later, afterRollback }
  }

  it.each([2, 4])('that has crashed its own build %i times is saved with its way back', LONG, async (strikes) => {
    const { rig, start, later, afterRollback } = await crashedAfterSale(strikes)
    const second = start(later)
    await rig.finish(second.keeper.ready())
    await rig.run(16_000)
    await second.stop(5_000)
    expect(await afterRollback()).toEqual([85, 1, 10])
  })

  it.each(['characters', 'saved fields'])(
    'that is rolled back after a crash opens with its answers, and %s',
    LONG,
    async (kind) => {
      const { afterRollback } = await crashedAfterSale(0, KINDS[kind])
      expect(await afterRollback()).toEqual([85, 1, 10])
    },
  )
})

const EXITS = [
  ['kicks', (room, player) => room.kick(player, 'Bye.'), 'KICKED'],
  ['closes the room', (room) => room.close(), 'ROOM_CLOSED'],
  ['travels', (room, player) => room.travel(player, { room: 'cave', noRefund: true }), 'TRAVEL'],
]

describe('a persistent world with `opaque`', () => {
  const BACK = { back: { to: 'one' } }

  /** `opaque` counts the ticks, and has `bytes` bytes. The database is cut off once Ann is in. With `waits`, the rules have `upgrade.back`. */
  async function playing({ bytes = 1, waits = false, isCut = true, exit = (_room, _player) => {}, host = {} } = {}) {
    const gold = goldRig({
      host,
      rules: { ...KINDS['a persistent world'], ...KINDS['saved fields'], onLeave() {}, upgrade: waits ? BACK : true },
    })
    const { rig, bugs, version, rules, start, enter } = gold
    const faults = { isCut: false, isUnanswered: false, failsToSave: false, bytes }
    const clock = {
      fields: { time: int(0, 999) },
      step(one, _input, ctx) {
        one.time = (one.time + bugs.drift) % 1_000
        ctx.opaque[0]++
      },
    }
    const opaque = {
      create: () => new Uint8Array(1),
      save: (own) => (faults.failsToSave ? assert.fail('a mistake') : new Uint8Array(faults.bytes).fill(own[0])),
      load: (own, saved) => own.fill(saved[0]),
    }
    const [one, two] = ['one', 'two'].map((build) => version({ build, opaque, entities: { ...gold.entities, clock } }))
    const game = waits ? two : one
    rules.messages.win = (room) => room.setAttributes({ chest: room.attributes.chest + 1 })
    const { stash } = rules.messages
    rules.messages.stash = (room, player) => {
      stash(room, player)
      exit(room, player)
    }
    const line = (store) => ({
      ask: (name, asked, done) => faults.isCut || store.ask(name, asked, faults.isUnanswered ? () => {} : done),
    })
    const first = start({ game, line })
    const ann = await enter('ann', 'den', game)
    await rig.run(1_500)
    faults.isCut = isCut
    const room = first.host.runner.roomNamed('den')
    async function restart(server = first, changes = {}) {
      server.kill()
      void ann.client.leave()
      const { host, keeper } = start({ game, ...changes })
      await rig.finish(keeper.ready())
      return host
    }
    /** Ann's gold, the chest, and the bank, after a crash and a rollback. */
    async function audit(server = first) {
      bugs.drift = 2
      const host = await restart(server, { game: one, rules: { ...rules, upgrade: true } })
      const bag = await gold.bagOf('ann', one)
      await enter('cid', 'den', one)
      return [bag, host.rooms.get('den').attributes.chest, gold.banked()]
    }
    return { ...gold, game, two, line, faults, first, ann, room, restart, audit }
  }

  it.each([1, 300_000])(
    'of %i bytes keeps what was answered without the database, and pays with its save',
    LONG,
    async (bytes) => {
      const { rig, ann, banked, audit } = await playing({ bytes })
      for (const what of ['sell', 'stash', 'stash']) await ann.ask(what)
      await rig.run(500)
      expect(banked()).toBe(0)
      expect([await audit(), rig.events().includes('match-not-saved')]).toEqual([[88, 2, 10], false])
    },
  )

  it.each([1, 300_000])('of %i bytes resumes with the state of its last tick', LONG, async (bytes) => {
    const { rig, ann, restart } = await playing({ bytes })
    await ann.ask('sell')
    await rig.run(700)
    const { world, context } = (await restart()).runner.roomNamed('den').match.sim
    expect(context.opaque[0]).toBe(world.byName.clock.at(0).time)
  })

  it('and `upgrade.back` answers nothing before a save', LONG, async () => {
    const { rig, ann, banked, audit } = await playing({ waits: true })
    const answered = ann.begin('sell')
    await rig.run(1_500)
    expect([answered, banked()]).toEqual([[], 0])
    expect(await audit()).toEqual([100, 0, 0])
  })

  describe('that gets `upgrade.back` by a deploy after answers', () => {
    /** A sale and a stash are answered, and no save has them. The new release then takes two more requests. */
    async function deployed(fault = {}) {
      const gold = await playing()
      const { rig, ann, bugs, faults, first, two, line } = gold
      bugs.bankIsDown = true
      for (const what of ['sell', 'stash']) await ann.ask(what)
      await first.stop(1_000)
      void ann.client.leave()
      const refusesSaves = (store) => ({
        ask: (name, asked, done) => (name === 'save' ? line(store) : store).ask(name, asked, done),
      })
      const release = { game: two, rules: { ...gold.rules, upgrade: BACK }, line: refusesSaves }
      Object.assign(faults, fault)
      const second = gold.start(release)
      await rig.finish(second.keeper.ready())
      await rig.run(20_000, () => second.host.rooms.get('den')?.tick > gold.room.match.tick + 5)
      const kept = () =>
        second.host.runner
          .roomNamed('den')
          .core.states.notes('session')
          .some(([kind]) => kind === 'fallback')
      return { ...gold, release, second, kept }
    }

    it('keeps those answers and their effects in a rollback', LONG, async () => {
      const { rig, bugs, audit, second } = await deployed()
      bugs.bankIsDown = false
      expect([await audit(second), rig.events().includes('match-not-saved')]).toEqual([[89, 1, 10], false])
    })

    it('keeps them through a throw and a restart', LONG, async () => {
      const { rig, bugs, start, release, second, audit } = await deployed()
      bugs.tick = ALWAYS
      await rig.run(100)
      bugs.tick = 0
      await rig.run(1_000)
      second.kill()
      const third = start(release)
      await rig.finish(third.keeper.ready())
      await rig.run(5_000)
      expect([rig.events().includes('room-failed'), third.host.rooms.has('den')]).toEqual([true, true])
      bugs.bankIsDown = false
      expect(await audit(third)).toEqual([89, 1, 10])
    })

    it('keeps them if a later save arrives without its confirmation', LONG, async () => {
      const { rig, bugs, audit, banked, second } = await deployed({ isCut: false, isUnanswered: true })
      bugs.bankIsDown = false
      const [bag, chest] = await audit(second)
      await rig.run(3_000)
      expect([bag, chest, banked()]).toEqual([89, 1, 10])
    })

    it('leaves nothing in the copies once a save is confirmed', LONG, async () => {
      const { rig, faults, kept } = await deployed()
      expect(kept()).toBe(true)
      faults.isCut = false
      await rig.run(15_000, () => !kept())
      expect(kept()).toBe(false)
    })
  })

  describe.each(EXITS)('with a handler that answers and %s', (_, exit, code) => {
    it.each([
      ['carries the answer through an outage', { isCut: true }, 'answered', 99],
      ['with `upgrade.back` leaves the answer to a save', { waits: true, isCut: false }, 'answered', 99],
      ['with `upgrade.back` drops the answer in an outage', { waits: true, isCut: true }, code, 100],
    ])('%s', LONG, async (_, setting, outcome, gold) => {
      const { rig, ann, audit } = await playing({ exit, ...setting })
      const outcomes = ann.begin('stash')
      await rig.run(3_500, () => outcomes.length > 0)
      expect([outcomes, (await audit()).slice(0, 2)]).toEqual([[outcome], [gold, 100 - gold]])
    })
  })

  it('and `upgrade.back` lets a kicked player neither act nor watch while its answer waits', LONG, async () => {
    const { rig, first, ann, room } = await playing({ waits: true, exit: (room, one) => room.kick(one, 'Bye.') })
    const outcomes = ann.begin('stash')
    await rig.run(300)
    const { snapshots } = room.seats.players[0]
    const { lastSentTick } = snapshots
    ann.client.send('win', {})
    await rig.run(2_000)
    expect([outcomes, snapshots.lastSentTick, first.host.rooms.get('den').attributes.chest]).toEqual([
      [],
      lastSentTick,
      1,
    ])
    await rig.run(1_500)
    expect([outcomes, room.seats.players]).toEqual([['KICKED'], []])
  })

  it('and `upgrade.back` drops a waiting answer when the server stops', LONG, async () => {
    const { rig, first, ann } = await playing({ waits: true })
    const outcomes = ann.begin('stash')
    await rig.run(500)
    first.host.close()
    await rig.run(500)
    expect(outcomes).toEqual(['SERVER_STOPPING'])
  })

  it('and `upgrade.back` holds an answer through a restart, until the next server has saved', LONG, async () => {
    const { rig, game, start, first, ann } = await playing({ waits: true })
    const outcomes = ann.begin('stash')
    await rig.run(500)
    await first.stop(1_000)
    const heal = rig.outage('lost', /^save$/)
    const { host } = start({ game })
    await rig.run(4_000)
    expect([outcomes, ann.client.connection.state]).toEqual([[], 'connected'])
    heal()
    await rig.run(20_000, () => outcomes.length > 0)
    expect([outcomes, host.rooms.get('den').attributes.chest]).toEqual([['answered'], 1])
  })

  it('and `upgrade.back` leaves an answer to a save, which follows within a second', LONG, async () => {
    const { rig, ann, audit } = await playing({ waits: true, isCut: false })
    const answered = ann.begin('stash')
    await rig.run(1_500, () => answered.length > 0)
    expect([answered, await audit()]).toEqual([['answered'], [99, 1, 0]])
  })

  it(
    'and `upgrade.back` holds an answer through a reconnect and a throw, until the database is back',
    LONG,
    async () => {
      const { rig, bugs, faults, first, ann } = await playing({ waits: true })
      const answered = ann.begin('stash')
      await rig.run(500)
      first.links[0].close({ code: 'CONNECTION_LOST', message: '' })
      await rig.run(1_500)
      expect([answered, ann.client.connection.state, ann.client.stats.reconnects]).toEqual([[], 'connected', 1])
      bugs.tick = ALWAYS
      await rig.run(100)
      bugs.tick = 0
      await rig.run(1_000)
      expect([answered, rig.events().includes('room-failed')]).toEqual([[], true])
      faults.isCut = false
      await rig.run(8_000, () => answered.length > 0)
      expect([answered, first.host.rooms.get('den').attributes.chest]).toEqual([['answered'], 1])
    },
  )

  it('that grows beyond 32 MiB ends, and keeps what was answered', LONG, async () => {
    const { rig, ann, faults, first, audit } = await playing()
    for (const what of ['sell', 'stash']) await ann.ask(what)
    faults.bytes = 2 ** 25 + 1
    await rig.run(30_000, () => !first.host.rooms.has('den'))
    expect(first.host.rooms.has('den')).toBe(false)
    Object.assign(faults, { bytes: 1, isCut: false })
    await rig.run(5_000)
    expect(await audit()).toEqual([89, 1, 10])
  })

  it('whose `opaque.save` throws has the state of its last record in a keyframe', LONG, async () => {
    const { faults, room } = await playing()
    faults.failsToSave = true
    const { diverged, match } = new RoomReplica(room.match.game, room.backup.keyframe('for-restart'), {
      nowMs: () => 0,
    })
    expect([diverged, ...saveOpaque(match.sim)]).toEqual([undefined, room.match.sim.context.opaque[0]])
  })
})

it('a refused match is saved by the next process if its own dies first', async () => {
  const { rig, start, audit, first, banked } = await crashed({}, { strikes: 2 })
  const second = start({ line: () => ({ ask() {} }) })
  await rig.finish(second.keeper.ready())
  await rig.run(500)
  expect(banked()).toBe(0)
  second.kill()
  start()
  expect([await audit(), first.files.has('den.journal.lost')]).toEqual([SAVED, true])
})

it('no step runs again once its replay has crashed the server', LONG, async () => {
  const { rig, start, audit, bugs, players } = await crashed(KINDS['saved fields'], { strikes: 3 })
  // Clients run steps, too.
  for (const { client } of players) void client.leave()
  let steps = 0
  Object.defineProperty(bugs, 'drift', { get: () => Math.sign(++steps) })
  await rig.finish(start().keeper.ready())
  expect([steps, await audit()]).toEqual([0, SAVED])
})

describe('saved fields of a match that crashes, and whose steps then change', () => {
  const miner = (room, seat) => room.world.miner.ownedBy(seat)
  const read = ({ room, rules }, seat) => rules.character.of(room.players.get(seat))

  /** What happens in the tick in which Ann, who has 90, gives Bob 5, and then what both have, and the bank. */
  const CASES = [
    ['one of the two characters is read', (gold) => read(gold, 1), [85, 115, 0]],
    [
      'an effect is queued',
      ({ room }) => {
        miner(room, 1).gold -= 10
        room.effect('deposit', 10)
      },
      [75, 115, 10],
    ],
    ['nothing else happens', () => {}, [85, 115, 0]],
    ['a player is kicked', ({ room }) => room.kick(room.players.get(2), 'Bye.'), [85, 115, 0]],
    [
      'a player travels',
      ({ room }) => room.travel(room.players.get(1), { room: 'cave', noRefund: true }),
      [85, 115, 0],
    ],
    ['the room closes', ({ room }) => room.close(), [85, 115, 0]],
  ]

  async function played() {
    const due = []
    const rules = { ...KINDS['saved fields'], onLeave() {}, onTick: (room) => due.shift()?.(room) }
    const gold = goldRig({ rules })
    const { pay } = gold.rules.messages
    gold.rules.messages.pay = async (room, player) => {
      for (let tick = 0; tick < 2; tick++) await new Promise((resolve) => due.push(resolve))
      return () => pay(room, player)
    }
    const first = gold.start()
    const ann = await gold.enter('ann')
    await gold.enter('bob')
    await gold.rig.run(1_500)
    gold.rig.outage('lost', /./, first)
    /** Moves gold from Ann to Bob in `onTick`, so that no request is involved. */
    async function give(amount, also = (_gold) => {}) {
      due.push((room) => {
        miner(room, 1).gold -= amount
        miner(room, 2).gold += amount
        also({ ...gold, room })
      })
      await gold.rig.run(200)
    }
    // This save never arrives, so no other begins.
    await give(10, ({ room }) => void room.save())
    async function audit() {
      first.kill()
      gold.bugs.drift = 2
      gold.start()
      const amounts = [await gold.bagOf('ann'), await gold.bagOf('bob'), gold.banked()]
      expect(gold.rig.events()).not.toContain('match-not-saved')
      return amounts
    }
    return { ann, give, audit }
  }

  it.each(CASES)('split no trade if %s', LONG, async (_, also, expected) => {
    const { give, audit } = await played()
    await give(5, also)
    expect(await audit()).toEqual(expected)
  })

  it('are saved as of the last answer, also of one that follows an await', LONG, async () => {
    const { ann, give, audit } = await played()
    await ann.ask('pay')
    await give(20)
    expect(await audit()).toEqual([85, 115, 0])
  })

  it('do not overwrite a row that is newer', LONG, async () => {
    const { ann, give, audit } = await played()
    await ann.ask('pay')
    await give(1, (gold) => read(gold, 2))
    expect(await audit()).toEqual([84, 116, 0])
  })
})
