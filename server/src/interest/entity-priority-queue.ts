/**
 * A priority queue of the entities that compete for space in a snapshot message. It is a binary heap of fixed size, so
 * adding and removing never allocates memory.
 */
export class EntityPriorityQueue {
  size = 0
  private readonly rows: Int32Array
  private readonly scores: Float64Array
  private readonly given: Float64Array

  /** `given[i]` is the priority of entity `i`. Set it before you add the entity. */
  constructor(given: Float64Array) {
    this.rows = new Int32Array(given.length)
    this.scores = new Float64Array(given.length)
    this.given = given
  }

  push(row: number): void {
    const { rows, scores } = this
    const score = this.given[row] ?? 0
    let at = this.size++
    while (at > 0) {
      const parent = (at - 1) >> 1
      if ((scores[parent] ?? 0) >= score) break
      rows[at] = rows[parent] ?? 0
      scores[at] = scores[parent] ?? 0
      at = parent
    }
    rows[at] = row
    scores[at] = score
  }

  /** Removes the entity with the highest priority, and returns its index. Check `size` first. */
  pop(): number {
    const { rows, scores } = this
    const top = rows[0] ?? -1
    const last = --this.size
    const row = rows[last] ?? 0
    const score = scores[last] ?? 0
    let at = 0
    for (;;) {
      let child = 2 * at + 1
      if (child >= last) break
      if (child + 1 < last && (scores[child + 1] ?? 0) > (scores[child] ?? 0)) child++
      if ((scores[child] ?? 0) <= score) break
      rows[at] = rows[child] ?? 0
      scores[at] = scores[child] ?? 0
      at = child
    }
    rows[at] = row
    scores[at] = score
    return top
  }
}
