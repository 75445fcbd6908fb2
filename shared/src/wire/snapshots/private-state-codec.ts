/**
 * Encodes and decodes the private part of a snapshot message: fields that only an entity's owner or its team may see, who
 * is in the player's team, and how often the player has pressed each button.
 * It takes no bytes if nothing changed, and otherwise ends with a 16-bit check.
 */
import type { CollectionBlockStore } from '../../blocks/collection-block-store.ts'
import type { BitSink } from '../../bytes/bit-model.ts'
import { hashFinish, hashStep } from '../../bytes/hash.ts'
import type { RangeDecoder } from '../../bytes/range-coder.ts'
import { decodeResidual, encodeResidual } from '../../bytes/residual-coder.ts'
import { HEADER_COUNTS } from '../../game/compiled-game.ts'
import { findRow } from '../../world/entity-rows.ts'
import { encodeBlock } from '../blocks/encode-blocks.ts'
import type { EntropyModels } from './entropy-models.ts'
import { decodeValue, encodeValue, inRange } from './field-residuals.ts'
import type { SnapshotLayout, TypePlan } from './snapshot-layout.ts'

const CHECK_BITS = 16
const CHECK_MASK = 0xffff

/** Returns the index in `plan.ownerFields` from which on the player gets the fields of the entity in this row. */
function firstField(
  { game }: SnapshotLayout,
  plan: TypePlan,
  memory: Int32Array | undefined,
  row: number,
  seat: number,
): number {
  const owner = row < 0 ? -1 : (memory?.[plan.owners + row] ?? -1)
  if (owner === seat) return 0
  return game.teams?.together(memory, seat, owner) ? plan.teamFrom : plan.ownerFields.length
}

/** Returns the entity's row in the baseline, or -1. */
function knownRow(plan: TypePlan, baseline: Int32Array | undefined, current: Int32Array, row: number): number {
  if (baseline === undefined) return -1
  return findRow(plan.type, baseline, baseline[HEADER_COUNTS + plan.index] ?? 0, current[plan.ids + row] ?? 0)
}

/**
 * Returns true if a private value differs from what the player knows already. If not, the private part of the message
 * is empty.
 */
export function hasPrivateChanges(
  layout: SnapshotLayout,
  seat: number,
  baseline: Int32Array | undefined,
  current: Int32Array,
): boolean {
  if (layout.game.teams?.differ(seat, baseline, current)) return true
  for (let p = 0; p < layout.pressOffsets.length; p++) {
    const at = (layout.pressOffsets[p] ?? 0) + seat
    if ((current[at] ?? 0) !== (baseline?.[at] ?? 0)) return true
  }
  for (let index = 0; index < layout.types.length; index++) {
    const plan = layout.types[index]
    if (plan === undefined || plan.ownerFields.length === 0) continue
    const count = current[HEADER_COUNTS + index] ?? 0
    for (let row = 0; row < count; row++) {
      const from = firstField(layout, plan, current, row, seat)
      if (from === plan.ownerFields.length) continue
      const known = knownRow(plan, baseline, current, row)
      const knownFrom = firstField(layout, plan, baseline, known, seat)
      for (let i = from; i < plan.ownerFields.length; i++) {
        const field = plan.ownerFields[i]
        if (field === undefined) continue
        const expected = i >= knownFrom && baseline !== undefined ? baseline[field.offset + known] : field.initial
        if (current[field.offset + row] !== expected) return true
      }
    }
  }
  return false
}

