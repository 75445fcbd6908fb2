/** Keeps stopped rooms for the next server of the same process. It has no ticks, because no server outlives the process. */

import { claimOf, type JournalStore, type StoppedRoom, type StoredJournal } from '../journal/journal-store.ts'
import type { RoomEpoch } from '../journal/owner-epoch.ts'
import type { MovingRoom } from '../room/backup/upgrade-room.ts'

export class MemoryJournals implements JournalStore {
  readonly stopped = new Map<string, StoppedRoom>()
  /** The rooms whose matches could not resume. `DevMatches` clears this for each server. */
  readonly refused = new Set<string>()
  readonly #running = new Map<string, RoomEpoch>()

  get found(): JournalStore['found'] {
    return [...this.stopped.values()].map(claimOf)
  }

  began(id: string, epoch: RoomEpoch): void {
    this.drop(id)
    this.#running.set(id, epoch)
  }

  record(): void {}

  copy(): void {}

  ended(id: string): void {
    this.#running.delete(id)
  }

  shelved(id: string, keyframe?: MovingRoom): void {
    const epoch = this.#running.get(id)
    this.ended(id)
    if (epoch !== undefined && keyframe !== undefined)
      this.stopped.set(id, { id, epoch, journal: { keyframe, records: [] } })
  }

  load(id: string): StoredJournal | undefined {
    return this.stopped.get(id)?.journal
  }

  drop(id: string): void {
    this.stopped.delete(id)
  }

  setAside(id: string): string {
    this.drop(id)
    this.refused.add(id)
    return ''
  }
}
