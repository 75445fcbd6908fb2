/** Measures a cluster in which matches end and begin, and no shard comes or goes. */
import { Mover } from '../../../../server/src/cluster/node/mover.ts'
import { mean, median } from '../../../../tickmesh/src/testing/statistics.ts'
import { type Fleet, MODES } from './fleet.ts'
import type { GameShard } from './game-shard.ts'
import { timeTask } from './task-timer.ts'
import { countBytes } from './timed-shard.ts'

const WARM_UP_MS = 1_500
const MEASURED_MS = 4_000
const LOOK_MS = 10

/** Computing is not charged here, so that the figures show what the workload demands, even beyond one core. */
export function measureSteady(fleet: Fleet) {
  const { rig, shards } = fleet
  const [matchmaker, ...others] = shards
  const watched = shards.at(-1)
  if (matchmaker === undefined || watched === undefined) throw new Error('the cluster has no shards')
  const received = { all: 0, rooms: 0 }
  const leaves: (() => void)[] = []
  for (let mode = 0; mode < MODES; mode++)
    watched.serve(() => {
      const filter = { attributes: { mode } }
      leaves.push(watched.enter({ filter }, (bytes) => (received.all += bytes)))
      leaves.push(watched.enter({ filter, lists: ['rooms'] }, (bytes) => (received.rooms += bytes)))
    })
  const stop = fleet.play()
  rig.run(WARM_UP_MS)

  fleet.resetSpent()
  received.all = received.rooms = 0
  rig.onSend = countBytes
  const rebalancing = timeRebalancing()
  const listedMs = runAndWatchNewRooms(fleet)
  rig.onSend = undefined
  const percentOf = ({ spent }: GameShard) => (100 * spent.clusterMs) / MEASURED_MS
  const figures = {
    sentKBps: mean(others.map(({ spent }) => spent.bytes)) / MEASURED_MS,
    cpuPercent: mean(others.map(percentOf)),
    matchmakerPercent: percentOf(matchmaker),
    lobbyMs: (200 * watched.spent.lobbyMs) / MEASURED_MS,
    clientKBps: received.rooms / MODES / MEASURED_MS,
    allListsKBps: received.all / MODES / MEASURED_MS,
    rebalanceMs: rebalancing(),
    listedMs,
  }
  stop()
  for (const leave of leaves) watched.serve(leave)
  rig.run(WARM_UP_MS)
  return figures
}

/** Returns the longest time from the start of a room until all shards list it. */
function runAndWatchNewRooms({ rig, shards, matches }: Fleet): number {
  const known = new Set(matches.keys())
  const unlisted = new Map<string, number>()
  let longestMs = Number.NaN
  for (let ms = 0; ms < MEASURED_MS; ms += LOOK_MS) {
    rig.run(LOOK_MS)
    for (const id of matches.keys()) if (known.size < known.add(id).size) unlisted.set(id, ms)
    for (const [id, fromMs] of unlisted) {
      longestMs = Math.max(longestMs || 0, ms + LOOK_MS - fromMs)
      if (shards.every(({ node }) => node.lobby.room(id) !== undefined)) unlisted.delete(id)
    }
  }
  return longestMs
}

/** Returns a function that stops the timing, and returns the median time of a decision to rebalance. */
function timeRebalancing(): () => number {
  const { tick } = Mover.prototype
  const times: number[] = []
  Mover.prototype.tick = function (this: Mover, nowMs) {
    if (nowMs < this.nextMs || nowMs >= this.migrations.nextMs) tick.call(this, nowMs)
    else times.push(timeTask(() => tick.call(this, nowMs)))
  }
  return () => {
    Mover.prototype.tick = tick
    return median(times)
  }
}
