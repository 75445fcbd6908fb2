/** A list of which the server sends only the changes, such as rooms or people. What has not changed stays the same object. */
import { frozen } from '../platform/read-only.ts'
import { shareUnchanged } from '../platform/structural-sharing.ts'

export interface ListChange<Item> {
  /** True if `put` is the whole list. */
  readonly all: boolean
  readonly put: readonly Item[]
  readonly gone: readonly string[]
}

export class ReplicatedList<Item extends { readonly id: string }> {
  #byId = new Map<string, Item>()
  #items: readonly Item[] = frozen([])

  /** Returns the list after the change. Only the items of the change are compared, because a lobby can be large. */
  after({ all, put, gone }: ListChange<Item>, order?: (a: Item, b: Item) => number): readonly Item[] {
    const known = this.#byId
    if (all) this.#byId = new Map()
    for (const id of gone) this.#byId.delete(id)
    for (const item of put) this.#byId.set(item.id, shareUnchanged(known.get(item.id), item))
    const before = this.#items
    const items = [...this.#byId.values()]
    if (order !== undefined) items.sort(order)
    if (items.length !== before.length || items.some((item, at) => item !== before[at])) this.#items = frozen(items)
    return this.#items
  }
}
