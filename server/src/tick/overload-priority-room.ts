/**
 * Finds the room whose ticks must stay punctual when the process cannot do that for all: the room with the most players.
 * So a flood of rooms with one player each does not make the ticks of a full match late.
 */

/** Among many rooms of about the same size, to prefer one room would cost time and help few players. */
const MIN_SHARE = 0.1
const MANY_ROOMS = 5
/** Among many rooms, the main room has at least this many times the players of the average room. */
const MIN_LEAD = 1.25

/** Returns the entry with the most players, if it has at least a tenth of all players, and stands out among the rooms. */
export function priorityRoom<Room, Entry extends { readonly room: Room }>(
  entries: readonly Entry[],
  playersOf: (room: Room) => number,
): Entry | undefined {
  let main: Entry | undefined
  let max = 0
  let all = 0
  for (let at = 0; at < entries.length; at++) {
    const entry = entries[at]
    const players = entry === undefined ? 0 : playersOf(entry.room)
    all += players
    if (players <= max) continue
    main = entry
    max = players
  }
  const standsOut = entries.length < MANY_ROOMS || max * entries.length >= MIN_LEAD * all
  return standsOut && max >= all * MIN_SHARE ? main : undefined
}
