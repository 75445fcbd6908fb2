/**
 * Decides whether an `onJoin` may charge its player, that is, change saved data or queue an effect. Such a change outlasts
 * the player's visit, and even the match. So of all runs of `onJoin` for one call of `join`, at most one may make it.
 */
import { notRepeated } from '../connection/player-connection.ts'
import type { Transaction } from '../match/transaction.ts'
import type { ServerPlayer } from '../players/player.ts'

/** Call this at each such change of the player's `onJoin`. If it may not make it, its transaction fails. */
export function chargeJoin(player: ServerPlayer, transaction: Transaction): void {
  if (!player.connection.isJoinPaid && player.who.permit?.mayCharge() === false) {
    // The hook could catch an error that is thrown here, and keep the change.
    return transaction.beforeEnd(() => {
      throw notRepeated()
    })
  }
  transaction.onCommit(() => {
    player.connection.isJoinPaid = true
    player.who.permit?.end()
  })
}
