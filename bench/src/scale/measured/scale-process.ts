/** Measures one size of cluster. */
import { answerParent } from '../../parent.ts'
import { measureDeath, measureJoin, measureUpdate } from './changes.ts'
import { Fleet } from './fleet.ts'
import { measureCalls, measureCrowd, measureRanked } from './rushes.ts'
import { measureSteady } from './steady.ts'

/** Shards begin to rebalance 14 to 16 s after the last change of membership, and gossip slows down after 15 s. */
const CALM_DOWN_MS = 11_000
const REPLICATE_MS = 2_000

let fleet: Fleet | undefined
let rooms = 0

function started(): Fleet {
  if (fleet === undefined) throw new Error('call start first')
  return fleet
}

function charged(): Fleet {
  started().charge()
  return started()
}

function heapBytes(): number {
  gc?.()
  return process.memoryUsage().heapUsed
}

const functions = answerParent({
  start(size: { readonly shards: number; readonly rooms: number }) {
    const before = heapBytes()
    rooms = size.rooms
    fleet = new Fleet(size.shards)
    fleet.rig.run(CALM_DOWN_MS)
    fleet.fill(rooms)
    fleet.rig.run(REPLICATE_MS)
    return { heapMB: (heapBytes() - before) / size.shards / 1e6 }
  },
  steady: () => measureSteady(started()),
  join: () => measureJoin(charged()),
  death: () => measureDeath(charged()),
  update: () => measureUpdate(charged()),
  calls: () => measureCalls(charged()),
  ranked: () => measureRanked(charged()),
  crowd: () => measureCrowd(charged(), rooms),
})

export type ScaleProcess = typeof functions
