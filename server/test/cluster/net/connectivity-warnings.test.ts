/** Tests what operators are told if shards do not find each other. */
import { expect, it } from 'vitest'
import { ConnectivityWarnings } from '../../../src/cluster/net/connectivity-warnings.ts'

const SEED = '10.0.0.4:7946'

function contacts() {
  const log: string[] = []
  return { log, contacts: new ConnectivityWarnings((event, message) => log.push(`${event} ${message}`)) }
}

it('names a host with another key once in five minutes, whatever its port', () => {
  const { log, contacts: seen } = contacts()
  for (let nowMs = 0; nowMs < 300_000; nowMs += 1_000)
    seen.undecryptable(`10.0.0.9:${40_000 + nowMs / 1_000}`, 'TCP', nowMs)
  expect(log).toEqual([expect.stringMatching(/^other-key 10\.0\.0\.9 sends messages/)])
  seen.undecryptable('10.0.0.9:40999', 'TCP', 301_000)
  expect(log).toHaveLength(2)
})

it('names the cluster port of a shard with another key, if a packet shows it', () => {
  const { log, contacts: seen } = contacts()
  seen.undecryptable('10.0.0.9:40000', 'TCP', 0)
  seen.undecryptable('10.0.0.9:7949', 'UDP', 1)
  seen.undecryptable('10.0.0.9:40001', 'TCP', 600)
  expect(log).toEqual([expect.stringMatching(/^other-key 10\.0\.0\.9:7949 sends messages/)])
})

it('a shard knows that its key keeps it alone, until another shard answers', () => {
  const { contacts: seen } = contacts()
  seen.ended('10.0.0.5:7946', 'closed', undefined, 0)
  seen.ended('10.0.0.6:7946', 'silent', undefined, 0)
  expect(seen.otherKey(0)).toBeUndefined()
  seen.ended(SEED, 'unanswered', undefined, 0)
  expect(seen.otherKey(60_000)).toMatch(/^10\.0\.0\.4:7946 cannot decrypt what this shard sends/)
  expect(seen.otherKey(120_000)).toBeUndefined()
  seen.ended(SEED, 'unanswered', undefined, 120_000)
  seen.ended('10.0.0.5:7946', 'answered', undefined, 121_000)
  expect(seen.otherKey(122_000)).toBeUndefined()
})

it('strangers with many addresses cannot fill the log', () => {
  const { log, contacts: seen } = contacts()
  for (let n = 0; n < 10_000; n++) seen.undecryptable(`10.1.${n >> 8}.${n & 255}:7946`, 'UDP', n)
  expect(log).toHaveLength(64)
})

it('the shard that joins with another key says so, too, at the second attempt', () => {
  const { log, contacts: seen } = contacts()
  seen.ended(SEED, 'unanswered', undefined, 0)
  expect(log).toEqual([])
  seen.ended(SEED, 'unanswered', undefined, 600)
  expect(log).toEqual([expect.stringMatching(/^other-key 10\.0\.0\.4:7946 accepts connections/)])
})

it('a shard that has answered before is never said to have another key', () => {
  const { log, contacts: seen } = contacts()
  seen.ended(SEED, 'answered', undefined, 0)
  for (let nowMs = 1_000; nowMs <= 10_000; nowMs += 1_000) seen.ended(SEED, 'unanswered', undefined, nowMs)
  expect(log).toEqual([])
  seen.ended(SEED, 'unanswered', undefined, 11_000)
  expect(log).toEqual([expect.stringMatching(/^no-tcp 10\.0\.0\.4:7946 has answered this shard before/)])
})

it('a shard with another key is named even after many shards have died at other addresses', () => {
  const { log, contacts: seen } = contacts()
  for (let n = 0; n < 100; n++) seen.ended(`10.2.0.${n}:7946`, 'closed', undefined, n)
  seen.ended(SEED, 'unanswered', undefined, 1_000)
  seen.ended(SEED, 'unanswered', undefined, 2_000)
  expect(log).toHaveLength(1)
})

it('a seed that cannot be reached is named after ten seconds, with the reason, unless another shard has answered', () => {
  const { log, contacts: seen } = contacts()
  seen.ended(SEED, 'closed', 'connect ECONNREFUSED', 0)
  seen.ended(SEED, 'closed', 'connect ECONNREFUSED', 9_000)
  expect(log).toEqual([])
  seen.ended(SEED, 'closed', 'connect ECONNREFUSED', 11_000)
  expect(log).toEqual([
    expect.stringMatching(/^no-tcp cannot connect to 10\.0\.0\.4:7946 by TCP \(connect ECONNREFUSED\)/),
  ])
  seen.ended('10.0.0.5:7946', 'answered', undefined, 12_000)
  seen.ended(SEED, 'closed', undefined, 400_000)
  seen.ended(SEED, 'closed', undefined, 500_000)
  expect(log).toHaveLength(1)
})
