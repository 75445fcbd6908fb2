/** `tickmesh/client` publishes these, but for those that bring a transport of their own. The net graph has an entry of its own: `@tickmesh/client/netgraph`. */
export { type Retry, retryOf } from '@tickmesh/shared'
export type { IceServer, IceServers, IceServersOption } from '@tickmesh/shared/internal'
export { type CellWatch, watchCells } from '@tickmesh/shared/internal'
export type { GameOptions, JoinAgainOptions, JoinOptions, PlaceOptions } from './api/join-options.ts'
export type { Regions } from './api/regions-api.ts'
export type { ConnectionState, FrameInfo, FrameView, Notice, Room, RoomPlayer, Unsubscribe } from './api/room.ts'
export type { RoomStats } from './api/stats.ts'
export { type SafeStorage, safeStorage } from './browser/safe-storage.ts'
export type { DialOptions, LinkChoice } from './connection/dial.ts'
export type { CarrierKind } from './connection/swappable-link.ts'
export { connectWebSocket } from './connection/websocket-link.ts'
export type { EventInfo } from './events/event-tracker.ts'
export { type Dial, join } from './join/join.ts'
export { type JoinOverOptions, joinOver, joinThrough } from './join/join-custom-transport.ts'
export { type SpectateOptions, spectate, spectateOver } from './join/spectate.ts'
export { type KeepPlayingOptions, keepPlaying } from './keep-playing.ts'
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
export { type PlayerTexts, playerText } from './page/player-text.ts'
export { placeBeforeReload } from './page/reload-storage.ts'
export { type FollowedRoom, type StatusLine, type StatusLineOptions, statusLine } from './page/status-line.ts'
export type { StatusTexts } from './page/status-texts.ts'
export type { ClientHost, ClientPage } from './platform/client-host.ts'
export type { Stall } from './play/connection-stall-notifier.ts'
export { pingRegions } from './regions/ping-regions.ts'
export {
  type EntityObjects,
  type EntityObjectsOptions,
  type EntityOf,
  entityObjects,
  type Identified,
  type RoomOf,
} from './room/entity-objects.ts'
export type { Redial, RedialOptions } from './session/reconnect-attempt.ts'
export { type OtherGame, otherGame, type PlayTarget } from './travel-follower.ts'
