/**
 * Tests how the connection guard counts the connections of each address, and that it never tracks too many addresses.
 */
import * as fc from 'fast-check'
import { describe, expect, it, vi } from 'vitest'
import { ConnectionGuard, type Entry } from '../../src/connections/connection-guard.ts'
import { IpRangeSet, originalAddress, parseAddress, rateLimitKey } from '../../src/connections/ip-range-set.ts'
import { DEFAULT_LIMITS } from '../../src/connections/limits.ts'

const counted = (text: string): string | undefined => {
  const groups = parseAddress(text)
  return groups && rateLimitKey(groups)
}

describe('an address', () => {
  it('is counted in full for IPv4, in any notation, and by its /64 network for IPv6', () => {
    expect(counted('203.0.113.7')).toBe('203.0.113.7')
    expect(counted('::ffff:203.0.113.7')).toBe('203.0.113.7')
    expect(counted('::FFFF:cb00:7107')).toBe('203.0.113.7')
    expect(counted('2001:db8:1:2:3:4:5:6')).toBe('2001:db8:1:2::/64')
    expect(counted('2001:DB8:1:2::9%eth0')).toBe('2001:db8:1:2::/64')
    expect(counted('::1')).toBe('0:0:0:0::/64')
  })

  it('is refused if it is not valid', () => {
    const wrong = [
      '',
      '1.2.3',
      '1.2.3.256',
      '1.2.3.4.5',
      '::1::',
      '1:2:3:4:5:6:7',
      '1:2:3:4:5:6:7:8:9',
      'g::',
      '12345::',
      '::1.2.3',
    ]
    for (const text of [...wrong, ':', 'x'.repeat(99), '1:2:3:4:5:6:7:8::', '[::1]', '0x7f.1', '1.2.3.4:5'])
      expect(parseAddress(text), text).toBeUndefined()
  })

  it('never makes the parser throw, and is counted the same in each notation', async () => {
    await fc.assert(
      fc.property(fc.string({ unit: fc.constantFrom(...'0123456789abcdef:.,%[]/ x') }), (text) => {
        parseAddress(text)
      }),
    )
    const isCounted = (text: string) => counted(text) !== undefined
    await fc.assert(fc.property(fc.ipV6(), isCounted))
    await fc.assert(fc.property(fc.ipV4(), (text) => isCounted(text) && counted(`::ffff:${text}`) === counted(text)))
  })
})

describe('a set of addresses', () => {
  it('can contain ranges, single addresses and names', () => {
    const set = new IpRangeSet(['10.0.0.0/8', 'loopback', '192.0.2.1', '2001:db8::/33'])
    const has = (text: string) => set.has(parseAddress(text) ?? [])
    for (const text of ['10.255.0.1', '127.9.9.9', '::1', '192.0.2.1', '::ffff:10.1.1.1', '2001:db8:7fff::1'])
      expect(has(text), text).toBe(true)
    for (const text of ['11.0.0.1', '192.0.2.2', '::2', '2001:db8:8000::1', '9.255.255.255'])
      expect(has(text), text).toBe(false)
    expect(new IpRangeSet(['0.0.0.0/0']).has(parseAddress('::1') ?? [])).toBe(false)
  })

  it('refuses an invalid entry, and says what to write instead', () => {
    for (const text of ['10.0.0.0/33', 'proxy.example', '10.0.0.0/', '::/129', '1.2.3.4/8/8', '', 'localhost'])
      expect(() => new IpRangeSet([text]), text).toThrow(/BAD_ARGUMENT.*Give addresses/)
  })
})

describe('X-Forwarded-For', () => {
  const trusted = new IpRangeSet(['10.0.0.0/8', 'loopback'])
  const from = (peer: string, forwarded?: string) => originalAddress(peer, forwarded, trusted)

  it('is trusted from the right, as far as trusted proxies wrote it', () => {
    expect(from('127.0.0.1', '203.0.113.7')).toBe('203.0.113.7')
    expect(from('10.0.0.1', '6.6.6.6, 203.0.113.7, 10.0.0.2')).toBe('203.0.113.7')
    expect(from('::ffff:10.0.0.1', '2001:db8::1')).toBe('2001:db8:0:0::/64')
    expect(from('10.0.0.1', '10.0.0.3,10.0.0.2')).toBe('10.0.0.3')
    expect(from('10.0.0.1', '203.0.113.7:4711')).toBe('203.0.113.7')
    expect(from('10.0.0.1', '[2001:db8::1]:4711')).toBe('2001:db8:0:0::/64')
  })

  it('is ignored if it comes from an untrusted address or is invalid', () => {
    expect(from('203.0.113.9', '1.2.3.4')).toBe('203.0.113.9')
    for (const garbage of ['', 'unknown', ',', '1.2.3.4, ', 'x'.repeat(10_000), '203.0.113.7, _hidden'])
      expect(from('10.0.0.1', garbage), garbage).toBe('10.0.0.1')
    expect(from('/run/game.sock', '1.2.3.4')).toBe('unknown')
  })

  it('yields the rightmost untrusted address, whatever a client wrote before it', async () => {
    await fc.assert(
      fc.property(fc.string({ maxLength: 200 }), (made) => {
        expect(from('10.0.0.1', `${made},203.0.113.7, 10.0.0.9`)).toBe('203.0.113.7')
      }),
    )
  })
})

