import { PassThrough } from 'node:stream'
import { expect, it } from 'vitest'
import { ShardProbe } from '../../../src/cluster/net/shard-probe.ts'

it('asks a shard once for all players who wait, and again for later ones', async () => {
  const asked: string[] = []
  const probe = new ShardProbe(async (shard) => {
    asked.push(shard)
    if (shard === 'dead') throw new Error('connect ECONNREFUSED')
    return new PassThrough()
  })
  expect(await Promise.all(['here', 'here', 'dead', 'dead'].map((shard) => probe.answers(shard)))).toEqual([
    ...[true, true],
    ...[false, false],
  ])
  expect(asked).toEqual(['here', 'dead'])
  await probe.answers('here')
  expect(asked).toHaveLength(3)
})
