/**
 * `@tickmesh/server/cluster`: the protocols of the cluster, for simulations, benches and tools. They use no sockets or
 * timers of their own. To run a server in a cluster, use `serve({ cluster })` instead.
 *
 * docs/manual/glossary.md defines the terms. Keys in messages, files, metrics and public types cannot change, so some
 * differ from them: docs/internals/compatibility.md lists those.
 */

export type { StandbyReplica } from '../room/match/standby-stream.ts'
export { MembershipProtocol } from './consensus/protocol.ts'
export type { PeerLane } from './core/protocol-interface.ts'
export { drawShardId, isShardId, type ShardId } from './core/shard-id.ts'
export { parseAddress } from './gossip/addresses.ts'
export type { NodeState } from './gossip/messages.ts'
export { OUR_VERSIONS } from './gossip/messages.ts'
export { Swim } from './gossip/swim.ts'
export type { GossipMember, Lifeguard, SwimHost, SwimOptions, SwimTimes } from './gossip/swim-api.ts'
export { ALL_OF_LIFEGUARD, GAME_TIMES, LAN_TIMES, NO_LIFEGUARD } from './gossip/swim-timing.ts'
export { encodeTags } from './gossip/tags.ts'
export type { HostedRoom, HostingCounts, HostingNode, KeptHost, ShardCallbacks } from './hosting/api.ts'
export { HostedRooms } from './hosting/hosted-rooms.ts'
export { RoomGate, type RoomSource } from './hosting/room-directory.ts'
export { LOBBY_LIMITS, LOBBY_RULES, type LobbyLimits, type LobbyRules } from './lobby/convergence-rules.ts'
export { Lobby, type LobbyOptions, type LobbyStatus } from './lobby/lobby.ts'
export type { ChatLine, ListedRoom, LobbyApi, OwnRoom, Party, PartyApi, Presence } from './lobby/lobby-api.ts'
export { type LobbyMessage, parseLobbyMessage } from './lobby/lobby-messages.ts'
export type { Bootstrap, SavedMembership, SelfDescription } from './membership/api.ts'
export { ASK_EVERY_MS, EVIDENCE_MS, LEASE_TIMES } from './membership/default-timeouts.ts'
export { type LeaseTimes, MEMBERSHIP_RULES, type MembershipRules } from './membership/lease-rules.ts'
export {
  compareEpochs,
  compareMemberships,
  type Membership,
  majorityOf,
  memberOf,
  oldestOf,
  type RoomEpoch,
} from './membership/membership.ts'
export type { MembershipMessage } from './membership/messages.ts'
export type {
  AuthorityAnswer,
  AuthorityLink,
  AuthorityRequest,
  AuthorityStatus,
  Stored,
} from './membership/tie-breaker-api.ts'
export type {
  MigrationCallbacks,
  MoveOutcome,
  MoveParts,
  MoveStatus,
  StoppedAt,
} from './migration/migration-api.ts'
export { MOVE_RULES, MOVE_TIMES, type MoveRules, type MoveTimes } from './migration/migration-rules.ts'
export { Migrations, type MigrationsApi } from './migration/migrations.ts'
export { MovePlanner } from './migration/move-planner.ts'
export { ClusterNode } from './node/cluster-node.ts'
export type { ClusterNodeHost, ClusterNodeOptions, ClusterStatus, PeerEnvelope } from './node/cluster-node-api.ts'
export { NODE_RULES, type NodeRules } from './node/split-brain-rules.ts'
export type { CopyClaim, CreateRequest, LocateAnswer, OwnershipCallbacks, RoomPlace } from './ownership/api.ts'
export { parseRoomMessage, type RoomMessage } from './ownership/messages.ts'
export { Ownership } from './ownership/ownership.ts'
export { ROOM_RULES, type RoomRules } from './ownership/ownership-rules.ts'
export { JOB_RULES, type JobRules } from './ownership/singleton-jobs.ts'
export { Standby, type StandbyApi } from './standby/standby.ts'
export type { CopiedRoom, JournalSource, StandbyCallbacks, StandbyStatus } from './standby/standby-api.ts'
export { parseStandbyMessage, type StandbyMessage } from './standby/standby-messages.ts'
export { STANDBY_RULES, type StandbyRules } from './standby/standby-rules.ts'
