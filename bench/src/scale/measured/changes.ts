/** Measures a cluster whose shards come and go. */
import { median } from '../../../../tickmesh/src/testing/statistics.ts'
import type { Fleet } from './fleet.ts'

/** A rolling update replaces these machines. The first has the matchmaker. */
const UPDATED = ['machine-0', 'machine-1', 'machine-2']
/** During a rolling update, so many players a second ask for a quick match. */
const SEEKERS_PER_SECOND = 10
const PATIENCE_MS = 60_000
const AFTERMATH_MS = 1_000

/**
 * Measures each shard's longest call. All shards share one heap, over 1 GB at 100 shards, and its garbage collection
 * counts towards the call that it interrupts. So the figure is that of a join without a major collection:
 *
 * - A full collection runs first. At a join, 100 shards allocate 30 MB of typed arrays for their hash rings, and V8
 *   starts a major collection after 64 MB of those. It would mark the heap of all shards, in steps within their calls.
 * - Minor collections still count. They hit some of the shards, so the figure is the median of the shards.
 */
export function measureJoin(fleet: Fleet) {
  gc?.()
  const before = [...fleet.shards]
  fleet.resetSpent()
  const joiner = fleet.add('one-more')
  fleet.settle()
  fleet.rig.until(() => [...joiner.node.lobby.rooms()].length >= fleet.matches.size)
  fleet.rig.run(AFTERMATH_MS)
  return { joinCallMs: median(before.map(({ spent }) => spent.longestMs)) }
}

/** The power of a machine is cut. */
export function measureDeath(fleet: Fleet) {
  const { rig } = fleet
  const dead = fleet.remove('machine-2')
  for (const shard of dead) shard.silence()
  const fromMs = rig.nowMs
  let left = orphansOf(fleet)
  let lastMs = Number.NaN
  while (left > 0 && rig.nowMs < fromMs + PATIENCE_MS / 4) {
    rig.run(50)
    const now = orphansOf(fleet)
    if (now < left) lastMs = rig.nowMs
    left = now
  }
  for (const _ of dead) fleet.add('machine-2')
  fleet.settle()
  rig.run(AFTERMATH_MS)
  return { takeoverSeconds: (lastMs - fromMs) / 1000, lostAtDeath: left }
}

/** Machine after machine, new shards start, and then all old shards of the machine drain at once. */
export function measureUpdate(fleet: Fleet) {
  const { rig } = fleet
  const lostBefore = orphansOf(fleet)
  const fromMs = rig.nowMs
  let seatWaitMs = 0
  let waiting = 0
  const stop = fleet.repeat(SEEKERS_PER_SECOND, () => {
    const askedMs = rig.nowMs
    const staying = fleet.shards.filter(({ node, zone }) => node.view !== undefined && !UPDATED.includes(zone))
    if (staying.length === 0) return
    waiting++
    fleet.seek(fleet.draw(staying), 0, () => {
      waiting--
      seatWaitMs = Math.max(seatWaitMs, rig.nowMs - askedMs)
    })
  })
  for (const zone of UPDATED) {
    for (const _ of fleet.shards.filter((shard) => shard.zone === zone)) fleet.add(`new-${zone}`)
    fleet.settle()
    const old = fleet.remove(zone)
    for (const shard of old) shard.accept((nowMs) => shard.node.drain(nowMs))
    rig.until(() => old.every(({ ended }) => ended.length > 0), PATIENCE_MS)
    for (const shard of old) rig.stop(shard)
  }
  const updateSeconds = (rig.nowMs - fromMs) / 1000 / UPDATED.length
  stop()
  rig.until(() => waiting === 0)
  return { updateSeconds, updateWaitMs: seatWaitMs, lostAtUpdate: orphansOf(fleet) - lostBefore }
}

/** Counts the matches that no living shard runs. */
function orphansOf({ shards, matches }: Fleet): number {
  const living = new Set(shards.map(({ rooms }) => rooms))
  return [...matches].filter(([id, { owner }]) => !living.has(owner) || !owner.hosted.has(id)).length
}