describe('the connection guard', () => {
  const visit = { peer: '203.0.113.7', forwardedFor: undefined, origin: undefined, host: 'game.example' }
  const keep = (limits = {}, origins: readonly string[] = []) =>
    new ConnectionGuard({ ...DEFAULT_LIMITS, ...limits }, { origins, trustedProxies: ['loopback'] })

  it('accepts pages from its own host and from listed origins, and refuses others', () => {
    const guard = keep({}, ['https://friend.example'])
    const codes = ['https://game.example', 'https://friend.example', 'https://foe.example', 'null', 'x'].map(
      (origin) => {
        const knock = guard.knock({ ...visit, origin }, 0)
        return knock.ok ? 'in' : `${knock.status} ${knock.code}`
      },
    )
    expect(codes).toEqual(['in', 'in', '403 ORIGIN_REFUSED', '403 ORIGIN_REFUSED', '403 ORIGIN_REFUSED'])
    expect(guard.counts.refused.origin).toBe(3)
    expect(guard.counts.addresses).toBe(1)
  })

  it('accepts pages from other shards of the cluster, by host and port', () => {
    const isOurs = (host: string): boolean => host === 'eu-2.game.example' || host === 'eu-3.game.example:8443'
    const guard = new ConnectionGuard(DEFAULT_LIMITS, { origins: [], trustedProxies: [], isOurs })
    const comesIn = (origin: string): boolean => guard.knock({ ...visit, origin }, 0).ok
    expect(comesIn('https://eu-2.game.example')).toBe(true)
    expect(comesIn('https://eu-3.game.example:8443')).toBe(true)
    expect(comesIn('https://eu-3.game.example')).toBe(false)
    expect(comesIn('https://eu-2.game.example.evil.example')).toBe(false)
  })

  it('asks pages of unknown hosts to come back, while the shard does not know its cluster yet', () => {
    const onForeignPage = vi.fn()
    const options = { origins: [], trustedProxies: [], isOurs: () => undefined, onForeignPage }
    const guard = new ConnectionGuard(DEFAULT_LIMITS, options)
    const stranger = { ...visit, origin: 'https://eu-2.game.example' }
    expect(guard.knock(stranger, 0)).toMatchObject({ ok: false, status: 503, code: 'NOT_READY' })
    expect(guard.whyRefused(stranger, 0)?.code).toBe('NOT_READY')
    expect(onForeignPage).not.toHaveBeenCalled()
    expect(guard.knock({ ...visit, origin: 'https://game.example' }, 0).ok).toBe(true)
  })

  it.each([
    ['https://friend.example/', 'https://friend.example'],
    ['https://Friend.example', 'https://friend.example'],
    ['https://friend.example:443', 'https://friend.example'],
    ['capacitor://localhost', 'capacitor://localhost'],
    ['null', 'null'],
  ])('understands the origin %s as browsers send it', (given, sent) => {
    expect(keep({}, [given]).knock({ ...visit, origin: sent }, 0).ok).toBe(true)
  })

  it('refuses to start with what is no origin, and says what to write instead', () => {
    for (const origin of ['game.example', 'https://game.example/play', 'https://game.example/?a', 'https://'])
      expect(() => keep({}, [origin]), origin).toThrow(/BAD_ARGUMENT.*https:\/\/game\.example/)
  })

  it('counts the address that a trusted proxy names, not the proxy', () => {
    const guard = keep({ connectionsPerAddress: 1, pendingShare: 1 })
    const by = (forwardedFor: string) => guard.knock({ ...visit, peer: '127.0.0.1', forwardedFor }, 0).ok
    expect([by('203.0.113.1'), by('203.0.113.2'), by('203.0.113.1'), by('6.6.6.6, 203.0.113.2')]).toEqual([
      true,
      true,
      false,
      false,
    ])
  })

  it('forgets addresses without connections, so that its table stays small', { tags: ['long'] }, () => {
    const guard = keep({ maxAddresses: 100 })
    let nowMs = 0
    for (let n = 0; n < 5_000; n++) {
      nowMs += 10
      const knock = guard.knock({ ...visit, peer: `198.${n >> 16}.${(n >> 8) & 255}.${n & 255}` }, nowMs)
      if (!knock.ok) throw new Error(`visitor ${n} was refused: ${knock.message}`)
      knock.entry.left()
      expect(guard.counts.addresses).toBeLessThanOrEqual(100)
    }
  })

  it('forgets old addresses long before its table is full', () => {
    const guard = keep()
    let max = 0
    for (let n = 0; n < 5_000; n++) {
      const knock = guard.knock({ ...visit, peer: `198.51.${n >> 8}.${n & 255}` }, n * 10)
      if (!knock.ok) throw new Error(`visitor ${n} was refused: ${knock.message}`)
      knock.entry.left()
      max = Math.max(max, guard.counts.addresses)
    }
    expect(max).toBeLessThanOrEqual(512)
  })

  it('counts connections exactly after any sequence of events', async () => {
    const step = fc.record({ who: fc.nat(5), act: fc.constantFrom('knock', 'admit', 'leave', 'again'), pick: fc.nat() })
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 200 }), (steps) => {
        const guard = keep({ connectionsPerAddress: 4, maxConnections: 12, maxPending: 6 })
        const open: { entry: Entry; admitted: boolean }[] = []
        steps.forEach(({ who, act, pick }, n) => {
          const at = open.length === 0 ? undefined : open[pick % open.length]
          if (act === 'knock') {
            const knock = guard.knock({ ...visit, peer: `203.0.113.${who}` }, n * 50)
            if (knock.ok) open.push({ entry: knock.entry, admitted: false })
          } else if (at !== undefined && act === 'leave') {
            at.entry.left()
            at.entry.left()
            at.entry.admitted()
            open.splice(open.indexOf(at), 1)
          } else if (at !== undefined) {
            at.entry.admitted()
            at.admitted = true
          }
          const pending = open.filter(({ admitted }) => !admitted).length
          expect(guard.counts).toMatchObject({ connections: open.length, pending })
          expect(open.length).toBeLessThanOrEqual(12)
          expect(pending).toBeLessThanOrEqual(6)
        })
      }),
    )
  })
})
