/** The end is a tick, and a copy acts only once it is accepted. So nothing is paid twice. In virtual time. */
import { describe, expect, it } from 'vitest'
import { ALWAYS, give } from './gold-game.ts'
import { ALL_PAID, annPlays } from './gold-rig.ts'
import { HOSTS } from './hosts-rig.ts'

const LONG = { tags: ['long'] }
const ENDS = {
  'the rules': ({ ann }) => ann.client.send('win', {}),
  'an operator': ({ first }) => first.host.runner.closeRoom('den', { code: 'ROOM_CLOSED', message: 'Closed.' }),
  'a throw': ({ bugs }) => Object.assign(bugs, { tick: 1, onRestore: ALWAYS }),
}

describe('a match that has ended', () => {
  it.each([
    ['the rules', 'kill', 'a volume'],
    ['the rules', 'stop', 'PostgreSQL alone'],
    ['an operator', 'stop', 'a volume'],
    ['a throw', 'kill', 'a volume'],
    ['a throw', 'stop', 'PostgreSQL alone'],
  ])('by %s runs no hook after a %s with %s, and its unanswered payouts keep their ids', async (by, how, name) => {
    const gold = await annPlays({ host: HOSTS[name] })
    const { rig, first, start, ann, bugs, receipts, calls, booked, saved } = gold
    await ann.ask('sell')
    bugs.losesReceipts = true
    ENDS[by](gold)
    await rig.run(10_000, () => calls.includes('onDispose'))
    await rig.run(400)
    calls.splice(0, calls.indexOf('onLeave'))
    await first[how]()
    bugs.losesReceipts = false
    start()
    expect(await saved()).toBe(0)
    await rig.run(2_000)
    expect([booked(), receipts.size, calls]).toEqual([ALL_PAID, 3, ['onLeave', 'onDispose']])
  })

  it.each(Object.keys(ENDS))('by %s pays once and saves, whichever write the server dies at', LONG, async (by) => {
    for (let writes = 0; writes < 5; writes++) {
      const gold = await annPlays()
      const { rig, first, start, ann, booked, saved } = gold
      await ann.ask('sell')
      await rig.run(300)
      let left = writes
      rig.beforeWrite = (server) => server === first && left-- === 0 && server.kill()
      ENDS[by](gold)
      await rig.run(1_000, () => !first.isAlive)
      first.kill()
      start()
      await rig.run(3_000)
      if (ann.client.open) ann.client.send('win', {})
      expect(await saved()).toBe(0)
      await rig.run(8_000)
      expect(booked()).toEqual(ALL_PAID)
    }
  })
})

/** Ends the match, and then puts back the volume from before. */
async function restored(setting, play = (ann) => ann.ask('sell')) {
  const gold = await annPlays({ ...setting })
  const { rig, first, ann, calls } = gold
  await play(ann)
  await rig.run(3_000)
  const backup = structuredClone(first.files)
  ann.client.send('win', {})
  await rig.run(1_000)
  first.kill()
  for (const [path, file] of backup) first.files.set(path, file)
  calls.length = 0
  return gold
}

describe('an older copy of a match that has paid', () => {
  it('runs no hook if the database refuses it', async () => {
    const { rig, start, calls, booked } = await restored()
    const { keeper, host } = start()
    await rig.finish(keeper.ready())
    await rig.run(5_000)
    expect([calls, booked(), host.rooms.size, rig.events().includes('run-lost')]).toEqual([[], ALL_PAID, 0, true])
  })

  it.each([3_000, 30_000])(
    'starts no effect while the database is away for %i ms, nor after a crash meanwhile',
    LONG,
    async (ms) => {
      const { rig, start, rules, booked, calls } = await restored()
      const heal = rig.database.line.takeAway(true)
      const eager = {
        rules: { ...rules, onTick: (room) => void (room.tick % 10 === 0 && room.effect('deposit', 7)) },
      }
      const stale = start(eager)
      await rig.finish(stale.keeper.ready())
      await rig.run(3_000 + ms)
      expect(calls).toContain('onRestore')
      stale.kill()
      heal()
      await rig.finish(start(eager).keeper.ready())
      await rig.run(10_000)
      expect(booked()).toEqual(ALL_PAID)
    },
  )

  it('pays under the same ids if there is no database to refuse it', async () => {
    const onCreate = (room) => room.setGrace(15_000)
    const rules = { character: undefined, onCreate, onLeave: (room) => room.effect('deposit', 7) }
    const { rig, start, calls, booked } = await restored({ rules }, () => {})
    await rig.finish(start().keeper.ready())
    await rig.run(30_000, () => calls.includes('onDispose'))
    await rig.run(500)
    expect([calls, booked()]).toEqual([
      ['onRestore', 'onDispose'],
      [1, 7],
    ])
  })

  it('pays each player once, although the players leave it in another order', async () => {
    const rules = { character: undefined, onLeave: (room, { seat }) => room.effect('deposit', 10 * seat) }
    const { rig, first, start, enter, calls, booked } = await annPlays({ rules })
    const bob = await enter('bob')
    await rig.run(500)
    const backup = structuredClone(first.files)
    await rig.finish(bob.client.leave())
    await rig.run(500)
    expect(booked()).toEqual([20])
    first.kill()
    for (const [path, file] of backup) first.files.set(path, file)

    const { keeper, host } = start()
    await rig.finish(keeper.ready())
    await rig.run(5_000, () => calls.includes('onRestore'))
    expect(host.rooms.get('den').players.size).toBe(2)
    host.runner.closeRoom('den', { code: 'ROOM_CLOSED', message: 'Closed.' })
    await rig.run(500)
    expect(booked()).toEqual([1, 10, 20])
  })
})

it('each stay of a player, and each match in a room, pays under ids of its own', async () => {
  const { rig, ann, enter, booked } = await annPlays({ rules: { onLeave: (room) => room.effect('deposit', 7) } })
  await ann.ask('sell')
  await rig.finish(ann.client.leave())
  for (let match = 0; match < 2; match++) {
    const again = await enter('ann')
    await again.ask('sell')
    again.client.send('win', {})
    await rig.run(1_000)
  }
  expect(booked()).toEqual([1, 1, 7, 7, 7, 10, 10, 10])
})

describe.each([
  ['an effect', (room) => room.effect('deposit', 10)],
  ['a timer', (room) => room.schedule('pay', 500)],
])('a keyframe between two ticks lacks a whole sale that pays by %s', (_, pay) => {
  it.each(['plays', 'has just resumed'])('in a room that %s', async (when) => {
    const timers = { pay: (room) => room.effect('deposit', 10) }
    const { rig, first, start, ann, booked } = await annPlays({ rules: { timers } })
    const server = when === 'plays' ? first : await first.stop().then(() => start())
    await rig.run(1_000, () => server.host.runner.roomNamed('den') !== undefined)
    const { forRules, time } = server.host.runner.roomNamed('den')
    time.handle.pause()
    forRules.call(() => {
      give(forRules.players.get(1), -10)
      pay(forRules)
    })
    server.journals.flush(Number.POSITIVE_INFINITY)
    await rig.run(100)
    server.kill()
    start()
    await rig.run(3_000)
    const { gold } = await ann.ask('look')
    expect(gold + booked().reduce((sum, one) => sum + one, 0)).toBe(100)
  })
})
