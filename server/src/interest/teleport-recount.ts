/**
 * An entity's flags count its teleports, and the count must not tell of teleports out of sight, such as through a vent.
 * So each viewer has its own count, which begins at 0 whenever the entity comes into view, and leaves out hidden
 * teleports. The *shift* is how far it is behind the true count.
 */
import {
  COLUMN_FLAGS,
  COLUMN_ID,
  type CompiledEntity,
  type CompiledGame,
  HEADER_COUNTS,
  TELEPORT_MASK,
} from '@tickmesh/shared/internal'

/** Returns an entity's flags as a viewer gets them. */
export function shiftedFlags(flags: number, shift: number): number {
  return (flags & ~TELEPORT_MASK) | ((flags - shift) & TELEPORT_MASK)
}

/** An entry is an id, and then its type's index with its shift in the low bits. */
const WIDTH = 2
const SHIFT_BITS = 4
const FIRST_CAPACITY = 32

/** Follows one viewer's series of snapshots. */
export class TeleportRecount {
  /** The entries of the last snapshot and of the next, sorted by type and id. Each list doubles when it is full. */
  #last = new Int32Array(WIDTH * FIRST_CAPACITY)
  #next = new Int32Array(WIDTH * FIRST_CAPACITY)
  #lastEnd = 0
  #nextEnd = 0
  /** How far `add` has read `#last`. */
  #cursor = 0

  /** Adds an entity to the next snapshot, in the order of types and ids. Returns its shift. */
  add(type: number, id: number, flags: number, keepsTrueCount: boolean): number {
    const last = this.#last
    const end = this.#lastEnd
    let at = this.#cursor
    while (at < end && orderOf(last, at, type, id) < 0) at += WIDTH
    this.#cursor = at
    const wasShown = at < end && last[at] === id
    const shift = keepsTrueCount ? 0 : (wasShown ? (last[at + 1] as number) : flags) & TELEPORT_MASK
    if (this.#nextEnd === this.#next.length) this.#grow()
    this.#next[this.#nextEnd++] = id
    this.#next[this.#nextEnd++] = (type << SHIFT_BITS) | shift
    return shift
  }

  /** The next snapshot is complete. After an empty one, every entity counts as new in view. */
  endSnapshot(): void {
    const free = this.#last
    this.#last = this.#next
    this.#lastEnd = this.#nextEnd
    this.#next = free
    this.#nextEnd = this.#cursor = 0
  }

  /** Takes a whole world as the next snapshot, and replaces its counts with the viewer's. */
  apply({ entities }: CompiledGame, world: Int32Array): void {
    for (let index = 0; index < entities.length; index++) {
      const { base, rows } = entities[index] as CompiledEntity
      for (let row = 0, count = world[HEADER_COUNTS + index] as number; row < count; row++) {
        const at = base + COLUMN_FLAGS * rows + row
        const flags = world[at] as number
        world[at] = shiftedFlags(flags, this.add(index, world[base + COLUMN_ID * rows + row] as number, flags, false))
      }
    }
    this.endSnapshot()
  }

  /** True if the last snapshot has this entity. */
  has(type: number, id: number): boolean {
    return this.#find(type, id) >= 0
  }

  /** Leaves teleports of an entity out of the viewer's count. They have added `rise` to its flags. */
  hide(type: number, id: number, rise: number): void {
    const at = this.#find(type, id)
    if (at >= 0) this.#last[at + 1] = (type << SHIFT_BITS) | (((this.#last[at + 1] as number) + rise) & TELEPORT_MASK)
  }

  #find(type: number, id: number): number {
    for (let low = 0, high = this.#lastEnd / WIDTH; low < high;) {
      const middle = (low + high) >> 1
      const order = orderOf(this.#last, middle * WIDTH, type, id)
      if (order === 0) return middle * WIDTH
      if (order < 0) low = middle + 1
      else high = middle
    }
    return -1
  }

  #grow(): void {
    const larger = new Int32Array(2 * this.#next.length)
    larger.set(this.#next)
    this.#next = larger
  }
}

function orderOf(entries: Int32Array, at: number, type: number, id: number): number {
  return ((entries[at + 1] as number) >> SHIFT_BITS) - type || (entries[at] as number) - id
}
