/** `tickmesh/tiled`: loads Tiled tilemaps as plain data and collision shapes, on the server or the client. */

export type { WallOptions } from './layer-obstacles.ts'
export { objectLayer, objectsOf, tileLayer } from './layers.ts'
export { propertyOf } from './properties.ts'
export { readTiled, type TiledOptions } from './read-tiled.ts'
export type { TiledFiles } from './tiled-files.ts'
export type {
  TiledFlips,
  TiledImageLayer,
  TiledLayer,
  TiledMap,
  TiledObject,
  TiledObjectLayer,
  TiledProperties,
  TiledTile,
  TiledTileLayer,
  TiledTileset,
  TiledValue,
} from './tiled-map.ts'
export { flipsAt, tileAt, tileOf } from './tiles.ts'
export { toTiledJson } from './to-tiled-json.ts'
export { type SceneryOptions, sceneryOf, wallsOf } from './walls.ts'
