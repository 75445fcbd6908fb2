/** What operators and the game's own code can do with the cluster: `server.cluster`. */
import { assertPlain, checkOptions, isRoomId } from '@tickmesh/shared/internal'
import type { HostingCounts } from '../cluster/hosting/api.ts'
import type { MoveOutcome } from '../cluster/migration/migration-api.ts'
import type { Keyring } from '../cluster/net/keyring.ts'
import type { ClusterNode } from '../cluster/node/cluster-node.ts'
import type { ClusterStatus } from '../cluster/node/cluster-node-api.ts'
import type { RingSample } from '../cluster/ownership/hash-ring-sample.ts'
import type { Membership } from '../core/membership.ts'
import type { CreateRequest, LocateAnswer } from '../core/room-location.ts'
import type { ClusterAddress, ShardId } from '../core/shard-id.ts'
import type { ReleaseTally } from '../host/recovery/release-health.ts'
import type { RoomHost } from '../host/room-host.ts'
import type { LobbyApi } from '../lobby/state/lobby-api.ts'
import type { ClusterRuntime } from './cluster-runtime.ts'
import type { ServerCluster } from './options.ts'
import type { RoomFinder } from './room-finder.ts'

const RING_SAMPLES = 720

/** What a supervisor needs to judge a new build, and to undo its roll. */
export interface ReleaseReport extends ReleaseTally {
  /** Changes with the characters' migrations. A build refuses characters that a build with more of them has saved. */
  readonly saveFormat: string
}

export function releaseReportOf({ runner, games }: Pick<RoomHost, 'runner' | 'games'>): ReleaseReport | undefined {
  const health = runner.recovery?.release
  if (health === undefined) return undefined
  const saveFormat = games.all.map(({ rules }) => rules.character?.definition.migrations?.length ?? 0).join()
  return { ...health.tally, saveFormat }
}

export interface ClusterAdminParts {
  release?(): ReleaseReport | undefined
  /** Undefined until this server has opened its cluster port. */
  readonly runtime: () => ClusterRuntime | undefined
  readonly finder: RoomFinder
  readonly keyring: Keyring
  readonly hosting: () => HostingCounts
}

/** The little of a shard's status that is looked at several times a second. */
export interface ShardSummary {
  readonly shardId: ShardId | undefined
  readonly membership: Membership | undefined
  readonly hasLease: boolean
  /** Of how many members this shard knows the version. */
  readonly knownMembers: number
  readonly version: string | undefined
  readonly release: ReleaseReport | undefined
}

/** Much cheaper than `cluster.status()`. `cluster` is that of a server. */
export function shardSummaryOf(cluster: ServerCluster): ShardSummary {
  const node = cluster instanceof ClusterAdmin ? cluster.node : undefined
  const known = node?.view?.members.filter((member) => node.versions.of(member.life)) ?? []
  const hasLease = node !== undefined && node.leaseEndMs > performance.now()
  const release = cluster instanceof ClusterAdmin ? cluster.releaseReport : undefined
  const version = node?.versions.own
  return { shardId: node?.life, membership: node?.view, hasLease, knownMembers: known.length, version, release }
}

export class ClusterAdmin implements ServerCluster {
  readonly keyring: ServerCluster['keyring']
  readonly #parts: ClusterAdminParts

  constructor(parts: ClusterAdminParts) {
    this.keyring = parts.keyring
    this.#parts = parts
  }

  get releaseReport(): ReleaseReport | undefined {
    return this.#parts.release?.()
  }

  get node(): ClusterNode | undefined {
    return this.#parts.runtime()?.node
  }

  get name(): string {
    return this.#parts.runtime()?.name ?? ''
  }

  get address(): ClusterAddress {
    return this.#parts.runtime()?.address ?? ''
  }

  get lobby(): LobbyApi | undefined {
    return this.node?.lobby
  }

  get hosting(): HostingCounts {
    return this.#parts.hosting()
  }

  status(): ClusterStatus | undefined {
    return this.node?.status(performance.now())
  }

  sampleRing(): RingSample {
    return this.node?.rooms.sampleRing(RING_SAMPLES) ?? []
  }

  /** Rejects with BAD_ARGUMENT if the attributes are not plain data. */
  async create(request: CreateRequest = {}): Promise<LocateAnswer> {
    checkOptions('serverCluster.create', request)
    if (request.id !== undefined && !isRoomId(request.id)) return { kind: 'none' }
    assertPlain(request.attributes ?? {}, 'attributes')
    return this.#parts.finder.create(request)
  }

  async locate(id: string): Promise<LocateAnswer> {
    return isRoomId(id) ? this.#parts.finder.locate(id) : { kind: 'none' }
  }

  move(room: string, to: ShardId): Promise<MoveOutcome> {
    return new Promise((resolve) => {
      const runtime = this.#parts.runtime()
      if (runtime?.node === undefined) resolve('aborted')
      else runtime.call((node, nowMs) => node.moves.move(room, to, nowMs, resolve))
    })
  }

  endProven(shardId: ShardId): void {
    this.#parts.runtime()?.call((node, nowMs) => node.network.endProven(shardId, nowMs))
  }
}
