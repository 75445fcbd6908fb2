/** A port that several shards share. Their supervisor listens on it, and hands each connection to one of them. */
import type { Socket } from 'node:net'

export interface SharedPort {
  readonly port: number
  /** How many shards the supervisor runs. */
  readonly shards?: number | undefined
  /** The query by which clients ask for this shard, such as `?shard=2`. */
  readonly query: string
  /** Whether the cluster has shards on other machines, whose clients need this shard's whole URL. */
  readonly hasOtherMachines?: boolean
  /** If set, the shard also listens on this port, and players play at this port. `url` leads to it, in place of the query. */
  readonly own?: { readonly port: number; readonly url: string } | undefined
  onConnection(take: (socket: Socket) => void): void
  /** Offers this shard's metrics to the supervisor. The returned function gets those of all shards. */
  shareMetrics(own: () => Promise<string>): () => Promise<string>
  /** Says which shards are not ready; empty if all are. */
  trouble(): string
}
