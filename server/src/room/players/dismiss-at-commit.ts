/** A kick or a travel ends a connection, which cannot be undone. So it waits until the call of the rules has ended. */
import type { CloseReason } from '@tickmesh/shared'
import type { Transaction } from '../match/transaction.ts'
import type { ServerPlayer } from './player.ts'

/** The rest of the call already sees that the player is leaving. */
export function dismissAtCommit(
  transaction: Transaction,
  { connection }: ServerPlayer,
  reason: CloseReason,
  dismiss: () => void,
): void {
  const unmark = (): void => {
    if (connection.endReason === reason) connection.endReason = undefined
  }
  connection.endReason ??= reason
  transaction.onUndo(unmark)
  transaction.onCommit(() => {
    unmark()
    dismiss()
  })
}
