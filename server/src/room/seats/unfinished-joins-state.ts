/** What the copies of a room know of the players whose unfinished `async` `onJoin` has committed a change. */
import { is, isRecord } from '@tickmesh/shared/internal'
import { type IdentityNote, isWho } from '../players/session-state.ts'
import { table } from '../state/replicated-table.ts'
import { isSeat } from '../state/state-change-validators.ts'

export interface UnfinishedJoin {
  readonly seat: number
  readonly who: IdentityNote
  readonly attributes: Readonly<Record<string, unknown>>
}

export const UNFINISHED_JOINS = table<UnfinishedJoin>({
  kind: 'paid-join',
  lasts: 'session',
  fields: { seat: is(isSeat), who: is(isWho), attributes: is(isRecord) },
  max: 1_000,
})
