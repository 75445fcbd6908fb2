/** Nothing of a tick leaves its room before the tick is final. In virtual time. */
import { describe, expect, it } from 'vitest'
import { ListingPublisher } from '../../server/src/lobby/state/listing-publisher.ts'
import { failTick } from '../../server/test/room/fail-tick.ts'
import { give } from './gold-game.ts'
import { annPlays } from './gold-rig.ts'

/** Only the room "den" fails. */
async function den(more = {}, options = {}) {
  const next = { call: undefined }
  const onTick = (room) => {
    const { call } = next
    if (room.id !== 'den' || call === undefined) return
    next.call = undefined
    call(room)
  }
  const rules = { onTick, onLeave() {}, onDispose() {}, ...more }
  const gold = await annPlays({ rules, ...options })
  const { rig, first } = gold
  const room = () => first.host.runner.roomNamed('den')
  return {
    ...{ ...gold, room },
    /** Returns when the room has been replaced. */
    fail(before = () => {}) {
      const failing = room()
      next.call = (forRules) => {
        before(forRules)
        failTick()
      }
      return rig.run(1_000, () => room() !== failing)
    },
  }
}

function ferry(room) {
  const player = room.players.get(1)
  if (room.travel(player, { room: 'island', noRefund: true })) give(player, 10)
}

describe('an undone tick', () => {
  it('does not travel, and neither creates the destination nor reserves a seat there', async () => {
    const { rig, first, ann, room, fail } = await den()
    await fail(ferry)
    await rig.run(1_000)
    // The same between two ticks, although the journal takes a keyframe before the next tick.
    room().forRules.call(() => ferry(room().forRules))
    room().backup.keyframe()
    await fail()
    expect([await ann.ask('look'), first.host.stats.roomsMade]).toEqual([{ gold: 100 }, 1])
    room().forRules.call(() => ferry(room().forRules))
    await rig.run(500)
    expect([ann.closed, first.host.runner.roomNamed('island').seats.free.taken]).toEqual(['TRAVEL', 1])
  })

  it('does not end the session of a kicked player who reconnects meanwhile, nor show in the lobby', async () => {
    const { rig, first, ann, room, fail } = await den()
    const { forRules, seats } = room()
    const resume = seats.players[0].who.pass.nextSecret()
    forRules.call(() => {
      forRules.kick(forRules.players.get(1), 'Bye')
      forRules.list({ state: 'closed' })
    })
    expect(() => first.host.admission.admit({ resume, room: 'den' }, {}, {})).toThrow('NOT_READY')
    const states = []
    const lobby = new ListingPublisher(() => ({ put: ({ state }) => states.push(state) }))
    const list = () => lobby.list('den', {}, room(), { standbys: [] })
    list()
    await fail()
    await ann.ask('look')
    list()
    expect(states).toEqual(['open'])
    room().forRules.call(() => room().forRules.list({ state: 'closed' }))
    await rig.run(300)
    list()
    expect(states).toEqual(['open', 'closed'])
  })

  it('unloads the replaced room once, and disposes only the last', async () => {
    const calls = []
    const hooks = ['onCreate', 'onRestore', 'onUnload', 'onDispose'].map((name) => [name, () => void calls.push(name)])
    const { rig, ann, room, fail } = await den(Object.fromEntries(hooks))
    await fail()
    await ann.ask('look')
    room().forRules.call(() => room().forRules.close())
    await rig.run(500)
    expect(calls).toEqual(['onCreate', 'onUnload', 'onRestore', 'onDispose', 'onUnload'])
  })
})

describe('a room without a last good tick that closes on a throw', () => {
  const options = { host: { keepsMatches: false }, rewindsRooms: false }

  it.each([
    ['saves the toll, and lets the player travel', {}, ['TRAVEL', true, 110]],
    ['reverts the toll, and the travel with it', { lasting: true }, ['INTERNAL', false, 100]],
  ])('%s', async (_, rules, expected) => {
    const { rig, first, ann, fail, saved } = await den(rules, options)
    await fail(ferry)
    await rig.run(500)
    const hasSeat = first.host.runner.roomNamed('island') !== undefined
    expect([ann.closed, hasSeat, await saved()]).toEqual(expected)
  })
})
