import { hostname } from 'node:os'
import { afterEach, expect, test, vi } from 'vitest'
import { checkClusterOptions } from '../../src/cluster/net/cluster-options.ts'
import { checkDistance, checkZones } from '../../src/doctor/shard-placement.ts'

afterEach(() => void vi.unstubAllEnvs())

/** One shard for each letter, which names its zone. A space is an unknown zone. */
function findings(zones: string, hasAuthority = false) {
  const [own = '', ...others] = [...zones].map((zone) => zone.trim())
  const shards = others.map((zone) => ({ zone }))
  return [...checkZones({ zone: own, isZoneOfContainer: false }, shards, hasAuthority)]
}

test.each([
  ['aaaabbbbcccc', false, 'ok ZONES: Any one of the 3 zones can fail.'],
  ['aaaabc', false, 'ok ZONES: Any one of the 3 zones can fail.'],
  ['aaa', false, 'ok ZONES: All shards are in the zone "a", so its loss would stop the cluster.'],
  ['aab', false, 'warning ZONE_CRITICAL: The loss of the zone "a" (2 of 3 voters) would stop the cluster.'],
  ['aabb', true, 'ok ZONES: Any one of the 2 zones can fail.'],
  ['aaaabc', true, 'warning ZONE_CRITICAL: The loss of the zone "a" (4 of 6 voters) would stop the cluster.'],
  ['a  ', false, 'warning ZONE_UNKNOWN: 2 of the 3 shards have no zone.'],
])('says whether the zones "%s" survive the loss of one (authority: %s)', (zones, hasAuthority, expected) => {
  expect(findings(zones, hasAuthority).map(({ level, code, message }) => `${level} ${code}: ${message}`)).toEqual([
    expected,
  ])
})

test('the zone is the host name, unless it is given or empty', () => {
  const zones = [{}, { zone: 'rack' }, { zone: '' }].map((more) => checkClusterOptions({ cluster: 'c', ...more }).zone)
  expect(zones).toEqual([hostname().slice(0, 64), 'rack', ''])
})

test('warns of a pod without a zone, unless its cluster stays inside it', () => {
  vi.stubEnv('KUBERNETES_SERVICE_HOST', '127.0.0.1')
  const codes = (more: object) =>
    [...checkZones(checkClusterOptions({ cluster: 'c', keys: ['key'], ...more }), [], false)].map(({ code }) => code)
  expect(codes({ host: '0.0.0.0' })).toEqual(['ZONE_IS_CONTAINER'])
  expect(codes({ host: '0.0.0.0', zone: 'node-1' })).toEqual([])
  expect(codes({})).toEqual([])
})

test('warns of a shard that is more than 20 ms away', () => {
  const counts = [undefined, 20, 21].map((ms) => [...checkDistance('10.0.0.2:7946', ms)].length)
  expect(counts).toEqual([0, 0, 1])
})
