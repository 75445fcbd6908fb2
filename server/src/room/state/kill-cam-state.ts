/** What the copies of a room know of `player.watch`. */
import { flag, optional } from '@tickmesh/shared/internal'
import { table } from './replicated-table.ts'
import { COUNT, NAME } from './state-change-validators.ts'

/** Players are named by id, because a seat may change hands. */
export interface WatchRow {
  readonly watcher: string
  readonly watched: string
  readonly msAgo: number
  readonly ticksAgo: number
  readonly secrets: boolean
  /** The last tick to show. Undefined if the watch has no time limit. */
  readonly lastTick?: number | undefined
}

export const WATCHES = table<WatchRow>({
  kind: 'watch',
  lasts: 'session',
  mayWait: true,
  fields: { watcher: NAME, watched: NAME, msAgo: COUNT, ticksAgo: COUNT, secrets: flag, lastTick: optional(COUNT) },
  // A room has up to 1,000 players, and the row of a player who has left stays for a tick.
  max: 2_000,
})
