/** Collects what operators can see of a shard's part in the cluster, as plain data for JSON. */
import type { Swim } from '../gossip/swim.ts'
import type { SingletonJobs } from '../ownership/singleton-jobs.ts'
import type { ClusterNodeOptions, ClusterStatus } from './cluster-node-api.ts'
import type { Protocols } from './network.ts'

export interface StatusParts {
  readonly swim: Swim
  readonly jobs: SingletonJobs
  /** How many messages of other shards were dropped. */
  readonly dropped: number
  /** Why the other shards cannot read what this one sends, if that is so. */
  readonly obstacle: string | undefined
}

export function statusOf(
  { cluster, life, self }: ClusterNodeOptions,
  { view: membership, rooms, clock, lobby, standby, moves }: Protocols,
  { swim, jobs, dropped, obstacle }: StatusParts,
  nowMs: number,
): ClusterStatus {
  const views = membership.status(nowMs)
  const { lives, entries, tombstones, root, alarms } = lobby.status()
  return {
    cluster,
    life,
    name: self.name,
    views: { ...views, waitsFor: views.waitsFor && (obstacle ?? views.waitsFor) },
    gossip: {
      members: Array.from(swim.members.values(), (member) => member.snapshot()),
      awareness: swim.awareness,
      ...swim.counts,
      refused: { ...Object.fromEntries(swim.refused), ...(dropped > 0 && { peer: dropped }) },
    },
    rooms: { owned: rooms.owned.size, homed: rooms.homed.size, waiting: rooms.waiting },
    standby: standby.status(nowMs),
    moves: moves.status(),
    clock: {
      stratum: clock.stratum,
      offsetMs: clock.offsetMs(nowMs),
      errorMs: clock.errorMs(nowMs),
      steps: clock.steps,
      peers: clock.peers(nowMs),
    },
    lobby: { lives, entries, tombstones, root, alarms },
    singleton: jobs.runner,
  }
}
