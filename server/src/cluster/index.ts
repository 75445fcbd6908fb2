/**
 * `@tickmesh/server/cluster`: the protocols of the cluster, for simulations, benches and tools. They use no sockets or
 * timers of their own. To run a server in a cluster, use `serve({ cluster })` instead.
 */

export type { StandbyReplica } from '../room/backup/standby-stream.ts'
export type {
  AuthorityAnswer,
  AuthorityLink,
  AuthorityRequest,
  AuthorityStatus,
  Stored,
} from './authority/authority.ts'
export * from './deprecated.ts'
export { parseAddress } from './gossip/addresses.ts'
export type { NodeState } from './gossip/messages.ts'
export { OUR_VERSIONS } from './gossip/messages.ts'
export { Swim } from './gossip/swim.ts'
export type { Lifeguard, SwimHost, SwimOptions, SwimTimes } from './gossip/swim-api.ts'
export { ALL_OF_LIFEGUARD, GAME_TIMES, LAN_TIMES, NO_LIFEGUARD } from './gossip/swim-times.ts'
export { encodeTags } from './gossip/tags.ts'
export type { HostedRoom, HostingCounts, HostingNode, KeptHost, ShardCallbacks } from './hosting/api.ts'
export { RoomGate, type RoomSource } from './hosting/room-directory.ts'
export { Lobby, type LobbyOptions, type LobbyStatus } from './lobby/lobby.ts'
export type { ChatLine, ListedRoom, LobbyApi, OwnRoom, Party, PartyApi, Presence } from './lobby/lobby-api.ts'
export { type LobbyMessage, parseLobbyMessage } from './lobby/lobby-messages.ts'
export { LOBBY_LIMITS, LOBBY_RULES, type LobbyLimits, type LobbyRules } from './lobby/lobby-rules.ts'
export type { Bootstrap, SavedMembership, SelfDescription } from './membership/api.ts'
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
export { MembershipProtocol } from './membership/protocol.ts'
export { type LeaseTimes, MEMBERSHIP_RULES, type MembershipRules } from './membership/rules.ts'
export { ASK_EVERY_MS, EVIDENCE_MS, LEASE_TIMES } from './membership/times.ts'
export type {
  MigrationCallbacks,
  MoveOutcome,
  MoveParts,
  MoveStatus,
  StoppedAt,
} from './migration/migrate-api.ts'
export { MOVE_RULES, MOVE_TIMES, type MoveRules, type MoveTimes } from './migration/migrate-rules.ts'
export { Migrations, type MigrationsApi } from './migration/migrations.ts'
export { MovePlanner } from './migration/move-planner.ts'
export type {
  ClusterNodeHost,
  ClusterNodeOptions,
  ClusterStatus,
  GossipMember,
  PeerEnvelope,
} from './node/cluster-node-api.ts'
export { NODE_RULES, type NodeRules } from './node/node-rules.ts'
export type { CopyClaim, CreateRequest, LocateAnswer, OwnershipCallbacks, RoomPlace } from './ownership/api.ts'
export { JOB_RULES, type JobRules } from './ownership/jobs.ts'
export { parseRoomMessage, type RoomMessage } from './ownership/messages.ts'
export { Ownership } from './ownership/ownership.ts'
export { ROOM_RULES, type RoomRules } from './ownership/rules.ts'
export type { PeerLane } from './protocol.ts'
export { drawShardId, isShardId, type ShardId } from './shard-id.ts'
export { Standby, type StandbyApi } from './standby/standby.ts'
export type { CopiedRoom, JournalSource, StandbyCallbacks, StandbyStatus } from './standby/standby-api.ts'
export { parseStandbyMessage, type StandbyMessage } from './standby/standby-messages.ts'
export { STANDBY_RULES, type StandbyRules } from './standby/standby-rules.ts'
