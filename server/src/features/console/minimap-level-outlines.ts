/**
 * What the map shows of a room's level. A level is any data, so this looks for the forms that Tickmesh itself takes: lists
 * of walls, a mesh, a Tiled map, and the scenery of physics. Only what the level declares as solid is drawn as a wall.
 */
import { type IncrementalWork, isRecord, type World } from '@tickmesh/shared/internal'
import { type Outline, rounded, standsOnXZ } from './minimap-entity-outlines.ts'

/** The map leaves out what a level has beyond these limits. */
const MAX_OUTLINES = 3_000
const MAX_TRIANGLES = 10_000
const MAX_TILES = 262_144
const MAX_PROPERTIES = 32
const STEP_ITEMS = 200

/** The bits of a cell that are not flip flags. */
const TILE_BITS = 0x0fffffff

export interface LevelOutlines {
  /** Scenery, steep triangles, and the tiles that have the custom property `solid`, or whose layer has it. */
  readonly walls: Outline[]
  /** Items of lists that have the form of a wall. They may as well be zones or spawn points. */
  readonly shapes: Outline[]
  isCut: boolean
}

/** Undefined stands for an item without an outline, so that the work can be counted. */
type Found = Outline | undefined | 'cut'

export function* levelOutlines({ game, level }: Pick<World, 'game' | 'level'>): IncrementalWork<LevelOutlines> {
  const all: LevelOutlines = { walls: [], shapes: [], isCut: false }
  const values = Object.values(level ?? {})
  const parts = [level, ...values.slice(0, MAX_PROPERTIES)]
  all.isCut = !Array.isArray(level) && values.slice(MAX_PROPERTIES).some((value) => typeof value === 'object')
  const searches = [
    [all.walls, wallsIn(game, level, parts)],
    [all.shapes, shapesIn(parts)],
  ] as const
  let items = 0
  for (const [outlines, search] of searches)
    for (const found of search) {
      if (++items % STEP_ITEMS === 0) yield STEP_ITEMS
      if (found === 'cut') all.isCut = true
      else if (found === undefined) continue
      else if (all.walls.length + all.shapes.length === MAX_OUTLINES) return { ...all, isCut: true }
      else outlines.push(rounded(found))
    }
  return all
}

function* wallsIn(game: World['game'], level: object | undefined, parts: readonly unknown[]): Generator<Found> {
  const second = standsOnXZ(game) ? 2 : 1
  for (const { box } of game.physics?.stageOf(level).model.scenery ?? []) {
    const [left = 0, right = 0, top = 0, bottom = 0] = [box[0], box[3], box[second], box[3 + second]]
    yield [(left + right) / 2, (top + bottom) / 2, right - left, bottom - top, 0, 0]
  }
  for (const part of parts.filter(isRecord)) {
    yield* meshWalls(part)
    yield* tiles(part)
  }
}

function* shapesIn(parts: readonly unknown[]): Generator<Found> {
  for (const part of parts)
    if (Array.isArray(part) && isRecord(part[0])) for (const item of part.slice(0, MAX_OUTLINES + 1)) yield wall(item)
}

function numbers(of: Readonly<Record<string, unknown>>, ...names: string[]): number[] | undefined {
  return names.every((name) => typeof of[name] === 'number') ? names.map((name) => Number(of[name])) : undefined
}

function line(ax = 0, ay = 0, bx = 0, by = 0): Outline {
  return [(ax + bx) / 2, (ay + by) / 2, Math.hypot(bx - ax, by - ay), 0, 0, Math.atan2(by - ay, bx - ax)]
}

/** The three kinds of `Wall`. */
function wall(item: unknown): Outline | undefined {
  if (!isRecord(item)) return undefined
  const ends = numbers(item, 'ax', 'ay', 'bx', 'by')
  if (ends !== undefined) return line(...ends)
  const round = numbers(item, 'x', 'y', 'radius')
  const [x, y = 0, size = 0, height = 0] = round ?? numbers(item, 'x', 'y', 'width', 'height') ?? []
  if (x === undefined) return undefined
  return round ? [x, y, 2 * size, 2 * size, size, 0] : [x, y, size, height, 0, 0]
}

/** From above, a steep triangle of a `LevelMesh` is nearly a line: its longest side. */
function* meshWalls({ points, triangles }: Readonly<Record<string, unknown>>): Generator<Found> {
  if (!Array.isArray(points) || !Array.isArray(triangles) || typeof points[0] !== 'number') return
  if (triangles.length > 3 * MAX_TRIANGLES) yield 'cut'
  const corner = (at: number): number[] => points.slice(3 * triangles[at], 3 * triangles[at] + 3)
  for (let at = 0; at < Math.min(triangles.length, 3 * MAX_TRIANGLES); at += 3) {
    const [ax = 0, ay = 0, az = 0] = corner(at)
    const [bx = 0, by = 0, bz = 0] = corner(at + 1)
    const [cx = 0, cy = 0, cz = 0] = corner(at + 2)
    const sides = [line(ax, az, bx, bz), line(bx, bz, cx, cz), line(cx, cz, ax, az)]
    const longest = sides.reduce((a, b) => (b[2] > a[2] ? b : a))
    const breadth = Math.abs((bx - ax) * (cz - az) - (cx - ax) * (bz - az)) / longest[2]
    yield Math.max(ay, by, cy) - Math.min(ay, by, cy) > 2 * breadth ? longest : undefined
  }
}

/** The solid tiles of a `TiledMap`. Neighbours in a row become one outline. */
function* tiles(map: Readonly<Record<string, unknown>>): Generator<Found> {
  const [width = 0, height = 0] = numbers(map, 'tileWidth', 'tileHeight') ?? []
  if (map.orientation !== 'orthogonal' || !Array.isArray(map.layers) || !Array.isArray(map.tilesets)) return
  const described = map.tilesets.flatMap((tileset) => tileset?.tiles ?? [])
  const solidTiles = new Set(described.filter((one) => one?.properties?.solid).map(({ tile }) => tile))
  let unread = MAX_TILES
  for (const layer of map.layers.filter((one) => Array.isArray(one?.cells))) {
    const [left = 0, top = 0, columns = 1] = numbers(layer, 'left', 'top', 'width') ?? []
    const isSolid = (at: number) =>
      layer.properties?.solid ? layer.cells[at] !== 0 : solidTiles.has(layer.cells[at] & TILE_BITS)
    for (let at = 0, run = 0; at < layer.cells.length; at++) {
      if (unread-- === 0) return yield 'cut'
      run = isSolid(at) ? run + 1 : 0
      const end = (at % columns) + 1
      if (end === columns) yield undefined
      if (run === 0 || (end < columns && isSolid(at + 1))) continue
      yield [(left + end - run / 2) * width, (top + Math.floor(at / columns) + 0.5) * height, run * width, height, 0, 0]
      run = 0
    }
  }
}
