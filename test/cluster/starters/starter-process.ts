/** A shard process that runs a starter with its bots. It reports what its world has around a crash. */
import type { Room } from '@tickmesh/server'
import type { ReadonlyWorldView, Shape } from 'tickmesh'
import { serveShard, tell, variantOfGame } from '../../../bench/src/shards/serve-shard.ts'
import { serveBots } from '../../../tickmesh/src/bots/serve-bots.ts'
import { digest } from './digest.ts'
import { STARTER_CASES, type StarterCase } from './starter-cases.ts'

/** A standby is fewer ticks behind than this. */
const LAST_TICKS = 10

const { starter, database } = variantOfGame<{ starter: string; database?: string }>()

async function run<S extends Shape>({ game, rules, bots, kept }: StarterCase<S>): Promise<void> {
  const report = (event: string, { world }: Room<S>, tick: number) =>
    tell(event, { value: tick, message: digest(kept(world as ReadonlyWorldView<S>)) })
  let ticksLeft = Number.POSITIVE_INFINITY
  const crash = (room: Room<S>) => {
    report('before-crash', room, room.tick)
    process.kill(process.pid, 'SIGKILL')
  }
  // Both hooks run at the beginning of a tick, and so see the world of the tick before.
  const watched = {
    ...rules,
    onTick(room: Room<S>) {
      if (Number.isFinite(ticksLeft)) report('before-crash', room, room.tick - 1)
      if (--ticksLeft === 0) setImmediate(crash, room)
      return rules.onTick?.(room)
    },
    onRestore(room: Room<S>) {
      report('restored', room, room.tick - 1)
      return rules.onRestore?.(room)
    },
  }
  // The shard sends SIGKILL to itself, so that it has reported every tick that its standby can have.
  const questions = { crash: () => (ticksLeft = LAST_TICKS) }
  // The test owns the database's file, as the supervisor of `start --shards` does.
  const options = { questions, ...(database && { shareDatabase: async () => database }) }
  serveBots(game, await serveShard(game, watched, options), bots)
}

await STARTER_CASES[starter]?.(run)
