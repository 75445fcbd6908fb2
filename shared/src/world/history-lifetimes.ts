/**
 * Finds spawns and despawns in a server's history, which has a snapshot of every tick. Clients are sent these results,
 * and lag compensation asks again, so a result must not depend on which snapshots a client has got.
 */
import {
  COLUMN_FLAGS,
  type CompiledEntity,
  type CompiledField,
  type CompiledGame,
  HEADER_COUNTS,
  TELEPORT_MASK,
} from '../game/compiled-game.ts'
import type { DespawnLog } from './despawn-log.ts'
import { findRow, teleportsOf } from './entity-rows.ts'
import { isDrawnByAll, type LifeEvent, type Lifetimes, lifetimeWindow, movedRaw, unlistedEvent } from './lifetimes.ts'
import type { SnapshotRing } from './snapshot-ring.ts'

/** With interest management, a client learns only of the spawns and despawns that its seat has seen. */
export interface WitnessLookup {
  saw(seat: number, id: number, isSpawn: boolean, tick: number): boolean
}

export class HistoryLifetimes implements Lifetimes {
  witnesses: WitnessLookup | undefined
  readonly game: CompiledGame
  /** 1 for each type that `interest.visible` can hide. Its events have no values, which could show a hiding place. */
  readonly secretTypes: Uint8Array
  readonly #history: Pick<SnapshotRing, 'find'>
  readonly #despawns: readonly DespawnLog[]
  readonly #event: LifeEvent
  #seat = 0

  constructor(
    game: CompiledGame,
    history: Pick<SnapshotRing, 'find'>,
    despawns: readonly DespawnLog[],
    secretTypes: Uint8Array = new Uint8Array(game.entities.length),
  ) {
    const length = Math.max(0, ...game.entities.map(({ fields }) => fields.length))
    this.game = game
    this.secretTypes = secretTypes
    this.#history = history
    this.#despawns = despawns
    this.#event = { age: 0, values: Array.from({ length }, () => undefined) }
  }

  /** Returns the same lifetimes for a longer history of the same match. */
  over(history: Pick<SnapshotRing, 'find'>): HistoryLifetimes {
    const lifetimes = new HistoryLifetimes(this.game, history, this.#despawns, this.secretTypes)
    lifetimes.witnesses = this.witnesses
    return lifetimes
  }

  /** Lets `find` answer for this seat, until the next call. */
  of(seat: number): this {
    this.#seat = seat
    return this
  }

  find(type: CompiledEntity, id: number, isSpawn: boolean, tick: number): LifeEvent {
    const event = this.#event
    const window = lifetimeWindow(this.game)
    // The entity may only have entered or left the client's interest.
    if (type.grid !== undefined || this.#rowAt(type, id, isSpawn ? tick - window : tick) >= 0)
      return unlistedEvent(isSpawn)
    let at = tick
    while (at > tick - window && this.#rowAt(type, id, at - 1) >= 0 === isSpawn) at--
    if (at === tick - window || this.#history.find(at - 1) === undefined) return unlistedEvent(isSpawn)
    if (this.witnesses?.saw(this.#seat, id, isSpawn, at) === false) return unlistedEvent(isSpawn)
    for (let i = 0; i < type.fields.length; i++) event.values[i] = undefined
    event.age = tick - at
    if (this.secretTypes[type.index] === 1) return event
    if (isSpawn) this.#readFirstValues(type, id, at, tick)
    else this.#readLastValues(type, id, at, tick - window)
    return event
  }

  #readFirstValues(type: CompiledEntity, id: number, firstTick: number, tick: number): void {
    const first = this.#history.find(firstTick) as Int32Array
    const newer = this.#history.find(tick) as Int32Array
    const firstRow = this.#rowAt(type, id, firstTick)
    const row = this.#rowAt(type, id, tick)
    if (row < 0 || teleportsOf(type, first, firstRow) !== teleportsOf(type, newer, row)) return
    for (let i = 0; i < type.fields.length; i++) {
      const { field, offset } = type.fields[i] as CompiledField
      const raw = first[offset + firstRow] as number
      if (isDrawnByAll(field) && raw !== movedRaw(this.game, type, newer, row, i, firstTick - tick))
        this.#event.values[i] = raw
    }
  }

  /** A client may come from any snapshot since `oldestTick`. So a teleport after that tick leaves the end unknown. */
  #readLastValues(type: CompiledEntity, id: number, endTick: number, oldestTick: number): void {
    const log = this.#despawns[type.index] as DespawnLog
    const end = log.find(endTick, id)
    let firstTick = oldestTick
    while (this.#rowAt(type, id, firstTick) < 0) firstTick++
    const first = this.#history.find(firstTick) as Int32Array
    const firstRow = this.#rowAt(type, id, firstTick)
    if (end < 0 || teleportsOf(type, first, firstRow) !== ((log.ints[end + COLUMN_FLAGS] as number) & TELEPORT_MASK))
      return
    const last = this.#history.find(endTick - 1) as Int32Array
    const lastRow = this.#rowAt(type, id, endTick - 1)
    for (let i = 0; i < type.fields.length; i++) {
      const { field, column } = type.fields[i] as CompiledField
      if (!isDrawnByAll(field)) continue
      const raw = log.ints[end + column] as number
      const isLinear =
        raw === movedRaw(this.game, type, last, lastRow, i, 1) &&
        raw === movedRaw(this.game, type, first, firstRow, i, endTick - firstTick)
      if (!isLinear) this.#event.values[i] = raw
    }
  }

  #rowAt(type: CompiledEntity, id: number, tick: number): number {
    const ints = this.#history.find(tick)
    return ints === undefined ? -1 : findRow(type, ints, ints[HEADER_COUNTS + type.index] as number, id)
  }
}
