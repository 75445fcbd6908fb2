/** What a game declares for `withWaitingRoom`. Clients load this file, too. */
import { bool, text } from '@tickmesh/shared'

export interface WaitingRoomPlayer {
  name: string
  isHost: boolean
  isReady: boolean
}

/** The player attributes that `withWaitingRoom` sets: `attributes: { player: { ...WAITING_ROOM_PLAYER, points: 0 } }`. */
export const WAITING_ROOM_PLAYER: Readonly<WaitingRoomPlayer> = { name: '', isHost: false, isReady: false }

/**
 * The messages that `withWaitingRoom` handles: `messages: { toServer: { ...waitingRoomMessages(), vote: {} } }`. The `id`
 * of `kick` is a player's, because a seat can pass to a newcomer while the message is under way.
 */
export function waitingRoomMessages(): {
  ready: { on: ReturnType<typeof bool> }
  kick: { id: ReturnType<typeof text> }
} {
  return { ready: { on: bool() }, kick: { id: text(64) } }
}
