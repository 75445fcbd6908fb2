/**
 * Messages between a bench and its processes with shards and bots, over IPC. Times are on the clock that all processes
 * of the machine share.
 */
import type { AuthorityStatus } from '@tickmesh/server/cluster'
import type { Report } from '../child.ts'
import type { ClientTally, Gap } from './match-bot.ts'

export interface ShardSetup {
  /** The option `cluster` of the function `serve`. */
  readonly cluster: object
}

export type ShardOrder =
  | { readonly order: 'ended'; readonly life: string }
  | { readonly order: 'move'; readonly room: string; readonly to: string }
  | { readonly order: 'tallies' }
  | { readonly order: 'drain' }
  | { readonly order: 'stop' }

/** Something that happened on a shard: it wrote a log line, or it created or restored a room at `tick`. */
export interface ShardEvent extends Report {
  readonly report: 'event'
  readonly event: string
  readonly message: string
  readonly room: string
  readonly tick: number
  readonly atMs: number
}

export interface ShardStatus extends Report {
  readonly report: 'status'
  readonly atMs: number
  readonly url: string
  readonly address: string
  readonly life: string
  readonly view: number
  readonly members: readonly string[]
  readonly hasLease: boolean
  readonly authority?: AuthorityStatus | undefined
  /**
   * The rooms that run on this shard. `isHeld` is true if another shard has a live copy of the room and could take it
   * over.
   */
  readonly rooms: readonly { readonly id: string; readonly isHeld: boolean }[]
  /** The number of rooms that are moving to another shard, or will soon. */
  readonly moving: number
  /** How often another shard's copy of a room had a different state than the room itself. Should be 0. */
  readonly diverged: number
  readonly takenOver: number
  readonly replayMs: number
}

export interface SeatTally {
  readonly room: string
  readonly seat: number
  /** The number of presses that were applied or refused. */
  readonly presses: number
  /** The number of presses that were refused. It may be too low if the match has moved from another shard. */
  readonly refused: number
  readonly messages: number
}

export type ShardReport =
  | ShardEvent
  | ShardStatus
  | (Report & { readonly report: 'moved'; readonly room: string; readonly outcome: string; readonly ms: number })
  | (Report & { readonly report: 'tallies'; readonly seats: readonly SeatTally[] })

export interface BotsSetup {
  readonly urls: readonly string[]
  /** One bot joins for each entry, so a room may be listed several times. */
  readonly rooms: readonly string[]
  readonly seed: number
}

export type BotsOrder =
  | { readonly order: 'gaps' }
  | { readonly order: 'silence' }
  | { readonly order: 'quiet'; readonly quiet: boolean }
  | { readonly order: 'tallies' }
  | { readonly order: 'stop' }

export type BotsReport =
  | (Report & { readonly report: 'ready' })
  | (Report & { readonly report: 'silence'; readonly longestMs: number })
  | (Report & { readonly report: 'gaps'; readonly gaps: readonly Gap[]; readonly connected: number })
  | (Report & { readonly report: 'tallies'; readonly bots: readonly ClientTally[] })
