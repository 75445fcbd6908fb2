/** Suspended and failing rooms meet the rest of a server: its metrics, console, lobby, bots, spectators and sleep. */
import { spectateOver } from '@tickmesh/client'
import { defineBots, defineCharacter, NetError } from 'tickmesh'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { lobbyOver } from '../../client-sdk/src/lobby/lobby.ts'
import { StandaloneLobby } from '../../server/src/lobby/standalone-lobby.ts'
import { ROOM_VIEW_ACTIONS } from '../../server/src/operations/dashboard/inspect-room-actions.ts'
import { OPERATOR_ACTIONS } from '../../server/src/operations/dashboard/operator-actions.ts'
import { OVERVIEW_ACTIONS, overviewOf } from '../../server/src/operations/dashboard/overview-actions.ts'
import { HealthAndMetrics } from '../../server/src/operations/health-and-metrics.ts'
import { notReady, readyText } from '../../server/src/operations/health-route.ts'
import { IdleShutdownMonitor } from '../../server/src/operations/idle-shutdown-monitor.ts'
import { ServerMetrics } from '../../server/src/operations/server-metrics.ts'
import { testHash } from '../../server/test/cluster/lobby/lobby-net.ts'
import { readPrometheus } from '../../server/test/operations/prometheus-text.ts'
import { keepBots } from '../../tickmesh/src/bots/bot-backfill.ts'
import { ALWAYS } from './gold-game.ts'
import { ALL_PAID, annPlays } from './gold-rig.ts'

const ACTIONS = { ...OVERVIEW_ACTIONS, ...ROOM_VIEW_ACTIONS, ...OPERATOR_ACTIONS }

/** Ann has sold a sword, and plays on a new release. */
async function deployed(setting = {}) {
  const gold = await annPlays({ codeHash: 'good', spectators: {}, ...setting })
  const { rig, game, bugs } = gold
  await gold.ann.ask('sell')
  await gold.first.stop()
  const { timer } = rig
  const around = { timer, log() {}, entropy: () => rig.random.uint32(), wallMs: timer.nowMs }
  const lobby = new StandaloneLobby({ ...around, hash: testHash, maxPlayers: game.maxPlayers })
  const { host, stop } = gold.start({ codeHash: 'bad', wallMs: timer.nowMs, ...lobby.hostOptions })
  lobby.start(host)
  await rig.run(3_000)
  const health = () => ({ seconds: 60, events: [], lateInputs: 0, corrections: 0, errors: 0, outsideCluster: false })
  const context = { host, health, chores: { when: (_, run) => run() ?? true } }
  return {
    ...{ ...gold, host },
    act: (name, args = {}) => ACTIONS[name].run(args, { ...context, room: host.runner.roomNamed('den') }),
    async hold() {
      bugs.tick = ALWAYS
      await rig.run(10_000, () => rig.events().includes('room-held'))
      bugs.tick = 0
    },
    rollBack: () => stop().then(() => gold.start()),
  }
}

it('metrics and the console show a room as failing, healthy again, and suspended', async () => {
  const { rig, host, bugs, act, hold } = await deployed()
  const metrics = new ServerMetrics(() => ({ stats: host.stats, counts: host.counts, refused: {}, isReady: true }))
  onTestFinished(() => metrics.stop())
  const shown = async () => {
    const all = readPrometheus(await metrics.render())
    const figure = (name) => all.get(`tickmesh_${name}`).samples[0].value
    const { verdict } = overviewOf([{ shard: '', result: act('overview.shard') }])
    return [
      ...['room_failures_total', 'rooms_failing', 'rooms_held'].map(figure),
      verdict,
      act('rooms.shard').rooms[0].trouble,
    ]
  }
  bugs.step = 1
  await rig.run(3_000)
  expect(await shown()).toEqual([1, 1, 0, 'warn', 'failing'])
  await rig.run(12_000)
  expect(await shown()).toEqual([1, 0, 0, 'fine', undefined])
  await hold()
  expect(await shown()).toEqual([4, 0, 1, 'bad', 'held'])
  expect(host.stats.roomsMade).toBe(1)
})

