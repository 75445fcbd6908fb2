/**
 * Restores a world to the start of a transaction. The rules write few entities, so their first write to each copies its
 * row. Steps write most, and in many ways, so the whole world is copied before them.
 */
import {
  COLUMN_ID,
  COLUMN_OWNER,
  type CompiledEntity,
  type CompiledGame,
  clearSlots,
  HEADER_COUNTS,
  HEADER_NEXT_ID,
  LOCKED_GONE,
  type RowView,
  type View,
  type World,
  type WorldUndo,
} from '@tickmesh/shared/internal'
import { WorldCopier } from './world-copier.ts'

/** An entry ends with its table, or with one of these. */
const ONE_INT = -1
const WHOLE_WORLD = -2

/** The steps of two rooms never overlap, so all rooms of a game share these copies. */
const spareCopies = new WeakMap<CompiledGame, { readonly copies: Int32Array[]; used: number }>()

interface Owner {
  beforeWorldWrite(): boolean
  readonly listeners: { readonly onEntityWrite?: ((owner: number) => void) | undefined }
}

export class WorldUndoLog implements WorldUndo {
  readonly #world: World
  readonly #copier: WorldCopier
  readonly #transaction: Owner
  readonly #spare: { readonly copies: Int32Array[]; used: number }
  /** The entry of a row has its columns, the row and the table. */
  #ints = new Int32Array(0)
  #length = 0
  /** For each entry of a row: the object that the row had, if any. */
  readonly #views: (View | undefined)[] = []
  #viewCount = 0
  #copyCount = 0
  /** Indexed by entity type, then by row. A row whose entry equals `#stamp` is in the log already, and is not saved again. */
  readonly #stamps: (Int32Array | undefined)[] = []
  #stamp = 1

  constructor(world: World, transaction: Owner) {
    this.#world = world
    this.#copier = new WorldCopier(world)
    this.#transaction = transaction
    this.#spare = spareCopies.get(world.game) ?? { copies: [], used: 0 }
    spareCopies.set(world.game, this.#spare)
    world.undo = this
  }

  /** Returns the place to which `undoTo` can go back. */
  mark(): number {
    // A write changes the draft of a list in place, and only a sealed list stays as it is.
    this.#world.seal()
    this.#forgetRows()
    return this.#length
  }

  writing(view: RowView): void {
    const type = view._type
    if (type === undefined || !this.#transaction.beforeWorldWrite() || view.ints !== this.#world.ints) return
    const { base, rows } = type as CompiledEntity
    this.#transaction.listeners.onEntityWrite?.(view.ints[base + COLUMN_OWNER * rows + view.row] as number)
    this.#saveRow(type as CompiledEntity, view.row)
  }

  writingRow(table: number, row: number): void {
    if (this.#transaction.beforeWorldWrite()) this.#saveRow(this.#world.table(table).type, row)
  }

  writingInt(at: number): void {
    if (!this.#transaction.beforeWorldWrite()) return
    const ints = this.#room(3)
    ints[this.#length++] = this.#world.ints[at] as number
    ints[this.#length++] = at
    ints[this.#length++] = ONE_INT
  }

  spawning(table: number, row: number): void {
    this.writingInt(HEADER_COUNTS + table)
    if (this.#transaction.beforeWorldWrite()) this.#saveRow(this.#world.table(table).type, row)
  }

  takingId(): void {
    this.writingInt(HEADER_NEXT_ID)
  }

  /** Call this within a transaction, before steps run. The world must be settled. */
  saveWorld(): void {
    const { game } = this.#world
    const spare = this.#spare
    spare.copies[spare.used] ??= new Int32Array(game.worldInts)
    this.#copier.copyTo(spare.copies[spare.used++] as Int32Array)
    this.#copyCount++
    this.#room(1)[this.#length++] = WHOLE_WORLD
    this.#forgetRows()
  }

  /** The world as the open transaction's `saveWorld` has found it. */
  get savedWorld(): Int32Array {
    return this.#spare.copies[this.#spare.used - 1] as Int32Array
  }

  undoTo(mark: number): void {
    const world = this.#world
    if (this.#length === mark) return
    world.seal()
    while (this.#length > mark) {
      const kind = this.#pop()
      if (kind === WHOLE_WORLD) this.#restoreWorld()
      else if (kind === ONE_INT) world.ints[this.#pop()] = this.#pop()
      else this.#restoreRow(kind, this.#pop())
    }
    // The objects of lists and records that the call has replaced show their fields again.
    world.settles++
    this.#forgetRows()
  }

  clear(): void {
    clearSlots(this.#views, this.#viewCount)
    this.#spare.used -= this.#copyCount
    this.#length = this.#viewCount = this.#copyCount = 0
  }

  #saveRow({ index, base, columns, rows }: CompiledEntity, row: number): void {
    this.#stamps[index] ??= new Int32Array(rows)
    const stamps = this.#stamps[index]
    if (stamps[row] === this.#stamp) return
    stamps[row] = this.#stamp
    const ints = this.#room(columns + 2)
    const from = this.#world.ints
    let at = this.#length
    for (let column = 0; column < columns; column++) ints[at++] = from[base + column * rows + row] as number
    ints[at++] = row
    ints[at++] = index
    this.#length = at
    this.#views[this.#viewCount++] = this.#world.table(index).views[row]
  }

  #restoreRow(index: number, row: number): void {
    const world = this.#world
    const table = world.table(index)
    const { base, columns, rows } = table.type
    const view = this.#views[--this.#viewCount]
    this.#views[this.#viewCount] = undefined
    // The call has spawned the entity of this object, or has only asked for it. Then the id is the same.
    const now = table.views[row]
    if (now !== undefined && now !== view && now.id !== this.#ints[this.#length - columns + COLUMN_ID])
      table.objects.release(row, world.ints).locked = LOCKED_GONE
    for (let column = columns - 1; column >= 0; column--) world.ints[base + column * rows + row] = this.#pop()
    if (view !== undefined && view !== now) table.objects.putBack(view, row)
    table.places?.discard()
  }

  #restoreWorld(): void {
    this.#copyCount--
    this.#world.load(this.#spare.copies[--this.#spare.used] as Int32Array)
  }

  #pop(): number {
    return this.#ints[--this.#length] as number
  }

  #room(count: number): Int32Array {
    if (this.#length + count > this.#ints.length) {
      const larger = new Int32Array(2 * (this.#length + count))
      larger.set(this.#ints)
      this.#ints = larger
    }
    return this.#ints
  }

  #forgetRows(): void {
    if (++this.#stamp < 2 ** 30) return
    this.#stamps.length = 0
    this.#stamp = 1
  }
}
