/**
 * How the rest of the server finds, creates and moves rooms in a cluster. A hash of the room id picks the room's
 * coordinator: the shard that knows who runs the room (its owner), and assigns the next owner.
 */

import type { RoomEpoch } from '../../core/membership.ts'
import type { ShardId } from '../../core/shard-id.ts'
import type { MatchHistory } from '../../journal/match-history.ts'
import type { CopyClaim } from '../../journal/owner-epoch.ts'

export type { CopyClaim }

/** The functions of a shard that the ownership protocol calls to start, continue and close rooms. */
export interface OwnershipCallbacks {
  /** Starts a new room. Returns false if it cannot: the shard is full or stopping, or the game's own set-up failed. */
  open(id: string, epoch: RoomEpoch, attributes: Readonly<Record<string, unknown>>, version?: string): boolean
  /** On a shard with several games: the version of the game of a room that runs here. */
  versionOfRoom?(id: string): string | undefined
  /** Resumes a room from this shard's copy, as its owner with this epoch. Returns false if that fails. */
  takeOver(id: string, epoch: RoomEpoch): boolean
  /**
   * Called before `takeOver`, again and again until it returns true. Computes ticks that the copy still lacks, for up to
   * `maxMs`, so that the shard can do other work in between. By default, `takeOver` is called at once.
   */
  prepare?(id: string, maxMs: number): boolean
  /** @internal While this returns false, a takeover waits, and its coordinator asks again. */
  mayResume?(id: string): boolean
  /** @internal Whether a takeover might have to wait on that shard. */
  isFull?(shardId: ShardId): boolean
  /** Another shard resumes a room of which this shard has a copy. */
  continued?(id: string): void
  /** @internal This shard's copies of a room up to this epoch are out of date. */
  outdated?(id: string, epoch: RoomEpoch): void
  /** @internal Set if this shard keeps journals on a disk of its own. */
  readonly history?: MatchHistory | undefined
  /** @internal With `history`: for how long this shard still waits for a shard of the earlier cluster. */
  reservedMs?(): number
  /** @internal With `history`: the public seed of the match in a room that runs here. */
  matchOf?(id: string): number | undefined
  /** @internal Another match has had the room's name. This shard ends the match of its journal with this epoch, under `next`. */
  displaced?(id: string, epoch: RoomEpoch, next: RoomEpoch): void
  /** The rooms that this shard does not run, but could resume, for example because it is their standby. */
  holds(): Iterable<CopyClaim>
  /** @internal Finds copies that removed shards have written until their leases ended. `holds` then has those it can resume. */
  findLateCopies?(generation: number, isWanted: (id: string) => boolean): readonly CopyClaim[]
  /** The room's owner is gone, and no shard could resume it. Usually called on only one shard of the cluster. */
  lost(id: string, epoch: RoomEpoch): void
  /** Closes a room, because this shard does not own it any more, or because this shard has left the cluster. */
  close(id: string, why: 'lost-ownership' | 'removed'): void
  /** A room that was stopped here for a migration runs on another shard. Clients that are still here need its address. */
  handedOver(id: string, to: ShardId, url: string, epoch: RoomEpoch): void
  /** How busy this shard is, from 0 to 1. At 1 it gets no new rooms. */
  load(): number
  /** How busy another shard is, from 0 to 1. The value may be a second old. */
  loadOf(shardId: ShardId): number
}
