/** Recognizes a client that joins again after an interrupted `onJoin`. That may be a new call of `join`. */
import { accountOf } from '../../store/account.ts'
import type { Newcomer } from './resume-token.ts'

/** Undefined if the client has no account, guest secret or ticket. */
export function joinerOf({ identity, guestHash, ticketId }: Newcomer): string | undefined {
  return accountOf(identity) ?? guestHash ?? ticketId
}
