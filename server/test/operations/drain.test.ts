/** Tests a draining server in virtual time. */
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import type { Room, Rules } from '../../src/index.ts'
import { HealthAndMetrics, type OperatedServer } from '../../src/operations/health-and-metrics.ts'
import { TestServer } from '../raw-client.ts'
import { type Walkers, walkerRules, walkers } from '../test-game.ts'

const LOST = { code: 'CONNECTION_LOST', message: '' } as const

describe('a draining server', () => {
  it('refuses new players and spectators in all rooms, but lets players with a lost connection resume', () => {
    const server = new TestServer(walkers, walkerRules, { spectators: {} })
    const player = server.join('main')
    server.host.drain(5_000)
    server.host.drain(9_000)
    server.run(50)
    expect(player.of('notice')).toEqual([{ t: 'notice', kind: 'stopping', ms: 5_000 }])
    for (const more of [{ room: 'main' }, { room: 'new', create: true }, { room: 'main', spectate: 0 }]) {
      const late = server.connect()
      late.hello(more)
      server.run(50)
      expect(late.of('refused')[0]?.code).toBe('SERVER_STOPPING')
      expect(late.closed?.code).toBe('SERVER_STOPPING')
    }
    expect([...server.host.rooms.keys()]).toEqual(['main'])
    player.link.close(LOST)
    server.run(200)
    const back = server.connect()
    back.hello({ resume: player.welcome?.resume })
    server.run(200)
    expect(back.welcome).toMatchObject({ resumed: true, seat: 1 })
    // A client with a wrong resume token is refused.
    const liar = server.connect()
    liar.hello({ room: 'new', resume: 'x'.repeat(40) })
    server.run(200)
    expect(liar.of('refused')).toHaveLength(1)
    expect(liar.welcome).toBeUndefined()
  })

  it('also warns players who resume after the drain has begun', () => {
    const server = new TestServer(walkers, walkerRules)
    const player = server.join()
    player.link.close(LOST)
    server.run(50)
    server.host.drain(5_000)
    server.run(50)
    const back = server.connect()
    back.hello({ resume: player.welcome?.resume })
    server.run(50)
    expect(back.of('notice')).toEqual([{ t: 'notice', kind: 'stopping', ms: 5_000 }])
  })

  it('calls onDrain once for each room within a tick, and lets it end the room', () => {
    const told: string[] = []
    const rules: Rules<Walkers> = {
      ...walkerRules,
      onDrain(room: Room<Walkers>, ms) {
        told.push(`${room.id} ${ms}`)
        room.broadcast('said', { text: 'last round', seat: 0 })
        room.schedule('end', 500)
      },
      timers: { end: (room) => room.close('The match is over.') },
    }
    const server = new TestServer(walkers, rules)
    const [a, b] = [server.join('a'), server.join('b')]
    server.host.drain(5_000)
    expect(told).toEqual([])
    server.run(100)
    expect(told.sort()).toEqual(['a 5000', 'b 5000'])
    expect(a.of('msg')).toHaveLength(1)
    expect(server.host.rooms.size).toBe(2)
    server.run(600)
    expect(server.host.rooms.size).toBe(0)
    expect(b.of('bye')[0]).toMatchObject({ code: 'ROOM_CLOSED', message: 'The match is over.' })
    expect(told).toHaveLength(2)
  })

  it('logs an onDrain that throws, and its room plays on', () => {
    const server = new TestServer(walkers, {
      ...walkerRules,
      onDrain(room) {
        if (room.id === 'bad') throw new Error('no')
      },
    })
    server.join('bad')
    server.join('good')
    server.host.drain(5_000)
    server.run(100)
    expect([...server.host.rooms.keys()]).toEqual(['bad', 'good'])
    expect(server.lines.find(({ event }) => event === 'hook-failed')?.room).toBe('bad')
  })
})

