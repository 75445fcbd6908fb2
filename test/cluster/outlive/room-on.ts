import type { Shard } from '../../../bench/src/shards/shard.ts'
import type { Shards } from '../../../bench/src/shards/shards.ts'

/** Creates a room that `owner` runs, and waits until all shards list it. */
export async function roomOn(shards: Shards, owner: Shard): Promise<string> {
  for (let n = 0; n < 200; n++) {
    const id = `den-${n}`
    if ((await owner.create(id)) !== 'here') continue
    await shards.until(`${id} in all lists`, () => shards.all.every((shard) => shard.listed(id) !== undefined))
    return id
  }
  throw new Error(`no room was placed on ${owner.name} in 200 attempts`)
}
