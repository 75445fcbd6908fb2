/** Reads the spawns and despawns at the end of a snapshot packet. "Lifetimes" in PROTOCOL.md describes the format. */
import { BitReader } from '../../bytes/bit-reader.ts'
import type { ByteReader } from '../../bytes/byte-reader.ts'
import type { AnyField } from '../../fields/field.ts'
import { COLUMN_ID, type CompiledGame, HEADER_COUNTS } from '../../game/compiled-game.ts'
import { isDrawnByAll, type LifeEvent } from '../../world/lifetimes.ts'
import { bitsFor } from './snapshot-layout.ts'

/** An entry names its entity by its row in the snapshot, by its row in the baseline, or by its id. 0 ends the list. */
export const SPAWNED_ROW = 1
export const DESPAWNED_ROW = 2
export const DESPAWNED_ID = 3

export function valueBits({ rawMin, rawMax }: AnyField): number {
  return bitsFor(rawMax - rawMin + 1)
}

/** Returns the events by the ids of their entities, or undefined if the data is invalid. */
export function decodeLifetimes(
  { entities }: CompiledGame,
  reader: ByteReader,
  baseline: Int32Array | undefined,
  current: Int32Array,
): Map<number, LifeEvent> | undefined {
  const events = new Map<number, LifeEvent>()
  const bits = new BitReader()
  bits.start(reader)
  const ageBits = bits.read(3)
  for (let kind = bits.read(2); kind !== 0; kind = bits.read(2)) {
    const type = entities[bits.read(bitsFor(entities.length))]
    if (type === undefined) return undefined
    const ints = kind === SPAWNED_ROW ? current : baseline
    const count = ints?.[HEADER_COUNTS + type.index] ?? 0
    let id = bits.read(kind === DESPAWNED_ID ? 31 : bitsFor(count))
    if (kind !== DESPAWNED_ID) {
      if (id >= count) return undefined
      id = ints?.[type.base + COLUMN_ID * type.rows + id] as number
    }
    const event: LifeEvent = { age: bits.read(ageBits), values: [] }
    for (const { field } of bits.read(1) ? type.fields : []) {
      const raw = isDrawnByAll(field) && bits.read(1) ? field.rawMin + bits.read(valueBits(field)) : undefined
      if (raw !== undefined && raw > field.rawMax) return undefined
      event.values.push(raw)
    }
    events.set(id, event)
  }
  return reader.ok ? events : undefined
}
