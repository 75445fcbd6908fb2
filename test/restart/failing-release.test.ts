/** Which shards a load balancer may use while a release's rooms keep failing. In virtual time. */
import { defineGame } from 'tickmesh'
import { expect, it } from 'vitest'
import { ROLLBACK_MS } from '../../server/src/host/recovery/recovery-states.ts'
import { ReleaseHealth } from '../../server/src/host/recovery/release-health.ts'
import { HealthAndMetrics } from '../../server/src/operations/health-and-metrics.ts'
import { notReady } from '../../server/src/operations/health-route.ts'
import { clusterMetricsOf } from '../../server/src/shard/cluster-metrics.ts'
import { RestartRig } from '../../server/test/cluster/hosting/restart-rig.ts'

const game = defineGame({ id: 'rollout', tickRate: 5, snapshotRate: 5, input: {}, entities: {} })
const FAILING = 'the release is failing: 2 of 2 rooms have kept failing since the deploy'

/** The first shards have suspended `rooms`. */
function cluster(codes, failing, rooms = ['a', 'b'], { rules = {} } = {}) {
  const rig = new RestartRig(
    0,
    codes.map((code) => ({ game, rules, code })),
  )
  rig.run(3_000)
  for (const { server, node } of rig.shards)
    server.host.runner.recovery.release.isRollingOut = () => node.versions.ofOtherCode.length > 0
  for (const { server } of rig.shards.slice(0, failing))
    for (const id of rooms) server.host.runner.recovery.release.failed(id, 'match')
  rig.run(2_000)
  const readiness = (sharedPort, isOnTrial = false) =>
    rig.shards.map(({ server, node, nowMs }) => {
      const figures = clusterMetricsOf(node, nowMs)
      const parts = { host: server.host, maxConnections: 9, cluster: { figures }, sharedPort }
      const ops = new HealthAndMetrics(parts, { metrics: false }, () => {})
      ops.started()
      return notReady({ ...ops.readiness(), isOnTrial }) ?? 'ready'
    })
  return { rig, readiness }
}

it('a failing shard is not ready while the former release runs, unless it answers for its siblings', () => {
  const { readiness } = cluster(['new', 'old', 'old'], 1)
  expect(readiness()).toEqual([FAILING, 'ready', 'ready'])
  expect(readiness({ trouble: () => '' })).toEqual(['ready', 'ready', 'ready'])
})

it('a shard on trial is not ready only while another release can take its players', () => {
  expect(cluster(['new', 'old', 'old'], 0).readiness(undefined, true)[0]).toContain('on trial')
  expect(cluster(['new', 'new', 'new'], 0).readiness(undefined, true)).toEqual(['ready', 'ready', 'ready'])
})

it('a new shard to which no match has come is not ready if its onCreate throws', () => {
  const { rig, readiness } = cluster(['new', 'old', 'old'], 0, [], { rules: { onCreate: () => JSON.parse('bad') } })
  for (const id of 'ab') expect(() => rig.shards[0].server.host.runner.openRoom(id)).toThrow('could not create')
  expect(readiness()).toEqual([expect.stringContaining('onCreate or onJoin has thrown in 2 rooms'), 'ready', 'ready'])
})

it.each([
  ['one room fails again and again', ['new', 'old', 'old'], 1, ['a', 'a', 'a']],
  ['all run the failing release', ['new', 'new', 'new'], 2, undefined],
  ['both releases fail', ['new', 'old', 'old'], 3, undefined],
])('all shards stay ready if %s', (_, codes, failing, rooms) => {
  expect(cluster(codes, failing, rooms).readiness()).toEqual(['ready', 'ready', 'ready'])
})

it('a failing shard gets no new rooms, and a drain prefers the other release', () => {
  const { rig } = cluster(['new', 'new', 'old'], 1)
  const [failing, second, old] = rig.shards
  const answers = []
  for (const id of 'cdefghijk') rig.ask(0, id, answers)
  rig.run(2_000)
  const owners = answers.map(({ place }) => place.owner)
  expect([owners.length, owners.includes(failing.node.life)]).toEqual([9, false])
  expect(second.node.versions.moveTargets(true)).toEqual([old.node.life, failing.node.life])
  expect(failing.node.versions.moveTargets(true)).toEqual([old.node.life, second.node.life])
})

it('the verdict outlasts the holds only during a rollout, and ends once most rooms are healthy', () => {
  const now = { ms: 0, healthy: 2, isRollingOut: true }
  const release = new ReleaseHealth(
    () => now.healthy,
    () => now.ms,
  )
  release.isRollingOut = () => now.isRollingOut
  const failsAfter = (changes) => Object.assign(now, changes) && release.failure !== undefined
  expect(['a', 'b', 'c'].map((id) => release.failed(id, 'match'))).toEqual([false, true, false])
  expect([{ healthy: 4 }, { healthy: 3 }, { ms: 9 * ROLLBACK_MS }].map(failsAfter)).toEqual([false, true, true])
  expect([{ isRollingOut: false }, { isRollingOut: true }].map(failsAfter)).toEqual([false, false])
})
