/** Recognizes a client that joins again after an interrupted `onJoin`. It has no resume token yet. */
import { accountOf } from '../../store/account.ts'
import type { Newcomer } from './resume-token.ts'

/** Undefined if the client has no account, guest secret or ticket. */
export function joinerOf({ identity, guestHash, ticketId }: Newcomer): string | undefined {
  return accountOf(identity) ?? guestHash ?? ticketId
}
