/** The parts of one room that own a state. Copies, saves and idle periods ask them all through this, and name none. */

import { NetError } from '@tickmesh/shared'
import type { ResumeContext, RoomState, StateNote, StateOwner } from './replicated-state-api.ts'

export class ReplicatedStateRegistry {
  readonly #states: readonly RoomState[]
  /** In the order of their states. */
  readonly #parts: StateOwner[] = []

  constructor(states: readonly RoomState[]) {
    this.#states = states
  }

  /** Returns the part. Undefined stands for a part that this room does not need. */
  add<Part extends StateOwner | undefined>(part: Part): Part {
    if (part === undefined) return part
    if (!this.#states.includes(part.state)) throw new Error("A part's state is missing in ROOM_STATES. Add it there.")
    this.#parts.push(part)
    this.#parts.sort((a, b) => this.#states.indexOf(a.state) - this.#states.indexOf(b.state))
    return part
  }

  /** Adds notes about what has changed since the last call. */
  noteChanges(notes: StateNote[]): void {
    for (let i = 0; i < this.#parts.length; i++) this.#parts[i]?.note(notes, 'changes')
  }

  /** Describes all that lasts as long as `lasts` says, or longer. */
  notes(lasts: 'world' | 'session'): StateNote[] {
    const notes: StateNote[] = []
    for (const part of this.#lasting(lasts)) part.note(notes, 'all')
    return notes
  }

  adopt(arrival: ResumeContext, lasts: 'world' | 'session'): void {
    for (const part of this.#lasting(lasts)) if (arrival.match.tick > 0 || part.state.isEarly) part.adopt(arrival)
  }

  #lasting(lasts: 'world' | 'session'): StateOwner[] {
    return this.#parts.filter(({ state }) => lasts === 'session' || state.lasts === 'world')
  }

  /** Grows when a state changes that lasts with the world. */
  get worldRevision(): number {
    let sum = 0
    for (let i = 0; i < this.#parts.length; i++) {
      const part = this.#parts[i]
      if (part?.state.lasts === 'world') sum += part.revision ?? 0
    }
    return sum
  }

  /** Why the room must not go idle now; '' if it may. */
  get busyBecause(): string {
    for (let i = 0; i < this.#parts.length; i++) {
      const why = this.#parts[i]?.busyBecause
      if (why !== undefined) return why
    }
    return ''
  }

  /** Returns `tick`, or the earlier one by which an idle period must end. */
  dueBy(tick: number): number {
    let due = tick
    for (let i = 0; i < this.#parts.length; i++) due = Math.min(due, this.#parts[i]?.dueTick ?? due)
    return due
  }
}

/** The error of a part that cannot adopt its state. */
export function unfit(why: string): NetError {
  return new NetError('MALFORMED', `cannot restore the room from its copy: ${why}.`, 'Use the copy of another standby.')
}
