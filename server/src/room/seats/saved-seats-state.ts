/** The seats that a persistent room saves with its world, so that their players find them after it has slept. */
import { flag, is, isRecord, listOf, optional, type PlainObject } from '@tickmesh/shared/internal'
import { type IdentityNote, isWho } from '../players/session-state.ts'
import { table } from '../state/replicated-table.ts'
import { ANY_DATA, COUNT, isSeat, TIME } from '../state/state-change-validators.ts'

export interface SavedSeat {
  readonly seat: number
  readonly who: IdentityNote
  readonly attributes: Readonly<PlainObject>
  readonly team: unknown
  /** The player's own grace period, if it has one. */
  readonly graceMs?: number | undefined
  /** Since when the player is away. It may lie before tick 0. Undefined if the player was connected. */
  readonly awayTick?: number | undefined
  /** What worlds of database format 2 or earlier have instead, in ms since 1970. */
  readonly awaySinceMs?: number | undefined
  /** True if its account was erased. The player then has the game's initial attributes. */
  readonly isErased?: boolean | undefined
  /** When the player got the seat, by the database's clock, or up to a second earlier. Without it, the seat counts as older than any erasure. */
  readonly joinedMs?: number | undefined
  /** The room's grace period. A world that 0.8.0 has saved from a copy has it only here. */
  readonly roomGraceMs?: number | undefined
  /** Set if `maxPlayers` has dropped below this seat: the ids of its entities, which have no owner until its `onLeave`. */
  readonly leavesWith?: readonly number[] | undefined
}

export const SAVED_SEATS = table<SavedSeat>({
  kind: 'saved-seat',
  lasts: 'world',
  fields: {
    seat: is(isSeat),
    who: is(isWho),
    attributes: is((value): value is PlainObject => isRecord(value)),
    team: ANY_DATA,
    graceMs: optional(TIME),
    awaySinceMs: optional(TIME),
    isErased: optional(flag),
    joinedMs: optional(TIME),
    roomGraceMs: optional(TIME),
    leavesWith: optional(listOf(COUNT, Number.POSITIVE_INFINITY)),
    awayTick: optional(TIME),
  },
  max: 1_000,
})
