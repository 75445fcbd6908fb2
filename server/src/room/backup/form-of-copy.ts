/** Finds the form of a game that has computed a stored room's ticks. For a file of 0.8.0 or earlier, it may be a former one. */
import { bestForm, type CompiledGame, formsOf } from '@tickmesh/shared/internal'
import type { Keyframe, TickRecord } from '../match/standby-stream.ts'
import { unpackHead } from './keyframe-header.ts'
import { RoomReplica } from './room-replica.ts'

const NO_CLOCK = { nowMs: () => 0 }

/** Undefined if the copy has another schema. This may run the game's steps. */
export function formOfCopy(
  game: CompiledGame,
  keyframe: Keyframe,
  records: readonly TickRecord[],
): CompiledGame | undefined {
  const head = unpackHead(keyframe.about)
  const forms = head === undefined ? [] : formsOf(game, head)
  return records.length === 0 ? forms[0] : bestForm(forms, (form) => firstWrongTick(form, keyframe, records))
}

function firstWrongTick(form: CompiledGame, keyframe: Keyframe, records: readonly TickRecord[]): number | undefined {
  let tick = keyframe.tick
  try {
    const replica = new RoomReplica(form, keyframe, NO_CLOCK)
    // An old `opaque` state counts as a difference from the start, but tells no form from another.
    replica.diverged = undefined
    for (const record of records) {
      tick = record.tick
      replica.append(record)
      replica.replay(Number.POSITIVE_INFINITY)
      if (replica.diverged !== undefined) return tick
    }
    return undefined
  } catch {
    // The caller meets the error again, if this form is the best.
    return tick
  }
}
