/** Finds paths from tile to tile, and walks along them. Server and page run this, so a click shows at once. */
import { type List, perLevel } from 'tickmesh'
import type { TiledMap } from 'tickmesh/tiled'
import { distance, middleOf, type Point, type Terrain, terrainOf } from './terrain.ts'

/** This bounds the time for a search, too. */
export const LONGEST_PATH = 48

/** Straight steps come first, so that a path does not zigzag. */
const STEPS = [
  { x: 1, y: 0 },
  { x: -1, y: 0 },
  { x: 0, y: 1 },
  { x: 0, y: -1 },
  { x: 1, y: 1 },
  { x: -1, y: 1 },
  { x: 1, y: -1 },
  { x: -1, y: -1 },
]

/** A diagonal step must not cut the corner of a wall. */
export const canStep = ({ isFree }: Terrain, { x, y }: Point, step: Point) =>
  isFree(x + step.x, y + step.y) && isFree(x + step.x, y) && isFree(x, y + step.y)

/** Bit `n` of the result says whether `STEPS[n]` is possible. */
const exitsAt = (terrain: Terrain, here: Point) =>
  STEPS.reduce((bits, step, n) => (canStep(terrain, here, step) ? bits | (1 << n) : bits), 0)

/** Caches `exitsAt` by tile number, because looking at the map would take most of a search's time. */
const exitsOf = perLevel((map: TiledMap) => new Uint8Array(map.width * map.height))

/** Searches breadth first. If the goal is solid or too far, the path ends as near to it as possible. */
export function findPath(map: TiledMap, from: Point, goal: Point): Point[] {
  const terrain = terrainOf(map)
  const { width, height } = terrain
  const exits = exitsOf(map)
  // A search visits thousands of tiles. It keeps their numbers, because so many objects would bloat the server's heap.
  const pointOf = (tile: number) => ({ x: tile % width, y: Math.floor(tile / width) })
  const offsets = STEPS.map(({ x, y }) => y * width + x)
  const nearEnough = terrain.isFree(goal.x, goal.y) ? 0 : 1
  const stepsTo = new Uint8Array(width * height)
  const lastStepTo = new Int16Array(width * height)
  const start = from.y * width + from.x
  const queue = [start]
  let best = start
  let bestGap = Infinity
  for (const tile of queue) {
    const { x, y } = pointOf(tile)
    const gap = (x - goal.x) * (x - goal.x) + (y - goal.y) * (y - goal.y)
    if (gap < bestGap) {
      best = tile
      bestGap = gap
    }
    if (gap <= nearEnough) break
    const steps = stepsTo[tile] ?? 0
    if (steps === LONGEST_PATH) continue
    exits[tile] ||= exitsAt(terrain, { x, y })
    const bits = exits[tile] ?? 0
    for (let n = 0; n < offsets.length; n++) {
      const next = tile + (offsets[n] ?? 0)
      if ((bits & (1 << n)) === 0 || stepsTo[next] !== 0 || next === start) continue
      stepsTo[next] = steps + 1
      lastStepTo[next] = next - tile
      queue.push(next)
    }
  }
  const path: Point[] = []
  for (let tile = best; tile !== start; tile -= lastStepTo[tile] ?? 0) path.unshift(pointOf(tile))
  return path
}

/** Moves the walker `length` pixels along its path, and removes the tiles that it has reached. */
export function walk(walker: { x: number; y: number; readonly path: List<Point> }, length: number): void {
  const next = walker.path.at(0)
  if (!next) return
  const goal = middleOf(next)
  const left = distance(walker, goal)
  const share = left <= length ? 1 : length / left
  walker.x += (goal.x - walker.x) * share
  walker.y += (goal.y - walker.y) * share
  if (share < 1) return
  walker.path.shift()
  walk(walker, length - left)
}
