/** The request by which a shard repeats who waits in its ranked queues, and the reply of the shard that makes the matches. */
import { flag, is, listOf, optional, readerOf, record, where } from '@tickmesh/shared/internal'
import { COUNT, ROOM_ID, text } from '../message-fields.ts'

export const QUEUE = 'queue'
/** The request by which a room's shard names the players whose match was called off, although they came. */
export const STOOD_UP = 'stood-up'
export const MAX_REPORTED = 100
export const MAX_RANKED_PLAYERS = 128

/** Only players with equal pools play together. */
export interface Pool {
  readonly queue: string
  /** A version also says which game it is. */
  readonly version: string
  readonly teams: number
  readonly size: number
}

export interface Search {
  readonly id: string
  readonly account: string
  readonly name: string
  readonly skill: number
  readonly pool: Pool
  readonly waitedMs: number
  readonly isCancelled: boolean
}

/** The reply has one for each search, in the same order. */
export interface SearchState {
  /** How many players wait in the pool. */
  readonly waiting: number
  readonly room?: string | undefined
  /** The account has begun a newer search. */
  readonly isReplaced?: boolean
  /** The waiting time that the account has kept from a match that was called off. */
  readonly keptMs?: number | undefined
}

export interface StoodUp {
  readonly queue: string
  readonly account: string
  readonly waitedMs: number
}

const POOL = where(
  record<Pool>({ queue: text(64), version: text(200), teams: COUNT, size: COUNT }),
  ({ teams, size }) => teams >= 2 && size >= 1 && teams * size <= MAX_RANKED_PLAYERS,
)
const SEARCH = record<Search>({
  id: text(64),
  account: text(400),
  name: text(64),
  skill: is((value): value is number => Number.isFinite(value)),
  pool: POOL,
  waitedMs: COUNT,
  isCancelled: flag,
})
const STATE = record<SearchState>({
  waiting: COUNT,
  room: optional(ROOM_ID),
  isReplaced: optional(flag),
  keptMs: optional(COUNT),
})
const ONE_STOOD_UP = record<StoodUp>({ queue: text(64), account: text(400), waitedMs: COUNT })

export const readSearches = readerOf(listOf(SEARCH, MAX_REPORTED))
export const readSearchStates = readerOf(listOf(STATE, MAX_REPORTED))
export const readStoodUp = readerOf(listOf(ONE_STOOD_UP, MAX_RANKED_PLAYERS))
