/** Lists entities by a number of each, such as its owner. Made once per snapshot, then read for each client. */
import { HEADER_COUNTS } from '@tickmesh/shared/internal'
import type { CompiledInterest } from './compiled-interest.ts'

export class EntitiesByKey {
  /** The number of each entity's group, by the entity's index. -1: it is in no group. Set it before `build`. */
  readonly groupOf: Int32Array
  /** The entities of group g are in `items`, from index `starts[g]` to index `starts[g + 1] - 1`, in ascending order. */
  readonly starts: Int32Array
  readonly items: Int32Array
  private readonly setup: CompiledInterest

  constructor(setup: CompiledInterest, groups: number) {
    this.setup = setup
    this.groupOf = new Int32Array(setup.total).fill(-1)
    this.starts = new Int32Array(groups + 1)
    this.items = new Int32Array(setup.total)
  }

  /** This is a counting sort. `memory` is the current snapshot. Only the first `groups` groups are in use. */
  build(memory: Int32Array, groups = this.starts.length - 1): void {
    const { groupOf, starts, items } = this
    const { tables } = this.setup
    starts.fill(0, 0, groups + 1)
    for (const { first, index } of tables) {
      const end = first + (memory[HEADER_COUNTS + index] ?? 0)
      for (let at = first; at < end; at++) {
        const group = groupOf[at] ?? -1
        if (group >= 0) starts[group] = (starts[group] ?? 0) + 1
      }
    }
    for (let group = 1; group <= groups; group++) starts[group] = (starts[group] ?? 0) + (starts[group - 1] ?? 0)
    for (let n = tables.length - 1; n >= 0; n--) {
      const { first, index } = tables[n] as (typeof tables)[number]
      for (let at = first + (memory[HEADER_COUNTS + index] ?? 0) - 1; at >= first; at--) {
        const group = groupOf[at] ?? -1
        if (group < 0) continue
        const to = (starts[group] ?? 0) - 1
        starts[group] = to
        items[to] = at
      }
    }
  }
}
