/** Reads a map and its layers. */
import { checkOptions } from '@tickmesh/shared/internal'
import { tintOf, transparentColourOf } from './colours.ts'
import { checkKeys } from './format-names.ts'
import { type JsonReader, mapError } from './json-reader.ts'
import { ObjectTemplateCache } from './object-template-cache.ts'
import { readProperties } from './properties.ts'
import { areaAround, CellReader } from './read-cells.ts'
import { appendTileset, readTileset } from './read-tileset.ts'
import { parseFile, pathFrom, type TiledFiles } from './tiled-files.ts'
import type { LayerBase, TiledLayer, TiledMap, TiledTileset } from './tiled-map.ts'

export interface TiledOptions {
  /** External tilesets and templates. If a tileset's file is missing, only the ids of its tiles are available. */
  readonly files?: TiledFiles
}

const MAX_GROUP_DEPTH = 64
const LAYOUT_TEXTS = ['renderorder', 'staggeraxis', 'staggerindex']
const LAYOUT_NUMBERS = ['hexsidelength', 'skewx', 'skewy', 'parallaxoriginx', 'parallaxoriginy']

interface Reading {
  readonly tilesets: readonly TiledTileset[]
  readonly addTileset: (source: string) => TiledTileset
  readonly isIsometric: boolean
  readonly cells: CellReader
  readonly templates: ObjectTemplateCache
}

/**
 * Parses a Tiled map in XML (`.tmx`) or JSON (`.tmj`). `file` is a string, bytes, or parsed JSON. The result is plain
 * data, so it can be a room's level. Throws `BAD_ARGUMENT` if the file is corrupt or unsupported.
 *
 *     const folder = new URL('./maps/', import.meta.url)
 *     const read = (path: string) => readFileSync(new URL(path, folder))
 *     const map = readTiled(read('cave.tmj'), { files: read })
 *
 * Layers may be CSV, or base64 with zlib, gzip or no compression. Browsers cannot read Zstandard. A map may have up to
 * 16,777,216 cells across all layers. Bytes may be UTF-8 or UTF-16.
 */
export function readTiled(file: unknown, options: TiledOptions = {}): TiledMap {
  checkOptions('readTiled', options)
  const { files = {} } = options
  const json = parseFile(file, 'map', 'the map')
  if (!json.has('layers'))
    throw mapError(
      'The data has no "layers", so it is no map of Tiled.',
      "Give the content of the map's .tmx or .tmj file.",
    )
  const orientation = json.oneOf('orientation', ['orthogonal', 'isometric', 'oblique', 'staggered', 'hexagonal'])
  const tileSize = { tileWidth: json.integer('tilewidth', 1), tileHeight: json.integer('tileheight', 1) }
  checkKeys(json, 'map')
  const templates = new ObjectTemplateCache(files)
  const tilesets = json.parts('tilesets', 'tileset', []).map((entry) => readTileset(entry, files, templates))
  tilesets.sort((a, b) => a.firstTile - b.firstTile)
  const isIsometric = orientation === 'isometric'
  const addTileset = (source: string) => appendTileset(tilesets, source, files, templates)
  const layers = readLayers(json, undefined, 0, {
    tilesets,
    addTileset,
    isIsometric,
    cells: new CellReader(),
    templates,
  })
  const infinite = json.flag('infinite', false)
  return {
    orientation,
    infinite,
    ...(infinite
      ? areaAround(layers.filter((layer) => layer.kind === 'tiles'))
      : { left: 0, top: 0, width: json.integer('width', 0), height: json.integer('height', 0) }),
    ...tileSize,
    layout: Object.fromEntries([
      ...LAYOUT_TEXTS.filter((key) => json.has(key)).map((key) => [key, json.text(key)]),
      ...LAYOUT_NUMBERS.filter((key) => json.has(key)).map((key) => [key, json.number(key)]),
    ]),
    background: json.text('backgroundcolor', ''),
    class: json.text('class', ''),
    properties: readProperties(json, ''),
    layers,
    tilesets,
  }
}

function readLayers(parent: JsonReader, group: LayerBase | undefined, depth: number, reading: Reading): TiledLayer[] {
  if (depth > MAX_GROUP_DEPTH)
    throw mapError(`The map's groups are nested more than ${MAX_GROUP_DEPTH} deep.`, 'Nest them less in Tiled.')
  return parent.parts('layers', 'layer').flatMap((json): TiledLayer | TiledLayer[] => {
    const type = json.oneOf('type', ['tilelayer', 'objectgroup', 'imagelayer', 'group'])
    const base = readBase(checkKeys(json, type), group)
    switch (type) {
      case 'tilelayer':
        return { kind: 'tiles', ...base, ...reading.cells.read(json) }
      case 'objectgroup': {
        const { tilesets, addTileset, isIsometric, templates } = reading
        // In an isometric map, offsets are pixels of the screen, but the places of objects are not.
        const { offsetX, offsetY } = isIsometric ? { offsetX: 0, offsetY: 0 } : base
        const around = { tilesets, addTileset, file: '', offsetX, offsetY, isIsometric }
        const objects = json.parts('objects', 'object').map((object) => templates.objectOf(object, around))
        const drawOrder = json.oneOf('draworder', ['topdown', 'index'], 'topdown')
        return { kind: 'objects', ...base, ...(drawOrder === 'index' && { drawOrder }), objects }
      }
      case 'imagelayer':
        return {
          kind: 'image',
          ...base,
          // Old versions of Tiled place the picture by `x` and `y`.
          ...(!json.has('offsetx') && {
            offsetX: base.offsetX + json.number('x', 0),
            offsetY: base.offsetY + json.number('y', 0),
          }),
          image: pathFrom('', json.text('image', '')),
          ...(json.has('imagewidth') && { imageWidth: json.integer('imagewidth', 0) }),
          ...(json.has('imageheight') && { imageHeight: json.integer('imageheight', 0) }),
          ...transparentColourOf(json),
          repeatX: json.flag('repeatx', false),
          repeatY: json.flag('repeaty', false),
        }
      default:
        return readLayers(json, base, depth + 1, reading)
    }
  })
}

function readBase(json: JsonReader, group: LayerBase | undefined): LayerBase {
  const name = json.text('name', '')
  const mode = json.text('mode', 'normal')
  const blendMode = mode === 'normal' ? group?.blendMode : mode
  return {
    id: json.integer('id', 0, 0),
    name,
    path: group === undefined ? name : `${group.path}/${name}`,
    class: json.text('class', ''),
    visible: json.flag('visible', true) && (group?.visible ?? true),
    opacity: json.number('opacity', 1) * (group?.opacity ?? 1) + 0,
    tint: tintOf(json, group?.tint ?? ''),
    ...(blendMode && { blendMode }),
    offsetX: json.number('offsetx', 0) + (group?.offsetX ?? 0),
    offsetY: json.number('offsety', 0) + (group?.offsetY ?? 0),
    parallaxX: json.number('parallaxx', 1) * (group?.parallaxX ?? 1) + 0,
    parallaxY: json.number('parallaxy', 1) * (group?.parallaxY ?? 1) + 0,
    properties: { ...group?.properties, ...readProperties(json, '') },
  }
}
