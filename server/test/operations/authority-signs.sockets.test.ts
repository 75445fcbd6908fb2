/** Tests what `/readyz` and the metrics say about a shard's authority. */
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { expect, it, onTestFinished } from 'vitest'
import type { AuthorityStatus } from '../../src/cluster/membership/tie-breaker-api.ts'
import { HealthAndMetrics } from '../../src/operations/health-and-metrics.ts'
import { clusterMetricsOf } from '../../src/shard/cluster-metrics.ts'
import { TestServer } from '../raw-client.ts'
import { walkerRules, walkers } from '../test-game.ts'

const WELL: AuthorityStatus = { name: 'etcd://store:2379/boats', awayMs: 0, requests: 9, failures: 0 }

/** Serves the routes of a shard whose figures the test sets. */
async function shard() {
  const figures = {
    ...clusterMetricsOf(undefined, 0),
    ...{ leaseLeftMs: 700, frozenRooms: 0, pauses: 0, takenOver: 0, unsavedMs: 0, unsavedRooms: 0 },
  }
  const healthAndMetrics = new HealthAndMetrics(
    {
      host: new TestServer(walkers, walkerRules).host,
      guard: { counts: { refused: {} } },
      maxConnections: 10,
      cluster: {
        figures,
        moveAway: async () => {},
        drain: () => {},
        areAllInherited: false,
        release: async () => {},
        isLastOfVersion: false,
        keepsRooms: false,
      },
      close: async () => {},
    },
    {},
    () => {},
  )
  healthAndMetrics.started()
  const http = createServer((request, response) =>
    healthAndMetrics.routes.some((route) => route(request, response, request.url ?? '')),
  )
  await once(http.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(async () => {
    http.close()
    await healthAndMetrics.close()
  })
  const ask = async (path: string, headers = {}): Promise<string> => {
    const answer = await fetch(`http://127.0.0.1:${(http.address() as AddressInfo).port}${path}`, { headers })
    return `${answer.status} ${await answer.text()}`.trim()
  }
  const metrics = async () => (await ask('/metrics')).match(/^tickmesh_(ready|cluster_authority).*/gm)
  return { figures, ask, metrics }
}

it('a shard without an authority does not mention one', async () => {
  const { ask, metrics } = await shard()
  expect(await ask('/readyz')).toBe('200 ready')
  expect(await metrics()).toEqual(['tickmesh_ready 1'])
})

it.each([
  [{}, 'ready', 'ready', 1, 0],
  [
    { awayMs: 2_500, problem: 'it refuses connections' },
    'ready, but the authority has been away for 3 s (etcd://store:2379/boats: it refuses connections)',
    'ready, but the authority has been away for 3 s',
    0,
    2.5,
  ],
  [
    { problem: 'b does not write to it' },
    'ready, but the authority cannot vote (etcd://store:2379/boats: b does not write to it)',
    'ready, but the authority cannot vote',
    0,
    0,
  ],
])('a shard stays ready, and says how its authority is: %j', async (status, here, elsewhere, canVote, awaySeconds) => {
  const { figures, ask, metrics } = await shard()
  Object.assign(figures, { authority: WELL })
  await metrics()
  Object.assign(figures, { authority: { ...WELL, ...status } })
  expect(await ask('/readyz')).toBe(`200 ${here}`)
  expect(await ask('/readyz', { 'X-Forwarded-For': '203.0.113.7' })).toBe(`200 ${elsewhere}`)
  expect(await metrics()).toEqual([
    'tickmesh_ready 1',
    `tickmesh_cluster_authority_can_vote ${canVote}`,
    `tickmesh_cluster_authority_away_seconds ${awaySeconds}`,
  ])
})
