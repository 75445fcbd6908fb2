/**
 * Computes, encodes and applies the difference between a field's value and its prediction. Values wrap to 32 bits. Call
 * `inRange` after decoding, because damaged data can give any value.
 */

import type { BitSink, ModelTable } from '../../bytes/bit-model.ts'
import type { RangeDecoder } from '../../bytes/range-coder.ts'
import { decodeNonZero, encodeNonZero } from '../../bytes/residual-coder.ts'
import { ROUNDING } from '../../fields/quantize.ts'
import {
  CODING_FLOAT,
  CODING_PLAIN,
  CODING_TOGGLE,
  CODING_WRAP,
  CODING_XOR,
  type FieldPlan,
  type ValuePlan,
} from './snapshot-layout.ts'

const FLOAT_EXPONENT = 0x7f80_0000

/** Returns the difference, which is 0 if the prediction was right. */
export function residualOf(plan: ValuePlan, value: number, expected: number): number {
  if (plan.coding === CODING_WRAP) return ((value - expected) << plan.shift) >> plan.shift
  if (plan.coding === CODING_XOR || plan.coding === CODING_TOGGLE) return value ^ expected
  return (value - expected) | 0
}

export function applyResidual(plan: ValuePlan, expected: number, residual: number): number {
  if (plan.coding === CODING_WRAP) return ((expected + residual) << plan.shift) >> plan.shift
  if (plan.coding === CODING_XOR || plan.coding === CODING_TOGGLE) return expected ^ residual
  return (expected + residual) | 0
}

export function inRange(plan: ValuePlan, value: number): boolean {
  if (plan.coding === CODING_FLOAT) return (value & FLOAT_EXPONENT) !== FLOAT_EXPONENT
  return value >= plan.rawMin && value <= plan.rawMax
}

/** Encodes a difference that is not 0. For a bool nothing is written: the only possible difference is 1. */
export function encodeDifference(
  sink: BitSink,
  models: ModelTable,
  plan: ValuePlan,
  base: number,
  residual: number,
): void {
  if (plan.coding !== CODING_TOGGLE) encodeNonZero(sink, models, base, residual)
}

export function decodeDifference(decoder: RangeDecoder, models: ModelTable, plan: ValuePlan, base: number): number {
  return plan.coding === CODING_TOGGLE ? 1 : decodeNonZero(decoder, models, base)
}

export function encodeValue(
  sink: BitSink,
  models: ModelTable,
  plan: ValuePlan,
  base: number,
  value: number,
  expected: number,
): void {
  const residual = residualOf(plan, value, expected)
  sink.encodeBit(models, base, residual === 0 ? 0 : 1)
  if (residual !== 0) encodeDifference(sink, models, plan, base, residual)
}

/** The reverse of `encodeValue`. The result can be out of range. */
export function decodeValue(
  decoder: RangeDecoder,
  models: ModelTable,
  plan: ValuePlan,
  base: number,
  expected: number,
): number {
  if (decoder.decodeBit(models, base) === 0) return expected
  return applyResidual(plan, expected, decodeDifference(decoder, models, plan, base))
}

/** Returns the position after one tick of a `linear` motion, in multiples of the field's step. */
export function linearTick(position: FieldPlan, velocity: FieldPlan, at: number, speed: number, dt: number): number {
  const raw = (at * position.step + speed * velocity.step * dt) / position.step + ROUNDING - ROUNDING
  if (position.coding !== CODING_PLAIN) return (raw << position.shift) >> position.shift
  if (raw < position.rawMin) return position.rawMin
  return raw > position.rawMax ? position.rawMax : raw
}

/** Predicts a position whose velocity changes evenly from `from` to `to` in `ticks` ticks. */
export function acceleratedPosition(
  position: FieldPlan,
  velocity: FieldPlan,
  start: number,
  from: number,
  to: number,
  ticks: number,
  dt: number,
): number {
  let at = start
  for (let n = 1; n <= ticks; n++) at = linearTick(position, velocity, at, from + ((to - from) * n) / ticks, dt)
  return at
}
