/** A server in a page sees no IP addresses. So it needs no ipaddr.js, which is CommonJS and fails unbundled. */
import { accountOf } from '../store/account.ts'

export const subjectOf = (who: unknown): string => accountOf(who) ?? ''
