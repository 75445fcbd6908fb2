/** Chooses the solid tiles or objects of a layer, and says where they are. */
import { advise } from '@tickmesh/shared/internal'
import { mapError, shown } from './json-reader.ts'
import { findLayer } from './layers.ts'
import { merged, moved, type Obstacle, obstaclesOf } from './obstacles.ts'
import { ownValue } from './properties.ts'
import { inheritFromTile, placer } from './read-object.ts'
import type {
  Point,
  TiledFlips,
  TiledMap,
  TiledObject,
  TiledObjectLayer,
  TiledProperties,
  TiledTile,
  TiledTileLayer,
} from './tiled-map.ts'
import { flipsAt, missingTileset, tileAt, tileOf, tilesetOf } from './tiles.ts'

/** By default, every tile or object in the layer is solid. If you set filters, only those that match every filter are. */
export interface WallOptions {
  /** Selects only tiles or objects that have this custom property, with a value other than false, 0 or empty. */
  readonly property?: string
  /** Selects the solid tiles of a tile layer. Not called for empty cells. */
  readonly tiles?: (tile: number, column: number, row: number) => boolean
  /** Selects the solid objects of an object layer. */
  readonly objects?: (object: TiledObject) => boolean
  /** Uses the shapes from Tiled's collision editor instead of whole tiles. */
  readonly shapes?: boolean
  /** With `shapes`: whether a tile that has no shape is solid as a whole, as in Phaser. By default, it is not solid. */
  readonly wholeTiles?: boolean
  /** World units per pixel; 1 by default. With `1 / map.tileWidth`, a tile is one unit wide. */
  readonly scale?: number
  /** Moves all walls by this many world units, as for a map that does not begin at the world's origin. */
  readonly offset?: { readonly x: number; readonly y: number }
  /** Declares that all walls are boxes, so the result is a `BoxWall[]`. Throws if the layer has another shape. */
  readonly boxes?: boolean
  /** Makes one-way platforms, which stop `moveBox` only from above. Each row of tiles is a platform. */
  readonly oneWay?: boolean
}

export function layerObstacles(map: TiledMap, name: string | number, options: WallOptions): Obstacle[] {
  const { scale = 1, oneWay = false, offset = { x: 0, y: 0 } } = options
  if (typeof oneWay !== 'boolean')
    throw mapError(`\`oneWay\` is ${shown(oneWay)}.`, 'Give true or false. To select the platforms, use `property`.')
  if (!(scale > 0 && Number.isFinite(scale))) throw mapError(`\`scale\` is ${scale}.`, 'Give a number above 0.')
  if (!Number.isFinite(offset.x) || !Number.isFinite(offset.y))
    throw mapError(`\`offset\` has x ${shown(offset.x)} and y ${shown(offset.y)}.`, 'Give two finite numbers.')
  const layer = findLayer(map, name, undefined)
  if (layer.kind === 'image')
    throw mapError(`The layer ${shown(name)} is a picture.`, 'In Tiled, draw its walls on an object layer.')
  const unfit = layer.kind === 'tiles' ? 'objects' : 'tiles'
  if (options[unfit] !== undefined)
    throw mapError(`The layer ${shown(name)} has no ${unfit}.`, `Use the option \`${layer.kind}\` for it.`)
  // The objects of staggered and hexagonal maps are in plain pixels.
  const hasPlainObjects = map.orientation === 'staggered' || map.orientation === 'hexagonal'
  if (map.orientation !== 'orthogonal' && !(hasPlainObjects && layer.kind === 'objects'))
    throw mapError(
      `Walls from the ${layer.kind} of a map whose orientation is ${map.orientation} are not supported.`,
      hasPlainObjects
        ? 'In Tiled, draw the walls as shapes on an object layer, and give that layer.'
        : "In Tiled, choose Map > Map Properties > Orientation > Orthogonal. Or keep the map, and let the game run on its grid as seen from above: wallsOf({ ...map, orientation: 'orthogonal', tileWidth: map.tileHeight }, layer).",
    )
  const leftOut = new Set<number>()
  const usesShapes = (tile: number) => {
    if (!options.shapes) return false
    if (tileOf(map, tile)?.shapes.length) {
      checkGrid(map, tile)
      return true
    }
    if (options.wholeTiles === undefined) leftOut.add(tile)
    return !options.wholeTiles
  }
  const found =
    layer.kind === 'tiles' ? ofTiles(map, layer, options, usesShapes) : ofObjects(map, layer, options, usesShapes)
  // Tiles without shapes are usually decoration, unless a filter chose them, or the layer has nothing else but slopes.
  if (leftOut.size > 0 && ((options.property ?? options[layer.kind]) !== undefined || found.every(isSlope)))
    warn(
      `The layer ${shown(name)} gets no walls from tiles without a collision shape, such as tile ${[...leftOut][0]}.`,
      'Add `wholeTiles: true` to make them solid, as Phaser does, or `wholeTiles: false` to leave them out.',
    )
  const joined = merged(found, !oneWay)
  const inWorld = (x: number, y: number) => ({ x: x * scale + offset.x, y: y * scale + offset.y })
  return joined.map((obstacle) => moved(obstacle, inWorld, scale, scale))
}

