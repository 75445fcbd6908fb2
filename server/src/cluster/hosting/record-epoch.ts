/** A new owner's first write to a room's journal. */

import type { RoomEpoch } from '../../core/membership.ts'
import type { JournalStore } from '../../journal/journal-store.ts'
import type { RoomStandbyStream } from '../../journal/standby-stream.ts'

interface StartedRoom {
  readonly id: string
  readonly epoch: RoomEpoch
  readonly stream: RoomStandbyStream
}

/**
 * Writes the journal before the room acts or gets a standby, where a crash would otherwise leave a wrong one: a late
 * shard restores the file under an earlier epoch, even if the match has ended since. And without a standby, a migrated
 * room needs its journal before the last owner deletes its own. Returns whether the file has the room's state.
 */
export function recordEpoch(store: JournalStore, { id, epoch, stream }: StartedRoom, inherits: boolean): boolean {
  const stored = store.load(id)
  if (inherits) {
    // Otherwise a crash before the first tick would leave a file that the coordinator takes for stale.
    if (stored !== undefined) store.receive?.({ id, epoch, journal: stored })
    return true
  }
  // `began` deletes a sibling's file.
  const hasOlderFile = stored !== undefined && store.isOrphan?.(id) !== true
  if (stream.room?.match.tick === 0 || !(hasOlderFile || store.syncsAll === true)) return false
  const journal = { keyframe: stream.keyframe('for-restart'), records: [] }
  if (store.receive?.({ id, epoch, journal }) === true) return true
  if (store.syncsAll === true) store.files?.adoptFromSibling(id)
  return false
}
