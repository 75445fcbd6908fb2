/**
 * Queues the effects of the rules when their call commits. A queued effect can replace another and make a save due, which
 * no undo could take back. The limits count the waiting ones, too, so they throw in the call that reaches them.
 */
import type { CheckedData } from '../api/check-timer-and-effect-data.ts'
import type { HeldEffect } from '../effects/answering-calls.ts'
import type { Transaction } from '../match/transaction.ts'

export class HeldEffects {
  /** The oldest comes first. */
  readonly all: HeldEffect[] = []
  /** How much their data take, packed. */
  bytes = 0
  readonly #transaction: Transaction

  constructor(transaction: Transaction) {
    this.#transaction = transaction
  }

  hold({ bytes }: CheckedData, asker: object | undefined, queue: () => void): void {
    this.all.push({ asker, bytes })
    this.bytes += bytes
    const release = (): void => {
      this.bytes -= this.all.pop()?.bytes ?? 0
    }
    this.#transaction.onUndo(release)
    this.#transaction.onCommit(() => {
      release()
      queue()
    })
  }
}