function checkGrid(map: TiledMap, tile: number): void {
  const tileset = tilesetOf(map.tilesets, tile)
  if (tileset?.isometricGrid === undefined) return
  throw mapError(
    `Walls from the collision shapes of the tileset ${shown(tileset.name)} are not supported, because its grid is isometric.`,
    'Remove `shapes`, or draw the walls on an object layer.',
  )
}

const isSlope = (obstacle: Obstacle) => 'points' in obstacle && obstacle.points.length <= 4

const warn = (problem: string, remedy: string) => advise({ code: 'AMBIGUOUS_FILE', where: 'wallsOf', problem, remedy })

function isSet(properties: TiledProperties | undefined, name: string): boolean {
  const value = properties && ownValue(properties, name)
  // Before Tiled 0.16, all properties were texts.
  return Boolean(value) && value !== 'false' && value !== '0'
}

/** A mistyped name would give a map without walls. */
function checkProperty({ tilesets }: TiledMap, name: string): void {
  if (tilesets.some(({ tiles }) => tiles.some(({ properties }) => ownValue(properties, name) !== undefined))) return
  const missing = tilesets.find(({ loaded }) => !loaded)
  if (missing !== undefined) throw missingTileset(missing)
  throw mapError(
    `No tile of the map's tilesets has the property ${shown(name)}.`,
    'In Tiled, edit the tileset, select the solid tiles, and add a custom property of this name.',
  )
}

/** A level may have no such object, so only another spelling of the name is suspicious. */
function checkObjectProperty({ name, objects }: TiledObjectLayer, property: string): void {
  const other = objects
    .flatMap(({ properties }) => (ownValue(properties, property) === undefined ? Object.keys(properties) : []))
    .find((key) => key.trim().toLowerCase() === property.toLowerCase())
  if (other !== undefined)
    warn(
      `An object of the layer ${shown(name)} is not solid, because its property is ${shown(other)}.`,
      `In Tiled, rename it to ${shown(property)}.`,
    )
}

