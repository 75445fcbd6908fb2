/**
 * A travel can fail after its call has committed: the destination is full or refuses the player, or the client never
 * arrives. No refund could be right then, because the call may have given the toll to someone. So the call fails.
 */
import { NetError } from '@tickmesh/shared'
import type { Transaction } from '../match/transaction.ts'

/** `findLoss` names what the call has taken from the traveller. It runs last, because the toll may follow the travel. */
export function refuseToll(transaction: Transaction, findLoss: () => string | undefined): void {
  if (transaction.depth === 0) return
  // The error should lead to the line of `room.travel`, which is no longer on the stack when it is thrown.
  const { stack = '' } = new Error()
  transaction.beforeEnd(() => {
    const loss = findLoss()
    if (loss === undefined) return
    const error = new NetError(
      'BAD_STATE',
      `the call took "${loss}" from a player and called room.travel, so it is undone: if the travel failed, the player would have paid for nothing.`,
      "Charge a toll in the destination's `onJoin`. If the change is meant to stay even then, pass `noRefund: true` to room.travel.",
    )
    throw Object.assign(error, { stack: stack.replace(/^Error\b/, () => String(error)) })
  })
}
