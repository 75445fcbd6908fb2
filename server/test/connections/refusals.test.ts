/** Tests that the server's log names the limit that refused a visitor, and what to do. */
import { expect, it } from 'vitest'
import { ConnectionGuard, type RequestSource } from '../../src/connections/connection-guard.ts'
import { DEFAULT_LIMITS, type Limits } from '../../src/connections/limits.ts'

const visit: RequestSource = { peer: '10.0.0.2', forwardedFor: undefined, origin: undefined, host: undefined }

/** Lets visitors come until one is refused, and returns what the log says. */
function firstRefusal(limits: Partial<Limits>, come: (guard: ConnectionGuard) => void): string | undefined {
  const messages: string[] = []
  const options = { origins: [], trustedProxies: [], onRefused: (message: string) => messages.push(message) }
  const guard = new ConnectionGuard({ ...DEFAULT_LIMITS, ...limits }, options)
  for (let n = 0; n < 5_000 && messages.length === 0; n++) come(guard)
  return messages[0]
}

const knock = (guard: ConnectionGuard): void => void guard.knock(visit, 0)
const join = (guard: ConnectionGuard): void => {
  const answer = guard.knock(visit, 0)
  if (answer.ok) answer.entry.admitted()
}

it.each([
  [
    'handshakesPerSecond',
    { connectionsPerAddress: 32 },
    (guard: ConnectionGuard) => {
      const answer = guard.knock(visit, 0)
      if (answer.ok) answer.entry.left()
    },
    'refused 10.0.0.2: it opens more than 10 connections per second',
  ],
  ['connectionsPerAddress', { connectionsPerAddress: 4 }, join, 'refused 10.0.0.2: it already has 4 connections'],
  ['pendingShare', {}, knock, 'refused 10.0.0.2: 64 of its connections are still joining'],
  [
    'httpRequestsPerSecond',
    {},
    (guard: ConnectionGuard) => guard.ask(visit, false, 0),
    'refused 10.0.0.2: it sends more than 250 HTTP requests',
  ],
  ['maxPending', { maxPending: 3 }, knock, 'refused 10.0.0.2: 3 connections are still joining'],
  ['maxConnections', { maxConnections: 3 }, join, 'refused 10.0.0.2: the server has 3 connections'],
  ['maxAddresses', { maxAddresses: 0 }, knock, 'refused 10.0.0.2: the server tracks 0 client addresses'],
])('a refusal by %s names the address, the limit and its value', (limit, limits, come, expected) => {
  const message = firstRefusal(limits, come)
  expect(message).toContain(expected)
  expect(message).toContain(`limits.${limit}`)
})

it('a refusal behind an untrusted proxy advises the operator to trust it only if it is theirs', () => {
  const proxied = { ...visit, forwardedFor: '203.0.113.7' }
  const message = firstRefusal({}, (guard) => void guard.knock(proxied, 0))
  expect(message).toContain('If it is yours, add it to the option trustedProxies, because all of its players count as')
})

it.each([
  ['a program on this machine, if the server is full', '127.0.0.1', { maxConnections: 0 }, 'has 0 connections'],
  ['an address, if the server tracks no more', '203.0.113.7', { maxAddresses: 0 }, 'tracks 0 client addresses'],
])('%s hears why it was refused when it asks', (_, peer, limits, reason) => {
  const options = { origins: [], trustedProxies: [], freesThisMachine: true }
  const guard = new ConnectionGuard({ ...DEFAULT_LIMITS, ...limits }, options)
  expect(guard.knock({ ...visit, peer }, 0).ok).toBe(false)
  expect(guard.whyRefused({ ...visit, peer }, 1_000)?.message).toContain(reason)
  expect(guard.whyRefused({ ...visit, peer }, 10_000)).toBeUndefined()
})
