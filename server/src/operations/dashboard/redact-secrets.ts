/**
 * What the dashboard shows to a reader without a token. Such a reader may be anybody behind a proxy that the server
 * cannot see, and the id of a private room is all that a stranger needs to get in.
 */
import { createHmac } from 'node:crypto'
import type { DashboardState } from './dashboard-state.ts'

/**
 * Hides the ids of all rooms that the lobby does not list, and the texts of log lines, which name rooms and players. With
 * the same `key`, a room gets the same label in all tables. Without a secret key, a reader could try all codes.
 */
export function redactSecrets(state: DashboardState, key: Uint8Array): DashboardState {
  const listed = new Set(state.rooms.filter(({ isPrivate }) => !isPrivate).map(({ id }) => id))
  const shown = (id: string): string =>
    listed.has(id) ? id : `hidden ${createHmac('sha256', key).update(id).digest('hex').slice(0, 8)}`
  const byId = <Entry extends { readonly id: string }>(entry: Entry): Entry => ({ ...entry, id: shown(entry.id) })
  const byRoom = <Entry extends { readonly room: string }>(entry: Entry): Entry => ({
    ...entry,
    room: shown(entry.room),
  })
  const { standby, moves } = state.cluster
  return {
    ...state,
    hidesSecrets: true,
    cluster: {
      ...state.cluster,
      standby: { ...standby, rooms: standby.rooms.map(byId), held: standby.held.map(byId) },
      moves: { ...moves, moving: moves.moving.map(byRoom) },
    },
    rooms: state.rooms.map(byId),
    journeys: state.journeys.map(byRoom),
    events: state.events.map((event) => ({ ...event, message: '' })),
  }
}
