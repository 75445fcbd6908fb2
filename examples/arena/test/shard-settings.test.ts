import { expect, it } from 'vitest'
import { readShardSettings, SHARD_USAGE } from '../src/shard-settings.ts'

it('a shard without flags forms a cluster of its own on this machine', () => {
  expect(readShardSettings([], {})).toEqual({
    options: {
      port: 8080,
      host: '127.0.0.1',
      spectators: { maxDelayMs: 30_000 },
      ops: { drainMs: 5_000 },
      cluster: { cluster: 'arena', host: '127.0.0.1' },
    },
    bots: 0,
  })
})

it('a shard takes all options of a server, and how many bots play', () => {
  const args = [
    '--bots',
    '3',
    '--host',
    '0.0.0.0',
    '--join',
    'a:7946',
    '--trusted-proxies',
    'private',
    '--weight',
    '20',
  ]
  const { options, bots } = readShardSettings(args, { TICKMESH_CLUSTER_KEY: 'key', PORT: '80' })
  expect(bots).toBe(3)
  expect(options).toMatchObject({ port: 80, trustedProxies: ['private'] })
  expect(options.cluster).toEqual({
    cluster: 'arena',
    host: '0.0.0.0',
    port: 0,
    join: ['a:7946'],
    keys: ['key'],
    weight: 20,
  })
})

it('a shard has the flags that deployments pass', () => {
  const flags = [
    ...[
      'port',
      'host',
      'public-url',
      'cluster-port',
      'advertise',
      'join',
      'found',
      'name',
      'cluster',
      'key-file',
      'data-dir',
    ],
    ...['standby', 'journal-dir', 'origins', 'zone', 'weight', 'ingress', 'dashboard-token-file', 'bots'],
  ]
  for (const flag of flags) expect(SHARD_USAGE).toContain(`--${flag}`)
})
