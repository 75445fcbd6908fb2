/** The interface between a supervisor and its rolling updates. */
import type { LogLine } from '@tickmesh/server'
import type { Build } from './build-copies.ts'
import type { ShardProcess } from './shard-process.ts'

/** What a roll can do with the supervisor's shards. */
export interface Fleet {
  shards(): ShardProcess[]
  isStopping(): boolean
  /** Starts a shard, by default with a free number. It is not restarted after a crash, until `keep` is called. */
  tryOut(build: Build, number?: number): ShardProcess
  keep(shard: ShardProcess): void
  /** Whether the shard will run again if it ends. A user may have killed or drained it. */
  isKept(shard: ShardProcess): boolean
  /** How often shards of this build have ended unasked. */
  crashesOf(build: Build): number
  /** Resolves when the process has ended. */
  drain(shard: ShardProcess): Promise<void>
  /** Frees the number of a shard that has ended. */
  forget(shard: ShardProcess): void
  /** Also resolves after `maxMs`, and when the supervisor stops. */
  until(isSo: () => boolean, maxMs: number): Promise<void>
  say(line: string, about: Pick<LogLine, 'level' | 'event'>): void
}
