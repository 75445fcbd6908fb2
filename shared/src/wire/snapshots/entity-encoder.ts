/** Encodes single entities of a snapshot. Section 11 of PROTOCOL.md describes the format. */

import type { BitSink, ModelTable } from '../../bytes/bit-model.ts'
import { encodeNonZero, encodeResidual, encodeSymbol } from '../../bytes/residual-coder.ts'
import { FLAG_ASLEEP } from '../../game/compiled-game.ts'
import { seatOfKey } from '../../world/spawn-key.ts'
import { encodeDifference, encodeValue } from './field-residuals.ts'
import type { TypePlan } from './snapshot-layout.ts'

/** Packs the flags that are sent into 3 bits: asleep, and the teleport counter. */
export function packFlags(flags: number): number {
  return (flags & FLAG_ASLEEP) | ((flags >> 1) & 6)
}

/** Encodes an entity that the baseline does not contain. `previousOwner` is the owner of the last such entity. */
export function encodeNewEntity(
  sink: BitSink,
  models: ModelTable,
  plan: TypePlan,
  current: Int32Array,
  row: number,
  previousOwner: number,
): void {
  const owner = current[plan.owners + row] ?? 0
  const expected = seatOfKey(current[plan.ids + row] ?? 0)
  sink.encodeBit(models, plan.unowned, owner === 0 ? 1 : 0)
  if (owner !== 0) encodeResidual(sink, models, plan.owner, owner - (expected === 0 ? previousOwner + 1 : expected))
  encodeSymbol(sink, models, plan.freshFlags, 3, packFlags(current[plan.flags + row] ?? 0))
  for (let i = 0; i < plan.fields.length; i++) {
    const field = plan.fields[i]
    if (field !== undefined)
      encodeValue(sink, models, field, field.fresh, current[field.offset + row] ?? 0, field.initial)
  }
}

/** Encodes how the owner and the packed flags of an entity have changed. Usually both are 0. */
export function encodeMeta(
  sink: BitSink,
  models: ModelTable,
  age: number,
  plan: TypePlan,
  ownerMove: number,
  flagsMove: number,
): void {
  const meta = ownerMove !== 0 || flagsMove !== 0 ? 1 : 0
  sink.encodeBit(models, age + plan.meta, meta)
  if (meta === 0) return
  sink.encodeBit(models, age + plan.ownerChanged, ownerMove === 0 ? 0 : 1)
  if (ownerMove !== 0) encodeNonZero(sink, models, age + plan.ownerMoved, ownerMove)
  encodeSymbol(sink, models, age + plan.flagsMoved, 3, flagsMove)
}

/**
 * Encodes how each field of an entity differs from its prediction. The differences are in `residuals`, from `first` on.
 * `stirred` is 2 if the entity's owner has changed its inputs since the baseline, otherwise 0.
 */
export function encodeFields(
  sink: BitSink,
  models: ModelTable,
  age: number,
  { fields }: TypePlan,
  stirred: number,
  residuals: Int32Array,
  first: number,
): void {
  let previous = 0
  for (let i = 0; i < fields.length; i++) {
    const field = fields[i]
    if (field === undefined) continue
    const residual = residuals[first + i] ?? 0
    const nonZero = residual === 0 ? 0 : 1
    sink.encodeBit(models, age + field.zero + stirred + previous, nonZero)
    if (nonZero === 1) encodeDifference(sink, models, field, age + field.moved, residual)
    previous = nonZero
  }
}
