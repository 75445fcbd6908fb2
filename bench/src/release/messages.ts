/** Messages between the release bench and its shards, over IPC. */
import type { Slowness } from './slow-clock.ts'
import type { VersionName } from './versions.ts'

export interface ShardSetup {
  readonly version: VersionName
  readonly port: number
  readonly matchMs: number
  readonly drainMs: number
  readonly slowness: Slowness
  /** The option `cluster` of the function `serve`. */
  readonly cluster: object
}

export interface ShardStatus {
  readonly report: 'status'
  readonly url: string
  readonly address: string
  readonly hasLease: boolean
  /** How many members of the cluster take new rooms, as far as this shard knows. */
  readonly members: number
}

export type ShardReport =
  | ShardStatus
  | { readonly report: 'logged'; readonly event: string; readonly level: string; readonly message: string }
  /** A player has left for good, and its match had applied `taps` of its presses. */
  | { readonly report: 'left'; readonly room: string; readonly player: string; readonly taps: number }
  | { readonly report: 'match-over'; readonly isOutdated: boolean }
