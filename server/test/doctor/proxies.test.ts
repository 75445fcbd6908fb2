import { expect, test } from 'vitest'
import { IpRangeSet, originalAddress, parseAddress } from '../../src/connections/ip-range-set.ts'
import { checkMetrics, checkProxyTrust, checkTrustedRanges } from '../../src/doctor/proxies.ts'

/** A request that came through proxies, as a server with these trusted proxies sees it. */
function arrived(peer: string, forwardedFor: string | undefined, trusted: readonly string[] = []) {
  const set = new IpRangeSet(trusted)
  const isTrusted = set.has(parseAddress(peer) ?? [])
  return { peer, forwardedFor, isTrusted, countedAs: originalAddress(peer, forwardedFor, set) }
}

test('names the proxy that the server does not trust', () => {
  const finding = checkProxyTrust(arrived('::ffff:10.0.0.9', '203.0.113.7'), true)
  expect(finding).toMatchObject({ level: 'problem', code: 'PROXY_NOT_TRUSTED' })
  expect(finding.remedy).toContain('--trusted-proxies 10.0.0.9.')
  expect(finding.effect).toContain('129th')
})

test('names all proxies of a chain of which the server trusts only the last', () => {
  const finding = checkProxyTrust(arrived('127.0.0.1', '203.0.113.7, 10.0.0.5', ['loopback']), true)
  expect(finding).toMatchObject({ level: 'problem', code: 'PROXY_NOT_TRUSTED' })
  expect(finding.remedy).toContain('--trusted-proxies 127.0.0.1,10.0.0.5.')
})

test.each([
  ['an IPv4 address', '203.0.113.7'],
  ['an address with its port', '203.0.113.7:4711'],
  ['an IPv6 address with its port', '[2001:db8::1]:4711'],
  ['an IPv6 address', '2001:db8::1'],
])('is content if the server believes its proxy, which sends %s', (_, player) => {
  expect(checkProxyTrust(arrived('10.0.0.9', player, ['private']), true).level).toBe('ok')
})

test('notices a proxy that does not say for whom it sends a request', () => {
  expect(checkProxyTrust(arrived('10.0.0.9', ''), false).code).toBe('PROXY_HIDES_PLAYERS')
  expect(checkProxyTrust(arrived('10.0.0.9', undefined), true).code).toBe('PROXY_HIDES_PLAYERS')
  expect(checkProxyTrust(arrived('203.0.113.7', undefined), false).level).toBe('ok')
})

test('a load balancer may keep the address from which a request came', () => {
  expect(checkProxyTrust(arrived('203.0.113.7', undefined), true).level).toBe('ok')
  expect(checkProxyTrust(arrived('::ffff:10.0.0.4', undefined), true, ['127.0.0.1', '10.0.0.4']).level).toBe('ok')
  expect(checkProxyTrust(arrived('127.0.0.1', undefined), true, ['127.0.0.1', '10.0.0.4']).level).toBe('problem')
})

test('warns of a server that believes everybody', () => {
  expect(checkTrustedRanges(['0.0.0.0/0'], true)).toMatchObject({ level: 'problem', code: 'TRUSTS_EVERYBODY' })
  expect(checkTrustedRanges(['::/0'], undefined)).toMatchObject({ level: 'warning', code: 'TRUSTS_EVERYBODY' })
  expect(checkTrustedRanges(['10.0.0.0/8', 'loopback', '203.0.113.0/24'], true)).toBeUndefined()
})

test('warns if a server with a proxy trusts loopback', () => {
  expect(checkMetrics({ development: false, ops: { trustLoopback: true } }, true)?.code).toBe('TRUSTS_LOOPBACK')
  expect(checkMetrics({ development: true }, false)?.level).toBe('ok')
})

test('warns if a server with a proxy has no token for Prometheus', () => {
  expect(checkMetrics({ development: false }, true)?.code).toBe('METRICS_CLOSED')
  expect(checkMetrics({ ops: { metrics: { token: 'a-token' } } }, true)?.level).toBe('ok')
})

test('says nothing of metrics that are off', () => {
  expect(checkMetrics({ ops: { metrics: false } }, false)).toBeUndefined()
})
