/** What a store that shards can share must do with their list. */
import { expect, it } from 'vitest'
import { forgetShard } from '../../server/src/database/forget-shard.ts'
import { recordOf } from '../../server/src/store/shard-record.ts'
import type { Store } from '../../server/src/store/store-api.ts'
import { askerOf } from './store-suite.ts'

export function shardRecordSuite(store: () => Store): void {
  const { ask, room } = askerOf(store)
  const read = () => ask('swapShards', { before: null, record: '', untilMs: 0 })

  it('a save session that an absent shard may have is not evicted, until an operator forgets that shard', async () => {
    await (await room()).hold('awaited')
    const { record, newestMs, oldestMs } = await read()
    const shard = { cluster: 'c', name: 's1', life: 'a', generation: 1, since: 1, untilMs: newestMs }
    const wanted = recordOf([shard])
    expect(oldestMs).toBeLessThanOrEqual(newestMs)
    expect((await ask('swapShards', { before: 'outdated', ...wanted })).record).toBe(record)
    expect((await ask('swapShards', { before: record, ...wanted })).record).toBe(wanted.record)
    const rival = await room()
    const silence = { silentMs: 1e-6 }
    expect(await rival.take('awaited', silence.silentMs)).toEqual({ kind: 'busy' })
    expect(await ask('deleteAccount', { account: 'awaited', ...silence })).toBe('busy')
    // A save session that has been renewed since is on another shard.
    await (await room()).hold('not awaited')
    expect(await rival.take('not awaited', silence.silentMs)).toMatchObject({ kind: 'taken' })
    expect(await forgetShard({ request: ask }, 's2')).toEqual([shard])
    expect(await rival.take('awaited', silence.silentMs)).toEqual({ kind: 'busy' })
    await forgetShard({ request: ask }, 's1')
    expect(await rival.take('awaited', silence.silentMs)).toMatchObject({ kind: 'taken' })
  })
}
