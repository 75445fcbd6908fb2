/** A room's name is used again and again, but its seed is new for each match. The ids of a match's effects extend its id. */

export function matchIdOf(room: string, publicSeed: number): string {
  return `${room}/${hex(publicSeed)}`
}

export function hex(word: number): string {
  return (word >>> 0).toString(16).padStart(8, '0')
}
