/**
 * `@tickmesh/server/host`: runs rooms without sockets or files. It works in browsers, too, so pages and tests can run
 * a game's server themselves.
 */
export type { Log, LogLine } from '../log/log-line.ts'
export { needsDatabase } from '../room/api/check-rules.ts'
export type { GameWithRules } from '../room/api/game-with-rules.ts'
export type { Room, Rules } from '../room/api/rules-api.ts'
export type { DirectBotInput } from '../room/inputs/direct-bot-input.ts'
export type { BotView } from '../room/snapshots/bot-view.ts'
export type { TickTimer } from '../tick/tick-timer.ts'
export type { BotGateway } from './bot-seats.ts'
export type { HostOptions } from './host-options.ts'
export { roomsOf } from './list-rooms.ts'
export { resumeRecording } from './resume-match-from-recording.ts'
export { RoomHost } from './room-host.ts'
