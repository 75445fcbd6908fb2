/** One player's saved fields of one entity type. At each moment, exactly one object holds their values. */
import { type Table, ticksUntilEnd, type View, type World } from '@tickmesh/shared/internal'
import type { SavedField } from './saved-fields.ts'

export class SavedFieldStorage {
  readonly seat: number
  readonly table: Table
  readonly fields: readonly SavedField[]
  /** Holds the values while the player has no entity. It is not in the world. */
  readonly vault: View
  holder: View
  /** True if the holder must be checked again after the table is sorted, because `ownedBy` may then return another entity. */
  isUnsettled = false
  /** True if the vault may have values that the character lacks. */
  isNewInVault = false
  readonly #world: World
  /** For each of `fields`: its encoded value when `hasChanged` last ran, which the next call compares with. */
  readonly #raws: Int32Array
  /** For each of `fields`: 1 if its value has changed since it was last copied into the character (`markTaken`). */
  readonly #isNewer: Uint8Array
  /** The world's tick when `hasChanged` last ran. */
  #tick = 0

  constructor(world: World, table: Table, seat: number, fields: readonly SavedField[]) {
    this.#world = world
    this.table = table
    this.seat = seat
    this.fields = fields.filter(({ type }) => type === table.type)
    this.#raws = new Int32Array(this.fields.length)
    this.#isNewer = new Uint8Array(this.fields.length)
    this.vault = table.objects.makeDetached()
    this.holder = this.vault
  }

  /** `place` is a name such as `hero.gold` or `hero.marks.brave`. */
  fieldAt(place: string): SavedField | undefined {
    const [, wanted] = place.split('.')
    return this.fields.find(({ name }) => name === wanted)
  }

  /** With `leavesCopy`, game code can still read the values on the previous holder. */
  moveTo(next: View, leavesCopy = false): void {
    const { holder, fields, table } = this
    if (next === holder) return
    this.#world.seal()
    for (let at = 0; at < fields.length; at++) {
      const { offset } = fields[at] as SavedField
      next.ints[offset + next.row] = rawOf(holder, offset)
    }
    if (!leavesCopy) this.empty(holder)
    table.places?.moved(next.row)
    this.holder = next
    this.isNewInVault = next === this.vault
  }

  /** Resets the saved fields of an entity that stays in the world. */
  empty(entity: View): void {
    if (!entity.alive) return
    for (const { offset, field } of this.fields) entity.ints[offset + entity.row] = field.initial
    this.table.places?.moved(entity.row)
  }

  /** Call this in each tick: it also keeps the vault's lists and strings from being recycled. */
  hasChanged(): boolean {
    const { tick } = this.#world
    let hasChanged = false
    // Sealed lists, records and strings are equal if their handles are.
    this.#world.seal()
    for (let at = 0; at < this.fields.length; at++) {
      const { offset, field } = this.fields[at] as SavedField
      const raw = rawOf(this.holder, offset)
      if (field.block !== undefined) this.#world.blocks?.keep(raw)
      const hasCountedDown = field.timer !== undefined && tick !== this.#tick && ticksUntilEnd(raw, this.#tick) > 0
      if (raw === this.#raws[at] && !hasCountedDown) continue
      hasChanged = true
      this.#raws[at] = raw
      this.#isNewer[at] = 1
    }
    this.#tick = tick
    return hasChanged
  }

  /** Call this when the character has the values of all fields. */
  markTaken(): void {
    this.#isNewer.fill(0)
  }

  /** The fields whose values the character may lack. */
  get newerFields(): SavedField[] {
    return this.fields.filter((_, at) => this.#isNewer[at] === 1)
  }

  /** The world has gone back to a moment in which `holder` had the values. The vault goes back to the last `hasChanged`. */
  rollBack(holder: View): void {
    this.holder = holder
    for (const [at, { offset }] of this.fields.entries()) this.vault.ints[offset + this.vault.row] = this.#raws[at] ?? 0
  }
}

export function rawOf({ ints, row }: View, offset: number): number {
  return ints[offset + row] ?? 0
}
