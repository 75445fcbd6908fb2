/** Reads a tileset that is embedded in a map, or that the map names. */

import { transparentColourOf } from './colours.ts'
import { checkKeys } from './format-names.ts'
import { JsonReader, shown } from './json-reader.ts'
import type { ObjectTemplateCache } from './object-template-cache.ts'
import { readProperties } from './properties.ts'
import { classOf } from './read-object.ts'
import { findFile, pathFrom, type TiledFiles, withoutExtension } from './tiled-files.ts'
import type { TiledTile, TiledTileset } from './tiled-map.ts'
import { missingTileset, plainTile } from './tiles.ts'

/** `entry` is the map's reference to the tileset, or the embedded tileset itself. */
export function readTileset(entry: JsonReader, files: TiledFiles, templates: ObjectTemplateCache): TiledTileset {
  const source = pathFrom('', entry.text('source', ''))
  const found = source === '' ? entry : findFile(files, source, 'tileset')
  const json = checkKeys(found ?? entry, 'tileset')
  if (json !== entry) checkKeys(entry, 'tileset')
  const size = (key: string) => json.integer(key, 0, 0)
  const margin = size('margin')
  const spacing = size('spacing')
  // Tiled cuts the picture by its size. Old versions save no counts, and LDtk saves wrong ones.
  const fitting = (image: number, tile: number) =>
    tile === 0 ? 0 : Math.max(0, Math.floor((image - margin + spacing) / (tile + spacing)))
  const columns = fitting(size('imagewidth'), size('tilewidth')) || size('columns')
  const offset = checkKeys(json.part('tileoffset'), 'tileoffset')
  const grid = checkKeys(json.part('grid'), 'grid')
  const scaled = json.text('fillmode', 'stretch') === 'stretch' ? 'stretch' : 'contain'
  const tileset: TiledTileset = {
    name: json.text('name', withoutExtension(source.slice(source.lastIndexOf('/') + 1))),
    ...(json.text('class', '') !== '' && { class: json.text('class') }),
    firstTile: entry.integer('firstgid', 1),
    source,
    loaded: found !== undefined,
    image: pathFrom(source, json.text('image', '')),
    imageWidth: size('imagewidth'),
    imageHeight: size('imageheight'),
    ...transparentColourOf(json),
    tileWidth: size('tilewidth'),
    tileHeight: size('tileheight'),
    columns,
    count: columns * fitting(size('imageheight'), size('tileheight')) || size('tilecount'),
    margin,
    spacing,
    offsetX: offset.number('x', 0),
    offsetY: offset.number('y', 0),
    alignment: json.text('objectalignment', 'unspecified'),
    ...(grid.text('orientation', '') === 'isometric' && {
      isometricGrid: { width: grid.integer('width', 0, 0), height: grid.integer('height', 0, 0) },
    }),
    fit: json.text('tilerendersize', 'tile') === 'grid' ? scaled : 'none',
    properties: readProperties(json, source),
    tiles: [],
  }
  const tiles = Array.isArray(json.values.tiles) ? json.parts('tiles', 'tile') : oldTiles(json)
  return { ...tileset, tiles: tiles.map((tile) => readTile(checkKeys(tile, 'tile'), tileset, templates)) }
}

/** Adds a tileset that the map does not name. Its tiles get the numbers after all others. */
export function appendTileset(
  tilesets: TiledTileset[],
  source: string,
  files: TiledFiles,
  templates: ObjectTemplateCache,
): TiledTileset {
  const last = tilesets.at(-1)
  if (last?.loaded === false) throw missingTileset(last)
  // An image collection may have gaps between its ids.
  const firstgid =
    last?.tiles.reduce((end, { tile }) => Math.max(end, tile + 1), last.firstTile + (last.count || 1)) ?? 1
  const tileset = readTileset(new JsonReader({ firstgid, source }, `the tileset ${shown(source)}`), files, templates)
  if (!tileset.loaded) throw missingTileset(tileset)
  tilesets.push(tileset)
  return tileset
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

function readTile(json: JsonReader, tileset: TiledTileset, templates: ObjectTemplateCache): TiledTile {
  const { firstTile, source: file } = tileset
  const plain = plainTile(tileset, firstTile + json.integer('id', 0))
  const group = checkKeys(json.part('objectgroup'), 'objectgroup')
  const offset = { offsetX: group.number('offsetx', 0), offsetY: group.number('offsety', 0) }
  return {
    ...plain,
    class: classOf(json),
    // Before Tiled 1.1, the collision editor had properties of its own.
    properties: { ...readProperties(group, file), ...readProperties(json, file) },
    shapes: group
      .parts('objects', 'shape', [])
      .map((shape) => templates.objectOf(shape, { tilesets: [], file, ...offset, isIsometric: false })),
    animation: json
      .parts('animation', 'frame', [])
      .map((frame) => checkKeys(frame, 'frame'))
      .map((frame) => ({ tile: firstTile + frame.integer('tileid', 0), durationMs: frame.number('duration') })),
    ...(json.has('image') && {
      image: pathFrom(file, json.text('image')),
      x: json.integer('x', 0, 0),
      y: json.integer('y', 0, 0),
      width: json.integer('width', 0, 0) || json.integer('imagewidth', 0, plain.width),
      height: json.integer('height', 0, 0) || json.integer('imageheight', 0, plain.height),
    }),
  }
}
