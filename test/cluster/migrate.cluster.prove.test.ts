/** Repeats the drain of failover.sockets.test.ts for each shard. No player may lose its connection. */
import { it } from 'vitest'
import { expectUndisturbed, restart, SLOW, shards, shareMatches } from './arena-matches.ts'

shareMatches()

it(
  'players play on while all shards restart one after another',
  async () => {
    for (const shard of shards.all) await restart(shard)
    await expectUndisturbed()
  },
  SLOW,
)
