/** A shard process that runs the game `relay`. */
import { serveShard, tell, variantOfGame } from '../../../bench/src/shards/serve-shard.ts'
import { chance, relay, relayRules } from './game.ts'

const variant = variantOfGame<{ chance?: boolean; interest?: boolean }>()
chance.on = variant.chance === true

const rules = relayRules({ interest: variant.interest === true, effect: ({ id }) => tell('effect', { message: id }) })
await serveShard(relay, rules, {
  spectators: {},
  graceMs: 20_000,
  roomIdleMs: 600_000,
  ops: { drainMs: 10_000 },
  limits: { connectionsPerAddress: 200 },
})
