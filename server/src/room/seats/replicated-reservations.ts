/** Takes the seats that are reserved for tickets along with the match. */
import { is } from '@tickmesh/shared/internal'
import type { RoomTickClock } from '../match/room-tick-clock.ts'
import type { Reservation } from '../players/resume-token.ts'
import { seatRefusal } from '../players/session-state.ts'
import type { ResumeContext, StateNote, StateOwner } from '../state/replicated-state-api.ts'
import { table } from '../state/replicated-table.ts'
import { isSeat, NAME, TIME } from '../state/state-change-validators.ts'

/** In a copy, `untilMs` is in cluster time. */
export const RESERVATIONS = table<Reservation>({
  kind: 'reserve',
  off: 'unreserve',
  lasts: 'session',
  isEarly: true,
  fields: { seat: is(isSeat), ticketId: NAME, untilMs: TIME },
  max: 1_000,
  refusal: seatRefusal,
})

export class ReplicatedReservations implements StateOwner {
  readonly state = RESERVATIONS
  readonly #reservations: Map<number, Reservation>
  readonly #time: RoomTickClock
  #noted: ReadonlyMap<number, Reservation> | undefined

  constructor(reservations: Map<number, Reservation>, time: RoomTickClock) {
    this.#reservations = reservations
    this.#time = time
  }

  note(notes: StateNote[], which: 'all' | 'changes'): void {
    const now = this.#reservations
    const before = which === 'all' ? undefined : this.#noted
    if (now.size === 0 && before === undefined) return
    const count = notes.length
    for (const seat of before?.keys() ?? []) if (!now.has(seat)) notes.push(RESERVATIONS.offNoteOf(seat))
    for (const one of now.values())
      if (before?.get(one.seat) !== one)
        notes.push(RESERVATIONS.noteOf({ ...one, untilMs: this.#time.shared(one.untilMs) }))
    if (which === 'changes' && notes.length > count) this.#noted = now.size === 0 ? undefined : new Map(now)
  }

  adopt({ stateTables }: ResumeContext): void {
    for (const one of stateTables.rowsOf(RESERVATIONS))
      this.#reservations.set(one.seat, { ...one, untilMs: one.untilMs - this.#time.shared(0) })
  }
}
