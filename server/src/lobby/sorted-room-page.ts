/**
 * The first rooms that match a filter, in its order. It keeps some more than it shows, so it can follow changes without
 * reading all rooms. Only when too many have left must it read them again.
 */
import type { LobbyFilter } from '@tickmesh/shared'
import { roomOrder } from '@tickmesh/shared/internal'
import { firstNotBefore } from '../core/binary-search.ts'
import type { ListedRoom } from './state/lobby-api.ts'
import { matcherOf } from './state/room-filters.ts'

export const DEFAULT_LIMIT = 100
const SPARE = 200

/** Whether a client may see a room, whatever its filter. */
export type IsVisible = (room: ListedRoom) => boolean

export class SortedRoomPage {
  private readonly limit: number
  private readonly matches: (room: ListedRoom) => boolean
  private readonly order: (a: ListedRoom, b: ListedRoom) => number
  /** All matching rooms that come before `cutAt`, sorted. */
  private sorted: ListedRoom[] = []
  private readonly byId = new Map<string, ListedRoom>()
  /** The first matching room for which there was no space, as it was then. */
  private cutAt: ListedRoom | undefined

  constructor(filter: LobbyFilter) {
    this.limit = filter.limit ?? DEFAULT_LIMIT
    this.matches = matcherOf(filter)
    this.order = roomOrder(filter)
  }

  get shown(): ListedRoom[] {
    return this.sorted.slice(0, this.limit)
  }

  /** True if `shown` may lack rooms. Call `readAll` then. */
  get isShort(): boolean {
    return this.cutAt !== undefined && this.sorted.length < this.limit
  }

  readAll(rooms: Iterable<ListedRoom>, isVisible: IsVisible): void {
    this.sorted = []
    this.byId.clear()
    this.cutAt = undefined
    for (const room of rooms) this.add(room, isVisible)
  }

  /** `room` is undefined if the room is gone. Returns false if `shown` has certainly not changed. */
  change(id: string, room: ListedRoom | undefined, isVisible: IsVisible): boolean {
    const before = this.byId.get(id)
    if (before !== undefined) {
      this.byId.delete(id)
      this.sorted.splice(this.indexOf(before), 1)
    }
    return (room !== undefined && this.add(room, isVisible)) || before !== undefined
  }

  private add(room: ListedRoom, isVisible: IsVisible): boolean {
    if (this.cutAt !== undefined && this.order(room, this.cutAt) >= 0) return false
    if (!this.matches(room) || !isVisible(room)) return false
    this.sorted.splice(this.indexOf(room), 0, room)
    this.byId.set(room.id, room)
    const last = this.sorted.length > this.limit + SPARE ? this.sorted.pop() : undefined
    if (last !== undefined) {
      this.byId.delete(last.id)
      this.cutAt = last
    }
    return true
  }

  private indexOf(room: ListedRoom): number {
    return firstNotBefore(this.sorted, (other) => this.order(other, room) < 0)
  }
}
