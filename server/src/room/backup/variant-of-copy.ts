/** Finds the variant of a game that has computed a stored room's ticks. For a file of 0.8.0 or earlier, it may be a former one. */
import { bestVariant, type CompiledGame, variantsOf } from '@tickmesh/shared/internal'
import type { Keyframe, TickRecord } from '../match/standby-stream.ts'
import { unpackHead } from './keyframe-header.ts'
import { RoomReplica } from './room-replica.ts'

const NO_CLOCK = { nowMs: () => 0 }

/** Undefined if the copy has another schema. This may run the game's steps. */
export function variantOfCopy(
  game: CompiledGame,
  keyframe: Keyframe,
  records: readonly TickRecord[],
): CompiledGame | undefined {
  const head = unpackHead(keyframe.about)
  const variants = head === undefined ? [] : variantsOf(game, head)
  return records.length === 0
    ? variants[0]
    : bestVariant(variants, (variant) => firstWrongTick(variant, keyframe, records))
}

function firstWrongTick(variant: CompiledGame, keyframe: Keyframe, records: readonly TickRecord[]): number | undefined {
  let tick = keyframe.tick
  try {
    const replica = new RoomReplica(variant, keyframe, NO_CLOCK)
    // An old `opaque` state counts as a difference from the start, but tells no variant from another.
    replica.diverged = undefined
    for (const record of records) {
      tick = record.tick
      replica.append(record)
      replica.replay(Number.POSITIVE_INFINITY)
      if (replica.diverged !== undefined) return tick
    }
    return undefined
  } catch {
    // The caller meets the error again, if this variant is the best.
    return tick
  }
}
