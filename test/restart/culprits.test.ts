/** The retry after a throw leaves out what has thrown. In virtual time. */
import { joinOver } from '@tickmesh/client'
import { button, defineCharacter, defineGame, entityRef, int, press } from 'tickmesh'
import { describe, expect, it } from 'vitest'
import { lostEffectOf } from '../../server/src/room/effects/side-effect-errors.ts'
import { FrozenLink } from '../netcode/frozen-link.ts'
import { hostsRig } from './hosts-rig.ts'
import { NoCoins } from './market-rig.ts'

const LONG = { tags: ['long'] }
const [BAD_STEP, BAD_COMMAND] = [8, 9]
const mistake = () => {
  throw new Error('a mistake')
}

/** A hero pays in its step for what a command delivers. Clients predict the payment, and do not throw. */
function shopGame(bugs) {
  const hero = {
    fields: { gold: int(0, 99), items: int(0, 99), age: int(0, 9_999) },
    step(one, { buy, dig }, ctx) {
      one.age++
      if (buy) one.gold--
      if (!ctx.predicting && !bugs.isFixed && (dig || buy?.item === BAD_STEP)) mistake()
      if (buy) ctx.command('deliver', { to: one.id, item: buy.item })
    },
  }
  const monster = {
    max: 64,
    fields: { age: int(0, 9_999), breaksAt: int(0, 9_999), after: int(0, 9_999) },
    step(one) {
      if (++one.age === one.breaksAt) mistake()
      one.after++
    },
  }
  return defineGame({
    ...{ id: 'shop', tickRate: 10, entities: { hero, monster } },
    input: { buy: press({ item: int(0, 9) }), dig: button() },
    commands: { deliver: { to: entityRef(), item: int(0, 9) } },
    step: () => bugs.gameStep?.(),
  })
}

async function shop({ lasting = false, isDeployed = false, character, ...options } = {}) {
  const rig = hostsRig({ census: new NoCoins(1) })
  const bugs = {}
  const rung = []
  const game = shopGame(bugs)
  const rules = {
    lasting,
    character,
    onJoin: (room, { seat }) => void room.spawn('hero', { owner: seat, gold: 50 }),
    onTick: (room) => bugs.onTick?.(room),
    onRestore: (room) => bugs.onRestore?.(room),
    timers: {
      ring: (_room, { bell }) => (bell === 'broken' ? mistake() : rung.push(bell)),
      knock: mistake,
      hatch: (room, { n, isSound }) => {
        room.spawn('monster', { after: n })
        if (!isSound) mistake()
      },
    },
    commands: { deliver: (room, { to, item }) => (item === BAD_COMMAND ? mistake() : room.find(to).items++) },
  }
  const start = (more) => rig.start({ game, rules, rewindsRooms: true, codeHash: 'good', ...options, ...more })
  async function enter(name, room = 'main') {
    const player = { held: { dig: false } }
    player.client = await rig.join(name, room, game, { sample: () => player.held })
    player.client.onClose(({ code }) => Object.assign(player, { closed: code }))
    player.client.onFrame((view) => {
      const { gold, items } = view.hero.ownedBy(player.client.seat) ?? {}
      player.shown = { gold, items }
    })
    player.buy = (item, ms = 1_000) => {
      player.client.press('buy', { item })
      return rig.run(ms)
    }
    return player
  }
  start()
  const [ann, bob] = [await enter('ann'), await enter('bob')]
  await rig.run(500)
  if (isDeployed) {
    await rig.route().stop()
    start({ codeHash: 'bad' })
    await rig.run(2_000)
  }
  const room = () => rig.route().host.rooms.get('main')
  const drops = () => rig.lines.filter(({ event }) => event === 'culprit-dropped').map(({ message }) => message)
  const throws = () => rig.events().filter((event) => event === 'room-failed').length
  async function crash() {
    rig.route().kill()
    start()
    await rig.run(3_000)
  }
  return { rig, game, rules, start, enter, ann, bob, bugs, rung, room, drops, throws, crash }
}

