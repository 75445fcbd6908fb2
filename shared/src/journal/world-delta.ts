/**
 * Writes and reads the difference between two worlds of a game. For each integer that changed, it contains two numbers:
 * the distance from the previous changed integer, and by how much the value changed. A 0 marks the end. The contents of
 * lists, texts and grids follow.
 */

import type { CollectionBlockStore } from '../blocks/collection-block-store.ts'
import type { ByteReader } from '../bytes/byte-reader.ts'
import type { ByteWriter } from '../bytes/byte-writer.ts'
import { hashFinishSigned, hashStep, hashSteps } from '../bytes/hash.ts'
import type { AnyField } from '../fields/field.ts'
import {
  BUILT_IN_COLUMNS,
  COLUMN_FLAGS,
  COLUMN_ID,
  COLUMN_OWNER,
  type CompiledEntity,
  type CompiledGame,
  HEADER_COUNTS,
  HEADER_SEED,
  SEAT_LEVELS,
  SEAT_PRESENT,
} from '../game/compiled-game.ts'
import type { Simulation } from '../sim/simulation.ts'
import type { IncrementalWork } from '../time/incremental-work.ts'
import { compactTable } from '../world/compact-table.ts'
import { tablesBase } from '../world/copy-and-compare.ts'
import { LISTED_EVENTS } from '../world/event-log.ts'
import { CollectionDeltaReader, writeBlocks } from './collection-delta.ts'

export function writeWorldDelta(
  writer: ByteWriter,
  game: CompiledGame,
  from: Int32Array,
  to: Int32Array,
  blocks?: CollectionBlockStore,
): void {
  let last = writeSpan(writer, from, to, 0, tablesBase(game), -1)
  for (let index = 0; index < game.entities.length; index++) {
    const type = game.entities[index]
    if (type === undefined) continue
    const count = Math.max(from[HEADER_COUNTS + index] ?? 0, to[HEADER_COUNTS + index] ?? 0)
    for (let column = 0; column < type.columns; column++) {
      if (blocks !== undefined && blockAt(type, column) !== undefined) continue
      const at = type.base + column * type.rows
      last = writeSpan(writer, from, to, at, at + count, last)
    }
  }
  writer.u8(0)
  if (blocks !== undefined) writeBlocks(writer, game, blocks, from, to)
}

export function blockAt({ fields }: CompiledEntity, column: number): AnyField['block'] {
  return column < BUILT_IN_COLUMNS ? undefined : fields[column - BUILT_IN_COLUMNS]?.field.block
}

/** Returns the place of the last changed integer. */
export function writeSpan(
  writer: ByteWriter,
  from: Int32Array,
  to: Int32Array,
  start: number,
  end: number,
  last: number,
): number {
  let previous = last
  for (let at = start; at < end; at++) {
    const difference = ((to[at] ?? 0) - (from[at] ?? 0)) | 0
    if (difference === 0) continue
    writer.varint(at - previous)
    writer.signedVarint(difference)
    previous = at
  }
  return previous
}

/** Integers of a world that allow the same values. A span begins where the one before it ends. */
interface Span {
  readonly end: number
  readonly low: number
  readonly high: number
}

const MIN = -0x8000_0000
const MAX = 0x7fff_ffff
const STEP_INTS = 8_192

/** Divides a world into spans. Each allows 0, which unused rows have. */
function spansOf(game: CompiledGame): Span[] {
  const spans: Span[] = []
  const add = (end: number, low: number, high: number) =>
    spans.push({ end, low: Math.min(0, low) | 0, high: Math.max(0, high) | 0 })
  const addField = (end: number, { kind, rawMin, rawMax }: AnyField) =>
    kind === 'float32' || kind === 'timer' ? add(end, MIN, MAX) : add(end, rawMin, rawMax)
  const { seatBase, seatRows } = game
  add(HEADER_SEED, 0, MAX)
  add(HEADER_SEED + 1, MIN, MAX)
  add(HEADER_COUNTS, 0, MAX)
  for (const { index, max } of game.entities) add(HEADER_COUNTS + index + 1, 0, max)
  add(seatBase + (SEAT_PRESENT + 1) * seatRows, 0, 1)
  for (const { index, field } of game.levels) addField(seatBase + (SEAT_LEVELS + index + 1) * seatRows, field)
  add(tablesBase(game), 0, MAX)
  for (const { base, rows, fields } of game.entities) {
    add(base + (COLUMN_ID + 1) * rows, 0, MAX)
    add(base + (COLUMN_OWNER + 1) * rows, 0, game.maxPlayers)
    add(base + (COLUMN_FLAGS + 1) * rows, 0, 15)
    for (const { offset, field } of fields) addField(offset + rows, field)
  }
  return spans
}

