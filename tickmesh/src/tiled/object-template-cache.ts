/** Fills in what the objects of a map take from their templates. */
import { checkKeys } from './format-names.ts'
import { JsonReader, mapError, shown } from './json-reader.ts'
import { readProperties } from './properties.ts'
import { classOf, type ObjectSurroundings, readObject } from './read-object.ts'
import { findFile, pathFrom, type TiledFiles, withoutExtension } from './tiled-files.ts'
import type { TiledObject } from './tiled-map.ts'
import { TILE_BITS } from './tiles.ts'

const DETACH = 'in Tiled, turn on Preferences > Export Options > "Detach templates", and use File > Export As.'
const SHAPES = ['point', 'ellipse', 'capsule', 'polygon', 'polyline', 'text']

/** Serves one map, and reads each template once. */
export class ObjectTemplateCache {
  readonly #files: TiledFiles
  readonly #known = new Map<string, JsonReader>()

  constructor(files: TiledFiles) {
    this.#files = files
  }

  /** Reads an object, with or without a template. */
  objectOf(json: JsonReader, around: ObjectSurroundings): TiledObject {
    if (!json.has('template')) return readObject(json, around)
    const path = pathFrom(around.file, json.text('template'))
    const template = this.#find(path, json)
    const base = template.part('object')
    // As in Tiled, an empty name, size or tile overrides nothing, and a shape replaces that of the template.
    const hasSize = json.number('width', 0) > 0 && json.number('height', 0) > 0
    const hasShape = SHAPES.some((shape) => json.values[shape])
    const merged = {
      ...Object.fromEntries(Object.entries(base.values).filter(([key]) => !(hasShape && SHAPES.includes(key)))),
      ...{ id: 0, x: 0, y: 0, properties: [] },
      ...json.values,
      ...(!hasSize && { width: base.number('width', 0), height: base.number('height', 0) }),
      gid: json.integer('gid', 0, 0) || cellInMap(template, path, around),
      name: json.text('name', '') || base.text('name', ''),
      class: classOf(json) || classOf(base),
    }
    return readObject(new JsonReader(merged, json.place), around, readProperties(base, path))
  }

  #find(path: string, user: JsonReader): JsonReader {
    const template = this.#known.get(path) ?? findFile(this.#files, path, 'template')
    if (template === undefined)
      throw mapError(
        `The template ${shown(path)} is needed for ${user.place}, but readTiled did not get its file.`,
        `Pass the file in the option \`files\`. Or, ${DETACH}`,
      )
    this.#known.set(path, checkKeys(template, 'template'))
    return template
  }
}

/** A template numbers its tile by its own tileset, which has other numbers in the map. */
function cellInMap(template: JsonReader, path: string, { tilesets, addTileset }: ObjectSurroundings): number {
  const cell = template.part('object').integer('gid', 0, 0)
  if ((cell & TILE_BITS) === 0) return 0
  if (addTileset === undefined)
    throw mapError(`The template ${shown(path)} is a tile, so it cannot be a collision shape.`, 'Draw a shape instead.')
  const own = checkKeys(template.part('tileset'), 'tileset')
  const source = pathFrom(path, own.text('source'))
  const tileset = tilesets.find((known) => withoutExtension(known.source) === withoutExtension(source))
  return cell - own.integer('firstgid', 1) + (tileset ?? addTileset(source)).firstTile
}
