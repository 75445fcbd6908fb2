/** The triangles of a level in 3D as plain data, and the paths of its platforms. y is up. */
import { NetError } from '../errors/error.ts'

/** A collision mesh: static triangles and moving platforms. It is plain data, so it can be a room's level. */
export interface LevelMesh {
  /** x, y and z of each point. */
  readonly points: readonly number[]
  /** Three indexes of points for each triangle. Both of its sides are solid. */
  readonly triangles: readonly number[]
  readonly platforms?: readonly Platform[]
}

/** A part of a level that moves along a path again and again, such as a lift. */
export interface Platform {
  readonly points: readonly number[]
  /**
   * Triangles are one-sided: the solid side is the one from which the corners run counter-clockwise. So a platform
   * never traps a character inside it.
   */
  readonly triangles: readonly number[]
  /**
   * Four numbers for each stop: its time in seconds, and the offset along x, y and z. The last offset equals the first.
   * `[0, 0, 0, 0,  2, 0, 5, 0,  4, 0, 0, 0]` rises by 5 in two seconds, and comes back.
   */
  readonly path: readonly number[]
}

/** Offsets are multiples of this. Otherwise the rounding of a rider's fields would add up, and it would slide. */
const OFFSET_STEP = 1 / 256

/** `followPath` reads the seconds from the last number, and writes the offset into the first three. */
export const onPath = /* @__PURE__ */ new Float64Array(4)

export function followPath(path: readonly number[]): void {
  const round = path[path.length - 4] as number
  const seconds = (onPath[3] as number) - Math.floor((onPath[3] as number) / round) * round
  let stop = 0
  for (let last = (path.length >> 2) - 1; last - stop > 1;) {
    const middle = (stop + last) >> 1
    if ((path[4 * middle] as number) <= seconds) stop = middle
    else last = middle
  }
  const begin = path[4 * stop] as number
  const share = Math.max(0, (seconds - begin) / ((path[4 * stop + 4] as number) - begin))
  for (let axis = 0; axis < 3; axis++) {
    const from = path[4 * stop + 1 + axis] as number
    const offset = from + ((path[4 * stop + 5 + axis] as number) - from) * share
    onPath[axis] = Math.floor(offset / OFFSET_STEP + 0.5) * OFFSET_STEP
  }
}

/**
 * Returns a platform's offset from its original points. Render it at the local player's time:
 *
 *     lift.position.copy(platformAt(platform, frame.tick / game.tickRate))
 */
export function platformAt({ path }: Platform, seconds: number): { x: number; y: number; z: number } {
  onPath[3] = seconds
  followPath(path)
  return { x: onPath[0] as number, y: onPath[1] as number, z: onPath[2] as number }
}

function refuse(problem: string, remedy: string): never {
  throw new NetError('BAD_ARGUMENT', `solidMesh: ${problem}.`, remedy)
}

function checkNumbers(place: string, list: readonly number[], group: number, remedy: string): void {
  if (!(list?.length % group === 0)) refuse(`${place} is no list of ${group} numbers for each item`, remedy)
  // The tree keeps its numbers in 32 bits.
  const at = list.findIndex((value) => !(typeof value === 'number' && Math.abs(value) < 1e30))
  if (at >= 0) refuse(`${place}[${at}] is ${String(list[at])}`, remedy)
}

function checkTriangles(place: string, { points, triangles }: LevelMesh): void {
  const remedy = 'Give three indexes of points for each triangle. The first point has the index 0.'
  checkNumbers(`${place}points`, points, 3, 'Give x, y and z of each point, all in one list.')
  checkNumbers(`${place}triangles`, triangles, 3, remedy)
  const at = triangles.findIndex((index) => !Number.isInteger(index) || index < 0 || 3 * index >= points.length)
  if (at >= 0) refuse(`${place}triangles[${at}] is ${triangles[at]}, but there are ${points.length / 3} points`, remedy)
}

function checkPath(place: string, path: readonly number[]): void {
  const remedy = 'Give seconds, x, y and z of two or more stops. Their times rise from 0 or later.'
  checkNumbers(place, path, 4, remedy)
  const isLate = (time: number, at: number) => at % 4 > 0 || (at === 0 ? time >= 0 : time > (path[at - 4] as number))
  if (path.length < 8 || !path.every(isLate)) refuse(`${place} has too few stops, or their times do not rise`, remedy)
  if (path.slice(-3).some((offset, axis) => offset !== path[1 + axis]))
    refuse(`${place} does not end where it begins`, 'Add a stop with the offset of the first one.')
}

export function checkMesh(mesh: LevelMesh): void {
  if (typeof mesh !== 'object' || mesh === null || mesh instanceof Promise)
    refuse(`the mesh is ${String(mesh)}`, 'Give { points, triangles }, such as the awaited result of readGltf.')
  checkTriangles('', mesh)
  mesh.platforms?.forEach((platform, index) => {
    checkTriangles(`platforms[${index}].`, platform)
    checkPath(`platforms[${index}].path`, platform.path)
  })
}
