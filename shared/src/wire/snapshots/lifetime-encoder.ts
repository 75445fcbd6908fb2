/** Writes the spawns and despawns for the end of a snapshot packet. "Lifetimes" in PROTOCOL.md describes the format. */
import { BitWriter } from '../../bytes/bit-writer.ts'
import { ByteWriter } from '../../bytes/byte-writer.ts'
import { COLUMN_ID, type CompiledEntity, type CompiledField, HEADER_COUNTS } from '../../game/compiled-game.ts'
import { findRow } from '../../world/entity-rows.ts'
import { isDrawnByAll, type LifeEvent, type Lifetimes } from '../../world/lifetimes.ts'
import { DESPAWNED_ID, DESPAWNED_ROW, SPAWNED_ROW, valueBits } from './lifetime-decoder.ts'
import { bitsFor } from './snapshot-layout.ts'

export class LifetimeEncoder {
  /** It grows to the longest list so far, which the `max` of the entity types limits. */
  bytes = new Uint8Array(64)
  readonly #lifetimes: Lifetimes
  readonly #writer = new ByteWriter()
  readonly #bits = new BitWriter()
  #baseline: Int32Array | undefined
  #current: Int32Array = new Int32Array(0)
  #tick = 0
  #maxAge = 0
  #isEmpty = true

  constructor(lifetimes: Lifetimes) {
    this.#lifetimes = lifetimes
  }

  /** The client interpolates to `current`, the snapshot of `tick`, from one that is at most `maxAge` ticks older. */
  begin(baseline: Int32Array | undefined, current: Int32Array, tick: number, maxAge: number): void {
    this.#baseline = baseline
    this.#current = current
    this.#tick = tick
    this.#maxAge = maxAge
    this.#isEmpty = true
    this.#bits.start(this.#writer.start(this.bytes))
    this.#bits.write(bitsFor(maxAge + 1), 3)
  }

  /** Adds the entities that are in only one of two snapshots that were sent in a row. Reads only their counts and ids. */
  compare(a: Int32Array, b: Int32Array): void {
    const { entities } = this.#lifetimes.game
    for (let index = 0; index < entities.length; index++) {
      const type = entities[index] as CompiledEntity
      if (type.grid !== undefined) continue
      let atA = type.base + COLUMN_ID * type.rows
      let atB = atA
      const endA = atA + (a[HEADER_COUNTS + index] as number)
      const endB = atB + (b[HEADER_COUNTS + index] as number)
      while (atA < endA || atB < endB) {
        const order = atA === endA ? 1 : atB === endB ? -1 : (a[atA] as number) - (b[atB] as number)
        if (order !== 0) this.#add(type, (order > 0 ? b[atB] : a[atA]) as number, order > 0)
        if (order <= 0) atA++
        if (order >= 0) atB++
      }
    }
  }

  /** Returns the length of the list in `bytes`, which is 0 without entries. */
  finish(): number {
    this.#bits.write(0, 2)
    this.#bits.finish()
    return this.#isEmpty ? 0 : this.#writer.position
  }

  #add(type: CompiledEntity, id: number, isSpawn: boolean): void {
    const countAt = HEADER_COUNTS + type.index
    const isCurrent = findRow(type, this.#current, this.#current[countAt] as number, id) >= 0
    const event = isCurrent === isSpawn ? this.#lifetimes.find(type, id, isSpawn, this.#tick) : undefined
    if (event === undefined) return
    let hasValues = false
    for (let i = 0; i < type.fields.length && event.age < this.#maxAge; i++) hasValues ||= event.values[i] !== undefined
    // Players assume `unlistedEvent`. Spectators, whose lists have no baseline, do not.
    const isAssumed = isSpawn ? event.age >= this.#maxAge : event.age === 0 && !hasValues
    if (isAssumed && this.#baseline !== undefined) return
    this.#isEmpty = false
    this.#reserve(16 + 5 * type.fields.length)
    const bits = this.#bits
    const ints = isSpawn ? this.#current : this.#baseline
    const count = ints?.[countAt] ?? 0
    const row = ints === undefined ? -1 : findRow(type, ints, count, id)
    bits.write(isSpawn ? SPAWNED_ROW : row < 0 ? DESPAWNED_ID : DESPAWNED_ROW, 2)
    bits.write(type.index, bitsFor(this.#lifetimes.game.entities.length))
    if (row < 0) bits.write(id, 31)
    else bits.write(row, bitsFor(count))
    bits.write(Math.min(event.age, this.#maxAge), bitsFor(this.#maxAge + 1))
    bits.write(hasValues ? 1 : 0, 1)
    if (hasValues) this.#writeValues(type, event)
  }

  #writeValues({ fields }: CompiledEntity, { values }: LifeEvent): void {
    const bits = this.#bits
    for (let i = 0; i < fields.length; i++) {
      const { field } = fields[i] as CompiledField
      const raw = values[i]
      if (isDrawnByAll(field)) bits.write(raw === undefined ? 0 : 1, 1)
      if (raw !== undefined) bits.write((raw - field.rawMin) | 0, valueBits(field))
    }
  }

  #reserve(length: number): void {
    const { position } = this.#writer
    if (position + length <= this.bytes.length) return
    const larger = new Uint8Array(2 * (position + length))
    larger.set(this.bytes)
    this.bytes = larger
    this.#writer.start(larger, position)
  }
}
