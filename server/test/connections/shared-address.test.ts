/** Thirty pupils behind one address, on a server with default limits: none of them reaches a limit. */
import { expect, it } from 'vitest'
import { ConnectionGuard, type RequestSource } from '../../src/connections/connection-guard.ts'
import { DEFAULT_LIMITS } from '../../src/connections/limits.ts'
import { PerIpLimits } from '../../src/connections/per-ip-limits.ts'
import { TestServer } from '../raw-client.ts'
import { walkerRules, walkers } from '../test-game.ts'

const PUPILS = 30
const FILES = 40
const visit: RequestSource = { peer: '203.0.113.7', forwardedFor: undefined, origin: undefined, host: undefined }

it('a class opens the page, the lobby and a room at the same moment, and reloads all pages once', () => {
  const guard = new ConnectionGuard(DEFAULT_LIMITS, { origins: [], trustedProxies: [] })
  const refused = new Set<string>()
  const join = (nowMs: number) => {
    const answer = guard.knock(visit, nowMs)
    if (answer.ok) return answer.entry
    refused.add(answer.message)
    return undefined
  }
  const load = (atMs: number) => {
    for (let n = 0; n < PUPILS * FILES; n++) {
      const asking = guard.ask(visit, false, atMs + n)
      if (!asking.ok) refused.add(asking.message)
    }
    return Array.from({ length: 2 * PUPILS }, () => join(atMs + PUPILS * FILES))
  }
  const first = load(0)
  for (const entry of first) entry?.admitted()
  for (const entry of first) entry?.left()
  load(5_000)
  expect([...refused]).toEqual([])
})

it('each pupil makes a room of its own, and all play at 60 ticks a second', { tags: ['long'] }, () => {
  const budget = new PerIpLimits(DEFAULT_LIMITS, 0)
  const server = new TestServer(walkers, walkerRules)
  const clients = Array.from({ length: PUPILS }, (_, n) => {
    const client = server.connect({}, undefined, true, { budget })
    client.hello({ room: `room-${n}` })
    return client
  })
  server.run(100)
  server.play(clients, 300)
  expect(clients.flatMap(({ closed }) => closed ?? [])).toEqual([])
  expect(server.host.rooms.size).toBe(PUPILS)
})
