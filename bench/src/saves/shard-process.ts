/** A shard with the coin game. */
import { serveShard } from '../shards/serve-shard.ts'
import { coinGame, coinRules } from './coins/coin-game.ts'
import { SERVING } from './messages.ts'

await serveShard(coinGame, coinRules(), SERVING)
