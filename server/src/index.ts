/** What game authors import, through `tickmesh/server`. */

export type { IceServer, IceServers, IceServersOption } from '@tickmesh/shared/internal'
export type { Stored } from './cluster/membership/tie-breaker-api.ts'
export type { Authority } from './cluster/net/tie-breakers/store-api.ts'
export type { ClusterStatus } from './cluster/node/cluster-node-api.ts'
export type { AllowedOrigins } from './connections/allowed-origins.ts'
export type { Authenticate, AuthRequest } from './connections/authentication.ts'
export type { Limits } from './connections/limits.ts'
export type { LoginProvider } from './connections/login-options.ts'
export {
  makeTickets,
  type Ticket,
  type TicketKey,
  type TicketKeys,
  type TicketRequest,
  type Tickets,
  type TicketsOptions,
} from './connections/tickets.ts'
export type { Accounts } from './database/accounts.ts'
export { loadEnvFiles } from './env/env-files.ts'
export type { SpectatorLimits } from './features/spectators/spectator-limits.ts'
export type { TicketSettings } from './host/host-options.ts'
export type { Reserve } from './host/seat-reservations.ts'
export type { ServerStats } from './host/server-stats.ts'
export type { Log, LogLine } from './log/log-line.ts'
export type { AgonesOptions } from './operations/agones/agones.ts'
export type { DrainOptions, OpsOptions } from './operations/health-and-metrics.ts'
export { type LogLevel, type PinoLogOptions, pinoLog } from './operations/pino-log.ts'
export { type StopOptions, type Stoppable, stopOnSignals } from './operations/stop-on-signals.ts'
export type { SuspicionKind } from './room/api/cheat-suspicion-kinds.ts'
export type { Grace } from './room/api/grace.ts'
export type { RoomListing } from './room/api/room-listing.ts'
export type {
  Destination,
  Interest,
  Kick,
  Player,
  PlayerStats,
  Room,
  RoomStats,
  Rules,
  Suspicion,
  Timer,
} from './room/api/rules-api.ts'
export type { Effect, EffectRules } from './room/api/side-effect-api.ts'
export type { RouteContext, Routes } from './routes-api.ts'
export { serve } from './serve.ts'
export type { Server } from './server-handle.ts'
export { readSettings, type Variables } from './settings/read-settings.ts'
export type { ServeOptions } from './settings/serve-options.ts'
export { settingsHelp } from './settings/settings-help.ts'
export type { ServeClusterOptions, ServerCluster } from './shard/options.ts'
export type { Identity } from './store/account-resolver.ts'
export type { RetentionOptions } from './store/retention-options.ts'
export type { FrontName, TlsFiles } from './transport/listener.ts'
export type { WebRtcOptions } from './transport/rtc-options.ts'
export { type TurnCredentialsOptions, turnCredentials } from './transport/turn-credentials.ts'
