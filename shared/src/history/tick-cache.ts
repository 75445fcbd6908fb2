/**
 * Has a large object, such as a whole world, for each past tick that is in use. An object that was asked for recently is
 * never reused, however many others are asked for. So a caller may hold any number of them, up to one for each tick.
 */

/** An object that was not asked for in this many ticks is freed. */
const FREED_TICKS = 256
/** A world has shrunk if it uses a quarter of the integers that it once used, and this many fewer. */
const SHRUNK_INTS = 2 ** 15

interface Entry<T> {
  value: T
  /** -1 if the entry is free. */
  tick: number
  unusedTicks: number
  isPinned: boolean
  peakInts: number
}

export class TickCache<T> {
  readonly #validTicks: number
  readonly #make: () => T
  readonly #slots: (Entry<T> | undefined)[]
  /** Without the pinned ones, which a small room has for each tick, and which `age` need not visit. */
  readonly #entries: Entry<T>[] = []

  /** An object stays valid for `validTicks` calls of `age` after its last use, unless a tick with the same slot replaces it. */
  constructor(capacity: number, validTicks: number, make: () => T) {
    this.#validTicks = validTicks
    this.#make = make
    this.#slots = Array.from({ length: capacity }, () => undefined)
  }

  get size(): number {
    return this.#entries.length + this.#slots.filter((entry) => entry?.isPinned).length
  }

  find(tick: number): T | undefined {
    const entry = tick < 0 ? undefined : this.#slots[tick % this.#slots.length]
    if (entry === undefined || entry.tick !== tick) return undefined
    entry.unusedTicks = 0
    return entry.value
  }

  /**
   * Returns an object for the caller to fill with about `usedInts` integers. It may have the contents of another tick. A
   * pinned object stays until its slot is needed.
   */
  add(tick: number, usedInts: number, isPinned = false): T {
    const slot = tick % this.#slots.length
    const old = this.#slots[slot]
    if (old?.tick !== tick && !(isPinned && old?.isPinned)) this.evictFor(tick)
    const entry = this.#slots[slot] ?? this.#takeUnused()
    if (isPinned && !entry.isPinned) this.#entries.splice(this.#entries.indexOf(entry), 1)
    if (!isPinned && entry.isPinned) this.#entries.push(entry)
    // Pages that were written once stay resident, so only a new object gives them back.
    if (entry.peakInts > 4 * usedInts + SHRUNK_INTS) {
      entry.value = this.#make()
      entry.peakInts = 0
    }
    entry.peakInts = Math.max(entry.peakInts, usedInts)
    entry.tick = tick
    entry.unusedTicks = 0
    entry.isPinned = isPinned
    this.#slots[slot] = entry
    return entry.value
  }

  /** Forgets the tick that has the same slot as this one. */
  evictFor(tick: number): void {
    const slot = tick % this.#slots.length
    const entry = this.#slots[slot]
    if (entry === undefined) return
    if (entry.isPinned) this.#entries.push(entry)
    entry.tick = -1
    entry.isPinned = false
    this.#slots[slot] = undefined
  }

  /** Call this once per tick. */
  age(): void {
    const entries = this.#entries
    for (let at = entries.length - 1; at >= 0; at--) {
      const entry = entries[at] as Entry<T>
      if (++entry.unusedTicks <= FREED_TICKS + this.#validTicks) continue
      if (entry.tick >= 0) this.evictFor(entry.tick)
      entries.splice(at, 1)
    }
  }

  /** Takes the first that will do, so that a surplus at the end stays unused and is freed. */
  #takeUnused(): Entry<T> {
    const entries = this.#entries
    for (let at = 0; at < entries.length; at++) {
      const entry = entries[at] as Entry<T>
      if (entry.tick < 0) return entry
      if (entry.unusedTicks <= this.#validTicks) continue
      this.evictFor(entry.tick)
      return entry
    }
    const entry = { value: this.#make(), tick: -1, unusedTicks: 0, isPinned: false, peakInts: 0 }
    entries.push(entry)
    return entry
  }
}
