import { expect, it } from 'vitest'
import { ConnectionGuard, type RequestSource } from '../../src/connections/connection-guard.ts'
import { DEFAULT_LIMITS } from '../../src/connections/limits.ts'
import { forwardedForOf } from '../../src/connections/local-client-detector.ts'

function guarded(trustedProxies: readonly string[] = []) {
  const warnings: string[] = []
  const guard = new ConnectionGuard(
    { ...DEFAULT_LIMITS, connectionsPerAddress: 3, maxConnections: 50, pendingShare: 1 },
    {
      origins: '*',
      trustedProxies,
      freesThisMachine: true,
      vouched: (signedAddress) => signedAddress,
      onHiddenPlayers: (message) => warnings.push(message),
    },
  )
  const join = (count: number, about: Partial<RequestSource> = {}) => {
    const visit = { peer: '127.0.0.1', forwardedFor: undefined, origin: undefined, host: 'localhost:8080', ...about }
    let admitted = 0
    for (let n = 0; n < count; n++) if (guard.knock(visit, n).ok) admitted++
    return admitted
  }
  return { guard, warnings, join }
}

it('programs and pages on the server’s own machine have no limits per address, but count for those of the server', () => {
  const { guard, warnings, join } = guarded()
  expect(join(20)).toBe(20)
  expect(join(10, { peer: '::1', origin: 'http://localhost:5173' })).toBe(10)
  expect(join(10, { origin: 'http://192.168.1.20:5173' })).toBe(10)
  expect(join(20, { peer: '::ffff:127.0.0.1' })).toBe(10)
  expect(join(5, { peer: '192.168.1.20' })).toBe(0)
  for (let n = 0; n < 2_000; n++)
    expect(guard.ask({ peer: '127.0.0.1', forwardedFor: undefined }, false, 0).ok).toBe(true)
  expect(warnings).toEqual([])
})

it('other machines keep their limits', () => {
  const { join } = guarded()
  expect(join(20, { peer: '192.168.1.20' })).toBe(3)
})

it('programs on the machine of another shard, which passes them on, have no limits per address here either', () => {
  const { join } = guarded()
  expect(join(20, { peer: '10.0.0.5', voucher: '127.0.0.1' })).toBe(20)
  expect(join(20, { peer: '10.0.0.5', voucher: '203.0.113.7' })).toBe(3)
})

it.each(['127.0.0.1', '::ffff:127.0.0.1', '::1'])(
  'a shard recognizes a program that came to another one from %s',
  (peer) => {
    const knock = guarded().guard.knock({ peer, forwardedFor: undefined, origin: undefined, host: undefined }, 0)
    const voucher = knock.ok ? knock.entry.address : ''
    expect(guarded().join(20, { peer: '10.0.0.5', voucher })).toBe(20)
  },
)

it('players who come through a proxy on this machine are limited, and the log says once how to tell them apart', () => {
  const { warnings, join } = guarded()
  expect(join(5, { forwardedFor: '203.0.113.7' })).toBe(3)
  expect(join(5, { forwardedFor: '203.0.113.8' })).toBe(0)
  expect(join(5)).toBe(0)
  expect(warnings).toEqual([expect.stringContaining("trustedProxies: ['loopback']")])
})

it('a proxy that sends no headers is noticed by the first page from elsewhere', () => {
  const { warnings, join } = guarded()
  expect(join(1, { origin: 'https://game.example' })).toBe(1)
  expect(join(5)).toBe(2)
  expect(warnings).toEqual([expect.stringContaining('Let it send X-Forwarded-For')])
})

it('players behind a trusted proxy are told apart', () => {
  const { warnings, join } = guarded(['loopback'])
  expect(join(5, { forwardedFor: '203.0.113.7' })).toBe(3)
  expect(join(5, { forwardedFor: '203.0.113.8', origin: 'https://game.example' })).toBe(3)
  expect(join(20)).toBe(20)
  expect(warnings).toEqual([])
})

it('other headers of proxies count, too', () => {
  const of = (headers: Record<string, string>) => forwardedForOf((name) => headers[name])
  expect(of({})).toBeUndefined()
  expect(of({ 'x-forwarded-for': '203.0.113.7', via: '1.1 x' })).toBe('203.0.113.7')
  for (const name of ['via', 'forwarded', 'x-real-ip']) expect(of({ [name]: 'x' })).toBe('')
})
