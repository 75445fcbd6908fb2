/** A list of which clients get only the changes, such as rooms or people. */

export interface ItemChanges<Item> {
  readonly put: readonly Item[]
  readonly gone: readonly string[]
}

export class SentItems<Item extends { readonly id: string }> {
  /** The newest list. A new client gets it whole. */
  items: readonly Item[] = []
  private readonly isSame: (a: Item, b: Item) => boolean
  private byId: ReadonlyMap<string, Item> = new Map()
  /** Ids of the items that some clients may not have as they are now. */
  private readonly unsent = new Set<string>()

  constructor(isSame: (a: Item, b: Item) => boolean) {
    this.isSame = isSame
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

  /** Returns what turns each list that was set since the last call into the newest one. */
  takeChanges(): ItemChanges<Item> {
    const { unsent, byId } = this
    const put = unsent.size === 0 ? [] : this.items.filter(({ id }) => unsent.has(id))
    const gone = [...unsent].filter((id) => !byId.has(id))
    unsent.clear()
    return { put, gone }
  }
}
