/** One player's saved fields of one entity type. At each moment, exactly one object holds their values. */
import { noteWrite, type Table, ticksUntilEnd, type View, type World } from '@tickmesh/shared/internal'
import type { Transaction } from '../../room/match/transaction.ts'
import type { SavedField } from './saved-fields.ts'

export class SavedFieldStorage {
  readonly seat: number
  readonly table: Table
  readonly fields: readonly SavedField[]
  /** Holds the values while the player has no entity. It is not in the world. */
  readonly detached: View
  holder: View
  /** True if the holder must be checked again after the table is sorted, because `ownedBy` may then return another entity. */
  isUnsettled = false
  /** True if the values have moved since the world was settled. */
  hasMoved = false
  /** True if the detached entity may have values that the character lacks. */
  isDetachedNewer = false
  readonly #world: World
  readonly #transaction: Transaction
  /** For each of `fields`: its encoded value when `hasChanged` last ran, which the next call compares with. */
  readonly #raws: Int32Array
  /** The world's tick when `hasChanged` last ran. */
  #tick = 0

  constructor(world: World, transaction: Transaction, table: Table, seat: number, fields: readonly SavedField[]) {
    this.#world = world
    this.#transaction = transaction
    this.table = table
    this.seat = seat
    this.fields = fields.filter(({ type }) => type === table.type)
    this.#raws = new Int32Array(this.fields.length)
    this.detached = table.objects.makeDetached()
    this.holder = this.detached
  }

  /** Lets the open transaction restore all but the rows of entities, which the world restores. */
  keepForUndo(): void {
    if (this.#transaction.depth === 0) return
    this.#world.seal()
    const { holder, isDetachedNewer, detached, fields } = this
    const [raws, tick] = [this.#raws.slice(), this.#tick]
    const detachedRaws = fields.map(({ offset }) => rawOf(detached, offset))
    this.#transaction.onUndo(() => {
      this.#hold(holder, detachedRaws)
      this.isDetachedNewer = isDetachedNewer
      this.#raws.set(raws)
      this.#tick = tick
    })
  }

  /** The previous holder still shows the values, until `empty` is called for it. */
  moveTo(next: View): void {
    const { holder, fields, table } = this
    if (next === holder) return
    this.keepForUndo()
    this.#beforeWrite(next)
    for (let at = 0; at < fields.length; at++) {
      const { offset } = fields[at] as SavedField
      next.ints[offset + next.row] = rawOf(holder, offset)
    }
    if (next !== this.detached) table.places?.moved(next.row)
    this.holder = next
    this.hasMoved = true
    this.isDetachedNewer = next === this.detached
  }

  /** Resets the saved fields of an entity that stays in the world. */
  empty(entity: View): void {
    if (!entity.alive || entity === this.detached) return
    this.#beforeWrite(entity)
    for (const { offset, field } of this.fields) entity.ints[offset + entity.row] = field.initial
    this.table.places?.moved(entity.row)
  }

  #beforeWrite(entity: View): void {
    this.#world.seal()
    if (this.#transaction.depth > 0) noteWrite(entity)
  }

  /** The first of `fields` in which an entity has another value than the player. */
  differing(entity: View, fields: readonly SavedField[]): SavedField | undefined {
    this.#world.seal()
    return fields.find(({ offset }) => rawOf(entity, offset) !== rawOf(this.holder, offset))
  }

  /** Whether `hasChanged` would return true. */
  get isChanged(): boolean {
    this.#world.seal()
    for (let at = 0; at < this.fields.length; at++) if (this.#differsAt(at)) return true
    return false
  }

  /** Call this in each tick: it also keeps the detached entity's lists and strings from being recycled. */
  hasChanged(): boolean {
    let hasChanged = false
    this.#world.seal()
    for (let at = 0; at < this.fields.length; at++) {
      const { offset, field } = this.fields[at] as SavedField
      const raw = rawOf(this.holder, offset)
      if (field.block !== undefined) this.#world.blocks?.keep(raw)
      if (!this.#differsAt(at)) continue
      hasChanged = true
      this.#raws[at] = raw
    }
    this.#tick = this.#world.tick
    return hasChanged
  }

  /** Sealed lists, records and strings are equal if their handles are. */
  #differsAt(at: number): boolean {
    const { offset, field } = this.fields[at] as SavedField
    const raw = rawOf(this.holder, offset)
    if (raw !== this.#raws[at]) return true
    return field.timer !== undefined && this.#world.tick !== this.#tick && ticksUntilEnd(raw, this.#tick) > 0
  }

  /** The world has gone back to a moment in which `holder` had the values. The detached entity goes back to the last `hasChanged`. */
  rollBack(holder: View): void {
    this.#hold(holder, this.#raws)
  }

  #hold(holder: View, detachedRaws: ArrayLike<number>): void {
    this.holder = holder
    for (const [at, { offset }] of this.fields.entries())
      this.detached.ints[offset + this.detached.row] = detachedRaws[at] ?? 0
  }
}

function rawOf({ ints, row }: View, offset: number): number {
  return ints[offset + row] ?? 0
}
