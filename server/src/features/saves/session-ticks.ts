/** Follows a room's ticks for its save session, also where they jump. It outlives the room, and does not refer to it. */
import type { RoomFeature } from '../../room/extension/room-feature.ts'

export class SessionTicks implements RoomFeature {
  /** The room's newest complete tick. */
  newest = 0
  /** The tick of the last confirmed save, or at which the room began. Undefined if a copy does not say. */
  saved: number | undefined = 0
  reverted: number | undefined

  continued(tick: number): void {
    this.newest = tick
  }

  woke(): void {
    this.saved = this.newest
  }

  skipped(_from: number, to: number): void {
    this.newest = to
  }
}
