/** The road: a closed line through a few points. Change `corners`, and the scenery, bots and laps follow. */
import { atan2, clamp, wrapAngle } from 'tickmesh'

const corners: readonly (readonly [x: number, y: number])[] = [
  [-50, -84],
  [10, -90],
  [74, -88],
  [126, -56],
  [116, 14],
  [52, 0],
  [42, 44],
  [92, 62],
  [74, 112],
  [6, 108],
  [-4, 58],
  [-34, 6],
  [-66, 66],
  [-122, 62],
  [-124, 0],
  [-62, -14],
  [-116, -66],
]

/** Half of the road's width, in metres. */
export const ROAD = 7
/** Into how many equal pieces the road is cut. */
export const PIECES = 256

export interface Piece {
  readonly x: number
  readonly y: number
  /** The direction of the road, with length 1. Its right side is at (-dirY, dirX). */
  readonly dirX: number
  readonly dirY: number
  readonly heading: number
  /** Where a good driver passes: metres to the right of the middle. */
  readonly line: number
}

interface Point {
  readonly x: number
  readonly y: number
}

function distance(a: Point, b: Point): number {
  return Math.sqrt((a.x - b.x) * (a.x - b.x) + (a.y - b.y) * (a.y - b.y))
}

function around<Item>(items: readonly Item[], index: number): Item {
  return items[((index % items.length) + items.length) % items.length] as Item
}

/** A smooth curve that follows the corners (a B-spline), as many short steps. */
function curve(): readonly Point[] {
  return corners.flatMap((_, index) =>
    Array.from({ length: 64 }, (_, step) => {
      const t = step / 64
      const rest = 1 - t
      const weights = [rest * rest * rest, 3 * t * t * (t - 2) + 4, 3 * t * (1 + t - t * t) + 1, t * t * t]
      const point = { x: 0, y: 0 }
      for (const [offset, weight] of weights.entries()) {
        const [x, y] = around(corners, index + offset - 1)
        point.x += (x * weight) / 6
        point.y += (y * weight) / 6
      }
      return point
    }),
  )
}

const steps = curve()
/** The length of a lap in metres. */
const LAP = steps.reduce((sum, step, index) => sum + distance(step, around(steps, index + 1)), 0)

function equalPieces(): readonly Point[] {
  const points: Point[] = []
  let travelled = 0
  for (const [index, step] of steps.entries()) {
    if (points.length < PIECES && travelled >= (points.length * LAP) / PIECES) points.push(step)
    travelled += distance(step, around(steps, index + 1))
  }
  return points
}

/** Pulls a rubber band around the lap, which stays on the road: it cuts the corners as a good driver does. */
function racingLine(middle: readonly Point[], right: readonly Point[]): readonly number[] {
  const line = middle.map(() => 0)
  const at = (index: number): Point => {
    const [from, to] = [around(middle, index), around(right, index)]
    return { x: from.x + to.x * around(line, index), y: from.y + to.y * around(line, index) }
  }
  for (let round = 0; round < 120; round++) {
    for (const [index, from] of middle.entries()) {
      const [before, after, to] = [at(index - 6), at(index + 6), around(right, index)]
      const pull = ((before.x + after.x) / 2 - from.x) * to.x + ((before.y + after.y) / 2 - from.y) * to.y
      line[index] = clamp(pull, 3 - ROAD, ROAD - 3)
    }
  }
  return line
}

function build(): readonly Piece[] {
  const middle = equalPieces()
  const directions = middle.map((_, index) => {
    const [from, to] = [around(middle, index - 1), around(middle, index + 1)]
    return { x: (to.x - from.x) / distance(from, to), y: (to.y - from.y) / distance(from, to) }
  })
  const line = racingLine(
    middle,
    directions.map(({ x, y }) => ({ x: -y, y: x })),
  )
  return middle.map(({ x, y }, index) => {
    const { x: dirX, y: dirY } = around(directions, index)
    return { x, y, dirX, dirY, heading: atan2(dirY, dirX), line: line[index] ?? 0 }
  })
}

export const road: readonly Piece[] = build()

/** The piece at `index`, which may be below 0 or beyond the lap's end. */
export function pieceAt(index: number): Piece {
  return around(road, index)
}

/** How far a point is to the right of the road's middle; negative: to the left. */
export function sideOf(piece: Piece, { x, y }: Point): number {
  return (y - piece.y) * piece.dirX - (x - piece.x) * piece.dirY
}

/** Follows a moving car along the road, so shortcuts count for nothing. Returns how many pieces it went on. */
export function advance(from: number, { x, y }: Point): number {
  const ahead = (index: number): number => {
    const piece = pieceAt(index)
    return (x - piece.x) * piece.dirX + (y - piece.y) * piece.dirY
  }
  const half = LAP / PIECES / 2
  let moved = 0
  while (moved < 8 && ahead(from + moved) > half) moved++
  while (moved > -8 && ahead(from + moved) < -half) moved--
  return moved
}

/** How to steer from here to a place `ahead` pieces further on, `side` metres right of the ideal line: -1 to 1. */
export function steerAlong(
  car: Point & { readonly angle: number; readonly piece: number },
  ahead: number,
  side = 0,
): number {
  const target = pieceAt(car.piece + ahead)
  const offset = clamp(target.line + side, 2 - ROAD, ROAD - 2)
  const x = target.x - target.dirY * offset - car.x
  const y = target.y + target.dirX * offset - car.y
  return clamp(wrapAngle(atan2(y, x) - car.angle) * 2.5, -1, 1)
}
