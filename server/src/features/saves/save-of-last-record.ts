/** Prepares a save from what a running room's copies have, for when the room's own state cannot be saved. */
import { packedLevelOf } from '@tickmesh/shared/internal'
import type { UntypedRules } from '../../room/api/check-rules.ts'
import { headOf } from '../../room/backup/keyframe-header.ts'
import { RoomReplica } from '../../room/backup/room-replica.ts'
import type { StandbyBackup } from '../../room/backup/standby-backup.ts'
import type { UnconvertedCopy } from '../../room/backup/upgrade-room.ts'
import type { Match } from '../../room/match/match.ts'
import type { RoomOptions } from '../../room/match/room-options.ts'
import type { SavesHead } from '../../room/state/save-session-state.ts'
import { type PreparedSave, tablesOf } from './fallback-save.ts'
import { lastSaveOfCopy, type MatchCopy } from './rows-of-copy.ts'

export interface RecordedRoom {
  readonly match: Match
  readonly rules: UntypedRules
  readonly options: RoomOptions
  readonly backup: Pick<StandbyBackup, 'adopted' | 'copied' | 'hasLastGood' | 'lastGood'>
}

/** Returns undefined if the room has no record, or if that cannot be saved either. */
export function saveOfLastRecord(room: RecordedRoom, saves: SavesHead): PreparedSave | undefined {
  const { match, backup } = room
  const { adopted } = backup
  const copied = backup.copied()
  const own = adopted?.stateTables ?? tablesOf(copied?.notes)
  if (own === undefined) return undefined
  const copy = adopted?.unconverted ? beforeConversion(adopted.unconverted) : ownCopy(room, saves, own)
  const { tick = copied?.tick ?? match.tick, stateTables, contents } = lastSaveOfCopy(copy)
  return contents && { tick, stateTables, contents }
}

function ownCopy(
  { match, rules, options, backup }: RecordedRoom,
  saves: SavesHead,
  stateTables: MatchCopy['stateTables'],
): MatchCopy {
  const { game, sim } = match
  const head = { ...headOf(match, rules, options, 'for-upgrade'), saves }
  function readWorld() {
    if (!backup.hasLastGood) throw new Error('it has no last good tick')
    const replica = new RoomReplica(game, backup.lastGood('for-upgrade'), options.clock)
    return { head, match: replica.match, version: { game, rules } }
  }
  return { head, stateTables, level: match.tick > 0 ? packedLevelOf(sim.world)?.bytes : undefined, readWorld }
}

function beforeConversion({ head, match, stateTables, level, diverged }: UnconvertedCopy): MatchCopy {
  function readWorld() {
    if (diverged !== undefined) throw new Error(`its ticks from ${diverged} on cannot be computed again`)
    return { head, match }
  }
  return { head, stateTables, level, readWorld }
}
