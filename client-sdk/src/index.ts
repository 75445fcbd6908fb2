/** The public interface of `@tickmesh/client`. The net graph has an entry of its own: `@tickmesh/client/netgraph`. */
export { type Retry, retryOf } from '@tickmesh/shared'
export type { IceServer, IceServers, IceServersOption } from '@tickmesh/shared/internal'
export { type CellWatch, watchCells } from '@tickmesh/shared/internal'
export type { DialOptions, LinkChoice, LinkKind } from './connection/dial.ts'
export { type ConnectOptions, connectWebSocket } from './connection/websocket-link.ts'
export {
  type EntityObjects,
  type EntityObjectsOptions,
  type EntityOf,
  entityObjects,
  type Identified,
  type RoomOf,
} from './entity-objects.ts'
export { type Dial, join } from './join.ts'
export type { GameOptions, JoinAgainOptions, JoinOptions, PlaceOptions } from './join-options.ts'
export { type JoinOverOptions, joinOver, joinThrough } from './join-over.ts'
export { type OtherGame, otherGame, type PlayTarget } from './journey.ts'
export { lobby, lobbyOver } from './lobby/lobby.ts'
export type { CreateOptions, Lobby, LobbyOptions, MatchOptions } from './lobby/lobby-api.ts'
export {
  type AutoReload,
  type AutoReloadOptions,
  autoReload,
  type ReloadedRoom,
  type ReloadState,
  type ReloadWhen,
} from './page/auto-reload.ts'
export { type KeepPlayingOptions, keepPlaying } from './page/keep-playing.ts'
export { placeBeforeReload } from './page/reload-memory.ts'
export { type SafeStorage, safeStorage } from './page/safe-storage.ts'
export { type FollowedRoom, type StatusLine, type StatusLineOptions, statusLine } from './page/status-line.ts'
export type { StatusTexts } from './page/status-texts.ts'
export type { ClientHost, ClientPage } from './play/client-host.ts'
export type { CarrierKind } from './play/current-link.ts'
export type { EventInfo } from './play/event-tracker.ts'
export type { Stall } from './play/stall.ts'
export { pingRegions } from './regions/ping-regions.ts'
export type { Regions } from './regions/regions-api.ts'
export type { ConnectionState, FrameInfo, FrameView, Notice, Room, RoomPlayer, Unsubscribe } from './room.ts'
export type { Redial, RedialOptions } from './session/attempt.ts'
export { type SpectateOptions, spectate, spectateOver } from './spectate.ts'
export type { RoomStats } from './stats.ts'
