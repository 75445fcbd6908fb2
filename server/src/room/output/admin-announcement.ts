/**
 * The operators' notice to a room, such as before maintenance. Clients who come while it holds get it with their welcome.
 * It travels as a warning with `ms`, so clients that do not know it show it briefly.
 */

import { packToClient } from '../connection/player-connection.ts'
import type { RoomTickClock } from '../match/room-tick-clock.ts'
import { ReplicatedTable, table } from '../state/replicated-table.ts'
import { NAME, TIME } from '../state/state-change-validators.ts'

/** `untilMs` is in cluster time. */
export const ANNOUNCEMENT = table<{ message: string; untilMs: number }>({
  kind: 'announcement',
  lasts: 'session',
  isEarly: true,
  fields: { message: NAME, untilMs: TIME },
  keyOf: () => 0,
  max: 1,
})

export class AdminAnnouncement {
  readonly kept = new ReplicatedTable(ANNOUNCEMENT)
  readonly #time: RoomTickClock
  readonly #tellAll: (notice: object) => void

  constructor(time: RoomTickClock, tellAll: (notice: object) => void) {
    this.#time = time
    this.#tellAll = tellAll
  }

  /** The notice that holds now, and for how much longer. */
  get now(): { readonly message: string; readonly ms: number } | undefined {
    const { message = '', untilMs = 0 } = this.kept.get(0) ?? {}
    const ms = Math.round(untilMs - this.#time.shared(this.#time.nowMs()))
    return message !== '' && ms > 0 ? { message, ms } : undefined
  }

  /** Replaces the notice. An empty `message` with 0 `ms` takes it back. */
  set(message: string, ms: number): void {
    if (message === '' && this.now === undefined) return
    const time = this.#time
    // Standbys learn of it with a tick.
    time.handle.wake()
    this.kept.set({ message, untilMs: time.shared(time.nowMs()) + ms })
    this.#tellAll({ t: 'notice', kind: 'warning', message, ms })
  }

  /** `isBack`: the client has been here before, and may have missed that a notice was taken back or replaced. */
  withWelcome(isBack: boolean): Uint8Array[] {
    const now = this.now ?? (isBack && this.kept.get(0) !== undefined ? { message: '', ms: 0 } : undefined)
    return now === undefined ? [] : [packToClient({ t: 'notice', kind: 'warning', ...now })]
  }
}
