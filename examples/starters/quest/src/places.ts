/** Town and cave are two rooms of one game, each with its map. The cave of the room `main` is `main-cave`. */
import { readFileSync } from 'node:fs'
import { readTiled, type TiledMap } from 'tickmesh/tiled'
import { heroOf, type Player, type Room, refuse } from './heroes.ts'
import { terrainOf } from './terrain.ts'

const CAVE = '-cave'
const files = { 'tiles.tsj': readFileSync(new URL('../map/tiles.tsj', import.meta.url)) }
const town = readTiled(readFileSync(new URL('../map/town.tmj', import.meta.url)), { files })
const cave = readTiled(readFileSync(new URL('../map/cave.tmj', import.meta.url)), { files })

export const mapFor = (room: Room) => (room.id.endsWith(CAVE) ? cave : town)

/** Without this, a saved town would keep the map with which it began. */
export const newestMap = (old: unknown) => ((old as TiledMap).properties.isCave ? cave : town)

export function takeStairs(room: Room, player: Player): void {
  if (!terrainOf(room.level).isAtStairs(heroOf(room, player))) refuse('Come to the stairs first.')
  const next = room.id.endsWith(CAVE) ? room.id.slice(0, -CAVE.length) : room.id + CAVE
  if (!room.travel(player, { room: next })) refuse('The stairs are blocked. Try again in a moment.')
}
