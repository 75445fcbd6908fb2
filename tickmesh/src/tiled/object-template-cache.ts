/** Fills in what the objects of a map take from their templates. */
import { JsonReader, mapError, shown } from './json-reader.ts'
import { readProperties } from './properties.ts'
import { classOf, type ObjectSurroundings, readObject } from './read-object.ts'
import { findFile, pathFrom, type TiledFiles, withoutExtension } from './tiled-files.ts'
import type { TiledObject, TiledTileset } from './tiled-map.ts'
import { TILE_BITS } from './tiles.ts'

const DETACH = 'in Tiled, turn on Preferences > Export Options > "Detach templates", and use File > Export As.'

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
    const path = pathFrom('', json.text('template'))
    const template = this.#find(path, json)
    const base = template.part('object')
    const merged = {
      ...base.values,
      ...(base.has('gid') && !json.has('gid') && { gid: cellInMap(template, path, around.tilesets) }),
      properties: [],
      ...json.values,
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
    this.#known.set(path, template)
    return template
  }
}

/** A template numbers its tile by its own tileset, which has other numbers in the map. */
function cellInMap(template: JsonReader, path: string, tilesets: readonly TiledTileset[]): number {
  const own = template.part('tileset')
  const source = pathFrom(path, own.text('source'))
  const tileset = tilesets.find((known) => withoutExtension(known.source) === withoutExtension(source))
  if (tileset === undefined)
    throw mapError(
      `The template ${shown(path)} has a tile of ${shown(source)}, but the map names no such tileset.`,
      `Add the tileset to the map. Or, ${DETACH}`,
    )
  const cell = template.part('object').integer('gid', 0)
  return (cell & TILE_BITS) === 0 ? 0 : cell - own.integer('firstgid', 1) + tileset.firstTile
}
