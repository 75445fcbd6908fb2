/** A list of which clients get only the changes, such as rooms or people. */

export interface ItemChanges<Item> {
  /** True if `put` is the whole list. */
  readonly all: boolean
  readonly put: readonly Item[]
  readonly gone: readonly string[]
}

/** If more items have gone than this, and than are left, the whole list is sent instead. So no update is much larger than it. */
const MANY_GONE = 50

export class DeltaList<Item extends { readonly id: string }> {
  private items: readonly Item[] = []
  private readonly isSame: (a: Item, b: Item) => boolean
  private byId: ReadonlyMap<string, Item> = new Map()
  /** Ids of the items that some clients may not have as they are now. */
  private readonly unsent = new Set<string>()

  constructor(isSame: (a: Item, b: Item) => boolean) {
    this.isSame = isSame
  }

  /** What a new client gets. */
  get whole(): ItemChanges<Item> {
    return { all: true, put: this.items, gone: [] }
  }

  set(items: readonly Item[]): void {
    const before = this.byId
    this.byId = new Map(items.map((item) => [item.id, item]))
    this.items = items
    for (const id of before.keys()) if (!this.byId.has(id)) this.unsent.add(id)
    for (const item of items) {
      const known = before.get(item.id)
      if (known !== item && (known === undefined || !this.isSame(known, item))) this.unsent.add(item.id)
    }
  }

  /**
   * Returns what turns each list that was set since the last call into the newest one. New and changed items beyond
   * `maxPut` are left for the next call.
   */
  takeChanges(maxPut = Number.POSITIVE_INFINITY): ItemChanges<Item> {
    const { unsent, byId } = this
    const gone = [...unsent].filter((id) => !byId.has(id))
    if (gone.length > Math.max(MANY_GONE, byId.size)) {
      unsent.clear()
      return this.whole
    }
    const put = unsent.size === 0 ? [] : this.items.filter(({ id }) => unsent.has(id)).slice(0, maxPut)
    for (const id of gone) unsent.delete(id)
    for (const { id } of put) unsent.delete(id)
    return { all: false, put, gone }
  }
}

export function isEmpty({ all, put, gone }: ItemChanges<unknown>): boolean {
  return !all && put.length === 0 && gone.length === 0
}
