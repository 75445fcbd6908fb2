/**
 * A process of its own that runs one shard, so that a test can freeze or kill it. It ends on any message, and when its
 * parent is gone.
 */
import { serve } from '@tickmesh/server'
import { duel, duelRules } from '../../bench/src/lab/duel.ts'

const cluster = JSON.parse(process.argv[2] ?? '{}')
const shard = await serve(duel, duelRules, { host: '127.0.0.1', log: () => {}, development: false, cluster })
process.send?.({ report: 'up', url: shard.url, address: shard.cluster?.address, pid: process.pid })
const end = (): void => {
  void shard.close().then(() => process.exit())
}
process.on('message', end)
process.on('disconnect', end)
