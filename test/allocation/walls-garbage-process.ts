/** Prints how many bytes one query allocates among the walls of a large map from Tiled. */
import { deflateSync } from 'node:zlib'
import { keepOutOfWalls, rayWalls, SeededRandom } from 'tickmesh'
import { readTiled, tileAt, tileLayer, wallsOf } from 'tickmesh/tiled'

export type WallFigures = typeof figures

const SIDE = 256
const TILE = 16
const PLACES = 1024
const QUERIES = 50_000

const random = new SeededRandom(1)
const cells = Uint32Array.from({ length: SIDE * SIDE }, () => (random.next() < 0.2 ? 1 : 0))
const size = { width: SIDE, height: SIDE }
const data = deflateSync(cells).toString('base64')
const layers = [{ type: 'tilelayer', name: 'walls', ...size, compression: 'zlib', data }]
const places = Float64Array.from({ length: 2 * PLACES }, () => random.next() * SIDE * TILE)
const map = readTiled({ orientation: 'orthogonal', ...size, tilewidth: TILE, tileheight: TILE, layers })
const walls = wallsOf(map, 'walls')

class Circle {
  x = 0.5
  y = 0.5
}
const circle = new Circle()
const results = new Float64Array(1)

function repeat(query: () => void): void {
  for (let n = 0; n < QUERIES; n++) {
    circle.x = places[2 * (n % PLACES)] as number
    circle.y = places[2 * (n % PLACES) + 1] as number
    query()
  }
}

function bytesOf(query: () => void): number {
  const rounds = Array.from({ length: 6 }, () => {
    globalThis.gc?.()
    const before = process.memoryUsage().heapUsed
    repeat(query)
    return (process.memoryUsage().heapUsed - before) / QUERIES
  })
  // V8 optimizes the code during the first rounds, so the best one counts. A round with a collection is negative.
  return Math.min(Number.MAX_VALUE, ...rounds.filter((bytes) => bytes >= 0))
}

const figures = {
  walls: walls.length,
  bytes: {
    keepOutOfWalls: bytesOf(() => void keepOutOfWalls(circle, 6, walls)),
    rayWalls: bytesOf(() => {
      results[0] = rayWalls(circle.x, circle.y, 0.6, -0.8, 400, walls)
    }),
    tileAt: bytesOf(() => {
      results[0] = tileAt(tileLayer(map, 'walls'), circle.x / TILE, circle.y / TILE)
    }),
  },
}
process.stdout.write(`${JSON.stringify(figures)}\n`)
