/** What the copies of a room know of the effects that unfinished `async` `onJoin` hooks have queued. */
import { table } from './replicated-table.ts'
import { NAME, STRING, TIME } from './state-change-validators.ts'

export interface JoinEffect {
  readonly id: string
  readonly name: string
  /** See `payeeOf`. */
  readonly joiner: string
  /** In cluster time. */
  readonly untilMs: number
}

export const JOIN_EFFECTS = table<JoinEffect>({
  kind: 'join-effect',
  lasts: 'session',
  fields: { id: NAME, name: NAME, joiner: STRING, untilMs: TIME },
  max: 4_096,
  forgetsOldest: true,
})