describe('a press', () => {
  it.each([
    ['step', BAD_STEP, '"buy", because'],
    ['command', BAD_COMMAND, '"buy", with its command "deliver"'],
  ])('whose %s throws is dropped with its price, also in the journal and on its screen', async (_, item, text) => {
    const { rig, ann, bob, drops, throws, crash } = await shop()
    bob.client.press('buy', { item: 1 })
    await ann.buy(item)
    expect([ann.shown, drops()]).toEqual([{ gold: 50, items: 0 }, [expect.stringContaining(text)]])
    expect(rig.route().host.stats.failing).toBe(1)
    await ann.buy(1)
    await crash()
    expect([ann.shown, bob.shown, throws()]).toEqual([{ gold: 49, items: 1 }, { gold: 49, items: 1 }, 1])
  })

  it('that one player repeats is ignored for longer each time, also after joining again', LONG, async () => {
    const { ann, bob, enter, throws } = await shop()
    for (let n = 0; n < 50; n++) await ann.buy(BAD_STEP, 200)
    ann.client.leave()
    const again = await enter('ann')
    for (let n = 0; n < 20; n++) await again.buy(BAD_STEP, 200)
    await bob.buy(1)
    expect([throws(), again.closed, bob.shown]).toEqual([3, undefined, { gold: 49, items: 1 }])
  })

  it('that a player repeats under new names is ignored for newcomers, but not for the others', LONG, async () => {
    const { rig, bob, enter, throws } = await shop()
    for (let n = 0; n < 8; n++) {
      const guest = await enter(`guest ${n}`)
      await rig.run(500)
      await guest.buy(BAD_STEP)
      guest.client.leave()
    }
    await bob.buy(1)
    expect([throws(), bob.shown]).toEqual([3, { gold: 49, items: 1 }])
  })

  it('is dropped again if the server dies before the retry', LONG, async () => {
    const { rig, ann, bob, throws, crash } = await shop()
    ann.client.press('buy', { item: BAD_STEP })
    await rig.run(1_000, () => throws() > 0)
    await crash()
    await ann.buy(1)
    expect([ann.shown, bob.closed]).toEqual([{ gold: 49, items: 1 }, undefined])
  })
})

