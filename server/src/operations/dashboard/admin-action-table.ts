/** All actions of the console, by name. This file is loaded at the first request, so other servers do not pay for it. */
import type { Actions } from './admin-action.ts'
import { DEV_ACTIONS } from './dev-actions.ts'
import { EFFECT_ACTIONS } from './effect-actions.ts'
import { ROOM_VIEW_ACTIONS } from './inspect-room-actions.ts'
import { KICK_ACTIONS } from './kick-actions.ts'
import { OPERATOR_ACTIONS } from './operator-actions.ts'
import { OVERVIEW_ACTIONS } from './overview-actions.ts'
import { PLAYER_ACTIONS } from './player-actions.ts'
import { REPLAY_ACTIONS } from './replay-actions.ts'
import { SEARCH_ACTIONS } from './search-actions.ts'

export const ACTIONS: Actions = {
  ...OVERVIEW_ACTIONS,
  ...PLAYER_ACTIONS,
  ...SEARCH_ACTIONS,
  ...ROOM_VIEW_ACTIONS,
  ...DEV_ACTIONS,
  ...OPERATOR_ACTIONS,
  ...KICK_ACTIONS,
  ...REPLAY_ACTIONS,
  ...EFFECT_ACTIONS,
}
