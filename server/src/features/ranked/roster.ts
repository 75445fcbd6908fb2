/**
 * Who plays a ranked match. The roster is a part of the data with which its room was created, so all copies of the room
 * have it. Clients can give such data, too, but objects only under the name `UNLISTED` of creation-options.ts. So none can forge a
 * roster, which is an object, and `creationOptions` sends it to none.
 */
import { isRecord } from '@tickmesh/shared/internal'
import { ROSTER } from '../../room/api/ranked-reserved-names.ts'

type Created = Readonly<Record<string, unknown>>

export interface Member {
  readonly account: string
  readonly name: string
  /** How long the player was in the queue. Matches that early releases stored lack it. */
  readonly waitedMs?: number
}

export interface Roster {
  /** The database counts one result for each id. */
  readonly id: string
  readonly queue: string
  readonly teams: readonly (readonly Member[])[]
}

/** A match is called off if its players have not all arrived after this time. */
export const ARRIVAL_MS = 30_000

export function rosterIn(created: Created | undefined): Roster | undefined {
  const roster: unknown = created?.[ROSTER]
  return isRecord(roster) ? (roster as object as Roster) : undefined
}
