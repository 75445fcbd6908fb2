/** Recognizes a client that joins again after an interrupted `onJoin`. It has no resume token yet. */
import { accountOf } from '../../store/account.ts'
import type { Newcomer } from './resume-token.ts'

/** For how long a further join counts as the retry. `keepPlaying` and `joinAgain` retry for two minutes. */
export const RETRY_MS = 300_000

/** Undefined if the client has no account, guest secret or ticket. */
export function joinerOf({ identity, guestHash, ticketId }: Newcomer): string | undefined {
  return accountOf(identity) ?? guestHash ?? ticketId
}

/** Like `joinerOf`, but never the same for two people, who may share a browser and so a guest secret. */
export function payeeOf({ identity, ticketId }: Newcomer): string | undefined {
  return accountOf(identity) ?? ticketId
}
