/**
 * Records whose character the rules may have copied into the match: one call has used that character, and has written an
 * attribute or a field that is not saved. A deploy converts characters but no such copy, so it needs this fact.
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
    this.#table.set({ seat, mayExist: false })
  }

  /** The rules get the seat's character, by `of` or `change`. */
  noteUse(seat: number): void {
    const { call } = this.#transaction
    this.#usedIn[seat] = this.#lastUseIn = call
    if (this.#lastWriteIn === call && this.#isUnmarked(seat)) this.#mark(seat)
  }

  /** The rules write an attribute, or a field that is not saved. */
  noteWrite(): void {
    const { call } = this.#transaction
    if (this.#lastWriteIn === call) return
    this.#lastWriteIn = call
    this.#transaction.onUndo(this.#forgetWrite)
    if (this.#lastUseIn !== call) return
    for (let seat = 1; seat < this.#usedIn.length; seat++)
      if (this.#usedIn[seat] === call && this.#isUnmarked(seat)) this.#mark(seat)
  }

  readonly #forgetWrite = (): void => {
    this.#lastWriteIn = NO_CALL
  }

  #isUnmarked(seat: number): boolean {
    return this.#table.get(seat)?.mayExist !== true
  }

  #mark(seat: number): void {
    this.#transaction.onCommit(() => this.#table.set({ seat, mayExist: true }))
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
