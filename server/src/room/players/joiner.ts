/** Recognizes a person in a room, across connections and calls of `join`. */
import { equalPlain } from '@tickmesh/shared/internal'
import { accountOf } from '../../store/account.ts'
import type { Newcomer } from './resume-token.ts'

export type Person = Pick<Newcomer, 'identity' | 'guestId'>

/** Undefined for a bot, and for an identity without an account whose client has sent no guest secret. */
export function personOf({ identity, guestId }: Person): string | undefined {
  return accountOf(identity) || guestId
}

/** A guest secret stands for a browser, in which several users may log in. Without an account, their identities tell them apart. */
export function isSamePerson(a: Person, b: Person): boolean {
  const person = personOf(a)
  if (person === undefined || person !== personOf(b)) return false
  return Boolean(accountOf(a.identity)) || equalPlain(a.identity, b.identity)
}

/** Recognizes a client that joins again after an interrupted `onJoin`. */
export function joinerOf(who: Newcomer): string | undefined {
  return personOf(who) ?? who.ticketId
}
