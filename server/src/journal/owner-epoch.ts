/** Orders the owners of a room. */
import { ENDED } from './file-names.ts'

/** Each owner of a room has an epoch. A new owner always has a greater epoch than the owner before. */
export interface RoomEpoch {
  /** Grows when the cluster is bootstrapped anew. Epochs are compared field by field, in this order. */
  readonly generation: number
  /** The number of the membership. */
  readonly view: number
  /** Counts the epochs that the coordinator has issued under that membership. */
  readonly k: number
}

/** A room of which this shard has a copy with all ticks up to `tick`, from the owner with this epoch. */
export interface CopyClaim {
  readonly id: string
  readonly epoch: RoomEpoch
  readonly tick: number
  /** @internal The cluster has run without this copy's shard, so it may have continued or ended the room meanwhile. */
  readonly mayBeStale?: boolean | undefined
  /** @internal Its journal is still on the shared disk, where a takeover or the match's end would have removed it. */
  readonly isOwnerless?: boolean | undefined
  /** @internal The match's public seed, from a shard that keeps a `MatchHistory`. */
  readonly match?: number | undefined
  /** @internal With `match`: the copy is a stored journal. */
  readonly isJournal?: boolean | undefined
}

/** Returns a negative number if `a` is older than `b`. */
export function compareEpochs(a: RoomEpoch, b: RoomEpoch): number {
  return a.generation - b.generation || a.view - b.view || a.k - b.k
}

/** Tells an ended match from later ones in its room. Its journal has this file name. */
export function endedName(id: string, { generation, view, k }: RoomEpoch): string {
  return `${id}.${generation}-${view}-${k}${ENDED}`
}
