/** What a tick leaves out after a throw, with journals, crashes and persistent rooms. In virtual time. */
import { joinOver } from '@tickmesh/client'
import { assert, describe, expect, it } from 'vitest'
import { FrozenLink } from '../netcode/frozen-link.ts'
import { BAD_COMMAND, BAD_STEP, faultyMatch } from './faulty-steps.ts'

const LONG = { tags: ['long'] }
/** A client without a display draws only after its ticks, so it must not go idle. */
const shop = (rules = {}) => faultyMatch({ rules: { rests: false, ...rules } })

describe('a press', () => {
  it.each([
    ['step', BAD_STEP, "the game's entities.hero.step"],
    ['command', BAD_COMMAND, 'rules.commands.deliver'],
  ])('whose %s throws is dropped with its price, also in the journal and on its screen', async (_, item, name) => {
    const { rig, room, ann, bob, throws, crash } = await shop()
    bob.client.press('buy', { item: 1 })
    await ann.buy(item)
    const player = room().players.get(ann.client.seat).id
    expect([ann.shown, rig.errors()]).toMatchObject([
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
    room().call(() => {
      for (const breaksAt of spawns) room().spawn('monster', { breaksAt })
    })
    await rig.run(5_000)
    expect(throws()).toBe(6 * (spawns.length - 1))
    await crash()
    const monsters = [...room().world.monster]
    expect([monsters.pop().age > 50, bob.closed]).toEqual([true, undefined])
    expect(new Set(monsters.flatMap(({ age, after }) => [age, after]))).toEqual(new Set([4]))
  })

  it("that is left out counts its player's presses as refused, once each", async () => {
    const { rig, room, ann, bob, throws } = await shop()
    ann.held.dig = true
    // After the fifth throw, the hero waits for 1.6 s.
    await rig.run(3_000, () => throws() === 5)
    ann.held.dig = false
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
    ann.held.dig = true
    await rig.run(30_000)
    ann.held.dig = false
    await rig.run(11_000)
    await ann.buy(1)
    expect([ann.closed, bob.closed, ann.shown]).toEqual([undefined, undefined, { gold: 49, items: 1 }])
  })

  it.each([1, 64])(
    'of %i entities does not close a persistent room in its first tick after waking',
    LONG,
    async (count) => {
      const { rig, room, ann, bob, enter } = await shop({ lasting: true })
      room().call(() => {
        for (let n = 0; n < count; n++) room().spawn('monster', { breaksAt: 5 })
      })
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
      assert(roll !== unlucky)
    }
    await rig.run(2_000)
    expect(throws()).toBe(1)
  })

  it.each(['onTick', 'step'])('does not end the match if it always throws: %s', LONG, async (place) => {
    const { rig, bob, bugs, throws } = await shop()
    bugs.always.add(place)
    await rig.run(10_000)
    await bob.buy(1)
    expect([bob.closed, bob.shown, throws()]).toEqual([undefined, { gold: 49, items: 1 }, 7])
  })
})
