/** What the shards of `tickmesh cluster` get from its command line. */
import { resolve } from 'node:path'
import { readSettings, type Variables } from '@tickmesh/server'
import { expect, it } from 'vitest'
import { clusterLayout, localClusters } from '../../src/commands/cluster/cluster-layout.ts'
import { readClusterSettings } from '../../src/commands/cluster/cluster-settings.ts'

function shard(number: number, line: string, variables: Variables = {}) {
  const launch = clusterLayout(readClusterSettings(line.split(' '), variables), '/memory')(number)
  return { ...launch, options: readSettings(launch.args, { ...variables, ...launch.variables }) }
}

it('the first shards form the cluster on this machine, and an added one joins them', () => {
  expect(shard(2, '--port 9000').options).toMatchObject({
    port: 9001,
    host: '127.0.0.1',
    cluster: {
      name: 'shard-2',
      port: 7947,
      found: ['shard-1', 'shard-2', 'shard-3'],
      join: ['127.0.0.1:7946', '127.0.0.1:7948'],
    },
  })
  expect(shard(2, '--shards 1 --port 0').options).toMatchObject({
    port: 0,
    cluster: { found: 'join', join: ['127.0.0.1:7946'] },
  })
})

it('two shards get a third vote, and the URL of an authority is in no argument', () => {
  expect(shard(1, '--shards 2').usesAuthority).toBe(true)
  const { usesAuthority, args, options } = shard(1, '--shards 2 --authority etcd://a:secret@localhost/x')
  expect(usesAuthority).toBe(false)
  expect(args.join()).not.toContain('secret')
  expect(options.cluster?.authority).toContain('secret')
})

it('shards get all other flags, with paths that hold in any folder', () => {
  expect(shard(1, '--cluster boats --standby 2').options.cluster).toMatchObject({
    cluster: 'boats',
    standby: { holders: 2 },
  })
  for (const { options } of [
    shard(1, '--record here'),
    shard(1, '--record=here'),
    shard(1, '--bots 0', { TICKMESH_RECORD: 'here' }),
  ])
    expect(options.record?.dir).toBe(resolve('here'))
})

it('the variables of a cluster in production do not reach the shards', () => {
  const variables = { TICKMESH_JOIN: 'shards.example', TICKMESH_PUBLIC_URL: 'wss://game.example' }
  expect(JSON.stringify(shard(1, '--shards 1', variables).options)).not.toContain('example')
})

it.each([
  ['--shards 0', '--shards is "0", but must be a whole number from 1 to 50.'],
  ['--bots', '--help lists all flags.'],
  ['--join=a', 'does not take --join'],
  ['3', 'npm run cluster -- --shards 3'],
])('%s is refused, with a remedy', (line, text) => {
  expect(() => shard(1, line)).toThrow(text)
})

it('the URL of the database is in no argument, and what is no path does not become one', () => {
  const { args, options } = shard(1, '--database postgres://a:secret@localhost/x')
  expect([args.join().includes('secret'), options.database]).toEqual([false, 'postgres://a:secret@localhost/x'])
  for (const line of ['--record false', '--journal-dir false']) expect(() => shard(1, line)).toThrow('a word for off')
  expect(() => shard(1, '--shards 3', { TICKMESH_RECORD: 'off' })).toThrow('a word for off')
})

it('each region is a cluster with a name, ports and folders of its own', () => {
  const settings = readClusterSettings(['--regions', 'eu=20, us-east=110ms', '--port', '9000'], {})
  const [, us] = localClusters(settings, '/memory')
  const launch = us && clusterLayout(us.settings, us.memory)(1)
  expect(us?.trial).toEqual({ rttMs: 110, ports: { eu: 9000, 'us-east': 9100 } })
  expect(readSettings(launch?.args ?? [], {})).toMatchObject({
    port: 9100,
    region: 'us-east',
    cluster: { cluster: 'local-us-east', port: 8046, found: ['shard-1'], dataDir: expect.stringContaining('us-east') },
  })
})

it.each(['', 'EU', 'eu=', 'eu=-1', 'eu=1001', 'eu:20', 'eu,eu', 'eu,'])('refuses --regions "%s"', (regions) => {
  expect(() => readClusterSettings([`--regions=${regions}`], {})).toThrow(/--regions/)
})
