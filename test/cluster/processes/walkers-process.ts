/** A shard process that runs the game `walkers`. It reports often, because its tests measure times by the status. */
import { serveShard } from '../../../bench/src/shards/serve-shard.ts'
import { walkerRules, walkers } from '../../../server/test/test-game.ts'

await serveShard(walkers, walkerRules, { limits: { connectionsPerAddress: 100 }, roomIdleMs: 120_000, statusMs: 20 })
