/** Finds the shards that run a played room, or could continue it. */

import type { Match } from './match.ts'
import type { PlayedMachine } from './played-machine.ts'

/** How long the name of a room waits for a shard that may have its journal. */
export const RETURN_MS = 20_000

export function ownerOf<Machine extends PlayedMachine>(
  machines: readonly Machine[],
  room: string,
): Machine | undefined {
  return machines.find(({ process }) => process?.played.running.has(room) === true)
}

/** Whether a shard has no lease, and others have founded a new cluster. Then its rooms can never run again. */
export function isLeftBehind(machines: readonly PlayedMachine[], { process, clock }: PlayedMachine): boolean {
  if (process?.node === undefined || process.node.mayAct(clock.localMs)) return false
  const generation = process.node.view?.generation ?? Number.POSITIVE_INFINITY
  return machines.some((other) => (other.process?.node?.view?.generation ?? 0) > generation)
}

/**
 * Names a shard that could continue the match: it is a member of the cluster, has a lease, and its copy has all ticks
 * that are final.
 */
export function standbyOf(machines: readonly PlayedMachine[], room: string, match: Match): string | undefined {
  const { committedTick, epoch } = match
  for (const { process, index, clock } of machines) {
    if (process === undefined) continue
    const { played, node, shardId } = process
    if (node === undefined) return 'the server keeps its matches'
    if (!node.mayAct(clock.localMs)) continue
    const stoppedAfter = played.hasStopped(room) ? played.host.rooms.get(room)?.tick : undefined
    if (stoppedAfter !== undefined && stoppedAfter >= committedTick)
      return `shard ${index} has stopped it after tick ${stoppedAfter}`
    const copy = node.standby.held.get(room)
    if (copy?.isHolder !== true || copy.tick < committedTick) continue
    const isMember = node.view?.members.some((member) => member.life === shardId) === true
    if (isMember && copy.epoch.view === epoch.view && copy.epoch.k === epoch.k)
      return `shard ${index} has a copy up to tick ${copy.tick}`
  }
  return undefined
}
