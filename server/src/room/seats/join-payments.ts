/**
 * Decides whether an `onJoin` may charge its player, that is, change saved data or queue an effect. Such a change outlasts
 * the stay, and even the match. So of all runs of `onJoin` for one call of `join`, at most one may make it.
 */
import { retryOf } from '@tickmesh/shared'
import { LateCallError } from '../api/departed-player-guard.ts'
import { notRepeated } from '../connection/player-connection.ts'
import type { Transaction } from '../match/transaction.ts'
import type { ServerPlayer } from '../players/player.ts'

/** Call this at each such change of the player's `onJoin`. If it may not make it, its transaction fails. */
export function chargeJoin(player: ServerPlayer, transaction: Transaction): void {
  const refusal = refusalOf(player)
  if (refusal !== undefined) {
    // The hook could catch an error that is thrown here, and keep the change.
    return transaction.beforeEnd(() => {
      throw refusal
    })
  }
  transaction.onCommit(() => {
    player.connection.isJoinPaid = true
    player.who.permit?.end()
  })
}

function refusalOf({ connection, who, leaveReason, stay }: ServerPlayer): Error | undefined {
  if (connection.isJoinPaid) return undefined
  const ended = connection.endReason ?? leaveReason
  // Its client may be joining again, and take this run for one that has cost nothing.
  if (stay.isJoining && ended !== undefined && retryOf(ended.code) !== 'never')
    return new LateCallError('an effect or a change of saved data')
  return who.permit?.mayCharge() === false ? notRepeated() : undefined
}
