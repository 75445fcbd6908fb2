/** The keys of saved rows: `player:CHARACTER:ACCOUNT` and `room:GAME:ROOM`. Only the last part may contain colons. */
import type { Written } from './store-api.ts'

export const WORLD_PREFIX = 'room:'
const CHARACTER_PREFIX = 'player:'

export function playerKey(character: string, account: string): string {
  return `${CHARACTER_PREFIX}${character}:${account}`
}

/** The key of a persistent room's saved world. */
export function worldKey(game: string, room: string): string {
  return `${WORLD_PREFIX}${game}:${room}`
}

/** How operators see a room, or an action. Regions share the database, and their rooms may have the same ids. */
export function inRegion(text: string, region: string | undefined): string {
  return region === undefined ? text : `${text} (in ${region})`
}

export function isWorldKey(key: string): boolean {
  return key.startsWith(WORLD_PREFIX)
}

export function isPlayerKey(key: string): boolean {
  return key.startsWith(CHARACTER_PREFIX)
}

/** `name` is the character's or the game's. `id` is the account or the room. */
export function splitKey(key: string): { readonly name: string; readonly id: string } {
  const [, name = '', ...id] = key.split(':')
  return { name, id: id.join(':') }
}

/** The name of the conversion that this content is, or would be if its row had another version. A world must name its own. */
export function causeOf(key: string, { conversion, version }: Written): string | undefined {
  return conversion ?? (isPlayerKey(key) ? `${splitKey(key).name}@${version}` : undefined)
}
