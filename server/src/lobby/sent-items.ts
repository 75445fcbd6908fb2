/** A list of which clients get only the changes, such as rooms or people. */
export class SentItems<Item extends { readonly id: string }> {
  /** The list that the clients have. */
  items: readonly Item[] = []
  private texts: ReadonlyMap<string, string> = new Map()

  /** Sets the new list. Returns the items to send, and the ids of those that are gone. */
  update(items: readonly Item[]): { readonly put: readonly Item[]; readonly gone: readonly string[] } {
    const before = this.texts
    const texts = new Map(items.map((item) => [item.id, JSON.stringify(item)]))
    this.texts = texts
    this.items = items
    return {
      put: items.filter(({ id }) => texts.get(id) !== before.get(id)),
      gone: [...before.keys()].filter((id) => !texts.has(id)),
    }
  }
}
