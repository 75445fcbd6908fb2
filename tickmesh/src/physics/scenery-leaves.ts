/** Cuts the solid scenery into the leaves of its tree: each segment of a line, each triangle of a mesh, each other piece. */
import type { AnyShape } from './body-declarations.ts'
import { POSITION, rotate } from './body-state.ts'
import { BOX_LENGTH } from './bounds.ts'
import { normalOf } from './convex-parts.ts'
import { type Vector, vectorOf } from './joint-geometry.ts'

/** A plane is a normal of length 1, and its distance from the origin. */
export const PLANE_LENGTH = 4

/** What the tree needs of a compiled piece of scenery. */
export interface Piece {
  readonly shape: AnyShape
  readonly state: Float64Array
  readonly box: Float64Array
  readonly isSensor: boolean
  readonly groups: number
}

export interface Leaves {
  readonly boxes: Float32Array
  /** The box of a slope is mostly empty, so a flat leaf also has its plane. For other leaves, it is all zeros. */
  readonly planes: Float32Array
  /** The number of the piece of scenery. */
  readonly pieces: Int32Array
}

export function leavesOf(scenery: readonly Piece[]): Leaves {
  const count = scenery.reduce((sum, piece) => sum + countLeaves(piece), 0)
  const leaves = {
    boxes: new Float32Array(count * BOX_LENGTH),
    planes: new Float32Array(count * PLANE_LENGTH),
    pieces: new Int32Array(count),
  }
  let leaf = 0
  for (const [number, piece] of scenery.entries()) {
    const { shape, box } = piece
    // A piece's own box is centred on its position, and so is much too large for points that lie to one side.
    const points = placedPoints(piece)
    for (let part = 0; part < countLeaves(piece); part++, leaf++) {
      const corners = cornersOf(shape, points, part)
      leaves.pieces[leaf] = number
      if (corners.length === 0) leaves.boxes.set(box, leaf * BOX_LENGTH)
      else putBoxAround(corners, leaves.boxes, leaf * BOX_LENGTH)
      if (shape.kind === 'line' || shape.kind === 'mesh') putPlaneThrough(corners, leaves.planes, leaf * PLANE_LENGTH)
    }
  }
  return leaves
}

function countLeaves({ shape, isSensor }: Piece): number {
  if (isSensor) return 0
  if (shape.kind === 'line') return shape.points.length - 1
  return shape.kind === 'mesh' ? shape.triangles.length / 3 : 1
}

/** The points of a line, a mesh or a hull, from the world's origin. Other shapes have none. */
function placedPoints({ shape, state }: Piece): Vector[] {
  const turned = new Float64Array(3)
  const placed = (axis: number) => (turned[axis] ?? 0) + (state[POSITION + axis] ?? 0)
  return ('points' in shape ? shape.points : []).map((point) => {
    turned.set(vectorOf(point))
    rotate(state, turned, 1)
    return [placed(0), placed(1), placed(2)]
  })
}

function cornersOf(shape: AnyShape, points: readonly Vector[], part: number): readonly Vector[] {
  if (shape.kind === 'line') return points.slice(part, part + 2)
  if (shape.kind !== 'mesh') return points
  return shape.triangles.slice(3 * part, 3 * part + 3).map((index) => points[index] as Vector)
}

function putBoxAround(corners: readonly Vector[], boxes: Float32Array, at: number): void {
  for (let axis = 0; axis < 3; axis++) {
    let min = Number.POSITIVE_INFINITY
    let max = Number.NEGATIVE_INFINITY
    for (const corner of corners) {
      min = Math.min(min, corner[axis] ?? 0)
      max = Math.max(max, corner[axis] ?? 0)
    }
    boxes[at + axis] = min
    boxes[at + 3 + axis] = max
  }
}

function putPlaneThrough(corners: readonly Vector[], planes: Float32Array, at: number): void {
  const [x, y, z] = normalOf(corners)
  const length = Math.sqrt(x * x + y * y + z * z)
  const first = corners[0] as Vector
  if (length === 0) return
  planes[at] = x / length
  planes[at + 1] = y / length
  planes[at + 2] = z / length
  planes[at + 3] = (x * first[0] + y * first[1] + z * first[2]) / length
}
