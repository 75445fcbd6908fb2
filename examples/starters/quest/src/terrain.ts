/** What the map means for the game: where one can walk, and where village, shop and stairs are. All places are in pixels. */
import { hypot, perLevel } from 'tickmesh'
import { objectsOf, type TiledMap, type TiledObject, tileAt, tileOf } from 'tickmesh/tiled'

export interface Point {
  readonly x: number
  readonly y: number
}

/** The side of a tile. */
export const TILE = 16

export const distance = (a: Point, b: Point) => hypot(a.x - b.x, a.y - b.y)
export const tileUnder = ({ x, y }: Point) => ({ x: Math.floor(x / TILE), y: Math.floor(y / TILE) })
export const middleOf = (tile: Point) => ({ x: (tile.x + 0.5) * TILE, y: (tile.y + 0.5) * TILE })

export type Terrain = ReturnType<typeof terrainOf>

/** Runs once for a map, on the server and in each page. */
export const terrainOf = perLevel((map: TiledMap) => {
  const { width, height } = map
  const layers = map.layers.filter((layer) => layer.kind === 'tiles')
  const isSolid = (x: number, y: number) => layers.some((layer) => tileOf(map, tileAt(layer, x, y))?.properties.solid)
  const free = new Uint8Array(width * height).map((_, tile) =>
    isSolid(tile % width, Math.floor(tile / width)) ? 0 : 1,
  )
  const village = only(map, 'village')
  const shop = only(map, 'shop').centre
  const stairs = only(map, 'stairs').centre
  return {
    width,
    height,
    shop,
    stairs,
    isCave: map.properties.isCave === true,
    start: only(map, 'start').centre,
    lairs: objectsOf(map, { class: 'lair' }),
    /** Takes the column and the row of a tile. */
    isFree: (x: number, y: number) => x >= 0 && x < width && free[y * width + x] === 1,
    isAtShop: (place: Point) => distance(place, shop) < 2.5 * TILE,
    isAtStairs: (place: Point) => distance(place, stairs) < 2 * TILE,
    isInVillage: ({ x, y }: Point) =>
      Math.abs(x - village.centre.x) < village.width / 2 && Math.abs(y - village.centre.y) < village.height / 2,
  }
})

function only(map: TiledMap, name: string): TiledObject {
  const [object] = objectsOf(map, { class: name })
  if (!object) throw new Error(`The map has no object of the class "${name}". Add one in Tiled.`)
  return object
}
