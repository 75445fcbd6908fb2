/** A busy room runs its ticks in groups, and real clients send their inputs in groups. The match is the same. */
import type { Room } from '@tickmesh/client'
import type { Rules } from '@tickmesh/server'
import { CONTROL, INPUT, type Link } from '@tickmesh/shared/internal'
import { Lab, type LabOptions, type LabPlayerOptions } from 'tickmesh/testing/advanced'
import { describe, expect, it, vi } from 'vitest'
import { LinkSniffer } from '../../tickmesh/src/commands/bench/link-sniffer.ts'
import { makeTurrets, type Turrets, turretRules } from '../games/turret-game.ts'

const path = { rttMs: 70 }
const TICK_MS = 1000 / 60
/** After this time, a room has found out that it is busy. */
const SETTLE_MS = 2_500

interface Gunner {
  room: Room<Turrets>
  aims: boolean
  messages: number
}

class Match {
  readonly lab: Lab<Turrets>
  readonly gunners: Gunner[] = []
  /** When each tick ran. */
  readonly ranMs: number[] = []

  constructor(rules: Partial<Rules<Turrets>> = {}, options: Partial<LabOptions<Turrets>> = { groupsTicks: true }) {
    const onTick: Rules<Turrets>['onTick'] = (room) => {
      this.ranMs[room.tick] = this.nowMs
      rules.onTick?.(room)
    }
    const all = { ...turretRules, ...rules, onTick }
    this.lab = new Lab({ game: makeTurrets(), rules: all, seed: 1, development: false, ...options })
  }

  get nowMs(): number {
    return this.lab.scheduler.now()
  }

  get room() {
    const room = this.lab.host.runner.roomNamed('main')
    if (room === undefined) throw new Error('the room does not exist')
    return room
  }

  async join({ tapClient = (link) => link, ...options }: Partial<LabPlayerOptions<Turrets>> = {}): Promise<Gunner> {
    const state: Omit<Gunner, 'room'> & Partial<Gunner> = { aims: true, messages: 0 }
    const room = await this.lab.join({
      path,
      displayHz: 0,
      sample: () => ({ aim: state.aims ? ((state.room?.tick ?? 0) % 100) / 50 : 0 }),
      tapClient: (link) =>
        new LinkSniffer(tapClient(link), {
          onSend: (bytes) => {
            if (bytes[0] === INPUT) state.messages++
          },
        }),
      ...options,
    })
    const gunner = Object.assign(state, { room })
    this.gunners.push(gunner)
    return gunner
  }

  /** Lets two players join, who aim all the time. */
  async start(options: Partial<LabPlayerOptions<Turrets>> = {}): Promise<[Gunner, Gunner]> {
    const two: [Gunner, Gunner] = [await this.join(options), await this.join()]
    await this.lab.run(SETTLE_MS)
    return two
  }

  /** Plays for a second. Returns how many ticks ran, at how many moments, and how many input messages each player sent. */
  async second() {
    const first = this.ranMs.length
    const before = this.gunners.map(({ messages }) => messages)
    await this.lab.run(1000)
    const ranMs = this.ranMs.slice(first)
    const messages = this.gunners.map((gunner, n) => gunner.messages - (before[n] ?? 0))
    return { ticks: ranMs.length, wakes: new Set(ranMs).size, messages }
  }

  /** What players would notice. */
  get troubles() {
    return this.gunners.map(({ room }) => {
      const { lateInputs, ownCorrections, starvedFrames } = room.stats
      return { lateInputs, ownCorrections, starvedFrames }
    })
  }
}