function ofTiles(
  map: TiledMap,
  layer: TiledTileLayer,
  { property, tiles }: WallOptions,
  usesShapes: (tile: number) => boolean,
): Obstacle[] {
  if (property !== undefined) checkProperty(map, property)
  const found: Obstacle[] = []
  for (let row = layer.top; row < layer.top + layer.height; row++) {
    const top = layer.offsetY + row * map.tileHeight
    const bottom = layer.offsetY + (row + 1) * map.tileHeight
    for (let column = layer.left; column < layer.left + layer.width; column++) {
      const tile = tileAt(layer, column, row)
      if (tile === 0 || (tiles !== undefined && !tiles(tile, column, row))) continue
      if (property !== undefined && !isSet(tileOf(map, tile)?.properties, property)) continue
      const left = layer.offsetX + column * map.tileWidth
      const right = layer.offsetX + (column + 1) * map.tileWidth
      const last = found.at(-1)
      if (usesShapes(tile)) found.push(...shapesInCell(map, tile, flipsAt(layer, column, row), { x: left, y: bottom }))
      else if (last?.kind === 'rectangle' && last.top === top && last.bottom === bottom && last.right === left)
        last.right = right
      else found.push({ kind: 'rectangle', left, top, right, bottom })
    }
  }
  return found
}

/** Tiled draws a tile from the bottom left corner of its cell, also if the tile is larger than the cell. */
function shapesInCell(map: TiledMap, number: number, flips: TiledFlips, corner: Point): Obstacle[] {
  const tile = tileOf(map, number)
  const tileset = tilesetOf(map.tilesets, number)
  if (tile === undefined || tileset === undefined || tile.shapes.length === 0) return []
  const { fit, offsetX, offsetY } = tileset
  const [boxWidth, boxHeight] = fit === 'none' ? [tile.width, tile.height] : [map.tileWidth, map.tileHeight]
  const stretch = [boxWidth / (tile.width || 1), boxHeight / (tile.height || 1)] as const
  const [scaleX, scaleY] = fit === 'contain' ? [Math.min(...stretch), Math.min(...stretch)] : stretch
  const x = corner.x + offsetX * scaleX + (flips.diagonal ? boxHeight : boxWidth) / 2
  const y = corner.y + offsetY * scaleY - (flips.diagonal ? boxWidth : boxHeight) / 2
  return shapesOf(tile, flips, scaleX, scaleY, (dx, dy) => ({ x: x + dx, y: y + dy }))
}

/** `place` gets points as seen from the middle of the tile. */
function shapesOf(
  tile: TiledTile,
  flips: TiledFlips,
  scaleX: number,
  scaleY: number,
  place: (x: number, y: number) => Point,
): Obstacle[] {
  const flipped = (x: number, y: number) => {
    const [dx, dy] = [(x - tile.width / 2) * scaleX, (y - tile.height / 2) * scaleY]
    const [u, v] = flips.diagonal ? [dy, dx] : [dx, dy]
    return place(flips.horizontal ? -u : u, flips.vertical ? -v : v)
  }
  return tile.shapes.flatMap(obstaclesOf).map((shape) => moved(shape, flipped, scaleX, scaleY))
}

function ofObjects(
  map: TiledMap,
  layer: TiledObjectLayer,
  { property, objects, shapes }: WallOptions,
  usesShapes: (tile: number) => boolean,
): Obstacle[] {
  if (property !== undefined) checkObjectProperty(layer, property)
  return layer.objects.flatMap((given) => {
    if (objects !== undefined && !objects(given)) return []
    // This throws if the properties or shapes of the object's tile are needed, but unknown.
    const tile = shapes || property !== undefined ? tileOf(map, given.tile ?? 0) : undefined
    // In a stored level, the object may not have inherited the properties and the alignment of its tile.
    const lacksTile = tile !== undefined && tilesetOf(map.tilesets, tile.tile)?.ignoredByObjects
    const object = lacksTile ? inheritFromTile(given, map.tilesets, false) : given
    if (property !== undefined && !isSet(object.properties, property)) return []
    if (tile === undefined || object.flips === undefined || !usesShapes(object.tile ?? 0)) return obstaclesOf(object)
    const [scaleX, scaleY] = [object.width / (tile.width || 1), object.height / (tile.height || 1)]
    return shapesOf(tile, object.flips, scaleX, scaleY, placer(object.centre, object.angle))
  })
}