describe('a timer', () => {
  it('is dropped and logged with its data, and the others of its tick run', async () => {
    const { rig, room, rung, drops, throws, crash } = await shop()
    for (const bell of ['broken', 'sound']) room().schedule('ring', 500, { bell })
    await rig.run(1_500)
    await crash()
    expect([rung, throws(), drops()]).toEqual([['sound'], 1, [expect.stringContaining('{"bell":"broken"}')]])
  })

  it('that repeats is skipped for longer each time, and runs again once it is fixed', LONG, async () => {
    const { rig, room, bob, throws, rung, rules, start } = await shop()
    room().scheduleEvery('ring', 500, { bell: 'broken' })
    await rig.run(60_000)
    expect([throws(), bob.closed]).toEqual([4, undefined])
    await rig.route().stop()
    start({ rules: { ...rules, timers: { ring: () => rung.push('fixed') } } })
    await rig.run(3_000)
    expect(rung).toContain('fixed')
  })

  it('is kept whole, beyond what its log line shows', async () => {
    const { rig, room } = await shop()
    const data = { bell: 'broken', items: 'sword '.repeat(165) }
    room().schedule('ring', 500, data)
    await rig.run(1_500)
    expect(rig.lines.flatMap((line) => lostEffectOf(line) ?? [])).toMatchObject([{ timer: 'ring', data }])
  })

  it('is not reported as dropped if a rollback runs it', LONG, async () => {
    const { rig, room, rules, rung, drops, start } = await shop({ isDeployed: true })
    for (let n = 0; n < 25; n++) room().schedule('ring', 500, { bell: 'broken' })
    await rig.run(30_000, () => rig.route().host.stats.held === 1)
    await rig.route().stop()
    start({ rules: { ...rules, timers: { ...rules.timers, ring: () => rung.push('fixed') } } })
    await rig.run(15_000)
    expect([rung.length, drops()]).toEqual([25, []])
  })

  it.each([false, true])('among 70 that throw in one tick is reported once (persistent: %s)', LONG, async (lasting) => {
    const { rig, room, bob, crash } = await shop({ lasting })
    const numbers = Array.from({ length: 72 }, (_, n) => n)
    const isSound = (n) => n % 36 === 20
    for (const n of numbers) room().schedule('hatch', 500, { n, isSound: isSound(n) })
    const kept = () => rig.lines.flatMap((line) => lostEffectOf(line)?.data.n ?? [])
    await rig.run(20_000)
    await crash()
    // A sound timer does not wait for the broken ones behind it.
    await rig.run(300_000, () => kept().length >= 30)
    expect(room().world.monster.count).toBe(1)
    await rig.run(300_000, () => kept().length >= 70)
    expect([bob.closed, [...room().world.monster].map(({ after, age }) => after - age)]).toEqual([undefined, [20, 56]])
    expect(kept()).toEqual(numbers.filter((n) => !isSound(n)))
  })

  it('ends the match if too many throw, with different names', LONG, async () => {
    const { rig, bob, bugs, throws } = await shop()
    bugs.onTick = (room) => {
      if (room.tick % 7 === 0) room.schedule(room.tick % 14 === 0 ? 'ring' : 'knock', 100, { bell: 'broken' })
    }
    await rig.run(120_000, () => bob.closed)
    expect([bob.closed, throws()]).toEqual(['INTERNAL', 61])
  })

  it('of `room.after` costs one retry, however many throw in a row', LONG, async () => {
    const { rig, room, bob, drops } = await shop()
    for (let n = 0; n < 4; n++) {
      room().after(100, mistake)
      await rig.run(1_500)
    }
    expect([bob.closed, drops()]).toEqual([undefined, Array(4).fill(expect.stringContaining('room.after'))])
  })

  it('of `room.every` that `onRestore` restarts is skipped, but not one with another interval', LONG, async () => {
    const { rig, room, bob, bugs, rung, throws } = await shop()
    bugs.onRestore = (room) => {
      room.every(500, mistake)
      room.every(1_000, () => rung.push('sound'))
    }
    bugs.onRestore(room())
    await rig.run(25_000)
    expect([bob.closed, throws(), rung.length > 15]).toEqual([undefined, 3, true])
  })
})

