/** Rooms whose owners were removed. Such a room is *lost* once it is certain that no other shard takes it over. */
import { setBounded } from '../../core/bounded-map.ts'
import { compareEpochs, type RoomEpoch } from '../../core/membership.ts'
import type { RoomClaim } from './messages.ts'

const MAX_OWNERLESS = 10_000

export class OwnerlessRooms {
  readonly #epochs = new Map<string, RoomEpoch>()
  readonly #unreported = new Set<string>()

  add(id: string, epoch: RoomEpoch): void {
    const known = this.#epochs.get(id)
    if (known !== undefined && compareEpochs(known, epoch) >= 0) return
    setBounded(this.#epochs, id, epoch, MAX_OWNERLESS)
    this.#unreported.add(id)
  }

  has(id: string): boolean {
    return this.#epochs.has(id)
  }

  epochOf(id: string): RoomEpoch | undefined {
    return this.#epochs.get(id)
  }

  /** Whether the room is ownerless, and has had no owner since the one with this epoch. */
  isOwnerlessSince(id: string, epoch: RoomEpoch): boolean {
    const last = this.#epochs.get(id)
    return last !== undefined && compareEpochs(last, epoch) <= 0
  }

  delete(id: string): void {
    this.#epochs.delete(id)
  }

  /** Returns each lost room once, as soon as `isFinal` says that it will get no owner any more. */
  takeUnreported(isFinal: (id: string) => boolean): RoomClaim[] {
    const rooms: RoomClaim[] = []
    for (const id of this.#unreported) {
      const epoch = this.#epochs.get(id)
      if (epoch !== undefined && !isFinal(id)) continue
      this.#unreported.delete(id)
      if (epoch !== undefined) rooms.push({ id, epoch })
    }
    return rooms
  }

  *claims(): IterableIterator<RoomClaim> {
    for (const [id, epoch] of this.#epochs) yield { id, epoch }
  }
}
