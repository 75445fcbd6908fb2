/**
 * Before the XML reader, the tile objects of a JSON map got nothing from an XML tileset. A game may be tuned to that, so
 * it is still the default. This file finds the tilesets for which it makes a difference.
 */
import { advise } from '@tickmesh/shared/internal'
import { isObject, shown } from './json-reader.ts'
import { objectsOf } from './layers.ts'
import { inheritFromTile } from './read-object.ts'
import type { TiledMap, TiledTileset } from './tiled-map.ts'
import { tilesetOf } from './tiles.ts'

const INHERITED = ['class', 'properties', 'width', 'height', 'centre'] as const

/** Sets `ignoredByObjects` on each of the `ignored` tilesets that would change an object. */
export function markIgnored(map: TiledMap, ignored: readonly TiledTileset[], warns: boolean): TiledMap {
  const marked = new Set<TiledTileset>()
  for (const object of objectsOf(map)) {
    const tileset = tilesetOf(map.tilesets, object.tile ?? 0)
    if (tileset === undefined || !ignored.includes(tileset) || marked.has(tileset)) continue
    const inTiled = inheritFromTile(object, map.tilesets, map.orientation === 'isometric')
    const changes = INHERITED.filter((key) => !isSame(object[key], inTiled[key]))
    if (changes.length === 0) continue
    marked.add(tileset)
    if (!warns) continue
    const example = changes.map((key) => `${key} ${JSON.stringify(inTiled[key])}`).join(', ')
    advise({
      code: 'AMBIGUOUS_FILE',
      where: 'readTiled',
      problem: `The tile objects of a JSON map inherit nothing from the XML tileset ${shown(tileset.source)}.`,
      remedy: `Pass \`inheritFromXml: true\` to readTiled to get them as in Tiled, which can move or add walls: object ${object.id} would get ${example}. Pass \`false\` to keep them as they are.`,
    })
  }
  const mark = (tileset: TiledTileset) => (marked.has(tileset) ? { ...tileset, ignoredByObjects: true } : tileset)
  return { ...map, tilesets: map.tilesets.map(mark) }
}

/** Compares shallowly, and ignores the order of keys. Inheriting never removes a key. */
function isSame(own: unknown, inTiled: unknown): boolean {
  if (!isObject(own) || !isObject(inTiled)) return own === inTiled
  return Object.keys(inTiled).every((key) => own[key] === inTiled[key])
}
