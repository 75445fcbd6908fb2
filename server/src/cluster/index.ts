/**
 * `@tickmesh/server/cluster`: the protocols of the cluster, for our simulations and benchmarks. They use no sockets or
 * timers of their own. To run a server in a cluster, use `serve({ cluster })` instead.
 *
 * docs/manual/glossary.md defines the terms. Keys in messages, files, metrics and public types cannot change, so some
 * differ from them: docs/internals/compatibility.md lists those.
 */

export {
  compareEpochs,
  compareMemberships,
  type Membership,
  majorityOf,
  type RoomEpoch,
} from '../core/membership.ts'
export type { PeerLane } from '../core/protocol-interface.ts'
export type { LocateAnswer } from '../core/room-location.ts'
export { drawShardId, type ShardId } from '../core/shard-id.ts'
export { LOBBY_RULES, type LobbyRules } from '../lobby/state/convergence-rules.ts'
export type { ListedRoom } from '../lobby/state/lobby-api.ts'
export { MembershipProtocol } from './consensus/protocol.ts'
export { parseAddress } from './gossip/addresses.ts'
export type { NodeState } from './gossip/messages.ts'
export { OUR_VERSIONS } from './gossip/messages.ts'
export { Swim } from './gossip/swim.ts'
export type { GossipMember, Lifeguard, SwimTimes } from './gossip/swim-api.ts'
export { ALL_OF_LIFEGUARD, LAN_TIMES } from './gossip/swim-timing.ts'
export { encodeTags } from './gossip/tags.ts'
export type { HostedRoom, KeptHost, ShardCallbacks } from './hosting/api.ts'
export { HostedRooms } from './hosting/hosted-rooms.ts'
export { RoomGate } from './hosting/room-directory.ts'
export type { SavedMembership } from './membership/api.ts'
export { ASK_EVERY_MS, EVIDENCE_MS, LEASE_TIMES } from './membership/default-timeouts.ts'
export { type LeaseTimes, MEMBERSHIP_RULES, type MembershipRules } from './membership/lease-rules.ts'
export type {
  AuthorityAnswer,
  AuthorityLink,
  AuthorityRequest,
  AuthorityStatus,
  Stored,
} from './membership/tie-breaker-api.ts'
export type { MoveOutcome } from './migration/migration-api.ts'
export { MOVE_RULES, type MoveRules } from './migration/migration-rules.ts'
export { ClusterNode } from './node/cluster-node.ts'
export type { ClusterNodeHost, ClusterNodeOptions, PeerEnvelope } from './node/cluster-node-api.ts'
export { NODE_RULES, type NodeRules } from './node/split-brain-rules.ts'
export { ROOM_RULES, type RoomRules } from './ownership/ownership-rules.ts'
export { JOB_RULES, type JobRules } from './ownership/singleton-jobs.ts'
export { STANDBY_RULES, type StandbyRules } from './standby/standby-rules.ts'
