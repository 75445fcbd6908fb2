/** The types of lists and grids, as game code sees them. No runtime code. */

/** What can be written as an item. A record may leave out fields, which then get their initial values. */
export type ItemInit<Item> = Item extends number ? Item : Item extends object ? Partial<Item> : Item

/**
 * A list that can only be read. Its items are plain values that never change, so you may keep them.
 *
 * Items are not interpolated. A list on another player's entity changes when the screen reaches the snapshot that has
 * the change. Only the points of a `trail` move with their entity.
 */
export interface ReadonlyList<Item> extends Iterable<Item> {
  readonly length: number
  /** How many items fit, as declared. */
  readonly max: number
  /** The item at this index, or undefined if there is none. -1 is the last item. */
  at(index: number): Item | undefined
  /** The index of the first equal item, or -1. Records are equal if all their fields are. */
  indexOf(item: Item, from?: number): number
  includes(item: Item, from?: number): boolean
  findIndex(test: (item: Item, index: number) => boolean): number
  find(test: (item: Item, index: number) => boolean): Item | undefined
  /** A copy, for `map`, `filter` and `sort`, or to keep the items beyond this tick. */
  toArray(): Item[]
}

/**
 * A list in a field of an entity. A wrong index or value, or more items than `max`, throws and changes nothing.
 *
 * - `=` copies the items. A list that you read before the `=` keeps the old items until the tick ends, so `[a.hand,
 *   b.hand] = [b.hand, a.hand]` swaps. Records and flags do the same.
 * - In JavaScript, `hand[0]`, `length = 0` and the methods of arrays work, too, but they are slower. `Array.isArray`
 *   and `Object.keys` need `toArray()`.
 * - In production, a step's wrong write to a list that is not saved does not throw. It is clamped, cut or ignored, and
 *   the server logs `write-not-whole` if an item is lost.
 */
export interface List<Item> extends ReadonlyList<Item> {
  /** Adds items at the end. Throws if they do not all fit, so compare `length` with `max` first. */
  push(...items: ItemInit<Item>[]): void
  /** Like `push`, but adds the items before the item at `index`. */
  insert(index: number, ...items: ItemInit<Item>[]): void
  /** Replaces the item at `index`. */
  set(index: number, item: ItemInit<Item>): void
  /** Changes some fields of the record at `index`: `hero.bag.update(0, { count: 3 })`. */
  update(index: number, changes: ItemInit<Item>): void
  /** Removes the item at `index`, and returns it. */
  removeAt(index: number): Item | undefined
  /** Removes the last item, and returns it. */
  pop(): Item | undefined
  /** Removes the first item, and returns it. */
  shift(): Item | undefined
  clear(): void
  /** Replaces all items: `hero.path.assign([4, 5, 6])`. Too many items throw. */
  assign(items: Iterable<ItemInit<Item>>): void
}

/** A grid that can only be read. `x` and `y` count cells from 0, and are rounded down. */
export interface ReadonlyGrid<Cell> {
  readonly width: number
  readonly height: number
  /** The side of a cell in the units of the world, as declared. */
  readonly cellSize: number
  /** The value of a cell. Where `has` is false, this is the initial value. */
  get(x: number, y: number): Cell
  /** False outside the grid, and on a client for a cell that interest management hides. */
  has(x: number, y: number): boolean
}

/**
 * A grid of cells that steps and rules can change. A write beyond its edge throws and changes nothing, unless the grid
 * `clips`. In production, a step's such write is clipped, except in a persistent room.
 */
export interface Grid<Cell> extends ReadonlyGrid<Cell> {
  set(x: number, y: number, value: Cell): void
  /** Sets all cells of a rectangle. */
  fill(x: number, y: number, width: number, height: number, value: Cell): void
}

/** The values of an entity as plain data: each list is an array. */
export type WithArrays<Values> = { [K in keyof Values]: Values[K] extends List<infer Item> ? Item[] : Values[K] }
