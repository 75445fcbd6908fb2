import { describe, expect, it } from 'vitest'
import { CodeGuesses } from '../../src/connections/code-guesses.ts'
import { ConnectionGuard } from '../../src/connections/connection-guard.ts'
import { DEFAULT_LIMITS } from '../../src/connections/limits.ts'
import type { RoomDirectory } from '../../src/connections/room-directory.ts'
import type { HostOptions } from '../../src/host/host-options.ts'
import { makeTickets } from '../../src/index.ts'
import { TestServer } from '../raw-client.ts'
import { walkerRules, walkers } from '../test-game.ts'

const SCHOOL = '203.0.113.7'
const PROXY = '10.0.0.1'
const BURST = DEFAULT_LIMITS.connectionsPerAddress
const CODE = 'E4MESK'
const TICKETS = { audience: 'walkers', keys: [{ id: 'a', secret: 'x'.repeat(32) }] }

/** Every client passes the guard, as behind a real listener. */
function guardedServer(options: Partial<HostOptions> = {}) {
  const server = new TestServer(walkers, walkerRules, { spectators: {}, tickets: TICKETS, ...options })
  const reports: string[] = []
  const guard = new ConnectionGuard(
    { ...DEFAULT_LIMITS, handshakesPerSecond: 100_000 },
    { origins: [], trustedProxies: [PROXY], onRefused: (report) => reports.push(report) },
  )
  const connect = (peer: string, forwardedFor?: string) => {
    const attempt = guard.knock({ peer, forwardedFor, origin: undefined, host: undefined }, server.scheduler.now())
    if (!attempt.ok) throw new Error(attempt.message)
    return { entry: attempt.entry, client: server.connect({}, undefined, true, attempt.entry) }
  }
  /** Returns `in`, or the code with which the server closes. The client leaves again. */
  const ask = async (hello: object, peer = SCHOOL, forwardedFor?: string) => {
    const { entry, client } = connect(peer, forwardedFor)
    client.hello(hello)
    server.run(2)
    // Another thread checks a ticket's signature, which takes real time.
    while (client.welcome === undefined && client.closed === undefined) {
      await new Promise((resolve) => setImmediate(resolve))
      server.run(0.01)
    }
    const answer = client.closed?.code ?? 'in'
    if (answer === 'in') client.control({ t: 'leave' })
    entry.left()
    return answer
  }
  const useUp = async (hello: object = { create: false }, peerOf = (_: number) => SCHOOL, forwardedFor?: string) => {
    for (let n = 0; n < BURST; n++) await ask({ room: `wrong-${n}`, ...hello }, peerOf(n), forwardedFor)
  }
  return { server, guard, reports, connect, ask, useUp }
}

/** A cluster in which another shard runs the rooms whose ids begin with `CODE`, and no room can be created. */
const OTHER_SHARD: RoomDirectory = {
  find: async (room) =>
    room.startsWith(CODE)
      ? { kind: 'there', place: { room, url: 'ws://other', shard: 'other', epoch: [1, 1, 1] } }
      : { kind: 'none' },
  create: async () => ({ kind: 'none' }),
  carry: () => undefined,
}

const WAYS = [
  ['a join', { create: false }],
  ['a spectator', { spectate: 0 }],
  ['a false resume token', { resume: '00000000.false' }],
  ['a false ticket', { ticket: 'false' }],
  ['an early connection', { resume: '00000000.false', prepare: true }],
] as const

describe.each(['one server', 'a cluster'])('on %s', (kind) => {
  it.each(WAYS)('wrong codes by %s count, and then right and wrong codes get the same answer', async (_, way) => {
    const { server, ask, useUp } = guardedServer(kind === 'a cluster' ? { directory: OTHER_SHARD } : {})
    if (kind === 'one server') server.join(CODE)
    await useUp(way)
    expect([await ask({ room: CODE, ...way }), await ask({ room: 'WRONG2', ...way })]).toEqual(['TOO_FAST', 'TOO_FAST'])
    expect(await ask({ room: CODE }, '203.0.113.8')).toBe(kind === 'a cluster' ? 'MOVED' : 'in')
  })
})

it('a join that may create its room is a guess once the address may create no more', async () => {
  const { server, ask } = guardedServer()
  server.join(CODE)
  for (let n = 0; n < 2 * BURST; n++) await ask({ room: `wrong-${n}` })
  expect(await ask({ room: CODE })).toBe('TOO_FAST')
})

it('a guess counts even if its client disconnects before the answer', async () => {
  const { server, connect, ask } = guardedServer({ directory: OTHER_SHARD })
  for (let n = 0; n < BURST; n++) {
    const { client, entry } = connect(SCHOOL)
    client.hello({ room: `wrong-${n}`, create: false })
    client.link.close({ code: 'LEFT', message: '' })
    server.run(2)
    entry.left()
  }
  expect(await ask({ room: CODE })).toBe('TOO_FAST')
})

