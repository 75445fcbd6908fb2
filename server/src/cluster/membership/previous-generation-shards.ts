/**
 * Shards of the cluster before its last restart. Shards that are missing may still bring matches back. Their names are
 * saved with the membership while they are awaited, so that a further restart does not forget them.
 */

import { MAX_VOTERS, type Membership } from '../../core/membership.ts'
import type { SavedMembership } from './api.ts'

export class PreviousGenerationShards {
  #newest: SavedMembership | undefined
  /** The voters that are awaited by any cluster after this generation. */
  #earlier: { readonly generation: number; readonly names: readonly string[] } | undefined
  #save: ((memory: SavedMembership) => void) | undefined

  /** `saved` is from before this process started. `save` replaces it. */
  open(saved: SavedMembership | undefined, save: (memory: SavedMembership) => void): void {
    this.#save = save
    if (saved === undefined) return
    const { missingNames, ...memory } = saved
    this.#newest = memory
    this.#earlier = missingNames && { generation: memory.generation, names: missingNames }
  }

  /** Saves a new membership or vote, with the names of the missing shards. */
  remember(memory: SavedMembership): void {
    const before = this.#newest
    this.#newest = memory
    // Without voters, it was only a proposal for a cluster that may never have started.
    if (before !== undefined && before.generation !== memory.generation && before.voterNames.length > 0) {
      const names = new Set([...before.voterNames, ...(this.#earlier?.names ?? [])])
      this.#earlier = { generation: before.generation, names: [...names] }
    }
    const missingNames = this.#missingIn(memory)
    this.#save?.(missingNames.length === 0 ? memory : { ...memory, missingNames })
  }

  areMissing({ generation, members }: Membership): boolean {
    const { generation: last = generation, names = [] } = this.#earlier ?? {}
    return last < generation && names.some((earlier) => !members.some(({ name }) => name === earlier))
  }

  /** The cluster with this membership has waited long enough. */
  giveUp({ generation }: Membership): void {
    const newest = this.#newest
    // A shard that is about to join another cluster has yet to wait there.
    if (this.#earlier === undefined || newest?.generation !== generation) return
    const wasSaved = this.#missingIn(newest).length > 0
    this.#earlier = undefined
    if (wasSaved) this.#save?.(newest)
  }

  /** Beyond the limit, those that have been missing longest are left out. */
  #missingIn({ voterNames }: SavedMembership): string[] {
    return (this.#earlier?.names ?? []).filter((name) => !voterNames.includes(name)).slice(0, MAX_VOTERS)
  }
}
