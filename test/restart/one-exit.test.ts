/** However a match ends, its saves and its effects commit together, or neither does. In virtual time. */
import { describe, expect, it } from 'vitest'
import { ALWAYS, KINDS } from './gold-game.ts'
import { goldRig } from './gold-rig.ts'

const LONG = { tags: ['long'] }
/** Without a journal, too, a room then has no last good tick. */
const NO_RETRIES = { rewindsRooms: false }

describe.each(Object.entries(KINDS))('with %s', (kind, rules) => {
  const tags = kind === 'saved fields' ? {} : LONG
  const reverts = kind !== 'characters'

  it('a room that throws in its first tick pays only if it saves', tags, async () => {
    const world = { ...rules, onCreate: () => rig.sleep(300) }
    const { rig, bugs, calls, start, enter, bagOf, banked } = goldRig({ rules: world })
    start()
    bugs.tick = ALWAYS
    await expect(enter('ann')).rejects.toMatchObject({ code: 'INTERNAL' })
    await rig.run(2_000)
    expect(calls).toEqual(['onLeave', 'onDispose'])
    expect([await bagOf('ann'), banked()]).toEqual(reverts ? [100, 0] : [0, 100])
  })

  it('a throw without a last good tick drops the pending effects of unsaved ticks only', tags, async () => {
    const { rig, bugs, start, enter, bagOf, banked } = goldRig({ host: { keepsMatches: false }, rules })
    const { host } = start(NO_RETRIES)
    const ann = await enter('ann')
    bugs.bankIsDown = true
    await ann.ask('sell')
    await rig.finish(host.rooms.get('den').save())
    bugs.afterSale = { tick: ALWAYS }
    ann.begin('sell')
    await rig.run(300)
    bugs.bankIsDown = false
    await rig.run(5_000)
    expect([await bagOf('ann'), banked()]).toEqual(reverts ? [90, 10] : [0, 100])
  })

  it('a room that keeps throwing ends without undoing an answered sale', tags, async () => {
    const { rig, bugs, calls, start, enter, bagOf, banked } = goldRig({ rules })
    start()
    await (await enter('ann')).ask('sell')
    bugs.tick = ALWAYS
    await rig.run(10_000, () => calls.includes('onDispose'))
    // The last hooks of a new `room` object may need what `onRestore` sets up.
    expect(calls).toEqual(['onCreate', ...Array(3).fill('onRestore'), 'onLeave', 'onDispose'])
    expect([await bagOf('ann'), banked()]).toEqual([0, 100])
  })

  it.each(['runs', 'has ended'])(
    'a room that loses a character while it %s cleans up, and pays nothing',
    tags,
    async (how) => {
      const { rig, calls, start, enter, bagOf, banked } = goldRig({ host: { hasVolume: false }, rules })
      const first = start()
      const ann = await enter('ann')
      await rig.run(2_000)
      const heal = rig.outage('lost', /./, first)
      await ann.ask('stash')
      if (how === 'has ended') ann.client.send('win', {})
      start()
      const gold = await bagOf('ann')
      heal()
      await rig.run(10_000)
      expect([gold, banked(), calls]).toEqual([100, 0, ['onCreate', 'onLeave', 'onDispose']])
    },
  )
})

it('a world with megabytes of timers makes its last save, and pays', LONG, async () => {
  const bell = 'bell'.repeat(12)
  const rules = { ...KINDS['a persistent world'], timers: { [bell]() {} } }
  const { rig, start, enter, bagOf, banked } = goldRig({ host: { keepsMatches: false }, rules })
  const { host } = start()
  await enter('ann')
  await rig.run(1_000)
  const room = host.rooms.get('den')
  room.call(() => {
    for (let n = 0; n < 4_000; n++) room.schedule(bell, 60_000, 'x'.repeat(1_020))
    room.close()
  })
  await rig.run(3_000)
  expect([await bagOf('ann'), banked(), rig.events().includes('world-not-saved')]).toEqual([0, 100, false])
})

it('a revert keeps the save that is under way, together with its effects', async () => {
  const setting = { host: { keepsMatches: false }, rules: KINDS['saved fields'] }
  const { rig, bugs, start, enter, bagOf, banked } = goldRig(setting)
  start(NO_RETRIES)
  const ann = await enter('ann')
  const heal = rig.outage('lost')
  bugs.bankIsDown = true
  await ann.ask('sell')
  await rig.run(2_500)
  bugs.tick = ALWAYS
  await rig.run(300)
  heal()
  bugs.bankIsDown = false
  await rig.run(10_000)
  expect([await bagOf('ann'), banked()]).toEqual([90, 10])
})

it.each([
  ['run if the room saves nothing', { character: undefined }, 7],
  ['are dropped if the room reverts to its last save', KINDS['saved fields'], 0],
])('after a throw, the effects of onLeave %s', async (_, more, paid) => {
  const rules = { ...more, onLeave: (room) => room.effect('deposit', 7) }
  const { rig, bugs, start, enter, banked } = goldRig({ host: { keepsMatches: false }, rules })
  start(NO_RETRIES)
  await enter('ann')
  await rig.run(3_000)
  bugs.tick = ALWAYS
  await rig.run(500)
  expect(banked()).toBe(paid)
})

it('a player whose async onJoin has finished gets onLeave, even if the room closes before the next tick', async () => {
  const waiting = []
  const onJoin = () => new Promise((resolve) => waiting.push(resolve))
  const { rig, calls, start, enter } = goldRig({ rules: { onJoin } })
  const { host } = start()
  enter('ann').catch(() => {})
  await rig.run(2_000, () => waiting.length > 0)
  waiting[0]()
  await new Promise(setImmediate)
  host.runner.closeRoom('den', { code: 'ROOM_CLOSED', message: 'Closed.' })
  expect(calls).toEqual(['onCreate', 'onLeave', 'onDispose'])
})
