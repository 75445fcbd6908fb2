/** Finds layers and objects in a map. */
import { checkOptions } from '@tickmesh/shared/internal'
import { mapError, shown } from './json-reader.ts'
import type { TiledLayer, TiledMap, TiledObject, TiledObjectLayer, TiledTileLayer } from './tiled-map.ts'

type Kind = TiledLayer['kind']

/** A whole path wins over a name in a group. Allocates nothing, so steps can call it. */
export function findLayer(map: TiledMap, name: string | number, kind: Kind | undefined): TiledLayer {
  let found: TiledLayer | undefined
  let bestFit = 0
  let count = 0
  for (let index = 0; index < map.layers.length; index++) {
    const layer = map.layers[index] as TiledLayer
    const fit = layer.path === name || layer.id === name ? 2 : layer.name === name ? 1 : 0
    if (fit === 0 || fit < bestFit || (kind !== undefined && layer.kind !== kind)) continue
    count = fit === bestFit ? count + 1 : 1
    bestFit = fit
    found = layer
  }
  if (found === undefined || count > 1) throw noSingleLayer(map, name, kind, count)
  return found
}

function noSingleLayer(map: TiledMap, name: string | number, kind: Kind | undefined, count: number): Error {
  const list = map.layers.map((layer) => `${shown(layer.path)} (${layer.kind}, id ${layer.id})`).join(', ')
  return mapError(
    `The map has ${count === 0 ? 'no layer' : `${count} layers`} ${shown(name)}${kind === undefined ? '' : ` with ${kind}`}.`,
    `Give the path or the id of one of its layers: ${list || 'it has none'}.`,
  )
}

/** Returns the tile layer with this name, path (`'cave/walls'`) or id. Throws if there is none, or more than one. */
export function tileLayer(map: TiledMap, name: string | number): TiledTileLayer {
  return findLayer(map, name, 'tiles') as TiledTileLayer
}

/** Returns the object layer with this name, path or id. Throws if there is none, or more than one. */
export function objectLayer(map: TiledMap, name: string | number): TiledObjectLayer {
  return findLayer(map, name, 'objects') as TiledObjectLayer
}

/**
 * Returns the objects from all layers, or only those that match `filter`.
 *
 *     for (const { centre } of objectsOf(map, { class: 'chest' })) room.spawn('chest', centre)
 */
export function objectsOf(
  map: TiledMap,
  filter: { readonly class?: string; readonly name?: string; readonly id?: number } = {},
): TiledObject[] {
  checkOptions('objectsOf', filter)
  const fits = (object: TiledObject) =>
    (['class', 'name', 'id'] as const).every((key) => filter[key] === undefined || filter[key] === object[key])
  return map.layers.flatMap((layer) => (layer.kind === 'objects' ? layer.objects.filter(fits) : []))
}
