/** A shard process that runs the game `duel`. */
import { duel, duelRules } from '../../bench/src/lab/duel.ts'
import { serveShard } from '../../bench/src/shards/serve-shard.ts'

await serveShard(duel, duelRules)
