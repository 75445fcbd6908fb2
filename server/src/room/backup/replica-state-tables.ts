/** A copy's states of a room, made from notes. With the world, they are all that a match needs to resume. */
import { isRecord } from '@tickmesh/shared/internal'
import type { RoomState, Rows, StateNote, Version } from '../state/replicated-state-api.ts'
import { ALL_STATES, STATE_OF_KIND } from './replicated-state-list.ts'

export class ReplicaStateTables implements Rows {
  readonly #states = new Map<RoomState, Map<unknown, unknown>>()

  of<Row>(state: RoomState<Row>): Map<unknown, Row> {
    const rows = this.#states.get(state) ?? new Map()
    this.#states.set(state, rows)
    return rows as Map<unknown, Row>
  }

  rowsOf<Row>(state: RoomState<Row>): Row[] {
    return [...this.of(state).values()]
  }

  /** The rows are copied, too, because a conversion changes some in place. */
  copy(): ReplicaStateTables {
    const copy = new ReplicaStateTables()
    for (const [state, rows] of this.#states)
      for (const [key, row] of rows) copy.of(state).set(key, isRecord(row) ? { ...row } : row)
    return copy
  }

  /** Returns false if no room can have this state. After that, the tables must not be used any more. */
  apply(notes: readonly StateNote[]): boolean {
    for (const note of notes) {
      const state = STATE_OF_KIND.get(note[0])
      if (state?.fold(this.of(state), note) === false) return false
    }
    return true
  }

  /** Returns why the match cannot go on under this version, or undefined. */
  refusal(next: Version): string | undefined {
    for (const state of ALL_STATES) {
      const why = state.refusal?.(this.rowsOf(state), next)
      if (why !== undefined) return why
    }
    return undefined
  }
}