it('a server whose players have left early gives the rest of the time to unfinished saves', async () => {
  const { host } = new TestServer(walkers, walkerRules)
  const closed: number[] = []
  const server: OperatedServer = {
    host,
    guard: { counts: { refused: {} } },
    maxConnections: 1,
    close: async (effectsMs = 0) => void closed.push(effectsMs),
  }
  await new HealthAndMetrics(server, { metrics: false }, () => {}).drain({ timeoutMs: 1e9 })
  expect(closed[0]).toBeGreaterThan(9e8)
})

describe('a single server with a player who has lost its connection', () => {
  function stopping(when: 'before' | 'after') {
    vi.useFakeTimers()
    onTestFinished(() => void vi.useRealTimers())
    const events: string[] = []
    const server = new TestServer(walkers, { ...walkerRules, onDrain: () => void events.push('onDrain') })
    const player = server.join()
    const close = async () => void events.push('closed')
    const operated = { host: server.host, guard: { counts: { refused: {} } }, maxConnections: 1, close }
    const healthAndMetrics = new HealthAndMetrics(
      operated,
      { metrics: false },
      ({ message }) => void events.push(message),
    )
    if (when === 'after') void healthAndMetrics.drain()
    player.link.close(LOST)
    server.run(100)
    void healthAndMetrics.drain()
    server.run(100)
    return { server, player, events }
  }

  it('runs onDrain and stops after a second, if no player was connected', async () => {
    const { events } = stopping('before')
    await vi.advanceTimersByTimeAsync(1_100)
    expect(events).toEqual([
      expect.stringContaining('0 players were told'),
      'onDrain',
      'the server stops: no player is connected.',
      'closed',
    ])
  })

  it.for([
    ['is back within that second', 'before'],
    ['was connected when the drain began', 'after'],
  ] as const)('waits for a player who %s', async ([, when]) => {
    const { server, player, events } = stopping(when)
    if (when === 'before') server.connect().hello({ resume: player.welcome?.resume })
    server.run(100)
    await vi.advanceTimersByTimeAsync(29_000)
    expect(events).not.toContain('closed')
    await vi.advanceTimersByTimeAsync(1_100)
    expect(events).toContain('closed')
  })
})

describe('the last shard of a version', () => {
  it('tells each player once that there is a new version, also those who come back or join later', () => {
    const server = new TestServer(walkers, walkerRules)
    const [stays, away] = [server.join(), server.join()]
    away.link.close(LOST)
    server.run(50)
    server.host.runner.playOn(5_000)
    server.run(200)
    expect(stays.of('notice')).toEqual([{ t: 'notice', kind: 'stopping', ms: 5_000, newVersion: true }])
    stays.link.close(LOST)
    server.run(50)
    const [again, back, late] = [server.connect(), server.connect(), server.connect()]
    again.hello({ resume: stays.welcome?.resume })
    back.hello({ resume: away.welcome?.resume })
    late.hello({})
    server.run(200)
    expect(again.welcome?.resumed).toBe(true)
    expect(again.of('notice')).toEqual([])
    for (const client of [back, late]) {
      expect(client.closed).toBeUndefined()
      expect(client.of('notice')).toMatchObject([{ kind: 'stopping', newVersion: true }])
      expect(client.of('notice')[0]?.ms).toBeLessThan(4_800)
    }
  })

  it('opens no new room', () => {
    const server = new TestServer(walkers, walkerRules)
    server.host.runner.playOn(5_000)
    const client = server.connect()
    client.hello({ room: 'new' })
    server.run(50)
    expect(client.closed?.code).toBe('SERVER_STOPPING')
  })
})

it('a drain without a time of its own takes that of the option drainMs', async () => {
  const server = new TestServer(walkers, walkerRules)
  const player = server.join()
  const operated = { host: server.host, guard: { counts: { refused: {} } }, maxConnections: 1, close: async () => {} }
  const healthAndMetrics = new HealthAndMetrics(operated, { metrics: false, drainMs: 600_000 }, () => {})
  const drained = healthAndMetrics.drain()
  server.run(50)
  expect(player.of('notice')[0]?.ms).toBeGreaterThan(500_000)
  await healthAndMetrics.close()
  await drained
})
