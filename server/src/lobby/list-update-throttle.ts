/**
 * In a large lobby, a list can change faster than anyone can read it. Each update is then followed by a pause that fits its
 * size, so that a client gets less than 2 kB a second. A list that changes little is not delayed.
 */
import type { LobbyApi } from './state/lobby-api.ts'

const LARGE_FROM_ROOMS = 1_000
const BYTES_PER_SECOND = { rooms: 1_200, present: 600 }
/** A list with very large attributes gets more bytes a second, so that it does not freeze. */
const MAX_PAUSE_MS = 10_000

export function isLarge(lobby: LobbyApi): boolean {
  return lobby.countOf().rooms >= LARGE_FROM_ROOMS
}

/** How long a list waits after an update of this many bytes, in ms. */
export function pauseAfter(list: keyof typeof BYTES_PER_SECOND, bytes: number, lobby: LobbyApi): number {
  return isLarge(lobby) ? Math.min(MAX_PAUSE_MS, (bytes * 1_000) / BYTES_PER_SECOND[list]) : 0
}
