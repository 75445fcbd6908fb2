/** Lets an operator say that an absent shard will not bring its journals back. */
import type { Requests } from '../store/database.ts'
import { isAbsent, type ListedShard, recordOf, shardsIn } from '../store/shard-record.ts'

/** Returns the shards that were absent. Those with this name no longer are. Without a name, this only reads. */
export async function forgetShard(database: Requests, name?: string): Promise<ListedShard[]> {
  let { record } = await database.request('swapShards', { before: null, record: '', untilMs: 0 })
  const absent = shardsIn(record).filter(isAbsent)
  for (;;) {
    const listed = shardsIn(record)
    const kept = listed.filter((shard) => !isAbsent(shard) || shard.name !== name)
    if (kept.length === listed.length) return absent
    record = (await database.request('swapShards', { before: record, ...recordOf(kept) })).record
  }
}
