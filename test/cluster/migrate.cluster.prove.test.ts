/** Repeats the drain of failover.sockets.test.ts for each shard. No player may lose its connection. */
import { it } from 'vitest'
import { expectUndisturbed, restart, SLOW, shards, shareMatches } from './arena-matches.ts'

shareMatches()

it(
  'players play on while all shards restart one after another, with the same build and with a new one',
  async () => {
    for (const [at, shard] of shards.all.entries())
      await restart(shard, at === 0 ? {} : { cluster: { standby: { build: 'new' } } })
    await expectUndisturbed()
  },
  SLOW,
)
