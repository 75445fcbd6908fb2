import { join } from 'node:path'
import { expect, it } from 'vitest'
import { clusterOfShard } from '../../src/supervisor/multi-machine.ts'
import { leadsToMachines, sharingOptions } from '../../src/supervisor/port-sharing.ts'

const KEY = { TICKMESH_CLUSTER_KEY: Buffer.alloc(32, 1).toString('base64') }
const LIST = '--join=10.0.0.1,10.0.0.2,10.0.0.3'
const FOUNDERS = ['10.0.0.1:7946', '10.0.0.2:7946', '10.0.0.3:7946']

function shardOf(flags: string, number: number, address = '10.0.0.2', variables: Record<string, string> = KEY) {
  const { cluster = { cluster: '' }, host } = sharingOptions({}, flags.split(' '), variables)
  const subnets = ['127.0.0.1/8', '::1/128', '203.0.113.9/24', `${address}/24`]
  return clusterOfShard(cluster, host, { number, shards: 4 }, { hostname: 'berlin', subnets })
}

it('with a list of addresses, each machine finds itself, and the first shards of the listed machines are the founders', () => {
  expect(shardOf(`${LIST} --host=127.0.0.1`, 1)).toMatchObject({ name: FOUNDERS[1], zone: '10.0.0.2', found: FOUNDERS })
  expect(shardOf(LIST, 3)).toMatchObject({
    host: '10.0.0.2',
    port: 7948,
    name: '10.0.0.2:7948',
    zone: '10.0.0.2',
    found: FOUNDERS,
    join: ['10.0.0.1', '10.0.0.2', '10.0.0.3', '10.0.0.2:7946'],
    dataDir: join('data/cluster/shard-3'),
  })
})

it('a machine that is not listed uses its address in the subnet of the others, and is no founder', () => {
  expect(shardOf(LIST, 1, '10.0.0.9')).toMatchObject({ name: '10.0.0.9:7946', host: '10.0.0.9', found: FOUNDERS })
})

it('an address that is listed twice is one founder', () => {
  expect(shardOf(`${LIST},10.0.0.1:7946`, 1).found).toEqual(FOUNDERS)
})

it('behind NAT, the advertised address and port count', () => {
  const shard = shardOf('--join=198.51.100.1:9000,198.51.100.2:9000 --advertise=198.51.100.2:9000', 2)
  expect(shard).toMatchObject({ host: '0.0.0.0', port: 7947, advertise: '198.51.100.2:9001', zone: '198.51.100.2' })
  expect(shard.found).toEqual(['198.51.100.1:9000', '198.51.100.2:9000'])
})

it('--found and --name name machines, by default by their host names', () => {
  const flags = `${LIST} --found=paris,berlin,rome`
  expect(shardOf(flags, 2)).toMatchObject({
    name: 'berlin-2',
    zone: 'berlin',
    found: ['paris-1', 'berlin-1', 'rome-1'],
  })
  expect(shardOf(`${flags} --name=rome`, 1)).toMatchObject({ name: 'rome-1', zone: 'rome' })
  expect(shardOf(`${flags} --zone=rack-7`, 1).zone).toBe('rack-7')
})

it.each([
  ['--join=10.0.0.2,games.internal', 'join'],
  [`${LIST} --name=b`, 'join'],
  [`${LIST} --found=join`, 'join'],
  [`${LIST} --found=alone`, 'alone'],
])('with %s, the first shard has found: %s, and the others only join', (flags, found) => {
  expect([1, 2].map((number) => shardOf(flags, number).found)).toEqual([found, 'join'])
})

it('shards need fixed ports, and a key unless they stay on loopback', () => {
  for (const port of [0, 65_533]) expect(() => shardOf(`${LIST} --cluster-port=${port}`, 1)).toThrow('Use 1 to 65532')
  expect(() => shardOf(LIST, 1, '10.0.0.2', {})).toThrow('there are no keys')
  expect(shardOf('--join=127.0.0.1', 1, '10.0.0.2', {}).host).toBe('127.0.0.1')
})

it('flags, variables and the options of the game can each lead to other machines', () => {
  expect(leadsToMachines({}, ['--shard-url', 'ws://game.example:9001', '--share'], {})).toBe(false)
  expect(leadsToMachines({}, [LIST], {})).toBe(true)
  expect(leadsToMachines({}, [], { TICKMESH_AUTHORITY: 'etcd://127.0.0.1/boats' })).toBe(true)
  expect(leadsToMachines({ cluster: { cluster: 'boats', join: ['10.0.0.1'] } }, [], {})).toBe(true)
})
