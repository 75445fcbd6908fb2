/** What the played game needs of a machine. It runs a shard of a cluster, or a single server. */
import type { ClusterNode, RoomEpoch } from '@tickmesh/server/cluster'
import type { Link } from '@tickmesh/shared/internal'
import type { PlayedHost, ServerHome } from './gameplay-api.ts'

export type Attributes = Readonly<Record<string, unknown>>

export interface PlayedServer {
  readonly host: PlayedHost
  /** The machine's own `build` may already be that of its next process. */
  readonly build: ServerHome['build']
  readonly running: ReadonlyMap<string, RoomEpoch>
  takeClient(link: Link, address: string): void
  /** Creates a room as the lobby does, and calls `onCreated` if that works. */
  create(id: string, attributes: Attributes, onCreated: () => void): void
  /** Whether this process has stopped the room for a move, and could continue it. */
  hasStopped(room: string): boolean
}

export interface PlayedProcess {
  readonly shardId: string
  readonly played: PlayedServer
  /** Undefined on a single server. */
  readonly node?: ClusterNode
}

export interface PlayedMachine extends ServerHome {
  readonly self: { readonly url: string; readonly name?: string }
  readonly process: PlayedProcess | undefined
  accept(what: (process: PlayedProcess) => void): void
}
