/**
 * `@tickmesh/server/rules`: the types of a game's rules. Clients' declarations import them, too, so they must not lead to
 * the rest of the server, whose declarations need Node's types.
 */
export type { CharacterEdit } from './room/api/character-edit-api.ts'
export type { Delivery, DeliveryRules } from './room/api/delivery-handler-api.ts'
export type { GameWithRules } from './room/api/game-with-rules.ts'
export type { Player, Room, Rules } from './room/api/rules-api.ts'
export type { Effect } from './room/api/side-effect-api.ts'
export type { WaitingRoomRules } from './room/api/waiting-room-api.ts'
