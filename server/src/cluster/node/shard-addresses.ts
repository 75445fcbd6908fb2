/**
 * Stores the addresses of other shards. If gossip and the membership have different addresses for a shard, the address
 * in the membership counts.
 */

import type { Membership } from '../../core/membership.ts'
import type { ClusterAddress, ShardId } from '../../core/shard-id.ts'
import type { GossipMember } from '../gossip/swim-api.ts'
import type { KnownShard } from '../membership/api.ts'

export class ShardAddresses {
  readonly #cluster: string
  readonly #byMembership = new Map<ShardId, ClusterAddress>()
  readonly #byGossip = new Map<ShardId, ClusterAddress>()

  constructor(cluster: string) {
    this.#cluster = cluster
  }

  addressOf(shardId: ShardId): ClusterAddress | undefined {
    return this.#byMembership.get(shardId) ?? this.#byGossip.get(shardId)
  }

  /** Usually one member. After a restart of a shard there can be two, until its old id is removed. */
  membersAt(address: ClusterAddress): ShardId[] {
    const shardIds: ShardId[] = []
    for (const [shardId, at] of this.#byMembership) if (at === address) shardIds.push(shardId)
    return shardIds
  }

  viewInstalled(membership: Membership): void {
    this.#byMembership.clear()
    for (const member of membership.members) this.#byMembership.set(member.life, member.address)
  }

  /** Stores the addresses that gossip has found. Returns the shards of this cluster that are alive or suspect. */
  gossipChanged(members: Iterable<GossipMember>): KnownShard[] {
    this.#byGossip.clear()
    const known: KnownShard[] = []
    for (const member of members) {
      const { name, address, tags } = member
      const { life: shardId } = tags
      if (shardId === undefined || !isLiveShardOf(this.#cluster, member)) continue
      this.#byGossip.set(shardId, address)
      known.push({ life: shardId, name, address })
    }
    return known
  }
}

export function isLiveShardOf(cluster: string, { state, tags }: GossipMember): boolean {
  return tags.role === 'tickmesh' && tags.cluster === cluster && (state === 'alive' || state === 'suspect')
}
