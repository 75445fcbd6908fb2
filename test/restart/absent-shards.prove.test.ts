/** A shard dies with the only copy of a match whose chest has the gold of a character. In virtual time. */
import { expect, it, onTestFinished } from 'vitest'
import { forgetShard } from '../../server/src/database/forget-shard.ts'
import { loadSqlite } from '../../server/src/database/sqlite-driver.ts'
import { SqliteStore } from '../../server/src/database/sqlite-store.ts'
import { MatchHistory } from '../../server/src/journal/match-history.ts'
import { RestartedShard } from '../../server/test/cluster/hosting/restart-rig.ts'
import { SpectatedCluster } from '../cluster/spectated-cluster.ts'
import { askerOf } from '../stores/store-suite.ts'
import { goldGame } from './gold-game.ts'

/** Ann has stashed two coins, and only the first is saved. Then her shard and its standby lose the match, except on disk. */
async function loseShard() {
  let cluster: SpectatedCluster<never> | undefined
  let ids = 0
  const host = { nowMs: () => cluster?.nowMs ?? 0, drawId: () => `run-${++ids}` }
  const store = new SqliteStore((await loadSqlite())(':memory:'), host)
  onTestFinished(() => store.close())
  const { game, rules, booked } = goldGame({
    onRestore: (room) => room.close(),
    onDispose: (room) => room.effect('deposit', room.attributes.chest),
  })
  const version = { game, rules, store, holders: 0, rebalance: false, hosting: () => ({ history: new MatchHistory() }) }
  cluster = new SpectatedCluster(game, [version, version, version])
  const listing = () => {
    for (const shard of cluster.rig.shards) shard.accept(() => shard.rooms.list())
    cluster.rig.time.at(cluster.nowMs + 250, listing)
  }
  listing()
  const ann = await cluster.join({ auth: 'ann' })
  await cluster.until(ann.request('stash', {}))
  await cluster.run(3_000)
  await cluster.until(ann.request('stash', {}))
  const { owner } = cluster
  const keyframe = owner.server.host.runner.roomNamed('main').backup.keyframe()
  const epoch = owner.rooms.epochOf('main')
  cluster.kill(owner)
  await cluster.run(60_000)
  const asker = askerOf(() => store)
  return {
    ...asker,
    name: owner.name,
    booked,
    take: async () => (await (await asker.room()).take('ann', 15_000)).kind,
    async bootAgain(hasDisk: boolean) {
      const late = new RestartedShard(cluster.rig, owner.name, 0, version)
      if (hasDisk) late.journals.put('main', { keyframe, records: [] }, epoch)
      cluster.rig.shards.push(late)
      await cluster.run(20_000)
    },
  }
}

it('a match keeps its characters while its shard is absent, and then saves and pays out', async () => {
  const { take, bootAgain, booked, saved } = await loseShard()
  expect([await take(), await saved('ann')]).toEqual(['busy', '{"gold":99}'])
  await bootAgain(true)
  expect([await saved('ann'), booked(), await take()]).toEqual(['{"gold":98}', [2], 'taken'])
})

it('a shard that returns with an empty disk frees them', async () => {
  const { take, bootAgain } = await loseShard()
  await bootAgain(false)
  expect(await take()).toBe('taken')
})

it('an operator frees them by forgetting the shard', async () => {
  const { take, ask, name } = await loseShard()
  expect(await forgetShard({ request: ask }, name)).toMatchObject([{ name }])
  expect(await take()).toBe('taken')
})
