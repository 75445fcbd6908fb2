/** A binary heap of rooms, ordered by when the tick loop has to wake up for them. */

export interface WakeEntry {
  readonly wakeMs: number
  /** The index in the queue that holds this entry. Only that queue writes it. */
  queueIndex: number
}

export class RoomDeadlineHeap<Entry extends WakeEntry> {
  readonly #heap: Entry[] = []

  /** The first entry comes next. The others are in no useful order. */
  get entries(): readonly Entry[] {
    return this.#heap
  }

  get first(): Entry | undefined {
    return this.#heap[0]
  }

  /** Adds an entry, or moves it to its new place after its `wakeMs` has changed. */
  put(entry: Entry): void {
    if (!this.#has(entry)) entry.queueIndex = this.#heap.push(entry) - 1
    this.#siftUp(entry)
    this.#siftDown(entry)
  }

  /** Does nothing if the entry is not in this queue. */
  delete(entry: Entry): void {
    if (!this.#has(entry)) return
    const last = this.#heap.pop()
    if (last === undefined || last === entry) return
    this.#set(entry.queueIndex, last)
    this.put(last)
  }

  #has(entry: Entry): boolean {
    return entry.queueIndex < this.#heap.length && this.#heap[entry.queueIndex] === entry
  }

  #set(at: number, entry: Entry): void {
    this.#heap[at] = entry
    entry.queueIndex = at
  }

  #siftUp(moving: Entry): void {
    let at = moving.queueIndex
    while (at > 0) {
      const parentAt = (at - 1) >> 1
      const parent = this.#heap[parentAt]
      if (parent === undefined || parent.wakeMs <= moving.wakeMs) break
      this.#set(at, parent)
      at = parentAt
    }
    this.#set(at, moving)
  }

  #siftDown(moving: Entry): void {
    const heap = this.#heap
    let at = moving.queueIndex
    for (;;) {
      let childAt = 2 * at + 1
      let child = heap[childAt]
      if (child === undefined) break
      const right = heap[childAt + 1]
      if (right !== undefined && right.wakeMs < child.wakeMs) {
        child = right
        childAt++
      }
      if (moving.wakeMs <= child.wakeMs) break
      this.#set(at, child)
      at = childAt
    }
    this.#set(at, moving)
  }
}
