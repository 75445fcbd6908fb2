/**
 * The database's list of the shards that keep journals on a disk of their own. If such a shard leaves its cluster without
 * saying that it has none, it is *absent*. The matches that fell silent with it may still return, so their rows stay locked.
 */
import { isRecord, parseJson } from '@tickmesh/shared/internal'
import { type ShardRecordAnswer, SILENT_MS } from './store-api.ts'

export interface ListedShard {
  readonly cluster: string
  readonly name: string
  /** The id of one start of the shard. */
  readonly life: string
  /** The first membership that had it. */
  readonly generation: number
  readonly since: number
  /** Set once it is absent. It may have the journal of any save session that was last renewed up to this time. */
  readonly untilMs?: number
}

/** What a shard knows of itself and its cluster. */
export interface ShardReport {
  readonly self: ListedShard
  /** The number of the present membership, and the `life` of each member. */
  readonly number: number
  readonly lives: readonly string[]
  /**
   * - `stored`: a journal on its disk has yet to resume or end.
   * - `settled`: its running rooms are all that it has.
   * - `none`: it stops, and has no journal.
   */
  readonly journals: 'stored' | 'settled' | 'none'
}

export function shardsIn(record: string): ListedShard[] {
  const list = parseJson(record)
  return Array.isArray(list) ? list.filter((one): one is ListedShard => isRecord(one)) : []
}

export const isAbsent = ({ untilMs }: ListedShard): boolean => untilMs !== undefined

/** The parameters of `swapShards` that store this list. */
export function recordOf(shards: readonly ListedShard[]): { readonly record: string; readonly untilMs: number } {
  return { record: JSON.stringify(shards), untilMs: Math.max(0, ...shards.map(({ untilMs = 0 }) => untilMs)) }
}

/** Returns the list as it must be after this report. */
export function withReport({ record, newestMs, oldestMs }: ShardRecordAnswer, report: ShardReport): ListedShard[] {
  const { self, number, lives, journals } = report
  const hasLeft = ({ cluster, life, generation, since }: ListedShard) =>
    // The reporting shard may not know of a member that has only just joined.
    cluster === self.cluster && !lives.includes(life) && (generation !== self.generation || since <= number)
  const isAccountedFor = ({ cluster, name, life }: ListedShard) =>
    cluster === self.cluster && name === self.name && (life === self.life ? journals === 'none' : journals !== 'stored')
  const listed = shardsIn(record)
  if (!listed.some(({ life, cluster }) => life === self.life && cluster === self.cluster)) listed.push(self)
  return (
    listed
      .filter((shard) => !isAccountedFor(shard))
      // The margin is for the shard's last renewal, which may still be on its way.
      .map((shard) => (hasLeft(shard) ? { untilMs: newestMs + SILENT_MS, ...shard } : shard))
      // Once all save sessions with rows have been renewed, the absent shard has the newest copy of none.
      .filter(({ untilMs }) => untilMs === undefined || (oldestMs !== null && oldestMs <= untilMs))
  )
}
