import { expect, it } from 'vitest'
import { RoomFailoverAddresses } from '../../../client-sdk/src/session/room-failover-addresses.ts'
import { InMemoryTieBreaker } from '../../src/supervisor/in-memory-tie-breaker.ts'
import { mergedMetrics } from '../../src/supervisor/merged-metrics.ts'
import { sharingOptions } from '../../src/supervisor/port-sharing.ts'
import { shardsForMachine, whyOneProcess } from '../../src/supervisor/shard-count.ts'
import { portOfShard, withOwnPage } from '../../src/supervisor/shard-url.ts'

it.each([
  ['wss://game.example/boats/tickmesh', 'wss://game.example/boats/tickmesh?shard=2'],
  ['ws://localhost:8080/tickmesh?shard=11', 'ws://localhost:8080/tickmesh?shard=2'],
  ['wss://game.example/t?key=a&shard=1', 'wss://game.example/t?key=a&shard=2'],
])('a client at %s finds another shard at the same address', (joined, expected) => {
  const where = new RoomFailoverAddresses(joined)
  expect(where.follow(joined, { url: '?shard=2' })).toBe(true)
  expect(where.next()).toBe(expected)
  where.stand(['?shard=2'])
  expect(where.standbys).toEqual([expected])
})

it.each([
  ['?shard=2', undefined, 'ws://game/t?shard=2'],
  ['?shard=2', '?shard=3', 'ws://game/t?shard=3'],
  ['ws://other/t', undefined, 'ws://game/t'],
])('with the standby %s and a move to %s, a client that has lost its link first dials %s', (standby, moved, first) => {
  const where = new RoomFailoverAddresses('ws://game/t')
  where.stand([standby])
  if (moved !== undefined) where.follow(where.url, { url: moved })
  where.preferStandby()
  expect(where.next()).toBe(first)
})

it('the metrics of all shards stand together, each with the name of its shard', () => {
  const text = (n: number) => `# HELP a A.\n# TYPE a gauge\na ${n}\n\n# TYPE b histogram\nb_bucket{le="1"} ${n}\n`
  expect(
    mergedMetrics([
      ['x', text(1)],
      ['y', text(2)],
    ]).split('\n'),
  ).toEqual([
    ...['# HELP a A.', '# TYPE a gauge', 'a{shard="x"} 1', 'a{shard="y"} 2'],
    ...['# TYPE b histogram', 'b_bucket{shard="x",le="1"} 1', 'b_bucket{shard="y",le="1"} 2', ''],
  ])
})

it('the supervisor lets only one of two shards replace the same record', () => {
  const { calls } = new InMemoryTieBreaker()
  const before = calls.readAuthority()
  expect(['a', 'b'].map((value) => calls.replaceAuthority({ before, value }))).toEqual([true, false])
  expect(calls.readAuthority().value).toBe('a')
})

it('shards of one machine take the flags for standbys, and those for other machines only with --join or --authority', () => {
  expect(sharingOptions({}, ['--standby', '2'], {}).cluster?.standby?.holders).toBe(2)
  expect(() => sharingOptions({}, [], { TICKMESH_NAME: 'a' })).toThrow('--name does not work with --shards')
  expect(sharingOptions({}, ['--name=a'], { TICKMESH_JOIN: 'other' }).cluster?.name).toBe('a')
  expect(sharingOptions({}, ['--name=a', '--authority=etcd://127.0.0.1/boats'], {}).cluster?.name).toBe('a')
  expect(() => sharingOptions({}, ['--share', '--join=other'], {})).toThrow('does not work with --share')
})

it('--shards fit takes shards only with more than two cores, and no more than the memory holds', () => {
  expect([2, 3, 64].map((cores) => shardsForMachine(cores, 64e9))).toEqual([undefined, 3, 24])
  expect([0.5e9, 1e9, 2e9].map((bytes) => shardsForMachine(16, bytes))).toEqual([undefined, undefined, 4])
})

it('--shards fit keeps one process for a game that shards would change', () => {
  expect(whyOneProcess({}, { webrtc: true, lobby: true })).toBeUndefined()
  expect(whyOneProcess({ onServer() {} }, {})).toContain('onServer')
  expect(whyOneProcess({}, { handleRequest() {} })).toContain('handleRequest')
  expect(whyOneProcess({}, { cluster: { cluster: 'boats' } })).toContain('cluster')
  expect(whyOneProcess({}, { agones: true })).toContain('fleet')
})

it('--shard-url gives each shard the next port, and lets in the page of the shared one', () => {
  const first = new URL('wss://game.example:9001')
  expect(sharingOptions({}, ['--shard-url', first.href], {}).shardUrl).toEqual(first)
  expect(sharingOptions({}, [], { TICKMESH_SHARD_URL: first.href }).shardUrl).toEqual(first)
  expect(portOfShard(first, 3)).toEqual({ port: 9003, url: 'wss://game.example:9003/' })
  expect(withOwnPage(['https://portal.example'], first, 8080)).toEqual([
    'https://portal.example',
    'https://game.example:8080',
  ])
  expect(withOwnPage('*', first, 8080)).toBe('*')
})

it.each([['9001'], ['ws://game.example'], ['http://game.example:9001'], ['ws://game.example:65535'], ['ws://:1'], []])(
  '--shard-url %s is refused with an example',
  (...value) => expect(() => sharingOptions({}, ['--shard-url', ...value], {})).toThrow('ws://game.example:9001'),
)
