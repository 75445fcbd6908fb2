/** `tickmesh`: define a game, its rules and its bots. Runs on the server and in the page alike. */

export type { CharacterEdit, Delivery, Effect, Player, Rules } from '@tickmesh/server/rules'
export * from '@tickmesh/shared'
export {
  type AnyView,
  type Character,
  defineCharacter,
  type ReadonlyAnyView,
} from '@tickmesh/shared/internal'
export { type BotPlayer, type Bots, defineBots } from './bots/define-bots.ts'
export type { RequestState } from './client-state/request-state.ts'
export { defineRules, type RulesPlayerOf, type RulesRoomOf } from './define-rules.ts'
export { physicsReady } from './physics/engine-loader.ts'
export { addChatLine, type ChatLine } from './waiting-room/chat-lines.ts'
export { WAITING_ROOM_PLAYER, waitingRoomMessages } from './waiting-room/declarations.ts'
export { type NameOptions, nameOf } from './waiting-room/player-name.ts'
export { type WaitingRoomOptions, withWaitingRoom } from './waiting-room/with-waiting-room.ts'
