/** Tables that stored matches and shards of earlier releases still have. Copies read them, and no room adopts them. */
import { table } from './replicated-table.ts'
import { NAME, STRING, TIME } from './state-change-validators.ts'

export interface JoinRow {
  readonly id: string
  readonly joiner: string
  readonly untilMs: number
}

export const JOIN_EFFECTS = table<JoinRow & { readonly name: string }>({
  kind: 'join-effect',
  lasts: 'session',
  fields: { id: NAME, name: NAME, joiner: STRING, untilMs: TIME },
  max: 4_096,
  forgetsOldest: true,
})

export const JOIN_STAKES = table<JoinRow>({
  kind: 'join-stake',
  lasts: 'world',
  fields: { id: NAME, joiner: STRING, untilMs: TIME },
  max: 4_096,
  forgetsOldest: true,
})
