/** Finds ways through the level, over stairs and ramps. Only the server imports this file, so pages do not load navcat. */
import { DEFAULT_QUERY_FILTER, findPath } from 'navcat'
import { generateSoloNavMesh } from 'navcat/blocks'
import { corners, depth, width } from './bot-area.ts'
import { type Place, STANDING } from './game.ts'

/** The level is scanned in cells of this width and height. */
const [FINE_CELL, LAYER] = [0.25, 0.125]
/** Each cell costs time and memory when the server starts, so a larger area gets wider cells. */
const MAX_CELLS = 250_000
const CELL = Math.max(FINE_CELL, Math.sqrt((width * depth) / MAX_CELLS))
if (CELL > STANDING.radius)
  console.warn(
    `Bots walk in an area of ${Math.round(width)} by ${Math.round(depth)} m, so they may miss passages narrower than ${(4 * CELL).toFixed(1)} m. ` +
      'Move the starts and posts closer together, or raise MAX_CELLS in src/ways.ts.',
  )

const { navMesh } = generateSoloNavMesh(
  { positions: corners, indices: Array.from({ length: corners.length / 3 }, (_, index) => index) },
  {
    cellSize: CELL,
    cellHeight: LAYER,
    walkableRadiusWorld: STANDING.radius,
    walkableRadiusVoxels: Math.ceil(STANDING.radius / CELL),
    walkableClimbWorld: STANDING.radius,
    walkableClimbVoxels: Math.floor(STANDING.radius / LAYER),
    walkableHeightWorld: STANDING.height,
    walkableHeightVoxels: Math.ceil(STANDING.height / LAYER),
    walkableSlopeAngleDegrees: 45,
    borderSize: 0,
    minRegionArea: 64,
    mergeRegionArea: 400,
    maxSimplificationError: 1.3,
    maxEdgeLength: 24,
    maxVerticesPerPoly: 6,
    detailSampleDistance: 6 * CELL,
    detailSampleMaxError: LAYER,
  },
)

/** The next corner on the way from `a` to `b`, or undefined at the end of the way. */
export function nextCorner(a: Place, b: Place): Place | undefined {
  const { path } = findPath(navMesh, [a.x, a.y, a.z], [b.x, b.y, b.z], [2, 2, 2], DEFAULT_QUERY_FILTER)
  const turns = path.slice(1).map(({ position: [x, y, z] }) => ({ x, y, z }))
  return turns.find(({ x, z }) => Math.hypot(x - a.x, z - a.z) > 0.4)
}
