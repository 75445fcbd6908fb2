/** Tests that players who return to their seats get in, however many connections their address has. Strangers do not. */
import { describe, expect, it } from 'vitest'
import { ConnectionGuard } from '../../src/connections/connection-guard.ts'
import { DEFAULT_LIMITS } from '../../src/connections/limits.ts'
import type { Limits } from '../../src/index.ts'
import { line, play, SECOND, twoShards } from '../host/two-shards.ts'
import { type RawClient, TestServer } from '../raw-client.ts'
import { makeWalkers, type Walkers, walkerRules, walkers } from '../test-game.ts'

const LOST = { code: 'CONNECTION_LOST', message: 'gone' } as const

/** A school: all clients come from one address, and pass the connection guard of `server`. */
class School {
  readonly #server: TestServer<Walkers>
  readonly #guard: ConnectionGuard
  readonly log: string[] = []

  constructor(server: TestServer<Walkers>, limits: Partial<Limits>) {
    this.#server = server
    this.#guard = new ConnectionGuard(
      { ...DEFAULT_LIMITS, ...limits },
      {
        origins: [],
        trustedProxies: [],
        expectsReturns: () => server.host.expectsReturns,
        onRefused: (message) => this.log.push(message),
      },
    )
  }

  get counts() {
    return this.#guard.counts
  }

  /** Connects one client. Returns the code of the HTTP answer if the guard refuses it. */
  connect(hello?: object): RawClient | string {
    const visit = { peer: '203.0.113.7', forwardedFor: undefined, origin: undefined, host: undefined }
    const knock = this.#guard.knock(visit, this.#server.scheduler.now())
    if (!knock.ok) return knock.code
    const client = this.#server.connect({}, undefined, true, knock.entry)
    const { entry } = knock
    const { close } = client.link
    client.link.close = (reason) => {
      close.call(client.link, reason)
      entry.left()
    }
    if (hello !== undefined) client.hello(hello)
    this.#server.run(5)
    if (client.closed !== undefined) entry.left()
    return client
  }

  join(hello: object): RawClient {
    const client = this.connect(hello)
    if (typeof client === 'string') throw new Error(`refused: ${client}`)
    return client
  }

  return(before: RawClient, room = 'main'): RawClient {
    const { resume, epoch } = before.welcome ?? {}
    return this.join({ room, resume, epoch })
  }
}

describe('players whose match moves to a shard that allows their address fewer connections', () => {
  const shards = twoShards({}, { graceMs: 5_000 })
  const players = [1, 2, 3, 4].map(() => shards.first.join())
  play(shards, players, 30)
  shards.first.host.runner.dropRoom('main', LOST)
  shards.run(400)
  shards.second.host.runner.restoreRoom('main', { epoch: SECOND, created: {}, standby: line() }, shards.replica)
  const school = new School(shards.second, { connectionsPerAddress: 2 })
  const back = players.map((player) => school.return(player))

  it('all come back', () => {
    expect(back.map(({ welcome }) => welcome?.resumed)).toEqual([true, true, true, true])
    expect(school.counts).toMatchObject({ connections: 4, pending: 0 })
    expect(school.log).toEqual([])
  })

  it('leave no place for strangers, who hear why', () => {
    const reason = { code: 'TOO_MANY_CONNECTIONS', message: expect.stringContaining('already has 4 connections') }
    for (const hello of [{ room: 'main' }, { room: 'main', spectate: 0 }, { room: 'other' }])
      expect(school.join(hello).of('refused')).toMatchObject([reason])
    expect(school.join({ room: 'main', resume: `${players[0]?.welcome?.resume}0` }).of('refused')[0]?.code).toBe(
      'RESUME_REFUSED',
    )
    expect(school.log).toHaveLength(3)
    expect(school.log[0]).toContain('limits.connectionsPerAddress')
    expect(school.counts).toMatchObject({ connections: 4, pending: 0, refused: { perAddress: 3 } })
  })

  it('leave strangers only so many connections without a hello', () => {
    const silent = [1, 2, 3].map(() => school.connect())
    expect(silent.map((client) => typeof client)).toEqual(['object', 'string', 'string'])
  })
})

it('players come back while the server has not noticed yet that their old connections are dead', () => {
  const server = new TestServer(walkers, walkerRules, { graceMs: 5_000 })
  const school = new School(server, { connectionsPerAddress: 2, pendingShare: 1 })
  const players = [school.join({}), school.join({})]
  server.play(players, 5)
  expect(players.map((player) => school.return(player).welcome?.resumed)).toEqual([true, true])
})

it('a school of 100 players comes back at once, five times in a minute', { tags: ['long'] }, () => {
  // The limits count connections, so the 25 rooms need few ticks.
  const game = makeWalkers(undefined, { tickRate: 10, snapshotRate: 10 })
  const server = new TestServer(game, walkerRules, { graceMs: 15_000 })
  const school = new School(server, {})
  const roomOf = (n: number): string => `room-${n >> 2}`
  let players = Array.from({ length: 100 }, (_, n) => school.join({ room: roomOf(n) }))
  for (let round = 0; round < 5; round++) {
    server.run(10_000)
    for (const { link } of players) link.close(LOST)
    server.run(20)
    expect(server.host.stats.away).toBe(100)
    players = players.map((player, n) => school.return(player, roomOf(n)))
    expect(players.filter(({ welcome }) => welcome?.resumed === true)).toHaveLength(100)
  }
  expect(school.log).toEqual([])
})

it('a client that returns again and again uses up the rate of its address', () => {
  const server = new TestServer(walkers, walkerRules, { graceMs: 15_000 })
  const school = new School(server, { connectionsPerAddress: 8, handshakesPerSecond: 1 })
  let player = school.join({})
  let times = 0
  const hurry = (): void => {
    for (; times < 100; times++) player = school.return(player)
  }
  expect(hurry).toThrow('refused: TOO_FAST')
  expect(times).toBeLessThan(20)
})
