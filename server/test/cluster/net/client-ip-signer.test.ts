import { expect, it } from 'vitest'
import { ClientIpSigner } from '../../../src/cluster/net/client-ip-signer.ts'
import { Keyring } from '../../../src/cluster/net/keyring.ts'
import { ConnectionGuard, type RequestSource } from '../../../src/connections/connection-guard.ts'
import { DEFAULT_LIMITS } from '../../../src/connections/limits.ts'

const KEYS = [7, 8].map((byte) => Buffer.alloc(32, byte).toString('base64'))
const visit: RequestSource = { peer: '10.0.0.9', forwardedFor: undefined, origin: undefined, host: undefined }

function vouchers(keys: readonly string[], cluster = 'test', clock = { ms: 1_000_000 }) {
  return { clock, made: new ClientIpSigner(new Keyring(cluster, keys), () => clock.ms) }
}

it('a signed address is valid on every shard of the cluster, for a short time, and cannot be changed', () => {
  const [a = '', b = ''] = KEYS
  const { made, clock } = vouchers([a])
  for (const address of ['203.0.113.7', '2001:db8:1:2::/64', 'unknown']) {
    const signedAddress = made.issue(address)
    // While the cluster's key is being changed, a shard has two keys.
    expect(vouchers([b, a], 'test', clock).made.addressOf(signedAddress, visit)).toBe(address)
    expect(vouchers([b], 'test', clock).made.addressOf(signedAddress, visit)).toBeUndefined()
    expect(vouchers([a], 'other', clock).made.addressOf(signedAddress, visit)).toBeUndefined()
    expect(made.addressOf(signedAddress.replace(address, '198.51.100.1'), visit)).toBeUndefined()
    expect(made.addressOf(`9${signedAddress}`, visit)).toBeUndefined()
    for (const junk of ['', ' ', 'x'.repeat(10_000), `${signedAddress} `, signedAddress.slice(0, -1)])
      expect(made.addressOf(junk, visit)).toBeUndefined()
    const late = vouchers([a], 'test', { ms: clock.ms + 20_000 }).made
    expect(late.addressOf(signedAddress, visit)).toBeUndefined()
  }
})

it('over a connection between shards, an address is valid even if the clocks differ by hours', () => {
  const { made, clock } = vouchers(KEYS)
  const late = vouchers(KEYS, 'test', { ms: clock.ms + 7_200_000 }).made
  expect(late.addressOf(late.renewed(made.issue('203.0.113.7')) ?? '', visit)).toBe('203.0.113.7')
  expect(late.renewed(vouchers(KEYS, 'other').made.issue('203.0.113.7'))).toBeUndefined()
})

it('without a key, a signed address is accepted only from this machine, and not through a reverse proxy', () => {
  const { made } = vouchers([])
  const signedAddress = made.issue('203.0.113.7')
  expect(made.addressOf(signedAddress, visit)).toBeUndefined()
  expect(made.addressOf(signedAddress, { ...visit, peer: '127.0.0.1' })).toBe('203.0.113.7')
  expect(made.addressOf(signedAddress, { ...visit, peer: '127.0.0.1', forwardedFor: '198.51.100.1' })).toBeUndefined()
})

it('a proxied connection counts towards the limits of its client’s address, whichever shard it comes from', () => {
  const { made } = vouchers(KEYS.slice(0, 1))
  const limits = { ...DEFAULT_LIMITS, connectionsPerAddress: 2, pendingShare: 1 }
  const guard = new ConnectionGuard(limits, {
    origins: [],
    trustedProxies: [],
    vouched: (payload, by) => made.addressOf(payload, by),
  })
  const knock = (signedAddress?: string, peer = visit.peer) =>
    guard.knock({ ...visit, peer, voucher: signedAddress }, 0)
  const carried = knock(made.issue('203.0.113.7'))
  expect(carried).toMatchObject({ ok: true, entry: { address: '203.0.113.7', carried: true } })
  expect(knock(undefined, '203.0.113.7')).toMatchObject({ ok: true, entry: { address: '203.0.113.7', carried: false } })
  expect(knock(made.issue('203.0.113.7'), '10.0.0.8')).toMatchObject({ ok: false, code: 'TOO_MANY_CONNECTIONS' })
  expect(knock(made.issue('203.0.113.8'))).toMatchObject({ ok: true })
  // Without a valid signature, the connection counts for the address that it really comes from.
  expect(knock('made up')).toMatchObject({ ok: true, entry: { address: '10.0.0.9', carried: false } })
})
