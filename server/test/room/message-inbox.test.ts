/** The game's messages from players: many at once are applied over several ticks, and only a flood ends a connection. */
import { describe, expect, it } from 'vitest'
import { DEFAULT_LIMITS } from '../../src/connections/limits.ts'
import { PerIpLimits } from '../../src/connections/per-ip-limits.ts'
import type { HostOptions } from '../../src/host/host-options.ts'
import type { Limits } from '../../src/index.ts'
import { TestServer } from '../raw-client.ts'
import { makeWalkers, walkerRules, walkers } from '../test-game.ts'

const LOST = { code: 'CONNECTION_LOST', message: 'gone' } as const
const numbersTo = (count: number) => Array.from({ length: count }, (_, n) => n)

function listening(options: Partial<HostOptions> = {}, game = walkers) {
  const heard: number[] = []
  const perTick = new Map<number, number>()
  const server = new TestServer(
    game,
    {
      ...walkerRules,
      messages: {
        say(room, _player, { text }) {
          heard.push(Number(text))
          perTick.set(room.tick, (perTick.get(room.tick) ?? 0) + 1)
        },
      },
    },
    options,
  )
  const say = (client: ReturnType<typeof server.join>, from: number, to: number) => {
    for (let n = from; n < to; n++) client.say('say', { text: `${n}`, n: 0 })
  }
  return { server, heard, perTick, say }
}

describe('many messages at once', () => {
  it('are all applied, once and in order, within seconds', { tags: ['long'] }, () => {
    const { server, heard, say } = listening()
    const client = server.join()
    say(client, 0, 5_000)
    server.play([client], 180)
    expect(client.closed).toBeUndefined()
    expect(heard).toEqual(numbersTo(5_000))
  })

  it('are spread over ticks of any length, and delay neither inputs nor the messages of others', {
    tags: ['long'],
  }, () => {
    for (const tickRate of [5, 60, 240]) {
      const { server, heard, perTick, say } = listening(
        {},
        makeWalkers(undefined, { tickRate, snapshotRate: tickRate / 5 }),
      )
      const [busy, calm] = [server.join(), server.join()]
      say(busy, 0, 3_000)
      say(calm, 9_000, 9_001)
      server.play([busy, calm], 2, [0])
      expect(heard.indexOf(9_000), `${tickRate} ticks a second`).toBeGreaterThanOrEqual(0)
      server.play([busy, calm], tickRate)
      expect(heard.filter((n) => n < 9_000)).toEqual(numbersTo(3_000))
      expect(Math.max(...perTick.values())).toBeLessThanOrEqual(Math.ceil(4_096 / tickRate) + 1)
    }
  })

  it('are applied once if the connection breaks in the middle', () => {
    const { server, heard, say } = listening()
    const client = server.join()
    say(client, 0, 2_000)
    server.play([client], 5)
    client.link.close(LOST)
    server.run(50)
    const again = server.connect()
    again.hello({ resume: client.welcome?.resume ?? '', heard: 0 })
    server.run(20)
    expect(again.welcome).toMatchObject({ resumed: true, heard: 2_000 })
    say(again, 2_000, 2_100)
    server.run(2_000)
    expect(heard).toEqual(numbersTo(2_100))
  })

  it('pass through a shard that proxies the player, whereas other messages count there', async () => {
    const passed: number[] = []
    const place = { room: 'main', url: 'ws://b', shard: 'b', epoch: [1, 1, 1] } as const
    const { server, say } = listening({
      directory: {
        find: () => ({ kind: 'there', place }),
        create: () => ({ kind: 'there', place }),
        carry: () => ({ send: (bytes) => void passed.push(bytes.length), close: () => {} }),
      },
    })
    const client = server.connect()
    client.hello()
    server.run(20)
    for (let n = 0; n < 20; n++) await Promise.resolve()
    say(client, 0, 5_000)
    server.run(20)
    expect([passed.length, client.closed]).toEqual([5_000, undefined])
    for (let n = 0; n < 801; n++) client.control({ t: 'ping', id: 1 })
    server.run(20)
    expect(client.closed?.code).toBe('TOO_FAST')
  })

  it('wait while the room is paused', () => {
    const lease = { held: true }
    const { server, heard, say } = listening({ mayAct: () => lease.held })
    const client = server.join()
    lease.held = false
    server.run(50)
    say(client, 0, 3_000)
    server.run(500)
    expect(heard).toEqual([])
    lease.held = true
    server.run(2_000)
    expect(client.closed).toBeUndefined()
    expect(heard).toEqual(numbersTo(3_000))
  })
})

describe('more messages than the limits allow', () => {
  const limits = { messagesPerSecond: 70, maxWaitingMessages: 200 }

  it('are slowed down to the average rate first', () => {
    const { server, heard, say } = listening({ limits })
    const client = server.join()
    for (let second = 0; second < 10; second++) {
      say(client, second * 95, (second + 1) * 95)
      server.play([client], 60)
    }
    expect(client.closed).toBeUndefined()
    expect(heard.length).toBeGreaterThan(880)
    expect(heard.length).toBeLessThan(920)
    server.play([client], 120)
    expect(heard).toEqual(numbersTo(950))
  })

  it('end the connection if too many wait, and the next connection starts anew', () => {
    const { server, heard, say } = listening({ limits })
    const client = server.join()
    say(client, 0, 400)
    server.run(500)
    expect(client.closed?.code).toBe('TOO_FAST')
    expect(client.closed?.message).toContain('200')
    expect(heard.length).toBeLessThan(300)
    const other = server.join()
    say(other, 0, 50)
    server.run(500)
    expect(other.closed).toBeUndefined()
  })

  it('of one address slow only that address down', () => {
    const few: Limits = {
      ...DEFAULT_LIMITS,
      messagesPerSecond: 80,
      messageBurst: 50,
      connectionsPerAddress: 4,
      addressShare: 0.5,
    }
    const { server, heard, say } = listening({ limits: few })
    const budget = new PerIpLimits(few, 0)
    const join = (info: object) => {
      const client = server.connect({}, undefined, true, info)
      client.hello()
      server.run(50)
      return client
    }
    const [one, two, other] = [join({ budget }), join({ budget }), join({})]
    say(one, 0, 150)
    say(two, 1_000, 1_150)
    say(other, 2_000, 2_150)
    server.run(500)
    expect(heard.filter((n) => n >= 2_000)).toHaveLength(150)
    expect(heard.filter((n) => n < 2_000).length).toBeLessThan(250)
    server.play([one, two, other], 600)
    expect([one.closed, two.closed, other.closed]).toEqual([undefined, undefined, undefined])
    expect(heard.filter((n) => n < 2_000)).toHaveLength(300)
  })
})
