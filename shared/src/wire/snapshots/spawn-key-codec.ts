/** Encodes and decodes the ids of new entities and the keys of events (see world/spawn-key.ts). */

import type { BitSink, ModelTable } from '../../bytes/bit-model.ts'
import type { RangeDecoder } from '../../bytes/range-coder.ts'
import { decodeResidual, decodeSymbol, encodeResidual, encodeSymbol } from '../../bytes/residual-coder.ts'
import { KEY_ORDINALS } from '../../world/spawn-key.ts'
import { FIRST_KEYED_ID } from '../../world/world.ts'
import type { KeyPlan, SnapshotLayout } from './snapshot-layout.ts'

const STAMP_BITS = 14
const STAMP_MASK = 2 ** STAMP_BITS - 1
const KEY_BITS = 30
const ORDINAL_BITS = 4
/** No key from `makeKey` has this bit. An id that has it nevertheless is sent uncompressed. */
const SPARE_BIT = 2 ** 29

/**
 * Encodes the id of an entity or the key of an event. `before` is the last encoded id, or 0. An id that is only
 * slightly higher than `before` takes little space, and so does a key that was made just before `tick`.
 */
export function encodeKey(
  sink: BitSink,
  models: ModelTable,
  layout: SnapshotLayout,
  plan: KeyPlan,
  key: number,
  before: number,
  tick: number,
): void {
  if (key < FIRST_KEYED_ID) {
    sink.encodeBit(models, plan.keyed, 0)
    encodeResidual(sink, models, plan.gap, key - before - 1)
    return
  }
  sink.encodeBit(models, plan.keyed, 1)
  const seat = (key >> 19) & 1023
  const foreign = seat > layout.game.maxPlayers || key >= FIRST_KEYED_ID + SPARE_BIT ? 1 : 0
  sink.encodeBit(models, plan.foreign, foreign)
  if (foreign === 1) {
    sink.encodeDirect(key, KEY_BITS)
    return
  }
  sink.encodeDirect(seat, layout.seatBits)
  const byPress = (key >> 18) & 1
  const stamp = (key >> 4) & STAMP_MASK
  sink.encodeBit(models, plan.byPress, byPress)
  if (byPress === 1) sink.encodeDirect(stamp, STAMP_BITS)
  else encodeResidual(sink, models, plan.age, (tick - stamp) & STAMP_MASK)
  encodeSymbol(sink, models, plan.ordinal, ORDINAL_BITS, key & (KEY_ORDINALS - 1))
}

/** The reverse of `encodeKey`. Returns 0 if the data is invalid. If `before` is negative, the result may be, too. */
export function decodeKey(
  decoder: RangeDecoder,
  models: ModelTable,
  layout: SnapshotLayout,
  plan: KeyPlan,
  before: number,
  tick: number,
): number {
  if (decoder.decodeBit(models, plan.keyed) === 0) {
    const key = before + 1 + decodeResidual(decoder, models, plan.gap)
    return (key > 0 || before < 0) && key < FIRST_KEYED_ID ? key : 0
  }
  if (decoder.decodeBit(models, plan.foreign) === 1) return FIRST_KEYED_ID + decoder.decodeDirect(KEY_BITS)
  const seat = decoder.decodeDirect(layout.seatBits)
  const byPress = decoder.decodeBit(models, plan.byPress)
  const stamp =
    byPress === 1 ? decoder.decodeDirect(STAMP_BITS) : (tick - decodeResidual(decoder, models, plan.age)) & STAMP_MASK
  const ordinal = decodeSymbol(decoder, models, plan.ordinal, ORDINAL_BITS)
  return seat > layout.game.maxPlayers
    ? 0
    : FIRST_KEYED_ID + seat * 2 ** 19 + byPress * 2 ** 18 + stamp * KEY_ORDINALS + ordinal
}
