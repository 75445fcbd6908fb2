/** Starts shard processes with the game `walkers`, and places rooms on them. */
import { onTestFinished } from 'vitest'
import type { Shard } from '../../../bench/src/shards/shard.ts'
import type { ShardOptions } from '../../../bench/src/shards/shard-messages.ts'
import { Shards } from '../../../bench/src/shards/shards.ts'

/** The shards end with the test. */
export function walkersShards(options: ShardOptions = {}): Shards {
  const shards = new Shards(new URL('./walkers-process.ts', import.meta.url), options)
  onTestFinished(() => shards.end())
  return shards
}

/** Creates a room that `owner` runs, and waits until all shards list it. */
export async function roomOn(shards: Shards, owner: Shard, prefix: string): Promise<string> {
  for (let n = 0; n < 200; n++) {
    const id = `${prefix}-${n}`
    if ((await owner.create(id)) !== 'here') continue
    await shards.until(`${id} in all lists`, () => shards.all.every((shard) => shard.listed(id) !== undefined))
    return id
  }
  throw new Error(`no room with the prefix "${prefix}" was placed on ${owner.name} in 200 attempts`)
}
