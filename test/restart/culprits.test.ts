/** What a tick leaves out after a throw, with journals, crashes and persistent rooms. In virtual time. */
import { joinOver } from '@tickmesh/client'
import { button, defineGame, entityRef, int, press } from 'tickmesh'
import { describe, expect, it } from 'vitest'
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
      if (!ctx.predicting && (dig || buy?.item === BAD_STEP)) mistake()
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

async function shop({ lasting = false, ...options } = {}) {
  const rig = hostsRig({ census: new NoCoins(1) })
  const bugs = {}
  const game = shopGame(bugs)
  const rules = {
    lasting,
    onJoin: (room, { seat }) => void room.spawn('hero', { owner: seat, gold: 50 }),
    onTick: (room) => bugs.onTick?.(room),
    commands: { deliver: (room, { to, item }) => (item === BAD_COMMAND ? mistake() : room.find(to).items++) },
  }
  const start = () => rig.start({ game, rules, rewindsRooms: true, codeHash: 'good', ...options })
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
  const room = () => rig.route().host.rooms.get('main')
  const core = rig.route().host.runner.roomNamed('main')
  /** Counts the throws of the first room, which none of them may replace. */
  const throws = () => (rig.events().includes('room-failed') ? 'a new room' : core.parts.hooks.failures.count)
  async function crash() {
    rig.route().kill()
    start()
    await rig.run(3_000)
  }
  return { rig, game, enter, ann, bob, bugs, room, throws, crash }
}

describe('a press', () => {
  it.each([
    ['step', BAD_STEP, "the game's entities.hero.step"],
    ['command', BAD_COMMAND, 'rules.commands.deliver'],
  ])('whose %s throws is dropped with its price, also in the journal and on its screen', async (_, item, name) => {
    const { rig, room, ann, bob, throws, crash } = await shop()
    bob.client.press('buy', { item: 1 })
    await ann.buy(item)
    const errors = rig.lines.filter(({ level }) => level === 'error')
    const player = room().players.get(ann.client.seat).id
    expect([ann.shown, errors]).toMatchObject([
      { gold: 50, items: 0 },
      [{ message: expect.stringContaining(name), player }],
    ])
    await ann.buy(1)
    await crash()
    expect([ann.shown, bob.shown, throws()]).toEqual([{ gold: 49, items: 1 }, { gold: 49, items: 1 }, 1])
  })

  it('that one player repeats is ignored for longer each time, but not that of another player', LONG, async () => {
    const { ann, bob, throws } = await shop()
    for (let n = 0; n < 50; n++) await ann.buy(BAD_STEP, 200)
    await bob.buy(1)
    expect([throws(), ann.closed, bob.shown]).toEqual([7, undefined, { gold: 49, items: 1 }])
  })

  it('that a player repeats under new names costs the others nothing', LONG, async () => {
    const { rig, bob, enter, throws } = await shop()
    for (let n = 0; n < 8; n++) {
      const guest = await enter(`guest ${n}`)
      await rig.run(500)
      await guest.buy(BAD_STEP)
      guest.client.leave()
    }
    const cid = await enter('cid')
    await rig.run(500)
    for (const player of [bob, cid]) await player.buy(1)
    expect([throws(), bob.shown, cid.shown]).toEqual([8, { gold: 49, items: 1 }, { gold: 49, items: 1 }])
  })

  it('stays dropped if the server dies just after the throw', LONG, async () => {
    const { rig, ann, bob, throws, crash } = await shop()
    ann.client.press('buy', { item: BAD_STEP })
    await rig.run(1_000, () => throws() > 0)
    await crash()
    await ann.buy(1)
    expect([ann.shown, bob.closed]).toEqual([{ gold: 49, items: 1 }, undefined])
  })
})

describe('a step', () => {
  it.each([
    ['one entity', [5, 0]],
    ['many entities', [...Array(63).fill(5), 0]],
  ])('that always throws in %s freezes only those, and a replay of the journal agrees', LONG, async (_, spawns) => {
    const { rig, room, bob, throws, crash } = await shop()
    for (const breaksAt of spawns) room().spawn('monster', { breaksAt })
    await rig.run(5_000)
    expect(throws()).toBe(6 * (spawns.length - 1))
    await crash()
    const monsters = [...room().world.monster]
    expect([monsters.pop().age > 50, bob.closed]).toEqual([true, undefined])
    expect(new Set(monsters.flatMap(({ age, after }) => [age, after]))).toEqual(new Set([4]))
  })

  it("that is left out counts its player's presses as refused, once each", async () => {
    const { rig, room, ann, bob, throws } = await shop()
    ann.held = { dig: true }
    // After the fifth throw, the hero waits for 1.6 s.
    await rig.run(3_000, () => throws() === 5)
    ann.held = { dig: false }
    await rig.run(500)
    bob.client.press('buy', { item: 1 })
    await ann.buy(1, 2_500)
    await ann.buy(1)
    const refused = ({ client }) => [client.stats.refusedPresses, room().players.get(client.seat).stats.refusedPresses]
    expect([throws(), ann.shown, bob.shown]).toEqual([5, { gold: 49, items: 1 }, { gold: 49, items: 1 }])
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
    await rig.run(3_000, () => throws() === 5)
    held.dig = false
    await rig.run(700)
    uplink.freeze()
    eve.press('buy', { item: 1 })
    await rig.run(300)
    uplink.thaw()
    await rig.run(2_500)
    expect([eve.debug.server.hero.ownedBy(eve.seat).gold, eve.stats.refusedPresses]).toEqual([50, 1])
  })

  it('that throws for a held button removes no player, and runs again once the button is released', LONG, async () => {
    const { rig, ann, bob } = await shop()
    ann.held = { dig: true }
    await rig.run(30_000)
    ann.held = { dig: false }
    await rig.run(11_000)
    await ann.buy(1)
    expect([ann.closed, bob.closed, ann.shown]).toEqual([undefined, undefined, { gold: 49, items: 1 }])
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
      const cid = await enter('cid')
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

  it.each(['onTick', 'gameStep'])('does not end the match if it always throws: %s', LONG, async (place) => {
    const { rig, bob, bugs, throws } = await shop()
    bugs[place] = () => rig.route().host.runner.roomNamed('main')?.match.inTick && mistake()
    await rig.run(10_000)
    await bob.buy(1)
    expect([bob.closed, bob.shown, throws()]).toEqual([undefined, { gold: 49, items: 1 }, 7])
  })
})
