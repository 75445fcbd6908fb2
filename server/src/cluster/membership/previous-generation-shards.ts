/** Shards of the cluster before its last restart. Shards that are missing may still bring matches back. */

import type { Membership } from '../../core/membership.ts'
import type { SavedMembership } from './api.ts'

export class PreviousGenerationShards {
  #newest: SavedMembership | undefined
  /** What was saved last about the cluster before the present one. */
  #earlier: SavedMembership | undefined

  /** Call this with what was saved before this process started, and with each later change. */
  remember(memory: SavedMembership | undefined): void {
    const before = this.#newest
    this.#newest = memory
    // Without voters, it was only a proposal for a cluster that may never have started.
    if (before !== undefined && before.generation !== memory?.generation && before.voterNames.length > 0)
      this.#earlier = before
  }

  areMissing({ generation, members }: Membership): boolean {
    const { generation: last = generation, voterNames = [] } = this.#earlier ?? {}
    return last < generation && voterNames.some((earlier) => !members.some(({ name }) => name === earlier))
  }
}
