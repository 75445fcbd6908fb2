/** Reads a tileset that is embedded in a map, or that the map names. */
import { JsonReader } from './json-reader.ts'
import { readProperties } from './properties.ts'
import { classOf, readObject } from './read-object.ts'
import { findFile, pathFrom, type TiledFiles, withoutExtension } from './tiled-files.ts'
import type { TiledTile, TiledTileset } from './tiled-map.ts'
import { plainTile } from './tiles.ts'

/** `entry` is the map's reference to the tileset, or the embedded tileset itself. */
export function readTileset(entry: JsonReader, files: TiledFiles): TiledTileset {
  const source = pathFrom('', entry.text('source', ''))
  const found = source === '' ? entry : findFile(files, source, 'tileset')
  const json = found ?? entry
  const size = (key: string) => json.integer(key, 0, 0)
  const margin = size('margin')
  const spacing = size('spacing')
  // Old versions of Tiled do not save how many tiles the picture has.
  const fitting = (image: number, tile: number) =>
    tile === 0 ? 0 : Math.max(0, Math.floor((image - margin + spacing) / (tile + spacing)))
  const columns = size('columns') || fitting(size('imagewidth'), size('tilewidth'))
  const scaled = json.text('fillmode', 'stretch') === 'stretch' ? 'stretch' : 'contain'
  const tileset: TiledTileset = {
    name: json.text('name', withoutExtension(source.slice(source.lastIndexOf('/') + 1))),
    firstTile: entry.integer('firstgid', 1),
    source,
    loaded: found !== undefined,
    image: pathFrom(source, json.text('image', '')),
    imageWidth: size('imagewidth'),
    imageHeight: size('imageheight'),
    tileWidth: size('tilewidth'),
    tileHeight: size('tileheight'),
    columns,
    count: size('tilecount') || columns * fitting(size('imageheight'), size('tileheight')),
    margin,
    spacing,
    offsetX: json.part('tileoffset').number('x', 0),
    offsetY: json.part('tileoffset').number('y', 0),
    alignment: json.text('objectalignment', 'unspecified'),
    fit: json.text('tilerendersize', 'tile') === 'grid' ? scaled : 'none',
    properties: readProperties(json, source),
    tiles: [],
  }
  const tiles = Array.isArray(json.values.tiles) ? json.parts('tiles', 'tile') : oldTiles(json)
  return { ...tileset, tiles: tiles.map((tile) => readTile(tile, tileset)) }
}

/**
 * Before Tiled 1.2, tiles, their properties and the types of these properties were three objects with the tiles' ids as
 * keys.
 */
function oldTiles(json: JsonReader): JsonReader[] {
  const tiles = json.part('tiles')
  const properties = json.part('tileproperties').values
  const types = json.part('tilepropertytypes').values
  return Object.keys({ ...tiles.values, ...properties }).map((id) => {
    const tile = { ...tiles.part(id).values, id: Number(id), properties: properties[id], propertytypes: types[id] }
    return new JsonReader(tile, `the tile ${id} of ${json.place}`)
  })
}

function readTile(json: JsonReader, tileset: TiledTileset): TiledTile {
  const { firstTile, source: file } = tileset
  const plain = plainTile(tileset, firstTile + json.integer('id', 0))
  const group = json.part('objectgroup')
  const offset = { offsetX: group.number('offsetx', 0), offsetY: group.number('offsety', 0) }
  return {
    ...plain,
    class: classOf(json),
    properties: readProperties(json, file),
    shapes: group
      .parts('objects', 'shape', [])
      .map((shape) => readObject(shape, { tilesets: [], file, ...offset, isIsometric: false })),
    animation: json
      .parts('animation', 'frame', [])
      .map((frame) => ({ tile: firstTile + frame.integer('tileid', 0), durationMs: frame.number('duration') })),
    ...(json.has('image') && {
      image: pathFrom(file, json.text('image')),
      x: json.integer('x', 0, 0),
      y: json.integer('y', 0, 0),
      width: json.integer('width', 0, json.integer('imagewidth', 0, plain.width)),
      height: json.integer('height', 0, json.integer('imageheight', 0, plain.height)),
    }),
  }
}
