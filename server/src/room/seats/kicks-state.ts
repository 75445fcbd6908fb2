/** How a room, its copies and its saved world keep kicks. */
import { is, optional } from '@tickmesh/shared/internal'
import type { Kick } from '../api/rules-api.ts'
import { table } from '../state/replicated-table.ts'
import { NAME, STRING, TIME } from '../state/state-change-validators.ts'

/** 0.9.0 stored only `person` and `message`. */
export interface KickRow extends Omit<Kick, 'id'> {
  /** A hash, because a kick outlasts the erasure of its account. */
  readonly person: string
  readonly id?: string | undefined
  /** As in `Newcomer`. An erasure before this time was that of an earlier account with the same id. */
  readonly joinedMs?: number | undefined
}

const FLAG = optional(is((value): value is boolean => typeof value === 'boolean'))

export const KICKS = table<KickRow>({
  kind: 'kick',
  lasts: 'world',
  fields: {
    person: STRING,
    message: NAME,
    id: optional(NAME),
    atMs: optional(TIME),
    account: optional(STRING),
    joinedMs: optional(TIME),
    name: optional(NAME),
    isNameUnverified: FLAG,
    isErased: FLAG,
  },
  max: 1_000,
  forgetsOldest: true,
})

export function listedKick({ person, id = person, joinedMs: _joinedMs, ...rest }: KickRow): Kick {
  return { id, ...rest }
}

/** The message goes too, because it may name the person. */
export function anonymousKick({ person, id, atMs }: KickRow): KickRow {
  return { person, message: '', id, atMs, isErased: true }
}
