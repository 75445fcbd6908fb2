/** Tests what the doctor says about a shard with an authority. */
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { expect, it, onTestFinished } from 'vitest'
import type { Authority } from '../../src/cluster/net/tie-breakers/store-api.ts'
import { checkCluster } from '../../src/doctor/cluster.ts'

async function findingsWith(authority: string | Authority): Promise<string[]> {
  const found: string[] = []
  for await (const { level, code } of checkCluster({ cluster: 'a', host: '127.0.0.1', port: 0, authority }, false, []))
    found.push(`${level} ${code}`)
  return found
}

it('says that two shards survive if the store answers, and writes nothing', async () => {
  const read = async () => ({ value: undefined, revision: '' })
  const replace = () => Promise.reject(new Error('The doctor must not write.'))
  expect(await findingsWith({ name: 'own', read, replace })).toEqual(['ok AUTHORITY', 'ok SHARDS'])
})

it('reports an etcd that is silent or stopped, and promises nothing', { tags: ['long'] }, async () => {
  const etcd = createServer().listen(0, '127.0.0.1')
  onTestFinished(() => void etcd.close())
  await once(etcd, 'listening')
  const url = `etcd://127.0.0.1:${(etcd.address() as AddressInfo).port}/game`
  expect(await findingsWith(url)).toEqual(['problem AUTHORITY'])
  etcd.close().closeAllConnections()
  expect(await findingsWith(url)).toEqual(['problem AUTHORITY'])
})

it('reports a URL with which the shard does not start', async () => {
  expect(await findingsWith('etcd://127.0.0.1')).toEqual(['problem AUTHORITY'])
})