it("a player's own resume token does not pay for guesses at other rooms", async () => {
  const { server, ask, useUp } = guardedServer()
  const resume = server.join('own').welcome?.resume
  await useUp()
  expect(await ask({ room: CODE, resume })).toBe('TOO_FAST')
})

it('a refusal names the wait and the limit, and is logged and counted', async () => {
  const { server, guard, reports, connect, useUp } = guardedServer()
  await useUp()
  const { client } = connect(SCHOOL)
  client.hello({ room: CODE })
  server.run(2)
  expect(client.closed?.message).toMatch(/Try again in 2 s\..*limits\.wrongCodesPerMinute/)
  expect(reports).toEqual([expect.stringMatching(/^refused 203\.0\.113\.7: .*limits\.wrongCodesPerMinute/)])
  expect(guard.counts.refused.codes).toBe(1)
})

it('an IPv6 prefix is one address, and so is each client behind a trusted proxy', async () => {
  const { ask, useUp } = guardedServer()
  const guess = { room: CODE, create: false }
  await useUp(undefined, (n) => `2001:db8:1:2::${n + 1}`)
  expect([await ask(guess, '2001:db8:1:2::ffff'), await ask(guess, '2001:db8:1:3::1')]).toEqual([
    'TOO_FAST',
    'ROOM_NOT_FOUND',
  ])
  await useUp(undefined, () => PROXY, SCHOOL)
  expect([await ask(guess, PROXY, SCHOOL), await ask(guess, PROXY, '203.0.113.8')]).toEqual([
    'TOO_FAST',
    'ROOM_NOT_FOUND',
  ])
})

describe('a class behind one address', () => {
  it.each(['one server', 'a cluster'])(
    'pays nothing for right codes, and once for a repeated typo, on %s',
    async (kind) => {
      const { server, ask } = guardedServer(kind === 'a cluster' ? { directory: OTHER_SHARD } : {})
      if (kind === 'one server') server.join(CODE)
      const answers = new Set<string>()
      for (let n = 0; n < 2 * BURST; n++) {
        answers.add(await ask({ room: 'E4MESX', create: false }))
        answers.add(await ask({ room: CODE, spectate: 0 }))
      }
      expect(answers).toEqual(new Set(['ROOM_NOT_FOUND', kind === 'a cluster' ? 'MOVED' : 'in']))
    },
  )

  it('may enter any number of rooms that another shard runs', async () => {
    const { ask } = guardedServer({ directory: OTHER_SHARD })
    for (let n = 0; n < 2 * BURST; n++) expect(await ask({ room: `${CODE}-${n}` })).toBe('MOVED')
  })

  it('gets back what it has paid for a room that it then creates', async () => {
    const { ask } = guardedServer()
    for (let n = 0; n < BURST - 1; n++) await ask({ room: `wrong-${n}`, create: false })
    expect([await ask({ room: 'first' }), await ask({ room: 'second' })]).toEqual(['in', 'in'])
  })

  it('keeps its rooms, its seats, its tickets and the default room while one pupil guesses', async () => {
    const { server, ask, useUp } = guardedServer()
    server.join(CODE)
    await ask({ room: CODE })
    const resume = server.join('from-home').welcome?.resume
    const ticket = await makeTickets({ ...TICKETS, nowMs: () => server.scheduler.now() }).issue({ room: 'final' })
    await useUp()
    expect(await ask({ room: 'from-home' })).toBe('TOO_FAST')
    for (const hello of [{ room: CODE }, { room: 'from-home', resume }, { room: 'final', ticket }, { room: 'main' }])
      expect(await ask(hello), JSON.stringify(hello)).toBe('in')
  })
})

it('the shards of a cluster share the rate', async () => {
  const { server, ask, useUp } = guardedServer({ directory: { ...OTHER_SHARD, shardCount: () => 10 } })
  await useUp()
  server.run(60_000)
  const answers: string[] = []
  for (let n = 0; n < 4; n++) answers.push(await ask({ room: `later-${n}`, create: false }))
  expect(answers).toEqual(['ROOM_NOT_FOUND', 'ROOM_NOT_FOUND', 'ROOM_NOT_FOUND', 'TOO_FAST'])
})

it('a code is not free for ever, because a new room may get it', () => {
  const guesses = new CodeGuesses(0, 1, 0)
  guesses.found('right', 0)
  guesses.ask('wrong', 1, 0)
  const freeAt = (nowMs: number) => ['right', 'wrong'].filter((code) => guesses.ask(code, 1, nowMs) === undefined)
  expect([59_000, 61_000, 601_000].map(freeAt)).toEqual([['right', 'wrong'], ['right'], []])
  expect(guesses.ask('wrong', 1, 601_000)?.retryAfterMs).toBeUndefined()
})
