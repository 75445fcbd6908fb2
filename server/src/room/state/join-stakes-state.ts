/** What the copies of a room know of the unfinished joins that have committed a stake. */
import { table } from './replicated-table.ts'
import { NAME, STRING, TIME } from './state-change-validators.ts'

export interface JoinStake {
  /** The id of the player whose `onJoin` has committed it. */
  readonly id: string
  /** See `joinerOf`. */
  readonly joiner: string
  /** In cluster time. */
  readonly untilMs: number
}

/** A persistent room saves these, because it may wake from a save that has the stake. */
export const JOIN_STAKES = table<JoinStake>({
  kind: 'join-stake',
  lasts: 'world',
  fields: { id: NAME, joiner: STRING, untilMs: TIME },
  max: 4_096,
  forgetsOldest: true,
})
