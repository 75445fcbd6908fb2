/**
 * A travel can fail after its call has committed: the destination is full or refuses the player, or the client never
 * arrives. No refund could be right then, because the call may have given the toll to someone. So the call fails.
 */
import { NetError } from '@tickmesh/shared'
import type { Transaction } from '../match/transaction.ts'

/** Fails the call if it changes the traveller's character, before or after `room.travel`. */
export function refuseToll(transaction: Transaction, character: { readonly isChangedInCall: boolean }): void {
  if (transaction.depth === 0) return
  // The error should lead to the line of `room.travel`, which is no longer on the stack when it is thrown.
  const { stack = '' } = new Error()
  transaction.beforeEnd(() => {
    if (!character.isChangedInCall) return
    const error = new NetError(
      'BAD_STATE',
      "the call changed a player's character or saved fields, and called room.travel, so it is undone: the change would stay even if the travel failed.",
      "Charge a toll in the destination's `onJoin`. If the change should stay in any case, write `room.travel(player, { room, noRefund: true })`.",
    )
    throw Object.assign(error, { stack: stack.replace(/^Error\b/, () => String(error)) })
  })
}
