/** Tables that stored matches of earlier releases still have. Copies read them, and no room adopts them. */
import { flag, optional } from '@tickmesh/shared/internal'
import { table } from './replicated-table.ts'
import { COUNT, NAME, STRING, TIME, WORD } from './state-change-validators.ts'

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

/** The generator behind `room.random` up to 0.9.0. It only repeats the failed tick of a crash file. */
export const RANDOM = table<Record<'a' | 'b' | 'c' | 'd', number>>({
  kind: 'random',
  lasts: 'session',
  fields: { a: WORD, b: WORD, c: WORD, d: WORD },
  max: 1,
})

export const CHARACTER_COPIES = table<{
  readonly seat: number
  readonly mayExist: boolean
  readonly isUsed?: boolean | undefined
}>({
  kind: 'copied',
  lasts: 'session',
  fields: { seat: COUNT, mayExist: flag, isUsed: optional(flag) },
  max: 1_001,
})
