import { PROTOCOL_VERSION } from '@tickmesh/shared/internal'
import { expect, test } from 'vitest'
import { checkSeed, type SeedAnswer } from '../../src/doctor/seed-nodes.ts'

const shards: SeedAnswer = {
  kind: 'shards',
  shards: [{ name: 'b', address: '10.0.0.2:7946', cluster: 'boats', protocol: PROTOCOL_VERSION, url: '' }],
}
const silent: SeedAnswer = { kind: 'silent' }
const closed: SeedAnswer = { kind: 'closed', reason: 'connect ECONNREFUSED' }

test.each([
  ['a shard that answers by UDP and TCP', shards, true, 'ok SEED'],
  ['a shard that answers by TCP alone', shards, false, 'problem UDP_CLOSED'],
  ['a shard that answers by UDP alone', closed, true, 'problem TCP_CLOSED'],
  ['a program that does not understand', silent, false, 'problem KEY_REFUSED'],
  ['an address without a shard', closed, false, 'warning SEED_AWAY'],
] as const)('%s', (_, tcp, udp, expected) => {
  const { level, code } = checkSeed({ address: '10.0.0.2:7946', tcp, udp }, 'boats')
  expect(`${level} ${code}`).toBe(expected)
})

test('names the cluster to which the shards belong', () => {
  const finding = checkSeed({ address: '10.0.0.2:7946', tcp: shards, udp: true }, 'planes')
  expect(finding).toMatchObject({ level: 'problem', code: 'OTHER_CLUSTER' })
  expect(finding.remedy).toContain('--cluster boats')
})

test('names the port that a firewall must open', () => {
  expect(checkSeed({ address: '[fd00::2]:7946', tcp: shards, udp: false }, 'boats').remedy).toContain('Open port 7946')
})

test('names a shard of another protocol', () => {
  const old = { name: 'c', address: '10.0.0.3:7946', cluster: 'boats', protocol: 4, url: '' }
  const finding = checkSeed({ address: '10.0.0.2:7946', tcp: { kind: 'shards', shards: [old] }, udp: true }, 'boats')
  expect(finding).toMatchObject({ level: 'problem', code: 'OTHER_PROTOCOL' })
  expect(finding.message).toContain('10.0.0.3:7946 speaks protocol 4')
})
