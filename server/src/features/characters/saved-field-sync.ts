/**
 * Connects the saved fields of a room's players with their characters. The fields' values count. A character gets them
 * only when it is read or saved, so a tick allocates nothing, even if they always change.
 */
import { toPlain } from '@tickmesh/shared'
import { equalPlain, noteSavedEnd, type Simulation, unseenEndOf, type View } from '@tickmesh/shared/internal'
import type { Match } from '../../room/match/match.ts'
import { isPresent } from '../../room/match/seat-presence.ts'
import type { Transaction } from '../../room/match/transaction.ts'
import type { SavedFieldNames } from '../../room/state/save-session-state.ts'
import type { Values } from './character-data.ts'
import { SavedFieldStorage } from './saved-field-storage.ts'
import { SavedFieldTransfers } from './saved-field-transfers.ts'
import type { SavedField } from './saved-fields.ts'

/** A player's character. */
export interface Owner {
  /** Undefined if the character is not saved. */
  readonly key: string | undefined
  readonly value: Values
  /** The fields have changed. Returns false if the character needs their values at once. */
  mayWait(): boolean
  take(values: Values): void
}

const NONE: readonly SavedFieldStorage[] = []

export class SavedFieldSync {
  readonly #sim: Simulation
  readonly #transaction: Transaction
  readonly #fields: readonly SavedField[]
  readonly #savedFieldTransfers: SavedFieldTransfers
  /** By seat. */
  readonly #owners: (Owner | undefined)[] = []
  /** By seat: the tick of the newest change that the character lacks, or 0. */
  readonly #changedTicks: Int32Array

  constructor(match: Match, fields: readonly SavedField[]) {
    this.#sim = match.sim
    this.#transaction = match.transaction
    this.#fields = fields
    for (const field of fields) match.writes.addSavedField(field.type.name, field)
    this.#changedTicks = new Int32Array(match.game.seatRows)
    this.#savedFieldTransfers = new SavedFieldTransfers(match, fields)
    match.sim.world.observer = this.#savedFieldTransfers
  }

