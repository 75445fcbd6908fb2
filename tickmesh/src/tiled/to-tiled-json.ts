/** Writes a map in Tiled's format again, for libraries that draw that format. */
import { nameOfKey } from './properties.ts'
import { placer } from './read-object.ts'
import type { Point, TiledLayer, TiledMap, TiledObject, TiledProperties, TiledTileset } from './tiled-map.ts'
import { cellOf, missingTileset } from './tiles.ts'

const ORIGIN = { x: 0, y: 0 }

/**
 * Returns the map as Tiled's JSON in its simplest form: no compression, no groups, no templates, and embedded
 * tilesets. Phaser reads only such maps. A layer's name is its path.
 *
 *     this.cache.tilemap.add('map', { format: Phaser.Tilemaps.Formats.TILED_JSON, data: toTiledJson(map) })
 */
export function toTiledJson(map: TiledMap): Record<string, unknown> {
  return {
    type: 'map',
    version: '1.10',
    orientation: map.orientation,
    infinite: map.infinite,
    width: map.width,
    height: map.height,
    tilewidth: map.tileWidth,
    tileheight: map.tileHeight,
    ...map.layout,
    ...(map.background !== '' && { backgroundcolor: map.background }),
    class: map.class,
    properties: propertiesJson(map.properties),
    layers: map.layers.map((layer) => layerJson(map, layer)),
    tilesets: map.tilesets.map(tilesetJson),
  }
}

function propertiesJson(properties: TiledProperties): object[] {
  return Object.entries(properties).map(([key, value]) => ({ name: nameOfKey(key), ...typedJson(value) }))
}

function typedJson(value: unknown): { type: string; value: unknown } {
  if (Array.isArray(value)) return { type: 'list', value: value.map(typedJson) }
  if (typeof value === 'number') return { type: Number.isInteger(value) ? 'int' : 'float', value }
  if (typeof value !== 'object' || value === null) return { type: typeof value === 'string' ? 'string' : 'bool', value }
  const members = Object.entries(value).map(([key, member]) => [nameOfKey(key), typedJson(member).value])
  return { type: 'class', value: Object.fromEntries(members) }
}

function layerJson(map: TiledMap, layer: TiledLayer): object {
  const base = {
    id: layer.id,
    name: layer.path,
    class: layer.class,
    ...ORIGIN,
    visible: layer.visible,
    opacity: layer.opacity,
    ...(layer.tint !== '' && { tintcolor: layer.tint }),
    ...(layer.blendMode && { mode: layer.blendMode }),
    offsetx: layer.offsetX,
    offsety: layer.offsetY,
    parallaxx: layer.parallaxX,
    parallaxy: layer.parallaxY,
    properties: propertiesJson(layer.properties),
  }
  if (layer.kind === 'image')
    return {
      ...base,
      type: 'imagelayer',
      image: layer.image,
      ...(layer.imageWidth !== undefined && { imagewidth: layer.imageWidth }),
      ...(layer.imageHeight !== undefined && { imageheight: layer.imageHeight }),
      ...(layer.transparentColour && { transparentcolor: layer.transparentColour }),
      repeatx: layer.repeatX,
      repeaty: layer.repeatY,
    }
  if (layer.kind === 'objects') {
    const offset = map.orientation === 'isometric' ? ORIGIN : { x: layer.offsetX, y: layer.offsetY }
    return {
      ...base,
      type: 'objectgroup',
      draworder: layer.drawOrder ?? 'topdown',
      objects: layer.objects.map((object) => objectJson(object, offset)),
    }
  }
  const { left: x, top: y, width, height } = layer
  const block = { x, y, width, height, data: [...layer.cells] }
  const cells = map.infinite ? { startx: x, starty: y, width, height, chunks: [block] } : block
  return { ...base, type: 'tilelayer', ...cells }
}

function objectJson(object: TiledObject, offset: Point): object {
  const { id, name, shape, width, height, visible, opacity, points, tile, flips } = object
  const turnBack = placer(ORIGIN, -object.angle)
  return {
    id,
    name,
    type: object.class,
    x: object.x - offset.x,
    y: object.y - offset.y,
    width,
    height,
    rotation: (object.angle / Math.PI) * 180,
    visible,
    opacity,
    properties: propertiesJson(object.properties),
    ...((shape === 'point' || shape === 'ellipse' || shape === 'capsule') && { [shape]: true }),
    ...(points && { [shape]: points.map(({ x, y }) => turnBack(x - object.x, y - object.y)) }),
    ...(shape === 'text' && { text: { ...object.style, text: object.text } }),
    ...(tile !== undefined && flips && { gid: cellOf(tile, flips) }),
  }
}

function tilesetJson(tileset: TiledTileset): object {
  if (!tileset.loaded) throw missingTileset(tileset)
  const { name, firstTile, image, columns, margin, spacing, fit } = tileset
  return {
    name,
    ...(tileset.class && { class: tileset.class }),
    firstgid: firstTile,
    ...(image !== '' && { image, imagewidth: tileset.imageWidth, imageheight: tileset.imageHeight }),
    ...(tileset.transparentColour && { transparentcolor: tileset.transparentColour }),
    tilewidth: tileset.tileWidth,
    tileheight: tileset.tileHeight,
    columns,
    tilecount: tileset.count,
    margin,
    spacing,
    tileoffset: { x: tileset.offsetX, y: tileset.offsetY },
    ...(tileset.isometricGrid && { grid: { orientation: 'isometric', ...tileset.isometricGrid } }),
    objectalignment: tileset.alignment,
    ...(fit !== 'none' && { tilerendersize: 'grid', fillmode: fit === 'stretch' ? fit : 'preserve-aspect-fit' }),
    properties: propertiesJson(tileset.properties),
    tiles: tileset.tiles.map(({ tile, x, y, width, height, shapes, animation, ...rest }) => ({
      id: tile - firstTile,
      type: rest.class,
      properties: propertiesJson(rest.properties),
      ...(rest.image !== image && { image: rest.image, x, y, width, height, imagewidth: width, imageheight: height }),
      ...(shapes.length > 0 && {
        objectgroup: { type: 'objectgroup', objects: shapes.map((shape) => objectJson(shape, ORIGIN)) },
      }),
      ...(animation.length > 0 && {
        animation: animation.map((frame) => ({ tileid: frame.tile - firstTile, duration: frame.durationMs })),
      }),
    })),
  }
}
