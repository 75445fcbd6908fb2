/** Names the room that a player joins instead of a full one. */

/** `join` gives up after this many full rooms, because each one costs a connection. */
export const MAX_FULL_ROOMS = 30

/** `main-2` after `main`, and `main-3` after `main-2`. */
export function nextOverflowRoom(room = 'main'): string {
  const [, name = room, number = '1'] = /^(.+)-(\d{1,4})$/.exec(room) ?? []
  return `${name}-${Number(number) + 1}`
}