  add(seat: number, owner: Owner): void {
    const { world } = this.#sim
    const tables = new Set(this.#fields.map(({ type }) => world.table(type.index)))
    this.#owners[seat] = owner
    this.#savedFieldTransfers.holdings[seat] = [...tables].map(
      (table) => new SavedFieldStorage(world, this.#transaction, table, seat, this.#fields),
    )
    this.write(seat)
    for (const holding of this.#holdingsOf(seat)) this.#savedFieldTransfers.follow(holding)
  }

  /** Like `add`, but the character gets the values of the seat's entities, and not the other way round. */
  adopt(seat: number, owner: Owner): void {
    const values: Record<string, unknown> = {}
    for (const { type, name } of this.#fields) {
      const entity = this.#sim.world.byName[type.name]?.ownedBy(seat)
      if (entity !== undefined) values[name] = savedValueOf(entity, name)
    }
    owner.take(values)
    this.add(seat, owner)
  }

  /** The character gets the last values. With `empties`, an entity that stays loses them. */
  remove(seat: number, empties: boolean): void {
    this.refresh(seat)
    if (empties) for (const holding of this.#holdingsOf(seat)) holding.empty(holding.holder)
    this.#owners[seat] = undefined
    this.#savedFieldTransfers.holdings[seat] = undefined
  }

  /** Gives the fields' values to the character. Call this before a character is used. */
  refresh(seat: number): void {
    if (!this.#isChanged(seat)) return
    this.#keepForUndo(seat)
    this.#hasChanged(seat)
    this.#changedTicks[seat] = 0
    const values: Record<string, unknown> = {}
    for (const { holder, fields } of this.#holdingsOf(seat))
      for (const { name } of fields) values[name] = savedValueOf(holder, name)
    this.#owners[seat]?.take(values)
  }

  /** The earliest change comes first, because equal scores go by the order of the writes. */
  refreshAll(): void {
    const tickOf = (seat: number) => this.#changedTicks[seat] || this.#sim.world.tick + 1
    for (const seat of [...this.#owners.keys()].sort((a, b) => tickOf(a) - tickOf(b))) this.refresh(seat)
  }

  /** Gives the character's values to the fields. */
  write(seat: number): void {
    const values = this.#owners[seat]?.value ?? {}
    this.#keepForUndo(seat)
    for (const { holder, fields } of this.#holdingsOf(seat))
      for (const { name } of fields) {
        noteSavedEnd(holder, name, values[name])
        if (!equalPlain(savedValueOf(holder, name), values[name])) Reflect.set(holder, name, values[name])
      }
    this.#hasChanged(seat)
  }

  /** `place` is such as `miner.gold`. */
  saves(place: string): boolean {
    return this.#savedFieldTransfers.saves(place)
  }

  /** Game code is about to write a field. Returns whether that changes the character of the entity's owner. */
  writing(entity: View, place: string): boolean {
    return this.#savedFieldTransfers.writing(entity, place)
  }

  beforeSteps(): void {
    for (let seat = 1; seat < this.#owners.length; seat++) this.#refreshDetached(seat)
    this.#savedFieldTransfers.isInSteps = true
  }

  afterSteps(): void {
    this.#savedFieldTransfers.isInSteps = false
  }

  /** Call this before the tick's snapshot is stored. */
  beforeStore(): void {
    this.#sim.settle()
    for (let seat = 1; seat < this.#owners.length; seat++) {
      this.#refreshDetached(seat)
      if (!this.#hasChanged(seat)) continue
      this.#changedTicks[seat] = this.#sim.world.tick
      if (this.#owners[seat]?.mayWait() === false) this.refresh(seat)
    }
  }

  /** A copy of the world lacks the detached entities, so the character cannot wait for their values. */
  #refreshDetached(seat: number): void {
    const holdings = this.#holdingsOf(seat)
    for (let n = 0; n < holdings.length; n++) {
      const holding = holdings[n] as SavedFieldStorage
      if (holding.isDetachedNewer) this.refresh(seat)
      holding.isDetachedNewer = false
    }
  }

  #keepForUndo(seat: number): void {
    if (this.#transaction.depth === 0) return
    for (const holding of this.#holdingsOf(seat)) holding.keepForUndo()
    const tick = this.#changedTicks[seat] ?? 0
    this.#transaction.onUndo(() => {
      this.#changedTicks[seat] = tick
    })
  }

  /** Whether the character lacks a value. Unlike `#hasChanged`, this changes nothing. */
  #isChanged(seat: number): boolean {
    const holdings = this.#holdingsOf(seat)
    for (let n = 0; n < holdings.length; n++) if (holdings[n]?.isChanged) return true
    return this.#changedTicks[seat] !== 0
  }

  #hasChanged(seat: number): boolean {
    const holdings = this.#holdingsOf(seat)
    let hasChanged = false
    for (let n = 0; n < holdings.length; n++) if (holdings[n]?.hasChanged()) hasChanged = true
    return hasChanged
  }

  #holdingsOf(seat: number): readonly SavedFieldStorage[] {
    return this.#savedFieldTransfers.holdings[seat] ?? NONE
  }
}

function savedValueOf(holder: View, name: string): unknown {
  return unseenEndOf(holder, name) ?? toPlain(Reflect.get(holder, name))
}

/** The values of a seat's saved fields. Those of an entity that the player lacks are in its row. */
export function savedValuesOf({ world }: Simulation, savedFields: SavedFieldNames, seat: number) {
  const values: Record<string, unknown> = {}
  for (const [type, names = []] of Object.entries(savedFields)) {
    const entity = world.byName[type]?.ownedBy(seat)
    if (entity !== undefined) for (const name of names) values[name] = savedValueOf(entity, name)
  }
  return values
}

/** Takes the players' saved values out of a copy of the world, so that a stored world is no second copy of them. */
export function removeInventory(
  sim: Simulation,
  fields: readonly Omit<SavedField, 'earlierNames'>[],
  ints: Int32Array,
): void {
  for (let seat = 1; seat < sim.game.seatRows; seat++)
    for (const { type, offset, field } of isPresent(sim, seat) ? fields : []) {
      const entity = sim.world.table(type.index).ownedBy(seat)
      if (entity !== undefined) ints[offset + entity.row] = field.initial
    }
}