export function encodePrivateFields(
  sink: BitSink,
  models: EntropyModels,
  layout: SnapshotLayout,
  seat: number,
  baseline: Int32Array | undefined,
  current: Int32Array,
  blocks?: CollectionBlockStore,
): void {
  models.beginTail()
  const { table, tailBase } = models
  const any = hasPrivateChanges(layout, seat, baseline, current)
  sink.encodeBit(table, tailBase + layout.tailAny, any ? 1 : 0)
  if (!any) return
  let hash = layout.game.teams?.encode(sink, seat, baseline, current, seat) ?? seat
  for (let p = 0; p < layout.pressOffsets.length; p++) {
    const at = (layout.pressOffsets[p] ?? 0) + seat
    const value = current[at] ?? 0
    encodeResidual(sink, table, tailBase + (layout.tailPresses[p] ?? 0), value - (baseline?.[at] ?? 0))
    hash = hashStep(hash, value)
  }
  for (let index = 0; index < layout.types.length; index++) {
    const plan = layout.types[index]
    if (plan === undefined || plan.ownerFields.length === 0) continue
    const count = current[HEADER_COUNTS + index] ?? 0
    for (let row = 0; row < count; row++) {
      const from = firstField(layout, plan, current, row, seat)
      if (from === plan.ownerFields.length) continue
      const known = knownRow(plan, baseline, current, row)
      const knownFrom = firstField(layout, plan, baseline, known, seat)
      for (let i = from; i < plan.ownerFields.length; i++) {
        const field = plan.ownerFields[i]
        if (field === undefined) continue
        const old = i >= knownFrom && baseline !== undefined
        const expected = old ? (baseline[field.offset + known] ?? 0) : field.initial
        const value = current[field.offset + row] ?? 0
        const base = tailBase + (old ? field.moved : field.fresh)
        const next = field.block && blocks?.sealed(value, field.block)
        const before = field.block && blocks?.sealed(expected, field.block)
        if (next === undefined) encodeValue(sink, table, field, base, value, expected)
        else sink.encodeBit(table, base, next === before ? 0 : 1)
        if (next && before && next !== before) encodeBlock(sink, table, tailBase + layout.tailBlocks, before, next)
        hash = hashStep(hash, next?.hash ?? value)
      }
    }
  }
  sink.encodeDirect(hashFinish(hash, 0) & CHECK_MASK, CHECK_BITS)
}

/** The reverse of `encodePrivateFields`. `out` must already contain the public part of the snapshot. */
export function decodePrivateFields(
  decoder: RangeDecoder,
  models: EntropyModels,
  layout: SnapshotLayout,
  seat: number,
  baseline: Int32Array | undefined,
  out: Int32Array,
  blocks?: CollectionBlockStore,
): 'ok' | 'malformed' | 'check-failed' {
  models.beginTail()
  const { table, tailBase } = models
  const any = decoder.decodeBit(table, tailBase + layout.tailAny) === 1
  let hash = seat
  if (layout.game.teams) {
    if (!layout.game.teams.decode(any ? decoder : undefined, seat, baseline, out)) return 'malformed'
    hash = layout.game.teams.hash(seat, out, hash)
  }
  for (let p = 0; p < layout.pressOffsets.length; p++) {
    const at = (layout.pressOffsets[p] ?? 0) + seat
    const change = any ? decodeResidual(decoder, table, tailBase + (layout.tailPresses[p] ?? 0)) : 0
    const value = ((baseline?.[at] ?? 0) + change) | 0
    out[at] = value
    hash = hashStep(hash, value)
  }
  for (let index = 0; index < layout.types.length; index++) {
    const plan = layout.types[index]
    if (plan === undefined || plan.ownerFields.length === 0) continue
    const count = out[HEADER_COUNTS + index] ?? 0
    for (let row = 0; row < count; row++) {
      const from = firstField(layout, plan, out, row, seat)
      if (from === plan.ownerFields.length) continue
      const known = knownRow(plan, baseline, out, row)
      const knownFrom = firstField(layout, plan, baseline, known, seat)
      for (let i = from; i < plan.ownerFields.length; i++) {
        const field = plan.ownerFields[i]
        if (field === undefined) continue
        const old = i >= knownFrom && baseline !== undefined
        const expected = old ? (baseline[field.offset + known] ?? 0) : field.initial
        const base = tailBase + (old ? field.moved : field.fresh)
        if (field.block !== undefined && blocks !== undefined) {
          const before = blocks.read(expected, field.block)
          const differs = any && decoder.decodeBit(table, base) === 1
          const first = tailBase + layout.tailBlocks
          const handle = differs ? (layout.game.blocks?.decode(decoder, table, first, blocks, before) ?? -1) : expected
          if (handle < 0) return 'malformed'
          out[field.offset + row] = handle
          hash = hashStep(hash, blocks.read(handle, field.block).hash)
          continue
        }
        const value = any ? decodeValue(decoder, table, field, base, expected) : expected
        if (!inRange(field, value)) return 'malformed'
        out[field.offset + row] = value
        hash = hashStep(hash, value)
      }
    }
  }
  const wrong = any && decoder.decodeDirect(CHECK_BITS) !== (hashFinish(hash, 0) & CHECK_MASK)
  if (!decoder.exact) return 'malformed'
  return wrong ? 'check-failed' : 'ok'
}