it('a single server whose release is failing says so, and stays ready for the players who wait', async () => {
  const { rig, host, act, bugs, enter } = await deployed()
  await enter('bob', 'pit')
  await rig.run(1_000)
  const ops = new HealthAndMetrics({ host, guard: { counts: { refused: {} } }, maxConnections: 99 }, {}, () => {})
  onTestFinished(() => ops.metrics.stop())
  ops.started()
  const shown = async () => [
    notReady(ops.readiness()) ?? readyText(ops.readiness(), false),
    readPrometheus(await ops.metrics.render()).get('tickmesh_release_failing').samples[0].value,
    act('overview.shard').faults[0],
  ]
  expect(await shown()).toEqual(['ready', 0, undefined])
  bugs.onTick = ALWAYS
  await rig.run(10_000, () => host.stats.held === 2)
  const why = '2 of 2 rooms have kept failing since the deploy'
  expect(await shown()).toEqual([
    `ready, but 2 rooms are held for a rollback; the release is failing: ${why}`,
    1,
    expect.stringContaining(why),
  ])
  expect(rig.events().filter((event) => event === 'release-failing')).toHaveLength(1)
})

describe('a release that admits no one', { tags: ['long'] }, () => {
  const mistake = () => JSON.parse('a mistake')
  /** Bob, Cat and Dan have played before. The new release has these changes to its rules. */
  async function lockedOut(changes) {
    const { rig, rules, first, start, enter } = await annPlays({ codeHash: 'good' })
    for (const name of ['bob', 'cat', 'dan']) {
      await rig.finish((await enter(name)).client.leave())
    }
    await first.stop()
    const { host } = start({ codeHash: 'bad', wallMs: () => rig.time.now(), rules: { ...rules, ...changes } })
    await rig.run(3_000)
    async function failureAfter(names, room = 'den') {
      for (const name of names) await expect(enter(name, room)).rejects.toThrow()
      await rig.run(500)
      return host.runner.recovery.release.failure
    }
    return { rig, enter, failureAfter }
  }

  it.each([
    ['onJoin throws', { onJoin: mistake }, 'den'],
    ['onJoin never ends', { onJoin: () => new Promise(() => {}) }, 'den'],
    ['onCreate throws', { onCreate: mistake }, 'pit'],
    ['a migration throws', { character: defineCharacter({ initial: {}, migrations: [mistake] }) }, 'pit'],
  ])('is failing once three different players could not join one room, because %s', async (_, changes, room) => {
    const { rig, failureAfter } = await lockedOut(changes)
    expect(await failureAfter(['bob', 'bob', 'bob', 'cat'], room)).toBeUndefined()
    expect(await failureAfter(['dan'], room)).toMatch(/kept 3 players from joining/)
    expect(rig.events().filter((event) => event === 'release-failing')).toHaveLength(1)
  })

  it('is healthy again when a player gets in', async () => {
    const { enter, failureAfter } = await lockedOut({ onJoin: (_, { identity }) => identity === 'eve' || mistake() })
    expect(await failureAfter(['bob', 'cat', 'dan'])).toBeDefined()
    await enter('eve')
    expect(await failureAfter(['bob', 'cat', 'dan'])).toBeUndefined()
  })

  it('is healthy if onJoin refuses on purpose', async () => {
    const onJoin = () => Promise.reject(new NetError('JOIN_REFUSED', 'no entry.', 'Go away.'))
    expect(await (await lockedOut({ onJoin })).failureAfter(['bob', 'cat', 'dan'])).toBeUndefined()
  })
})

describe('rooms that fail before their first tick', { tags: ['long'] }, () => {
  async function failingStarts(hook, error = new Error('a mistake')) {
    const fault = { isOn: false }
    const rules = {
      [hook]() {
        if (fault.isOn) throw error
      },
    }
    const { host, enter } = await deployed({ rules })
    async function failureAfter(rooms) {
      fault.isOn = true
      for (const room of rooms) await expect(enter('bob', room)).rejects.toThrow()
      return host.runner.recovery.release.failure
    }
    return { enter, failureAfter }
  }

  it.each(['onCreate', 'onJoin'])('make a release fail by their %s, although a resumed match runs', async (hook) => {
    const { failureAfter } = await failingStarts(hook)
    expect(await failureAfter(['pit', 'pit'])).toBeUndefined()
    expect(await failureAfter(['cave'])).toMatch(/has thrown in 2 rooms/)
  })

  it('do not count once a new match has begun', async () => {
    const { enter, failureAfter } = await failingStarts('onJoin')
    await enter('cat', 'hall')
    expect(await failureAfter(['pit', 'cave'])).toBeUndefined()
  })

  it('do not count if onJoin refuses on purpose', async () => {
    const { failureAfter } = await failingStarts('onJoin', new NetError('JOIN_REFUSED', 'no entry.', 'Go away.'))
    expect(await failureAfter(['pit', 'cave'])).toBeUndefined()
  })

  it('make a release fail by their first onTick', async () => {
    const onTick = ({ id }) => void (id === 'den' || JSON.parse('a mistake'))
    const { rig, host, enter } = await deployed({ rules: { onTick } })
    for (const room of ['pit', 'cave']) await enter(room, room)
    await rig.run(3_000)
    expect(host.runner.recovery.release.failure).toBeDefined()
  })
})

