/** Reads one object of an object layer, or one collision shape of a tile. */
import { cos, sin } from '@tickmesh/shared'
import { checkKeys } from './format-names.ts'
import type { JsonReader } from './json-reader.ts'
import { plainMembers, readProperties } from './properties.ts'
import type { Point, TiledObject, TiledProperties, TiledTileset } from './tiled-map.ts'
import { flipsOf, TILE_BITS, tileIn, tilesetOf } from './tiles.ts'

export interface ObjectSurroundings {
  readonly tilesets: readonly TiledTileset[]
  /** Adds a tileset that only a template names to `tilesets`. Missing for collision shapes. */
  readonly addTileset?: (source: string) => TiledTileset
  /** The path of the file that has the object. */
  readonly file: string
  readonly offsetX: number
  readonly offsetY: number
  readonly isIsometric: boolean
}

/** Returns a function that turns a point by `angle`, and moves it to `origin`. Quarter turns are exact. */
export function placer(origin: Point, angle: number): (x: number, y: number) => Point {
  const exact = (value: number) => (Math.abs(value - Math.round(value)) < 1e-14 ? Math.round(value) : value)
  const c = exact(cos(angle))
  const s = exact(sin(angle))
  return (x, y) => ({ x: origin.x + c * x - s * y + 0, y: origin.y + s * x + c * y + 0 })
}

/** Tiled 1.9 writes `class` where all other versions write `type`. */
export const classOf = (json: JsonReader) => json.text('class', '') || json.text('type', '')

/** `inherited` are the properties of its template. */
export function readObject(json: JsonReader, around: ObjectSurroundings, inherited: TiledProperties = {}): TiledObject {
  checkKeys(json, 'object')
  const origin = { x: json.number('x', 0) + around.offsetX, y: json.number('y', 0) + around.offsetY }
  const angle = (json.number('rotation', 0) / 180) * Math.PI + 0
  const width = json.number('width', 0)
  const height = json.number('height', 0)
  const place = placer(origin, angle)
  const object: TiledObject = {
    id: json.integer('id', 0, 0),
    name: json.text('name', ''),
    class: classOf(json),
    shape: (['point', 'ellipse', 'capsule'] as const).find((shape) => json.flag(shape, false)) ?? 'rectangle',
    ...origin,
    centre: place(width / 2, height / 2),
    width,
    height,
    angle,
    visible: json.flag('visible', true),
    opacity: json.number('opacity', 1),
    properties: { ...inherited, ...readProperties(json, around.file) },
  }
  const cell = json.integer('gid', 0, 0)
  const tile = cell & TILE_BITS
  if (tile !== 0)
    return inheritFromTile(
      { ...object, shape: 'tile', tile, flips: flipsOf(cell) },
      around.tilesets,
      around.isIsometric,
    )
  if (json.has('text')) {
    const part = checkKeys(json.part('text'), 'text')
    const { text: _, ...style } = part.values
    return { ...object, shape: 'text', text: part.text('text', ''), style: plainMembers(style, part.place, 0) }
  }
  const shape = (['polygon', 'polyline'] as const).find((key) => json.has(key))
  if (shape === undefined) return object
  const points = json
    .parts(shape, 'point')
    .map((point) => checkKeys(point, 'point'))
    .map((point) => place(point.number('x'), point.number('y')))
  const centre = points.length === 0 ? origin : { x: middle(points, 'x'), y: middle(points, 'y') }
  return { ...object, shape, points, centre }
}

function middle(points: readonly Point[], axis: 'x' | 'y'): number {
  const values = points.map((point) => point[axis])
  return (values.reduce((a, b) => Math.min(a, b)) + values.reduce((a, b) => Math.max(a, b))) / 2 + 0
}

/** Gives a tile object the class, properties, size and alignment of its tile. */
export function inheritFromTile(
  object: TiledObject,
  tilesets: readonly TiledTileset[],
  isIsometric: boolean,
): TiledObject {
  const { tile = 0 } = object
  const tileset = tilesetOf(tilesets, tile)
  const described = tileset && tileIn(tileset, tile)
  // Old versions of Tiled give tile objects no size.
  const width = object.width || (described?.width ?? 0)
  const height = object.height || (described?.height ?? 0)
  const given = tileset?.alignment ?? 'unspecified'
  const alignment = given === 'unspecified' ? 'bottomleft' : given
  const side = (low: string, high: string) => (alignment.includes(low) ? 0.5 : alignment.includes(high) ? -0.5 : 0)
  // Tiled scales the tileset's drawing offset with the object.
  const x = width * (side('left', 'right') + (tileset?.offsetX ?? 0) / (described?.width || 1))
  const y = height * (side('top', 'bottom') + (tileset?.offsetY ?? 0) / (described?.height || 1))
  return {
    ...object,
    class: object.class || (described?.class ?? ''),
    // In an isometric map, the picture stands upright on the origin, and has no middle on the ground.
    centre: isIsometric ? { x: object.x, y: object.y } : placer(object, object.angle)(x, y),
    width,
    height,
    properties: { ...described?.properties, ...object.properties },
  }
}
