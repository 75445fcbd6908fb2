/** Figures of a shard for metrics and the readiness check. */

import type { ClusterNode } from '../cluster/node/cluster-node.ts'
import type { ProtectedStatus } from '../cluster/standby/standby-api.ts'
import { STRAINED_LOAD } from '../tick/reported-load.ts'
import type { ClusterFigures } from './options.ts'

type NodeFigures = Omit<ClusterFigures, 'frozenRooms' | 'pauses' | 'takenOver' | 'unsavedMs' | 'unsavedRooms'>

/** Whether another shard has time for new players. */
export function hasCalmOthers(node: ClusterNode | undefined): boolean {
  return (node?.view?.members ?? []).some(
    (member) =>
      member.life !== node?.life && !member.draining && (node?.lobby.loadOf(member.life) ?? 1) < STRAINED_LOAD,
  )
}

/** `node` is undefined while this shard neither belongs to a cluster nor tries to join one. */
export function clusterMetricsOf(node: ClusterNode | undefined, nowMs: number): NodeFigures {
  const { views, standby, moves, versions = [], name = '' } = node?.status(nowMs) ?? {}
  const { members = [], number = 0 } = views?.view ?? {}
  const zones = views?.zones ?? []
  const rooms = standby?.rooms ?? []
  const isSafe = ({ holders }: ProtectedStatus): boolean => holders.some(({ state }) => state !== 'joining')
  const leaseLeftMs = views?.leaseLeftMs ?? 0
  return {
    view: number,
    members: members.length,
    zones: zones.filter(({ name }) => name !== '').length,
    criticalZones: zones.filter(({ isCritical }) => isCritical).length,
    leaseLeftMs: Number.isFinite(leaseLeftMs) ? leaseLeftMs : 0,
    unsafeRooms: rooms.filter((room) => !isSafe(room)).length,
    heldRooms: standby?.held.length ?? 0,
    standbyLagMs: Math.max(0, ...rooms.flatMap(({ holders }) => holders.map(({ lagMs }) => lagMs))),
    moved: moves?.counts.moved ?? 0,
    versions,
    version: versions.find(({ shards }) => shards.includes(name))?.name,
    hasCalmOthers: hasCalmOthers(node),
    hasCalmOtherRelease: node?.versions.ofOtherCode.some((shard) => node.lobby.loadOf(shard) < STRAINED_LOAD) === true,
    waitsFor: views?.waitsFor,
    authority: views?.authority,
  }
}