describe('a step', () => {
  it('that always throws freezes its entity, and a replay of the journal agrees', async () => {
    const { rig, room, bob, throws, crash } = await shop()
    for (const breaksAt of [5, 0]) room().spawn('monster', { breaksAt })
    await rig.run(5_000)
    expect(throws()).toBe(3)
    await crash()
    const [frozen, other] = [...room().world.monster]
    expect([frozen.age, frozen.after, other.age > 50, bob.closed]).toEqual([4, 4, true, undefined])
  })

  it("that is left out counts its player's presses as refused, once each", async () => {
    const { rig, room, ann, bob, throws } = await shop()
    ann.held = { dig: true }
    await rig.run(2_000, () => throws() === 2)
    ann.held = { dig: false }
    await rig.run(500)
    bob.client.press('buy', { item: 1 })
    await ann.buy(1, 2_500)
    await ann.buy(1)
    const refused = ({ client }) => [client.stats.refusedPresses, room().players.get(client.seat).stats.refusedPresses]
    expect([throws(), ann.shown, bob.shown]).toEqual([2, { gold: 49, items: 1 }, { gold: 49, items: 1 }])
    expect([...refused(ann), ...refused(bob)]).toEqual([1, 1, 0, 0])
  })

  it('that is left out also counts a press that arrives late', async () => {
    const { rig, game, throws } = await shop()
    const [uplink, held] = [new FrozenLink(false), { dig: false }]
    const options = { auth: 'eve', room: 'main', sample: () => held }
    const redial = async () => uplink.tap(await rig.dial())
    const eve = await rig.finish(joinOver(game, await redial(), rig.clientHost(), { ...options, redial }))
    await rig.run(1_000)
    held.dig = true
    await rig.run(2_000, () => throws() === 2)
    held.dig = false
    await rig.run(700)
    uplink.freeze()
    eve.press('buy', { item: 1 })
    await rig.run(300)
    uplink.thaw()
    await rig.run(2_500)
    expect([eve.debug.server.hero.ownedBy(eve.seat).gold, eve.stats.refusedPresses]).toEqual([50, 1])
  })

  it('that throws for a held button removes only its player, and then keeps the account out', LONG, async () => {
    const { rig, ann, bob, enter, throws } = await shop()
    ann.held = { dig: true }
    await rig.run(5_000)
    expect([ann.closed, throws()]).toEqual(['INTERNAL', 3])
    for (let n = 0; n < 5; n++) {
      Object.assign(await enter('ann').catch(() => ({})), { held: { dig: true } })
      await rig.run(1_500)
    }
    expect([bob.closed, throws()]).toEqual([undefined, 4])
  })

  it('that a player makes throw under new names keeps newcomers out for a while', LONG, async () => {
    const { rig, bob, enter, throws } = await shop()
    for (let n = 0; n < 80; n++) {
      const before = throws()
      const guest = Object.assign(await enter(`guest ${n}`).catch(() => ({})), { held: { dig: true } })
      await rig.run(1_000, () => throws() > before || guest.closed)
      guest.held = { dig: false }
      await rig.run(500)
      guest.client?.leave()
    }
    await bob.buy(1)
    expect([bob.closed, bob.shown]).toEqual([undefined, { gold: 49, items: 1 }])
    expect(throws()).toBeLessThan(20)
    await rig.run(31_000)
    const cid = await enter('cid')
    await cid.buy(1)
    expect([cid.closed, cid.shown]).toEqual([undefined, { gold: 49, items: 1 }])
  })

  it('that throws in many entities freezes their type, and a replay of the journal agrees', LONG, async () => {
    const { rig, room, bob, throws, crash } = await shop()
    for (let n = 0; n < 64; n++) room().spawn('monster', { breaksAt: 5 })
    await rig.run(20_000)
    await bob.buy(1)
    expect([bob.shown, throws()]).toEqual([{ gold: 49, items: 1 }, 10])
    await crash()
    expect([bob.closed, new Set([...room().world.monster].map(({ age }) => age))]).toEqual([undefined, new Set([4])])
  })

  it.each([1, 64])(
    'of %i entities does not close a persistent room in its first tick after waking',
    LONG,
    async (count) => {
      const { rig, room, ann, bob, enter } = await shop({ lasting: true })
      for (let n = 0; n < count; n++) room().spawn('monster', { breaksAt: 5 })
      await rig.run(count === 1 ? 1_000 : 15_000)
      for (const { client } of [ann, bob]) client.leave()
      await rig.run(120_000, () => room() === undefined)
      await rig.run(2_000)
      expect(room()).toBeUndefined()
      // `join` tries again after this code, but the rig dials only once.
      await expect(enter('cid')).rejects.toMatchObject({ code: 'STALE_EPOCH' })
      const retry = (left) => enter('cid').catch((error) => (left > 0 ? retry(left - 1) : Promise.reject(error)))
      const cid = await retry(count === 1 ? 0 : 10)
      await rig.run(5_000)
      await cid.buy(1)
      expect([cid.shown, room().world.monster.at(0).age]).toEqual([{ gold: 49, items: 1 }, 4])
    },
  )
})

