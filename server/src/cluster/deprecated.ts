/** Names that `@tickmesh/server/cluster` exported in earlier releases. Old programs still import them. */

import type { ClusterAddress, ShardId } from './core/shard-id.ts'
import type { HostingNode, ShardCallbacks } from './hosting/api.ts'
import { HostedRooms as Rooms } from './hosting/hosted-rooms.ts'
import type { Bootstrap, SavedMembership } from './membership/api.ts'
import type { MembershipRules } from './membership/lease-rules.ts'
import type { Membership, RoomEpoch } from './membership/membership.ts'
import type { MembershipMessage } from './membership/messages.ts'
import type { MigrationCallbacks, StoppedAt } from './migration/migration-api.ts'
import { ClusterNode as Node } from './node/cluster-node.ts'
import type { PeerEnvelope } from './node/cluster-node-api.ts'
import type { CopyClaim, CreateRequest, LocateAnswer, OwnershipCallbacks } from './ownership/api.ts'
import type { CopiedRoom, StandbyCallbacks } from './standby/standby-api.ts'

export {
  /** @deprecated Use `MembershipProtocol`. */
  MembershipProtocol as Views,
} from './consensus/protocol.ts'
export {
  /** @deprecated Use `drawShardId`. */
  drawShardId as drawLife,
  /** @deprecated Use `isShardId`. */
  isShardId as isLife,
} from './core/shard-id.ts'
export {
  /** @deprecated Use `MEMBERSHIP_RULES`. */
  MEMBERSHIP_RULES as VIEW_RULES,
} from './membership/lease-rules.ts'
export {
  /** @deprecated Use `compareMemberships`. */
  compareMemberships as compareViews,
} from './membership/membership.ts'
export {
  /** @deprecated Use `Ownership`. */
  Ownership as ClusterRooms,
} from './ownership/ownership.ts'

/** @deprecated Use `Bootstrap`. */
export type Founding = Bootstrap
/** @deprecated Use `StoppedAt`. */
export type Halt = StoppedAt
/** @deprecated Use `CopyClaim`. */
export type HeldClaim = CopyClaim
/** @deprecated Use `CopiedRoom`. */
export type HeldRoom = CopiedRoom
/** @deprecated Use `HostingNode`. */
export type HostingLife = HostingNode
/** @deprecated Use `ShardId`. */
export type Life = ShardId
/** @deprecated Use `MigrationCallbacks`. */
export type MoveKeeper = MigrationCallbacks
/** @deprecated Use `OwnershipCallbacks`. */
export type RoomKeeper = OwnershipCallbacks
/** @deprecated Use `ShardCallbacks`. */
export type ShardKeeper = ShardCallbacks
/** @deprecated Use `StandbyCallbacks`. */
export type StandbyKeeper = StandbyCallbacks
/** @deprecated Use `Membership`. */
export type View = Membership
/** @deprecated Use `SavedMembership`. */
export type ViewMemory = SavedMembership
/** @deprecated Use `MembershipMessage`. */
export type ViewMessage = MembershipMessage
/** @deprecated Use `MembershipRules`. */
export type ViewRules = MembershipRules

/** @internal The node of a shard, with the members that earlier releases had. */
export class ClusterNode extends Node {
  /** @deprecated Use `rooms.owned`. */
  get owned(): ReadonlyMap<string, RoomEpoch> {
    return this.rooms.owned
  }

  /** @deprecated Use `rooms.locate` within `call`. */
  locate(id: string, nowMs: number, done: (answer: LocateAnswer) => void): void {
    this.rooms.locate(id, nowMs, done)
  }

  /** @deprecated Use `rooms.create` within `call`. */
  create(request: CreateRequest, nowMs: number, done: (answer: LocateAnswer) => void): void {
    this.rooms.create(request, nowMs, done)
  }

  /** @deprecated Use `network.packet`. */
  gossipReceived(from: ClusterAddress, packet: Uint8Array, nowMs: number): void {
    this.network.packet(from, packet, nowMs)
  }

  /** @deprecated Use `network.request`. */
  gossipAsked(from: ClusterAddress, request: Uint8Array, nowMs: number): Uint8Array | 'more' | 'close' {
    return this.network.request(from, request, nowMs)
  }

  /** @deprecated Use `network.answer`. */
  gossipAnswered(id: number, answer: Uint8Array | undefined, nowMs: number): void {
    this.network.answer(id, answer, nowMs)
  }

  /** @deprecated Use `network.message`. */
  peerReceived(envelope: PeerEnvelope, nowMs: number, at?: ClusterAddress): void {
    this.network.message(envelope, nowMs, at)
  }

  /** @deprecated Use `network.refused`. */
  peerRefused(address: ClusterAddress, nowMs: number): void {
    this.network.refused(address, nowMs)
  }

  /** @deprecated Use `network.endProven`. */
  endProven(shardId: ShardId, nowMs: number): void {
    this.network.endProven(shardId, nowMs)
  }

  /** @deprecated Use `network.seeds`. */
  seedsChanged(seeds: readonly ClusterAddress[], nowMs: number): void {
    this.network.seeds(seeds, nowMs)
  }
}

/** @deprecated Use `ClusterNode`. */
export type ClusterNodeApi = Pick<ClusterNode, keyof ClusterNode>

/** @internal The rooms of a shard. Earlier releases had its `callbacks` as members of their own. */
export class HostedRooms extends Rooms implements ShardCallbacks {
  readonly open = this.callbacks.open
  readonly takeOver = this.callbacks.takeOver
  readonly prepare = this.callbacks.prepare
  readonly continued = this.callbacks.continued
  readonly holds = this.callbacks.holds
  readonly lost = this.callbacks.lost
  readonly close = this.callbacks.close
  readonly load = this.callbacks.load
  readonly loadOf = this.callbacks.loadOf
  readonly heldTo = this.callbacks.heldTo
  readonly holdersChanged = this.callbacks.holdersChanged
  readonly openReplica = this.callbacks.openReplica
  readonly diverged = this.callbacks.diverged
  readonly orphaned = this.callbacks.orphaned
  readonly announce = this.callbacks.announce
  readonly connected = this.callbacks.connected
  readonly bestHaltMs = this.callbacks.bestHaltMs
  readonly halt = this.callbacks.halt
  readonly goOn = this.callbacks.goOn
  readonly calledOff = this.callbacks.calledOff
  readonly runsElsewhere = this.callbacks.runsElsewhere
  readonly handedOver = this.callbacks.handedOver
  readonly expect = this.callbacks.expect
  readonly arrived = this.callbacks.arrived
  readonly openAt = this.callbacks.openAt
}
