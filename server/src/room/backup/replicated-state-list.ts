/** All states of a room. A new room adopts them in this order, so a part may use those above it. */
import { EFFECTS } from '../effects/replicated-side-effects.ts'
import { CLOSING } from '../lifecycle/closing-state.ts'
import { PRIVATE_STATE } from '../match/private-state.ts'
import { LISTING } from '../match/replicated-match-state.ts'
import { ANNOUNCEMENT } from '../output/admin-announcement.ts'
import { PLAYER_GRACES, ROOM_GRACE } from '../players/grace-periods.ts'
import { TEAMS } from '../players/player-team.ts'
import { IDLE_TIMES } from '../players/replicated-afk-time.ts'
import { SESSIONS } from '../players/session-state.ts'
import { TIMERS } from '../rules/tick-timers.ts'
import { KICKS } from '../seats/kicks-state.ts'
import { DEPARTURES, DUE_TRAVELS } from '../seats/outgoing-player-transfers.ts'
import { RESERVATIONS } from '../seats/replicated-reservations.ts'
import { SAVED_SEATS } from '../seats/saved-seats-state.ts'
import { UNFINISHED_JOINS } from '../seats/unfinished-joins-state.ts'
import { MISSED_EVENTS } from '../snapshots/missed-events.ts'
import { AUDIENCES } from '../snapshots/replicated-audiences.ts'
import { WATCHES } from '../state/kill-cam-state.ts'
import { ASIDE } from '../state/orphaned-data-state.ts'
import { OWNED_EFFECTS } from '../state/owned-effects-state.ts'
import type { RoomState } from '../state/replicated-state-api.ts'
import { CHARACTER_COPIES, JOIN_EFFECTS, JOIN_STAKES, RANDOM } from '../state/retired-states.ts'
import { FALLBACK, NEWER_FIELDS, RUN, SAVED_ROWS, WORLD_CHECKPOINT } from '../state/save-session-state.ts'
import { SETTLED_DELIVERIES } from '../state/settled-deliveries-state.ts'

export const ROOM_STATES = {
  LISTING,
  RANDOM,
  PRIVATE_STATE,
  TIMERS,
  EFFECTS,
  JOIN_EFFECTS,
  JOIN_STAKES,
  ASIDE,
  UNFINISHED_JOINS,
  KICKS,
  ROOM_GRACE,
  PLAYER_GRACES,
  SAVED_SEATS,
  SESSIONS,
  TEAMS,
  IDLE_TIMES,
  MISSED_EVENTS,
  AUDIENCES,
  RUN,
  SAVED_ROWS,
  OWNED_EFFECTS,
  SETTLED_DELIVERIES,
  RESERVATIONS,
  CLOSING,
  DEPARTURES,
  DUE_TRAVELS,
  ANNOUNCEMENT,
  WATCHES,
  CHARACTER_COPIES,
  WORLD_CHECKPOINT,
  FALLBACK,
  NEWER_FIELDS,
} satisfies Record<string, RoomState>

export const ALL_STATES: readonly RoomState[] = Object.values(ROOM_STATES)

export const STATE_OF_KIND: ReadonlyMap<string, RoomState> = new Map(
  ALL_STATES.flatMap((state) => Object.keys(state.checks).map((kind) => [kind, state])),
)