describe('code of the whole room', () => {
  it('does not draw its unlucky number again', async () => {
    const { rig, bugs, throws } = await shop()
    let unlucky: number | undefined
    bugs.onTick = (room) => {
      const roll = room.random()
      unlucky ??= roll
      if (roll === unlucky) mistake()
    }
    await rig.run(2_000)
    expect(throws()).toBe(1)
  })

  it.each(['onTick', 'gameStep'])('ends the match if it always throws: %s', LONG, async (place) => {
    const { rig, bob, bugs, drops } = await shop()
    bugs[place] = () => rig.route().host.runner.roomNamed('main')?.match.inTick && mistake()
    await rig.run(10_000, () => bob.closed)
    expect([bob.closed, drops().length]).toEqual(['INTERNAL', 2])
  })
})

it.each([{ development: true }, { isEdited: true }])('nothing is dropped with %o', LONG, async (setting) => {
  const { rig, room, drops, throws } = await shop(setting)
  room().schedule('ring', 500, { bell: 'broken' })
  await rig.run(5_000)
  expect([drops(), throws()]).toEqual([[], setting.isEdited ? 1 : 3])
})

describe('after a deploy', () => {
  async function throwInRooms(setting, ids) {
    const scene = await shop(setting)
    const players = []
    for (const id of ids) players.push(await scene.enter(id, id))
    await scene.rig.run(500)
    for (const player of players) await player.buy(BAD_STEP)
    return { ...scene, last: players.at(-1), held: () => scene.rig.route().host.stats.held }
  }

  it.each([
    [true, ['a', 'b'], 0],
    [true, ['a', 'b', 'c', 'd'], 2],
    [false, ['a', 'b', 'c', 'd'], 0],
  ])('(%s), of the rooms %j that throw, %i wait for a rollback', LONG, async (isDeployed, ids, count) => {
    expect((await throwInRooms({ isDeployed }, ids)).held()).toBe(count)
  })

  it.each([
    ['that the last release had holds no room', false, ['next']],
    ['that a rollback still has holds no room', true, ['good']],
    ['that was old holds no room after a rollback', false, ['next', 'good']],
    ['that only this release has had still holds rooms after a restart', true, ['bad'], 2],
  ])('a bug %s', LONG, async (_, isDeployed, codes, count = 0) => {
    const { rig, start, enter, held } = await throwInRooms({ isDeployed }, ['a', 'b', 'c'])
    for (const codeHash of codes) {
      await rig.route().stop()
      start({ codeHash })
      await rig.run(5_000)
    }
    const players = []
    for (const id of ['d', 'e', 'f']) players.push(await enter(id, id))
    await rig.run(500)
    for (const player of players) await player.buy(BAD_STEP)
    expect(held()).toBe(count)
  })

  it('a room that has waited in vain goes on without its culprit', LONG, async () => {
    const { rig, last, held, drops } = await throwInRooms({ isDeployed: true }, ['a', 'b', 'c'])
    await rig.run(200_000, () => drops().length === 3)
    await rig.run(15_000)
    await last.buy(1)
    expect([held(), last.closed, last.shown]).toEqual([0, undefined, { gold: 49, items: 1 }])
  })

  it('a held room whose character is needed elsewhere goes on without its culprit', LONG, async () => {
    const character = defineCharacter({ initial: {} })
    const { rig, enter, last, held } = await throwInRooms({ isDeployed: true, character }, ['a', 'b', 'c'])
    expect(held()).toBe(1)
    const room = () => rig.route().host.rooms.get('c')
    const { tick } = room()
    await enter('c', 'a')
    expect([held(), last.closed, room().tick > tick]).toEqual([0, 'REPLACED', true])
  })

  it('a bug that most players hit removes none of them, and waits for a rollback', LONG, async () => {
    const { rig, ann, bob, bugs, start } = await shop({ isDeployed: true })
    ann.held = bob.held = { dig: true }
    await rig.run(8_000)
    expect(rig.route().host.stats.held).toBe(1)
    bugs.isFixed = true
    await rig.route().stop()
    start()
    await rig.run(15_000)
    await ann.buy(1)
    expect([ann.shown, bob.closed]).toEqual([{ gold: 49, items: 1 }, undefined])
  })
})
