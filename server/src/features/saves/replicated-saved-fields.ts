/**
 * Replicates the saved fields that are newer than their characters' rows, so that a server can save a match from its
 * journal or standby without replaying the game's steps. The fields of all players are written together, in each tick
 * that changes a row, begins a save or has a result outside the room. So the copy always has every character as of one
 * tick, and never half of a trade.
 */
import type { StateNote, StateOwner } from '../../room/state/replicated-state-api.ts'
import { ReplicatedTable } from '../../room/state/replicated-table.ts'
import { COMPLETE_FIELDS, NEWER_FIELDS } from '../../room/state/save-session-state.ts'
import type { SavedFieldSync } from './saved-field-sync.ts'

/** The kinds of notes whose tick must not be undone: messages in both directions, leaves, effects, travels and the end. */
export const BINDING_KINDS = new Set([
  'heard',
  'said',
  'gone',
  'effect',
  'effect-done',
  'travel',
  'due-travel',
  'closing',
])
const CHECKPOINT_KINDS = new Set(['checkpoint'])

export class ReplicatedSavedFields implements StateOwner {
  readonly state = NEWER_FIELDS
  readonly #table = new ReplicatedTable(NEWER_FIELDS)
  readonly #sync: SavedFieldSync
  /** For each seat, the tick of the last change that `#table` has, or 0 if the seat has no entry. */
  readonly #notedTicks: Int32Array
  readonly #followsCheckpoints: boolean
  #isDue = false

  /** In a persistent room, the fields must be of the same tick as the world's checkpoint. */
  constructor(sync: SavedFieldSync, seatRows: number, followsCheckpoints: boolean) {
    this.#followsCheckpoints = followsCheckpoints
    this.#sync = sync
    this.#notedTicks = new Int32Array(seatRows)
    this.#table.set(COMPLETE_FIELDS)
  }

  /** Call this when a row changes, or a save begins. */
  makeDue(): void {
    this.#isDue = true
  }

  /** `notes` has the tick's notes of all other states. */
  note(notes: StateNote[], which: 'all' | 'changes'): void {
    if (which === 'changes' && this.#needsUpdate(notes)) this.#update()
    this.#table.note(notes, which)
  }

  #needsUpdate(notes: readonly StateNote[]): boolean {
    return this.#followsCheckpoints ? hasKind(notes, CHECKPOINT_KINDS) : this.#isDue || hasKind(notes, BINDING_KINDS)
  }

  #update(): void {
    this.#isDue = false
    for (let seat = 1; seat < this.#notedTicks.length; seat++) {
      const tick = this.#sync.changedTickOf(seat)
      if (tick === this.#notedTicks[seat]) continue
      this.#notedTicks[seat] = tick
      if (tick === 0) this.#table.delete(seat)
      else this.#table.set({ seat, json: JSON.stringify(this.#sync.newerValuesOf(seat)) })
    }
  }

  /** A new room's rows have the values of its world, and its copies begin with a keyframe. */
  adopt(): void {}
}

export function hasKind(notes: readonly StateNote[], kinds: ReadonlySet<string>): boolean {
  for (let i = 0; i < notes.length; i++) if (kinds.has(notes[i]?.[0] ?? '')) return true
  return false
}
