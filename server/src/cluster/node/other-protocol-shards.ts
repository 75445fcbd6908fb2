/**
 * Finds the shards of this cluster that speak another protocol, and says what to do about them.
 *
 * Gossip is the same in all releases, so such a shard stays in it, and this shard sees when it stops. But it gets no
 * other message, and peer-codec.ts drops those that it sends. So it never becomes a member.
 */
import { PROTOCOL_VERSION } from '@tickmesh/shared/internal'
import type { ClusterEvent, NoteEvent } from '../../core/cluster-events.ts'
import { protocolIn, STOP_ALL_SHARDS } from '../../core/shard-protocol.ts'
import type { GossipMember } from '../gossip/swim-api.ts'
import type { Tags } from '../gossip/tags.ts'
import type { ClusterNodeHost, ClusterNodeOptions } from './cluster-node-api.ts'
import { isLiveShardOf } from './shard-addresses.ts'

export class OtherProtocolShards {
  /** Why this shard must not start a cluster: one of another protocol runs, and may have the same matches. */
  obstacle: string | undefined
  readonly #cluster: string
  readonly #protocol: number
  readonly #note: NoteEvent
  /** The ids of the shards that the log has named. */
  #named: ReadonlySet<string | undefined> = new Set()

  constructor(options: Pick<ClusterNodeOptions, 'cluster' | 'protocol'>, host: Pick<ClusterNodeHost, 'note'>) {
    this.#cluster = options.cluster
    this.#protocol = options.protocol ?? PROTOCOL_VERSION
    this.#note = (event, message) => host.note(event, message)
  }

  /** The usual advice to a waiting shard is to start a cluster anyway, which would run beside the other one. */
  noteOfMembership(event: ClusterEvent, message: string): void {
    const obstacle = event === 'waiting' ? this.obstacle : undefined
    this.#note(event, obstacle === undefined ? message : `this shard cannot run matches: ${obstacle}`)
  }

  /** Returns the members without those shards. */
  gossipChanged(members: Iterable<GossipMember>): GossipMember[] {
    const { others = [], rest = [] } = Object.groupBy(members, (member) =>
      isLiveShardOf(this.#cluster, member) && protocolIn(member.tags) !== this.#protocol ? 'others' : 'rest',
    )
    for (const other of others)
      if (!this.#named.has(other.tags.life)) this.#note('other-protocol', this.#describe(other))
    this.#named = new Set(others.map(({ tags }) => tags.life))
    const running = others.find(({ tags }) => tags.status !== 'joining')
    this.obstacle = running && this.#describe(running)
    return rest
  }

  /** A shard without the tag does not compare protocols. It learns why it is refused only from an error, which it logs. */
  errorFor(tags: Tags): string | undefined {
    if (tags.role !== 'tickmesh' || tags.protocol !== undefined) return undefined
    return `it speaks protocol ${this.#protocol} of Tickmesh, and this shard protocol ${protocolIn(tags)}. ${STOP_ALL_SHARDS}`
  }

  #describe({ name, address, tags }: GossipMember): string {
    const versions = `${name} at ${address} speaks protocol ${protocolIn(tags)} of Tickmesh, and this shard protocol ${this.#protocol}`
    return `${versions}, so they cannot share a cluster. ${STOP_ALL_SHARDS}`
  }
}
