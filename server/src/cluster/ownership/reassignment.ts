/**
 * How a room gets a new owner by a planned migration. The present owner asks the coordinator for an epoch for the next
 * owner. That is another shard, or the present owner itself after a failed migration. The next owner reports when it runs
 * the room with exactly this epoch, and is then registered.
 *
 * Only one epoch is reserved for a room at a time. Only the shard that asked for it may replace it.
 */

import { isSameEpoch, type RoomEpoch } from '../../core/membership.ts'
import type { ShardId } from '../../core/shard-id.ts'
import type { OwnershipContext } from './context.ts'
import type { CoordinatorRoomTable } from './coordinator-room-table.ts'
import type { RoomMessageBody } from './messages.ts'
import type { ReservedEpoch } from './ownership-rules.ts'

interface Reserved extends ReservedEpoch {
  readonly request: number
}

export class Reassignment {
  readonly #context: OwnershipContext
  readonly #rooms: CoordinatorRoomTable
  readonly #nextEpoch: () => RoomEpoch
  readonly #reserved = new Map<string, Reserved>()

  constructor(context: OwnershipContext, rooms: CoordinatorRoomTable, nextEpoch: () => RoomEpoch) {
    this.#context = context
    this.#rooms = rooms
    this.#nextEpoch = nextEpoch
  }

  reassign(asker: ShardId, asked: Extract<RoomMessageBody, { readonly t: 'rename' }>, nowMs: number): void {
    const { request, id, epoch: askerEpoch, to } = asked
    const { rules, send } = this.#context
    const before = this.#reserved.get(id)
    if (before?.asker === asker && request <= before.request) {
      // A repeated request gets the same answer again. A request that is older than the latest one is ignored.
      if (request === before.request) send(asker, { t: 'renamed', request, epoch: before.epoch }, nowMs)
      return
    }
    const coordinator = this.#rooms.knowledge(nowMs)
    const owner = this.#rooms.locations.get(id)
    const toIsMember = this.#rooms.installed.shardIds.has(to)
    if (!rules.mayReassign({ home: coordinator, asker, under: askerEpoch, owner, toIsMember, before }))
      return send(asker, { t: 'refused', request }, nowMs)
    const epoch = this.#nextEpoch()
    this.#reserved.set(id, { asker, to, request, epoch })
    send(asker, { t: 'renamed', request, epoch }, nowMs)
  }

  /** A shard reports that it runs a room with the epoch that was reserved for it. */
  confirmNewOwner(from: ShardId, id: string, epoch: RoomEpoch, nowMs: number): void {
    const { rules, send } = this.#context
    const reserved = this.#reserved.get(id)
    const known = this.#rooms.locations.get(id)
    const ended = this.#context.ended.epochOf(id)
    const isKnown = known?.owner === from && isSameEpoch(known.epoch, epoch)
    const hasEnded = ended !== undefined && isSameEpoch(ended, epoch)
    if (!isKnown && !hasEnded) {
      if (!rules.mayRegister(from, epoch, reserved)) {
        const newer = [known?.epoch, reserved?.epoch, ended].find((other) => other && rules.isSuperseded(epoch, other))
        // Without a newer epoch, it is not certain whether the sender may run the room. It gets no answer, so that it
        // reports again later.
        return newer && send(from, { t: 'outranked', id, epoch: newer }, nowMs)
      }
      this.#reserved.delete(id)
      this.#rooms.register(id, from, epoch)
    }
    send(from, { t: 'registered', id, epoch }, nowMs)
  }

  /**
   * A shard reports that one of its rooms has ended. Returns true if the shard was the room's next owner, but was not
   * registered yet.
   */
  ended(from: ShardId, id: string, epoch: RoomEpoch): boolean {
    const reserved = this.#reserved.get(id)
    if (reserved === undefined) return false
    const ran = reserved.to === from && isSameEpoch(reserved.epoch, epoch)
    if (ran || reserved.asker === from) this.#reserved.delete(id)
    return ran
  }
}
