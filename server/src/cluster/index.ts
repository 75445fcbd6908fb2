/**
 * `@tickmesh/server/cluster`: the protocols of the cluster, for simulations, benches and tools. They use no sockets or
 * timers of their own. To run a server in a cluster, use `serve({ cluster })` instead.
 *
 * docs/manual/glossary.md has the words that operators use. The code has these, too. Names in messages, files, metrics
 * and public types cannot change, so some have the older word in brackets. Read such a property in place, as in
 * `member.life`, and give variables and internal types the newer word.
 *
 * - gossip: the SWIM protocol, by which shards find each other and suspect failures. It removes no shard.
 * - ballot: one vote on the next membership (`view`).
 * - bootstrap (`found`, `founding`): how a new cluster gets its first membership.
 * - shard id (`life`): identifies one run of a shard.
 * - epoch: the number of a room's owner: generation, membership, k. An owner with a smaller epoch is superseded
 *   (`outranked`).
 * - assign, reassign (`rename`): the coordinator (`home`, `homed`) chooses a room's owner, or the next one.
 * - claim: after a change of membership, each shard reports the rooms that it runs or has copies of.
 * - standby stream (`line`): the record of each tick, which an owner sends to a standby (`holder`).
 * - replica: the copy of a room that a standby computes.
 * - committed (`held`): all standbys have the record of this tick. Clients treat later events as provisional.
 * - migration (`moves`): a planned move of a room. In the handoff (`word`), the old owner says after which tick it
 *   stopped.
 * - paused (`frozen`): the shard has no lease. Stopped (`halted`): the room moves. Ended (`over`): the match is over.
 * - proxy (`carry`): a shard passes a client's messages on to the owner, with the client's signed address (`voucher`).
 * - protocol (`part`): a part of a node that exchanges messages. The runtime around it owns sockets and timers.
 */

export type { StandbyReplica } from '../room/match/standby-stream.ts'
export { MembershipProtocol } from './consensus/protocol.ts'
export type { PeerLane } from './core/protocol.ts'
export { drawShardId, isShardId, type ShardId } from './core/shard-id.ts'
export * from './deprecated.ts'
export { parseAddress } from './gossip/addresses.ts'
export type { NodeState } from './gossip/messages.ts'
export { OUR_VERSIONS } from './gossip/messages.ts'
export { Swim } from './gossip/swim.ts'
export type { GossipMember, Lifeguard, SwimHost, SwimOptions, SwimTimes } from './gossip/swim-api.ts'
export { ALL_OF_LIFEGUARD, GAME_TIMES, LAN_TIMES, NO_LIFEGUARD } from './gossip/swim-times.ts'
export { encodeTags } from './gossip/tags.ts'
export type { HostedRoom, HostingCounts, HostingNode, KeptHost, ShardCallbacks } from './hosting/api.ts'
export { RoomGate, type RoomSource } from './hosting/room-directory.ts'
export { Lobby, type LobbyOptions, type LobbyStatus } from './lobby/lobby.ts'
export type { ChatLine, ListedRoom, LobbyApi, OwnRoom, Party, PartyApi, Presence } from './lobby/lobby-api.ts'
export { type LobbyMessage, parseLobbyMessage } from './lobby/lobby-messages.ts'
export { LOBBY_LIMITS, LOBBY_RULES, type LobbyLimits, type LobbyRules } from './lobby/lobby-rules.ts'
export type { Bootstrap, SavedMembership, SelfDescription } from './membership/api.ts'
export type {
  AuthorityAnswer,
  AuthorityLink,
  AuthorityRequest,
  AuthorityStatus,
  Stored,
} from './membership/authority.ts'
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
export type { ClusterNodeHost, ClusterNodeOptions, ClusterStatus, PeerEnvelope } from './node/cluster-node-api.ts'
export { NODE_RULES, type NodeRules } from './node/node-rules.ts'
export type { CopyClaim, CreateRequest, LocateAnswer, OwnershipCallbacks, RoomPlace } from './ownership/api.ts'
export { JOB_RULES, type JobRules } from './ownership/jobs.ts'
export { parseRoomMessage, type RoomMessage } from './ownership/messages.ts'
export { Ownership } from './ownership/ownership.ts'
export { ROOM_RULES, type RoomRules } from './ownership/rules.ts'
export { Standby, type StandbyApi } from './standby/standby.ts'
export type { CopiedRoom, JournalSource, StandbyCallbacks, StandbyStatus } from './standby/standby-api.ts'
export { parseStandbyMessage, type StandbyMessage } from './standby/standby-messages.ts'
export { STANDBY_RULES, type StandbyRules } from './standby/standby-rules.ts'
