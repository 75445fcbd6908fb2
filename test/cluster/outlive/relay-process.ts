/** A shard process that runs the game `relay`. */
import { serveShard, tell } from '../../../bench/src/shards/serve-shard.ts'
import { relay, relayRules } from './game.ts'

const rules = relayRules(({ id }) => tell('effect', { message: id }))
await serveShard(relay, rules, {
  spectators: {},
  graceMs: 20_000,
  roomIdleMs: 600_000,
  ops: { drainMs: 10_000 },
  limits: { connectionsPerAddress: 200 },
})