/**
 * Reads the difference between two worlds, and checks that each value is in the range that the game allows. So a forged
 * file with impossible values is refused even if its checksums are correct.
 */
export class WorldDeltaReader {
  private readonly spans: readonly Span[]
  private readonly blocks: CollectionDeltaReader | undefined
  /** The place of the integer that was read last. */
  private at = -1

  constructor(game: CompiledGame, store?: CollectionBlockStore) {
    this.spans = spansOf(game)
    this.blocks = game.blocks && store && new CollectionDeltaReader(game.blocks, store)
  }

  /**
   * Applies a difference to the world `ints`. Returns false if the difference is invalid. Do not use `ints` after that.
   *
   * With `clamps`, a value that is out of range is changed to the nearest allowed one instead.
   */
  apply(reader: ByteReader, ints: Int32Array, clamps = false): boolean {
    this.at = -1
    if (this.applyInts(reader, ints, clamps, MAX) !== 'ended') return false
    return this.blocks?.apply(reader, ints, clamps) ?? true
  }

  /** Like `apply`, for a large difference. */
  *applyInSteps(reader: ByteReader, ints: Int32Array): IncrementalWork<boolean> {
    this.at = -1
    for (;;) {
      const state = this.applyInts(reader, ints, false, STEP_INTS)
      if (state === 'invalid') return false
      if (state === 'ended') return this.blocks === undefined || (yield* this.blocks.applyInSteps(reader, ints))
      yield STEP_INTS
    }
  }

  private applyInts(reader: ByteReader, ints: Int32Array, clamps: boolean, max: number): 'ended' | 'more' | 'invalid' {
    let { at } = this
    for (let span = 0, count = 0; count < max; count++) {
      const gap = reader.varint()
      if (!reader.ok) return 'invalid'
      if (gap === 0) return 'ended'
      at += gap
      if (at >= ints.length) return 'invalid'
      const value = ((ints[at] ?? 0) + reader.signedVarint()) | 0
      while (at >= (this.spans[span] as Span).end) span++
      const { low, high } = this.spans[span] as Span
      if (!reader.ok || (!clamps && (value < low || value > high))) return 'invalid'
      ints[at] = value < low ? low : value > high ? high : value
    }
    this.at = at
    return 'more'
  }
}

/**
 * Removes despawned entities, and sorts the rest by id. Recording and replay both do this after the steps, so that they
 * can compare their worlds.
 */
export function settleAll(game: CompiledGame, ints: Int32Array): void {
  for (let index = 0; index < game.entities.length; index++) {
    const type = game.entities[index]
    if (type !== undefined) compactTable(type, ints)
  }
}

/** Returns the hash of a tick. It covers the listed events of the tick, and the world at its end. */
export function hashTick(sim: Simulation, tick: number): number {
  return hashTickSigned(sim, tick) >>> 0
}

/** The same bits as a signed number, which V8 can return without allocating memory. */
export function hashTickSigned({ game, world, events }: Simulation, tick: number): number {
  const from = events.at(tick, 0)
  const length = Math.min(events.count(tick), LISTED_EVENTS) * events.stride
  const seed = hashFinishSigned(hashSteps(0, events.ints, from, from + length), length * 4)
  return hashWorld(game, world.ints, world.blocks, seed)
}

/** Like `hashTickSigned`, for a tick without events that has ended with the world `ints`. */
export function hashWorldSigned(game: CompiledGame, ints: Int32Array, blocks?: CollectionBlockStore): number {
  return hashWorld(game, ints, blocks, hashFinishSigned(0, 0))
}

function hashWorld(
  game: CompiledGame,
  ints: Int32Array,
  blocks: CollectionBlockStore | undefined,
  seed: number,
): number {
  let hash = seed | 0
  let count = tablesBase(game)
  for (let at = 0; at < count; at++) hash = hashStep(hash, ints[at] ?? 0)
  for (let index = 0; index < game.entities.length; index++) {
    const type = game.entities[index]
    if (type === undefined) continue
    const rows = ints[HEADER_COUNTS + index] ?? 0
    for (let column = 0; column < type.columns; column++) {
      const start = type.base + column * type.rows
      const block = blocks && blockAt(type, column)
      if (block === undefined) hash = hashSteps(hash, ints, start, start + rows)
      else
        for (let at = start; at < start + rows; at++)
          hash = hashStep(hash, blocks?.read(ints[at] ?? 0, block).hash ?? 0)
    }
    count += rows * type.columns
  }
  return hashFinishSigned(hash, count * 4)
}
