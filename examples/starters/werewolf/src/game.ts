/** What clients may send. Browsers download this file, so it imports only the type of the secret state. */
import { defineGame, enumeration, int, stateOf, text, WAITING_ROOM_PLAYER, waitingRoomMessages } from 'tickmesh'
import type { village } from './state.ts'

export const SEATS = 12
/** Bots fill a smaller game up to this many. */
export const MIN_CAST = 5
export const TICK_RATE = 20
export const MAX_CHAT_LENGTH = 140

export const game = defineGame({
  id: 'werewolf',
  maxPlayers: SEATS,
  tickRate: TICK_RATE,
  state: stateOf<typeof village>(),
  attributes: { player: WAITING_ROOM_PLAYER },
  messages: {
    toServer: {
      ...waitingRoomMessages(),
      start: {},
      choose: { target: int(0, SEATS - 1), turn: int(0, 65_535) },
      say: { chat: enumeration('village', 'wolves'), text: text(MAX_CHAT_LENGTH) },
    },
  },
})
