/** Says what a version of the game would do with a saved world, and writes nothing. */

import { NetError } from '@tickmesh/shared'
import { type ConversionOutcome, KeyframeEncoder, packedLevelOf, runToCompletion } from '@tickmesh/shared/internal'
import { forOtherVersions, packHead } from '../../room/backup/keyframe-header.ts'
import type { RoomReplica } from '../../room/backup/room-replica.ts'
import { packNotes } from '../../room/backup/state-change-codec.ts'
import type { NextVersion } from '../../room/backup/upgrade-room.ts'
import { worldNotesOf } from '../../room/backup/upgrade-timers-and-effects.ts'
import type { Content } from '../../store/store-api.ts'
import { packWorld, readWorld, withWayBack } from './stored-world.ts'

export type WorldDryRun =
  | {
      readonly verdict: 'same' | 'converted' | 'cut'
      /** What this version would set aside, drop or evict. What was aside before, and stays aside, does not count. */
      readonly cuts: readonly ConversionOutcome[]
      /** What this version would save next. */
      readonly content: Content
    }
  | { readonly verdict: 'refused'; readonly cause: string }

export function dryRunWorld(next: NextVersion, saved: Content): WorldDryRun {
  try {
    const replica = readWorld(next, saved)
    const { hasChanged = false, cuts: all = [] } = replica.conversion ?? {}
    const cuts = all.filter(({ fate }) => fate !== 'waiting' && fate !== 'returned')
    const verdict = cuts.length > 0 ? 'cut' : hasChanged ? 'converted' : 'same'
    return { verdict, cuts, content: contentOf(next, replica) }
  } catch (error) {
    if (!(error instanceof NetError)) throw error
    return { verdict: 'refused', cause: error.text }
  }
}

function contentOf(next: NextVersion, { head, match, stateTables, tick }: RoomReplica): Content {
  const packed = {
    about: packHead({ ...head, ...forOtherVersions(next.game, next.rules) }),
    session: packNotes(worldNotesOf(stateTables)),
  }
  const journal = runToCompletion(new KeyframeEncoder(match.sim).capture(match.book.attributes))
  const level = packedLevelOf(match.sim.world)?.bytes
  const world = { tick, ...packed, journal, ...(level && { level }) }
  return runToCompletion(packWorld(runToCompletion(withWayBack(next, world))))
}
