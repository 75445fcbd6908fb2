/** Never written. Stored matches of 0.9.0 and earlier list here the players whose unfinished `onJoin` has written. */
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
