/** The request by which a shard repeats who waits in its ranked queues, and the reply of the shard that makes the matches. */
import { flag, listOf, optional, readerOf, shape, type Validated, where } from '@tickmesh/shared/internal'
import { COUNT, FINITE, ROOM_ID, text } from '../../core/message-field-validators.ts'

export const QUEUE = 'queue'
/** The request by which a room's shard names the players whose match was called off, although they came. */
export const STOOD_UP = 'stood-up'
export const MAX_REPORTED = 100
export const MAX_RANKED_PLAYERS = 128

export type Pool = Validated<typeof POOL>
export type Search = Validated<typeof SEARCH>
export type SearchState = Validated<typeof STATE>
export type StoodUp = Validated<typeof ONE_STOOD_UP>

/** Only players with equal pools play together. A version also says which game it is. */
const POOL = where(
  shape({ queue: text(64), version: text(200), teams: COUNT, size: COUNT }),
  ({ teams, size }) => teams >= 2 && size >= 1 && teams * size <= MAX_RANKED_PLAYERS,
)
const SEARCH = shape({
  id: text(64),
  account: text(400),
  name: text(64),
  skill: FINITE,
  pool: POOL,
  waitedMs: COUNT,
  isCancelled: flag,
})
/** The reply has one state for each search, in the same order. */
const STATE = shape({
  /** How many players wait in the pool. */
  waiting: COUNT,
  room: optional(ROOM_ID),
  /** The account has begun a newer search. */
  isReplaced: optional(flag),
  /** The waiting time that the account has kept from a match that was called off. */
  keptMs: optional(COUNT),
})
const ONE_STOOD_UP = shape({ queue: text(64), account: text(400), waitedMs: COUNT })

export const readSearches = readerOf(listOf(SEARCH, MAX_REPORTED))
export const readSearchStates = readerOf(listOf(STATE, MAX_REPORTED))
export const readStoodUp = readerOf(listOf(ONE_STOOD_UP, MAX_RANKED_PLAYERS))