describe('a room whose players aim all the time', () => {
  it('runs 60 ticks in 20 wake-ups, from 20 messages of each player, with the same lead', {
    tags: ['long'],
  }, async () => {
    const [grouped, single] = [new Match(), new Match({ groupsTicks: false })]
    const [[fast], [usual]] = [await grouped.start(), await single.start()]
    const { troubles } = grouped
    expect(await grouped.second()).toEqual({ ticks: 60, wakes: 20, messages: [20, 20] })
    expect(await single.second()).toEqual({ ticks: 60, wakes: 60, messages: [60, 60] })
    for (const { lab } of [grouped, single]) await lab.run(3_000)
    expect(grouped.troubles).toEqual(troubles)
    expect(fast.room.stats.leadMs).toBeCloseTo(usual.room.stats.leadMs, 0)
    expect(fast.room.stats.interpolationDelayMs).toBeCloseTo(usual.room.stats.interpolationDelayMs, 0)
    expect(grouped.lab.host.runner.loop.lateness.max).toBeLessThan(1)
  })

  it('applies inputs, presses, messages, timers, joins and leaves in the same ticks as with single ticks', {
    tags: ['long'],
  }, async () => {
    const play = async (groupsTicks: boolean) => {
      const log: string[] = []
      const match: Match = new Match({
        groupsTicks,
        onTick: ({ tick, world }) => void log.push(`${tick}: ${[...world.turret].map((t) => [t.aim, t.shotTick])}`),
        onLeave: ({ tick }, { seat }) => void log.push(`${tick}: ${seat} leaves`),
        onJoin(room, player) {
          log.push(`${room.tick}: ${player.seat} joins`)
          turretRules.onJoin?.(room, player)
        },
        messages: {
          say(room, _player, { number }) {
            log.push(`${room.tick}: message ${number}`)
            room.schedule('note', 10 * number, number)
          },
        },
        timers: { note: ({ tick }, number) => void log.push(`${tick}: timer ${number}`) },
      })
      const [ada] = await match.start()
      // Each time, the player joins and leaves in another tick of a group. It leaves shortly after a press.
      for (let number = 0; number < 3; number++) {
        const startMs = match.nowMs
        const { room } = await match.join({ sample: () => ({}) })
        await match.lab.run(startMs + 2_000 - match.nowMs)
        ada.room.send('say', { number })
        room.press('fire')
        await match.lab.run(2 * TICK_MS)
        void room.leave()
        await match.lab.run(200)
      }
      return { log: [...log], wakes: (await match.second()).wakes }
    }
    const [grouped, single] = [await play(true), await play(false)]
    expect([grouped.wakes, single.wakes]).toEqual([20, 60])
    expect(grouped.log.filter((line) => /timer|leaves/.test(line))).toHaveLength(6)
    // The last ticks that are due may still wait for their group.
    expect(grouped.log).toEqual(single.log.slice(0, grouped.log.length))
  })

  it.each([0, 1, 2])(
    'lets a player join in tick %i of a group as fast as ever, and with as good a clock',
    { tags: ['long'] },
    async (phase) => {
      const join = async (groupsTicks: boolean) => {
        const match = new Match({ groupsTicks })
        await match.start()
        await match.lab.run(phase * TICK_MS)
        const { room } = await match.join()
        const joined = { atMs: match.nowMs, clockErrorMs: Math.round(room.debug.serverNowMs - match.nowMs) }
        await match.lab.run(3_000)
        return { ...joined, lateInputs: room.stats.lateInputs }
      }
      expect(await join(true)).toEqual(await join(false))
    },
  )

  it('answers a message at most two ticks later than with single ticks', async () => {
    const match = new Match({ groupsTicks: true })
    const [{ room }] = await match.start()
    let heard = -1
    room.onMessage('heard', ({ number }) => {
      heard = number
    })
    for (let number = 0; number < 12; number++) {
      const sentMs = match.nowMs
      room.send('say', { number })
      await match.lab.runUntil(() => heard === number, 1000)
      expect(match.nowMs - sentMs).toBeLessThanOrEqual(path.rttMs + 3 * TICK_MS + 5)
      await match.lab.run(5 * number)
    }
    expect((await match.second()).wakes).toBe(20)
  })

  it('goes back to single ticks if players send many messages, or stop aiming, and no input is late', {
    tags: ['long'],
  }, async () => {
    const match = new Match()
    const [ada, bo] = await match.start({ path: { rttMs: 300 } })
    await match.lab.run(2_000)
    const { troubles } = match
    for (let number = 0; number < 10; number++) {
      ada.room.send('say', { number })
      await match.lab.run(200)
    }
    expect(await match.second()).toMatchObject({ wakes: 60, messages: [60, 60] })
    await match.lab.run(10_000)
    expect((await match.second()).wakes).toBe(20)
    ada.aims = bo.aims = false
    await match.lab.run(1_000)
    expect((await match.second()).wakes).toBe(60)
    expect(match.troubles).toEqual(troubles)
  })

  it.each([
    [3, 20],
    [5, 60],
  ])('with ticks that take %i ms wakes %i times a second', { tags: ['long'] }, async (tickMs, wakes) => {
    let spentMs = 0
    const match: Match = new Match({
      onTick() {
        spentMs += tickMs
        match.lab.scheduler.at(match.nowMs, () => {
          spentMs = 0
        })
      },
    })
    await match.start()
    vi.spyOn(match.room.time, 'nowMs').mockImplementation(() => match.nowMs + spentMs)
    await match.lab.run(SETTLE_MS)
    expect((await match.second()).wakes).toBe(wakes)
  })

  it('rests with single ticks, so that the first message after the rest does not wait', async () => {
    const match = new Match({ rests: true })
    const [ada, bo] = await match.start()
    ada.aims = bo.aims = false
    await match.lab.run(1_500)
    expect((await match.second()).ticks).toBe(0)
    let isHeard = false
    ada.room.onMessage('heard', () => {
      isHeard = true
    })
    for (let number = 0; number < 3; number++) {
      isHeard = false
      ada.room.send('say', { number })
      await match.lab.run(path.rttMs + TICK_MS)
      expect(isHeard).toBe(true)
      await match.lab.run(1_000 - path.rttMs)
    }
  })

  it('keeps its groups for a player whose datagrams all arrive', async () => {
    const match = new Match({}, { groupsTicks: true })
    await match.start({ path: { ...path, ordered: false }, displayHz: 60 })
    const { troubles } = match
    await match.lab.run(5_000)
    expect(await match.second()).toEqual({ ticks: 60, wakes: 20, messages: [20, 20] })
    expect(match.troubles).toEqual(troubles)
  })

  it('has single ticks while a player loses datagrams, and no input is late when that player comes or goes', async () => {
    const match = new Match({}, { groupsTicks: true })
    await match.start({ displayHz: 60 })
    const { troubles } = match
    const { room } = await match.join({ path: { ...path, ordered: false, loss: 0.2 } })
    await match.lab.run(4_000)
    expect(await match.second()).toMatchObject({ wakes: 60, messages: [60, 60, expect.any(Number)] })
    void room.leave()
    await match.lab.run(300)
    expect(await match.second()).toMatchObject({ wakes: 20, messages: [20, 20, 0] })
    expect(match.troubles.slice(0, 2)).toEqual(troubles)
  })

  it('batches despite loss on a busy server', async () => {
    const match = new Match({}, { groupsTicks: true })
    const { extras } = match.lab.host.runner.loop
    await match.join({ displayHz: 60 })
    const { room } = await match.join({ path: { ...path, ordered: false, loss: 0.05 } })
    await match.lab.run(6_000)
    const [troubles] = match.troubles
    const single = { wakes: 60, messages: [60, expect.closeTo(120, -1)] }
    expect(await match.second()).toMatchObject(single)
    const { leadMs } = room.stats
    extras.areAllowed = false
    await match.lab.run(1_500)
    expect(await match.second()).toMatchObject({ wakes: 20, messages: [20, 40] })
    expect(room.stats.leadMs).toBeGreaterThan(leadMs + 40)
    extras.areAllowed = true
    await match.lab.run(1_500)
    expect(await match.second()).toMatchObject(single)
    expect(room.stats.leadMs).toBeLessThan(leadMs + 20)
    expect(match.troubles[0]).toEqual(troubles)
  })

  it('sends no extra snapshots on a busy server, even with single ticks', async () => {
    const match = new Match({ groupsTicks: false })
    let packets = 0
    const tapServer = (link: Link) =>
      new LinkSniffer(link, { onSend: (bytes) => void (bytes[0] !== CONTROL && packets++) })
    await match.join({ path: { ...path, ordered: false, loss: 0.05 }, tapServer })
    await match.lab.run(1_000)
    for (const rate of [60, 20]) {
      match.lab.host.runner.loop.extras.areAllowed = rate === 60
      packets = 0
      await match.lab.run(1_000)
      expect(packets).toBe(rate)
    }
  })

  it('takes few inputs from a player who does not aim', { tags: ['long'] }, async () => {
    const match = new Match()
    await match.start()
    const quiet = await match.join()
    quiet.aims = false
    await match.lab.run(SETTLE_MS)
    const { troubles } = match
    expect(await match.second()).toEqual({ ticks: 60, wakes: 20, messages: [20, 20, 4] })
    for (let n = 0; n < 6; n++) {
      quiet.room.press('fire')
      await match.lab.run(300 + TICK_MS)
    }
    expect([...quiet.room.debug.server.turret].map(({ shots }) => shots)).toEqual([0, 0, 6])
    expect(match.troubles).toEqual(troubles)
  })

  it('tells a player who has reconnected about the groups again', async () => {
    const links: Link[] = []
    const match = new Match()
    const tapServer = (link: Link): Link => {
      links.push(link)
      return link
    }
    const [{ room }] = await match.start({ tapServer, redials: () => path })
    room.press('fire')
    await match.lab.run(TICK_MS)
    links[0]?.close({ code: 'CONNECTION_LOST', message: 'the test has cut the link.' })
    await match.lab.run(SETTLE_MS)
    expect(links).toHaveLength(2)
    expect(await match.second()).toEqual({ ticks: 60, wakes: 20, messages: [20, 20] })
    expect([...room.debug.server.turret].map(({ shots }) => shots)).toEqual([1, 0])
  })

  it.each([
    ['spectators', {}],
    ['players who see only their surroundings', { interest: { grid: { x: 'x', y: 'y', radius: 50 } } }],
  ] as const)('sends %s each snapshot when it is due', { tags: ['long'] }, async (name, rules) => {
    const match = new Match(rules, { groupsTicks: true, spectators: {} })
    const [ada, bo] = await match.start()
    const rooms = name === 'spectators' ? [await match.lab.join({ path, spectateMs: 110 })] : [ada.room, bo.room]
    await match.lab.run(1_500)
    const before = rooms.map(({ stats }) => stats.frames)
    expect((await match.second()).wakes).toBe(20)
    for (const [n, { stats }] of rooms.entries()) {
      expect(stats.frames - (before[n] ?? 0)).toBe(20)
      expect(stats.snapshotLatenessMs).toBeLessThan(path.rttMs / 2 + TICK_MS / 2)
    }
  })

  it('lets frames wait for a silent standby for one tick, and not for a whole group', async () => {
    const match = new Match()
    const standby = { heldTick: Number.POSITIVE_INFINITY, urls: [], append: () => {} }
    match.lab.host.runner.openRoom('main', { epoch: [1, 1, 1], created: {}, standby })
    const [{ room }] = await match.start()
    expect((await match.second()).wakes).toBe(20)
    standby.heldTick = match.room.match.tick
    await match.lab.runUntil(() => room.stats.serverTick > standby.heldTick, 500)
    expect(room.stats.serverTick).toBe(standby.heldTick + 3)
    expect(match.nowMs - (match.ranMs[standby.heldTick + 3] ?? 0)).toBeLessThan(path.rttMs / 2 + TICK_MS + 5)
  })

  it.each([0, 1, 2])(
    'uses the last press before an upgrade, made in tick %i of a group',
    { tags: ['long'] },
    async (phase) => {
      const match = new Match()
      const [{ room }] = await match.start()
      await match.lab.run(phase * TICK_MS)
      const { lifecycle } = match.room
      lifecycle.closeInputs(match.nowMs)
      await match.lab.run(path.rttMs / 2 - 1)
      room.press('fire')
      await match.lab.runUntil(() => lifecycle.closeInputs(match.nowMs) <= match.nowMs, 2_000)
      expect(match.room.time.batchTicks).toBe(3)
      expect([...(match.lab.host.rooms.get('main')?.world.turret ?? [])].map(({ shots }) => shots)).toEqual([1, 0])
    },
  )

  it.each([
    [60, 30, 30],
    [60, 10, 20],
    [120, 20, 40],
    [20, 10, 20],
  ])(
    'wakes with %i ticks and %i snapshots %i times a second',
    { tags: ['long'] },
    async (tickRate, snapshotRate, wakes) => {
      const match = new Match({}, { groupsTicks: true, game: makeTurrets(tickRate, snapshotRate) })
      await match.start()
      expect(await match.second()).toEqual({ ticks: tickRate, wakes, messages: [wakes, wakes] })
    },
  )

  it('has single ticks in a test, unless its rules ask for groups', async () => {
    const [usual, asking] = [new Match({}, {}), new Match({ groupsTicks: true }, {})]
    for (const match of [usual, asking]) await match.start()
    expect([(await usual.second()).wakes, (await asking.second()).wakes]).toEqual([60, 20])
  })
})

it.each([
  { share: 0.9, sheds: false },
  { share: 1.3, sheds: true },
] as const)(
  'five rooms that need $share of a core shed snapshots: $sheds',
  { tags: ['long'] },
  async ({ share, sheds }) => {
    let busyUntilMs = 0
    const onTick = (): void => {
      busyUntilMs = scheduler.now() + (share * TICK_MS) / 5
    }
    const { lab } = new Match({ onTick }, { groupsTicks: true })
    const { scheduler } = lab
    const now = scheduler.now.bind(scheduler)
    scheduler.now = () => Math.max(now(), busyUntilMs)
    const sample = () => ({ aim: (now() % 1000) / 500 })
    for (let seat = 0; seat < 10; seat++) await lab.join({ room: `match-${seat >> 1}`, path, displayHz: 0, sample })
    await lab.run(4_000)
    const rooms = [...lab.host.runner.rooms.values()]
    expect(rooms.map(({ stats }) => stats.overload > 0)).toEqual(Array(5).fill(sheds))
    if (!sheds) expect(rooms.map(({ time }) => time.batchTicks)).toEqual(Array(5).fill(3))
  },
)
