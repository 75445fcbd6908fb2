/**
 * Encodes numbers with the range coder. A residual is the difference between a value and its prediction, so it is
 * usually close to 0. A symbol is a number with a fixed number of bits. Section 9 of PROTOCOL.md describes the format.
 */
import type { BitSink, ModelTable } from './bit-model.ts'
import type { RangeDecoder } from './range-coder.ts'

const LAST_SLOT = 16
const SIGN = 1
/**
 * Where the bit models for each part of a number begin: for its length in bits, its second highest bit and its third
 * highest bit.
 */
const LENGTH = 2
const SECOND = LENGTH + 31
const THIRD = SECOND + LAST_SLOT - 1

/** Number of bit models that `encodeResidual` uses, from `base` on. */
export const RESIDUAL_CONTEXTS = THIRD + 2 * (LAST_SLOT - 2)

export function encodeResidual(sink: BitSink, models: ModelTable, base: number, value: number, zeroIndex = base): void {
  const signed = value | 0
  if (signed === 0) {
    sink.encodeBit(models, zeroIndex, 0)
    return
  }
  sink.encodeBit(models, zeroIndex, 1)
  encodeNonZero(sink, models, base, signed)
}

/** Encodes a value that both sides know is not 0. */
export function encodeNonZero(sink: BitSink, models: ModelTable, base: number, value: number): void {
  sink.encodeBit(models, base + SIGN, value < 0 ? 1 : 0)
  const magnitude = (value < 0 ? -value : value) >>> 0
  const length = 32 - Math.clz32(magnitude)
  sink.encodeOnes(models, base + LENGTH, length - 1)
  if (length < 32) sink.encodeBit(models, base + LENGTH + length - 1, 0)
  if (length < 2) return
  const slot = length < LAST_SLOT ? length : LAST_SLOT
  const second = (magnitude >>> (length - 2)) & 1
  sink.encodeBit(models, base + SECOND + slot - 2, second)
  if (length < 3) return
  sink.encodeBit(models, base + THIRD + (slot - 3) * 2 + second, (magnitude >>> (length - 3)) & 1)
  if (length > 3) sink.encodeDirect(magnitude, length - 3)
}

export function decodeResidual(decoder: RangeDecoder, models: ModelTable, base: number, zeroIndex = base): number {
  return decoder.decodeBit(models, zeroIndex) === 0 ? 0 : decodeNonZero(decoder, models, base)
}

export function decodeNonZero(decoder: RangeDecoder, models: ModelTable, base: number): number {
  const negative = decoder.decodeBit(models, base + SIGN) === 1
  let length = 1
  while (length < 32 && decoder.decodeBit(models, base + LENGTH + length - 1) === 1) length++
  let magnitude = 1
  if (length > 1) {
    const slot = length < LAST_SLOT ? length : LAST_SLOT
    const second = decoder.decodeBit(models, base + SECOND + slot - 2)
    magnitude = 2 | second
    if (length > 2) magnitude = (magnitude << 1) | decoder.decodeBit(models, base + THIRD + (slot - 3) * 2 + second)
    if (length > 3) magnitude = (magnitude << (length - 3)) | decoder.decodeDirect(length - 3)
  }
  return (negative ? -magnitude : magnitude) | 0
}

export function symbolContexts(bits: number): number {
  return (1 << bits) - 1
}

/** Encodes the low `bits` bits (1 to 16) of `value`, highest first. */
export function encodeSymbol(sink: BitSink, models: ModelTable, base: number, bits: number, value: number): void {
  let node = 1
  for (let i = bits - 1; i >= 0; i--) {
    const bit = (value >>> i) & 1
    sink.encodeBit(models, base + node - 1, bit)
    node = (node << 1) | bit
  }
}

export function decodeSymbol(decoder: RangeDecoder, models: ModelTable, base: number, bits: number): number {
  let node = 1
  for (let i = 0; i < bits; i++) node = (node << 1) | decoder.decodeBit(models, base + node - 1)
  return node - (1 << bits)
}
