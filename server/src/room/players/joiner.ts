/** Recognizes a person in a room, across connections and calls of `join`. */
import { accountOf } from '../../store/account.ts'
import type { Newcomer } from './resume-token.ts'

/** Undefined for a bot, and for an identity without an account whose client has sent no guest secret. */
export function personOf({ identity, guestId }: Pick<Newcomer, 'identity' | 'guestId'>): string | undefined {
  return accountOf(identity) || guestId
}

/** Recognizes a client that joins again after an interrupted `onJoin`. */
export function joinerOf(who: Newcomer): string | undefined {
  return personOf(who) ?? who.ticketId
}
