/**
 * Measures the walls of a large map from Tiled: the times to read and to index them, and the time and the garbage of one
 * query. It prints one line of JSON. The bytes are right only with the flags that `measureScript` gives it.
 */

import { deflateSync } from 'node:zlib'
import { keepOut, keepOutOfWalls, moveBox, rayWalls, SeededRandom } from 'tickmesh'
import { readTiled, tileAt, tileLayer, wallsOf } from 'tickmesh/tiled'
import { cpuMicros } from '../cpu-time.ts'

export interface WallFigures {
  readonly walls: number
  readonly ms: Record<'read' | 'merge' | 'index', number>
  readonly queries: Record<'keepOutOfWalls' | 'moveBox' | 'rayWalls' | 'tileAt' | 'scan', { us: number; bytes: number }>
}

const SIDE = 256
const TILE = 16
const PLACES = 1024

const random = new SeededRandom(1)
const cells = Uint32Array.from({ length: SIDE * SIDE }, () => (random.next() < 0.2 ? 1 : 0))
const size = { width: SIDE, height: SIDE }
const data = deflateSync(cells).toString('base64')
const layers = [{ type: 'tilelayer', name: 'walls', ...size, compression: 'zlib', data }]
const places = Float64Array.from({ length: 2 * PLACES }, () => random.next() * SIDE * TILE)

function timed<Result>(work: () => Result): [Result, ms: number] {
  const before = cpuMicros()
  return [work(), (cpuMicros() - before) / 1000]
}

const [map, read] = timed(() =>
  readTiled({ orientation: 'orthogonal', ...size, tilewidth: TILE, tileheight: TILE, layers }),
)
const [walls, merge] = timed(() => wallsOf(map, 'walls'))
const [, index] = timed(() => rayWalls(0, 0, 1, 0, 1, walls))

class Circle {
  x = 0.5
  y = 0.5
  vx = 0.5
  vy = 0.5
}
const circle = new Circle()
const BOX = { width: 12, height: 12, gravity: 900 }
const results = new Float64Array(1)

function perQuery(count: number, query: () => void): { us: number; bytes: number } {
  const run = () => {
    for (let n = 0; n < count; n++) {
      circle.x = places[2 * (n % PLACES)] as number
      circle.y = places[2 * (n % PLACES) + 1] as number
      query()
    }
  }
  // V8 optimizes the code during the first rounds, so the best one counts.
  const rounds = Array.from({ length: 6 }, () => {
    globalThis.gc?.()
    const before = process.memoryUsage().heapUsed
    const [, ms] = timed(run)
    return { us: (1000 * ms) / count, bytes: (process.memoryUsage().heapUsed - before) / count }
  })
  // A round in which V8 collects garbage has a negative result.
  const grown = rounds.map(({ bytes }) => bytes).filter((bytes) => bytes >= 0)
  return { us: Math.min(...rounds.map(({ us }) => us)), bytes: Math.min(Number.MAX_VALUE, ...grown) }
}

const figures: WallFigures = {
  walls: walls.length,
  ms: { read, merge, index },
  queries: {
    keepOutOfWalls: perQuery(50_000, () => void keepOutOfWalls(circle, 6, walls)),
    moveBox: perQuery(50_000, () => {
      circle.vx = 200
      circle.vy = 200
      moveBox(circle, 1 / 60, walls, BOX)
    }),
    rayWalls: perQuery(50_000, () => {
      results[0] = rayWalls(circle.x, circle.y, 0.6, -0.8, 400, walls)
    }),
    tileAt: perQuery(50_000, () => {
      results[0] = tileAt(tileLayer(map, 'walls'), circle.x / TILE, circle.y / TILE)
    }),
    scan: perQuery(20, () => {
      for (const wall of walls) keepOut(circle, 6, wall)
    }),
  },
}
console.log(JSON.stringify(figures))
