/**
 * The one way in which a match resumes in a new room. A migration, a failover, an upgrade, a restart and waking differ only in
 * where the copy comes from. What a copy cannot contain, such as measurements of connections, starts anew.
 */
import { NetError } from '@tickmesh/shared'
import { continueFrom, copySnapshots } from '@tickmesh/shared/internal'
import { HAS_SHARDS } from '#shards'
import type { FeatureRegistry } from '../extension/feature-registry.ts'
import type { Match } from '../match/match.ts'
import type { RoomOutput } from '../output/room-output.ts'
import type { HookRunner } from '../rules/hook-runner.ts'
import type { ReplicatedStateRegistry } from '../state/replicated-state-registry.ts'
import { unfit } from '../state/replicated-state-registry.ts'
import type { RoomReplica } from './room-replica.ts'
import { type NextVersion, refusalOf } from './upgrade-room.ts'
import { returnCalls } from './upgrade-timers-and-effects.ts'

export interface NewRoom {
  readonly match: Match
  readonly hooks: HookRunner
  readonly states: ReplicatedStateRegistry
  readonly output: RoomOutput
  readonly features: FeatureRegistry
}

/** With `lasts: 'world'`, the room wakes, and keeps the players who wait in it. Throws MALFORMED or SCHEMA_MISMATCH. */
export function resumeRoom(room: NewRoom, replica: RoomReplica, lasts: 'world' | 'session', late?: Uint8Array): void {
  const { match, hooks, states, output, features } = room
  if (replica.isDamaged || replica.waiting > 0) throw unfit('some of its ticks are damaged or not replayed yet')
  const version = { game: match.game, rules: hooks.rules }
  refuseIncompatible(replica, version)
  // Only shards get a copy that was not converted.
  const conversion =
    replica.conversion ?? (HAS_SHARDS ? returnCalls(replica.stateTables, version, replica.tick) : undefined)
  match.tick = replica.tick
  // Before the first tick, `onCreate` may not be done. It runs again here, so it must find an empty room.
  if (match.tick > 0) {
    // A copy that was read for waking serves nothing else.
    continueFrom(match.sim, replica.match.sim, lasts === 'world')
    copySnapshots(match.history, replica.match.history)
    match.attributes.adopt(replica.match.book.attributes)
  }
  output.startAfter(match.tick)
  states.adopt({ stateTables: replica.stateTables, match: replica.match, late, conversion }, lasts)
  features.emit('continued', match.tick)
}

/** Throws SCHEMA_MISMATCH. Changed rules are no new version of the game, so only the copy's state shows whether they fit. */
export function refuseIncompatible(replica: RoomReplica, next: NextVersion): void {
  const why = refusalOf(replica, next)
  if (why === undefined) return
  const remedy = 'Run rules that can continue it, or let the match end where it is.'
  throw new NetError('SCHEMA_MISMATCH', `the match cannot resume with this shard's rules: ${why}.`, remedy)
}
