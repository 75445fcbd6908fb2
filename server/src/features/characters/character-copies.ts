/**
 * Records two facts about each player's character:
 *
 * - The rules have used it, by `of` or `change`. Until then no copy can exist anywhere, so none can overwrite an edit.
 * - One call has used it, and has written an attribute, an unsaved field or a timer's data. A deploy converts characters but
 *   no such copy.
 */
import type { Match } from '../../room/match/match.ts'
import type { Transaction } from '../../room/match/transaction.ts'
import { CHARACTER_COPIES } from '../../room/state/character-copies-state.ts'
import type { ResumeContext, StateNote, StateOwner } from '../../room/state/replicated-state-api.ts'
import { ReplicatedTable } from '../../room/state/replicated-table.ts'

const NO_CALL = -1

export class CharacterCopies implements StateOwner {
  readonly state = CHARACTER_COPIES
  readonly #table = new ReplicatedTable(CHARACTER_COPIES)
  readonly #transaction: Transaction
  /** By seat: the last call that has used its character. */
  readonly #usedIn: Float64Array
  #lastUseIn = NO_CALL
  #lastWriteIn = NO_CALL

  constructor({ game, transaction }: Match) {
    this.#transaction = transaction
    this.#usedIn = new Float64Array(game.seatRows).fill(NO_CALL)
  }

  /** The seat has got a character. */
  reset(seat: number): void {
    this.#usedIn[seat] = NO_CALL
    this.#table.set({ seat, mayExist: false, isUsed: false })
  }

  /** Also true if that is unknown, because the player has joined under an earlier release. */
  isUsed(seat: number): boolean {
    return this.#table.get(seat)?.isUsed ?? true
  }

  /** The rules get the seat's character, by `of` or `change`. */
  noteUse(seat: number): void {
    const { call } = this.#transaction
    // A throw does not undo this, because the rules' own variables keep their values.
    if (!this.isUsed(seat)) this.#table.set({ seat, mayExist: false, isUsed: true })
    if (this.#usedIn[seat] !== call) this.#beforeNote(seat)
    this.#usedIn[seat] = this.#lastUseIn = call
    if (this.#lastWriteIn === call) this.#markIfUsed(seat)
  }

  /** The rules write something that can hold a copy of any character. */
  noteWrite(): void {
    if (this.#lastWriteIn !== this.#transaction.call) this.#beforeNote(0)
    this.#lastWriteIn = this.#transaction.call
    if (this.#lastUseIn !== this.#lastWriteIn) return
    for (let seat = 1; seat < this.#usedIn.length; seat++) this.#markIfUsed(seat)
  }

  /** A call with a number of its own needs no undo, because no later call has that number. */
  #beforeNote(seat: number): void {
    if (this.#transaction.sharesCall) this.#restoreOnUndo(seat)
  }

  #restoreOnUndo(seat: number): void {
    const usedIn = this.#usedIn[seat] ?? NO_CALL
    const [lastUseIn, lastWriteIn] = [this.#lastUseIn, this.#lastWriteIn]
    this.#transaction.onUndo(() => {
      this.#usedIn[seat] = usedIn
      this.#lastUseIn = lastUseIn
      this.#lastWriteIn = lastWriteIn
    })
  }

  #markIfUsed(seat: number): void {
    if (this.#usedIn[seat] === this.#transaction.call && this.#table.get(seat)?.mayExist !== true) this.#mark(seat)
  }

  #mark(seat: number): void {
    this.#transaction.onCommit(() => this.#table.set({ seat, mayExist: true, isUsed: true }))
  }

  note(notes: StateNote[], which: 'all' | 'changes'): void {
    this.#table.note(notes, which)
  }

  /** What an earlier release has not recorded stays unknown. */
  adopt(context: ResumeContext): void {
    for (const { seat } of [...this.#table.values()]) this.#table.delete(seat)
    this.#table.adopt(context)
  }
}
