/**
 * What the map shows of a room's level. A level is any data, so this looks for the forms that Tickmesh itself takes: lists
 * of walls, a mesh, a Tiled map, and the scenery of physics.
 */
import { type IncrementalWork, isRecord, type World } from '@tickmesh/shared/internal'
import { type Outline, rounded, standsOnXZ } from './minimap-entity-outlines.ts'

/** The map leaves out what a level has beyond these limits. */
const MAX_OUTLINES = 3_000
const MAX_TRIANGLES = 10_000
const MAX_TILES = 65_536
const MAX_PROPERTIES = 32
const STEP_ITEMS = 200

export function* levelOutlines({ game, level }: Pick<World, 'game' | 'level'>): IncrementalWork<Outline[]> {
  const outlines: Outline[] = []
  let items = 0
  for (const outline of find(game, level)) {
    if (outline !== undefined && outlines.push(rounded(outline)) === MAX_OUTLINES) break
    if (++items % STEP_ITEMS === 0) yield STEP_ITEMS
  }
  return outlines
}

/** Yields undefined for each item without an outline, so that the caller can count the work. */
function* find(game: World['game'], level: object | undefined): Generator<Outline | undefined> {
  const second = standsOnXZ(game) ? 2 : 1
  for (const { box } of game.physics?.stageOf(level).model.scenery ?? []) {
    const [left = 0, right = 0, top = 0, bottom = 0] = [box[0], box[3], box[second], box[3 + second]]
    yield [(left + right) / 2, (top + bottom) / 2, right - left, bottom - top, 0, 0]
  }
  if (level === undefined) return
  for (const part of [level, ...Object.values(level).slice(0, MAX_PROPERTIES)]) {
    if (Array.isArray(part) && isRecord(part[0])) for (const item of part.slice(0, MAX_OUTLINES)) yield wall(item)
    else if (isRecord(part)) {
      yield* meshWalls(part)
      yield* tiles(part)
    }
  }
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
function* meshWalls({ points, triangles }: Readonly<Record<string, unknown>>): Generator<Outline | undefined> {
  if (!Array.isArray(points) || !Array.isArray(triangles) || typeof points[0] !== 'number') return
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

/** The tiles of a `TiledMap` above its lowest layer, which is taken for the floor. Neighbours in a row become one outline. */
function* tiles(map: Readonly<Record<string, unknown>>): Generator<Outline> {
  const [width = 0, height = 0] = numbers(map, 'tileWidth', 'tileHeight') ?? []
  if (map.orientation !== 'orthogonal' || !Array.isArray(map.layers)) return
  let unread = MAX_TILES
  for (const layer of map.layers.filter((one) => Array.isArray(one?.cells)).slice(1)) {
    const [left = 0, top = 0, columns = 1] = numbers(layer, 'left', 'top', 'width') ?? []
    for (let at = 0, run = 0; at < layer.cells.length && unread-- > 0; at++) {
      run = layer.cells[at] === 0 ? 0 : run + 1
      const end = (at % columns) + 1
      if (run === 0 || (end < columns && layer.cells[at + 1] !== 0)) continue
      yield [(left + end - run / 2) * width, (top + Math.floor(at / columns) + 0.5) * height, run * width, height, 0, 0]
      run = 0
    }
  }
}
