/**
 * Remembers which rooms have ended, and the epoch of each room's last owner. After a change of membership, new
 * coordinators get the latest entries, so that no shard resumes an ended room from an old copy.
 */
import { setBounded } from '../../core/bounded-map.ts'
import { compareEpochs, type RoomEpoch } from '../../core/membership.ts'
import type { RoomClaim } from './messages.ts'

const MAX_ENDED = 4_000
/** How long an ended room is reported to new coordinators. */
const REPORTED_MS = 60_000

export class EndedRooms {
  readonly #rooms = new Map<string, { readonly epoch: RoomEpoch; readonly sinceMs: number }>()

  note(id: string, epoch: RoomEpoch, nowMs: number): void {
    const known = this.epochOf(id)
    if (known === undefined || compareEpochs(known, epoch) < 0)
      setBounded(this.#rooms, id, { epoch, sinceMs: nowMs }, MAX_ENDED)
  }

  /** The epoch of the room's last owner. Undefined if the room has not ended, as far as this shard knows. */
  epochOf(id: string): RoomEpoch | undefined {
    return this.#rooms.get(id)?.epoch
  }

  *recent(nowMs: number): IterableIterator<RoomClaim> {
    for (const [id, { epoch, sinceMs }] of this.#rooms) if (nowMs < sinceMs + REPORTED_MS) yield { id, epoch }
  }
}