describe('a suspended room', { tags: ['long'] }, () => {
  it('can be inspected, and closed with its saves and payouts, but not changed', async () => {
    const { rig, act, hold, ann, booked, saved } = await deployed()
    await hold()
    const { state, players } = await act('room.view')
    expect(state).toBe('held')
    expect(() => act('room.kick', { player: players[0].id })).toThrow('held for a rollback')
    expect(() => act('room.notice', { text: 'Sorry' })).toThrow('held for a rollback')
    act('notice.all', { text: 'Sorry' })
    await rig.run(20_000)
    expect(ann.closed).toBeUndefined()
    act('room.close')
    await rig.run(5_000)
    expect([ann.closed, booked(), await saved()]).toEqual(['ROOM_CLOSED', ALL_PAID, 0])
  })

  it('is passed over by quick match, and ends for a player who asks the lobby for it', async () => {
    const { rig, game, host, hold, booked } = await deployed()
    const lobby = await rig.finish(lobbyOver(game, ['ws://game'], { auth: 'bob' }, rig.clientHost(), rig.dial))
    expect((await rig.finish(lobby.quickMatch())).room).toBe('den')
    await hold()
    await rig.run(1_000)
    expect([(await rig.finish(lobby.quickMatch())).room === 'den', host.stats.held]).toEqual([false, 1])
    const { ticket } = await rig.finish(lobby.find('den'))
    const enter = async () => {
      const joining = rig.enter('bob', 'den', game, { ticket })
      // Tickets are verified in another thread.
      await rig.run(1_000, () => host.stats.authenticating > 0)
      await vi.waitUntil(() => host.stats.authenticating === 0, { timeout: 10_000 })
      return rig.finish(joining)
    }
    await expect(enter()).rejects.toMatchObject({ code: 'NOT_READY' })
    await rig.run(2_500)
    const bob = await enter()
    expect([await rig.finish(bob.request('look', {})), booked()]).toEqual([{ gold: 100 }, ALL_PAID])
  })

  it.each([true, false])('keeps the seats of its bots, which leave it alone (direct: %s)', async (direct) => {
    const { rig, game, host, hold, rollBack, calls } = await deployed()
    let [asked, played] = [0, 0]
    const bots = defineBots(game, { fill: 3, direct, mayChange: () => ++asked > 0, play: () => void played++ })
    const setting = { scheduler: rig.time, random: () => 0.5, report: expect.unreachable }
    keepBots(game, host.bots, bots, setting)
    await rig.run(2_000)
    await hold()
    const before = asked
    await rig.run(60_000)
    expect([host.stats.held, asked]).toEqual([1, before])
    const next = (await rollBack()).host
    keepBots(game, next.bots, bots, setting)
    played = 0
    await rig.run(5_000)
    expect([next.bots.count('den'), played > 0]).toEqual([{ people: 1, bots: 2, reserved: 0 }, true])
    expect(calls).not.toContain('onLeave')
  })

  it.each([0, 2_000])('keeps a spectator who is %i ms behind, and a new one does not end it', async (delayMs) => {
    const { rig, game, host, hold, rollBack } = await deployed()
    const options = { room: 'den', auth: 'eve', delayMs, redial: rig.dial }
    const watch = async () => rig.finish(spectateOver(game, await rig.dial(), rig.clientHost(), options))
    const spectator = await watch()
    await hold()
    await expect(watch()).rejects.toMatchObject({ code: 'NOT_READY' })
    await rig.run(100_000)
    expect(host.stats.held).toBe(1)
    const next = (await rollBack()).host
    await rig.run(10_000)
    expect([spectator.open, next.stats.spectators]).toEqual([true, 1])
  })

  it('lets the server sleep once its clients have given up, and pays after it wakes', async () => {
    const { rig, host, hold, ann, rollBack, booked } = await deployed()
    const monitor = new IdleShutdownMonitor({ host, keepsMatches: true }, 5_000)
    await hold()
    void ann.client.leave()
    expect(await rig.run(60_000, () => monitor.maySleep(rig.time.now()))).toBeLessThan(30_000)
    await rollBack()
    // A game without inputs keeps the seat for five minutes.
    await rig.run(500_000, () => booked().length === 3)
    expect(booked()).toEqual(ALL_PAID)
  })

  it('logs no warnings for its reconnecting clients', async () => {
    const { rig, hold } = await deployed()
    await hold()
    rig.lines.length = 0
    await rig.run(30_000)
    expect(rig.lines.filter(({ level }) => level !== 'info')).toEqual([])
  })
})
