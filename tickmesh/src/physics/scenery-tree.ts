/**
 * A bounding volume hierarchy of the solid scenery. Each segment of a line and each triangle of a mesh has its own box, so
 * a wall around a pitch is near only to the bodies beside it.
 */
import { BOX_LENGTH } from './bounds.ts'
import { groupsCollide } from './collision-groups.ts'
import { type Leaves, leavesOf, type Piece, PLANE_LENGTH } from './scenery-leaves.ts'

const SEVERAL_PIECES = -1

/** The nodes, in depth-first order: a node's first child follows it. */
interface Nodes {
  readonly boxes: Float32Array
  /** All zeros, except for flat leaves. */
  readonly planes: Float32Array
  /** The piece of scenery that all the node's leaves belong to, or SEVERAL_PIECES. */
  readonly pieces: Int32Array
  /** The first node after the node's subtree. */
  readonly ends: Int32Array
}

export class SceneryTree {
  readonly #scenery: readonly Piece[]
  #nodes: Nodes | undefined

  constructor(scenery: readonly Piece[]) {
    this.#scenery = scenery
  }

  /** True if `box` meets a piece that a body of these collision groups collides with. */
  meets(box: Float64Array, groups: number): boolean {
    const nodes = this.build()
    const { pieces, ends } = nodes
    for (let node = 0; node < ends.length;) {
      const piece = pieces[node] ?? 0
      const end = ends[node] ?? 0
      const isIgnored = piece !== SEVERAL_PIECES && !groupsCollide(groups, this.#scenery[piece]?.groups ?? 0)
      if (isIgnored || !meetsNode(nodes, node, box, 0)) node = end
      else if (++node === end) return true
    }
    return false
  }

  /** Sets `isNear` to 1 for each piece that the box at `reach[at]` meets. */
  markNear(reach: Float64Array, at: number, isNear: Uint8Array): void {
    const nodes = this.build()
    const { pieces, ends } = nodes
    for (let node = 0; node < ends.length;) {
      const piece = pieces[node] ?? 0
      const end = ends[node] ?? 0
      const isMarked = piece !== SEVERAL_PIECES && isNear[piece] === 1
      if (isMarked || !meetsNode(nodes, node, reach, at)) node = end
      else if (++node === end) isNear[piece] = 1
    }
  }

  /** The first query calls this, too, so rooms of earlier revisions do not pay for the tree. */
  build(): Nodes {
    this.#nodes ??= buildNodes(leavesOf(this.#scenery))
    return this.#nodes
  }
}

function meetsNode({ boxes, planes, ends }: Nodes, node: number, reach: Float64Array, at: number): boolean {
  for (let axis = 0; axis < 3; axis++) {
    if ((boxes[node * BOX_LENGTH + axis] ?? 0) > (reach[at + 3 + axis] ?? 0)) return false
    if ((boxes[node * BOX_LENGTH + 3 + axis] ?? 0) < (reach[at + axis] ?? 0)) return false
  }
  const isLeaf = ends[node] === node + 1
  return !isLeaf || meetsPlane(planes, node, reach, at)
}

function meetsPlane(planes: Float32Array, node: number, reach: Float64Array, at: number): boolean {
  // How far the reach's lowest and highest corner are above the plane.
  let lowest = -(planes[node * PLANE_LENGTH + 3] ?? 0)
  let highest = lowest
  for (let axis = 0; axis < 3; axis++) {
    const min = reach[at + axis] ?? 0
    const max = reach[at + 3 + axis] ?? 0
    const normal = planes[node * PLANE_LENGTH + axis] ?? 0
    lowest += Math.min(normal * min, normal * max)
    highest += Math.max(normal * min, normal * max)
  }
  return lowest <= 0 && highest >= 0
}

function buildNodes(leaves: Leaves): Nodes {
  const order = leaves.pieces.map((_piece, leaf) => leaf)
  const count = Math.max(0, 2 * order.length - 1)
  const boxes = new Float32Array(count * BOX_LENGTH)
  const planes = new Float32Array(count * PLANE_LENGTH)
  const pieces = new Int32Array(count)
  const ends = new Int32Array(count)
  /** Makes `node` the root of the leaves from `order[from]` to before `order[to]`. */
  const build = (node: number, from: number, to: number): void => {
    ends[node] = node + 2 * (to - from) - 1
    if (to - from === 1) {
      const leaf = order[from] ?? 0
      for (let i = 0; i < BOX_LENGTH; i++) boxes[node * BOX_LENGTH + i] = leaves.boxes[leaf * BOX_LENGTH + i] ?? 0
      for (let i = 0; i < PLANE_LENGTH; i++)
        planes[node * PLANE_LENGTH + i] = leaves.planes[leaf * PLANE_LENGTH + i] ?? 0
      pieces[node] = leaves.pieces[leaf] ?? 0
      return
    }
    const middle = split(leaves.boxes, order, from, to)
    const second = node + 2 * (middle - from)
    build(node + 1, from, middle)
    build(second, middle, to)
    for (let side = 0; side < BOX_LENGTH; side++) {
      const a = boxes[(node + 1) * BOX_LENGTH + side] ?? 0
      const b = boxes[second * BOX_LENGTH + side] ?? 0
      boxes[node * BOX_LENGTH + side] = side < 3 ? Math.min(a, b) : Math.max(a, b)
    }
    pieces[node] = pieces[node + 1] === pieces[second] ? (pieces[second] ?? 0) : SEVERAL_PIECES
  }
  if (count > 0) build(0, 0, order.length)
  return { boxes, planes, pieces, ends }
}

/** Partitions a range of leaves at the middle of the axis on which they spread most. Returns the start of the second part. */
function split(boxes: Float32Array, order: Int32Array, from: number, to: number): number {
  let widest = { axis: 0, width: 0, middle: 0 }
  for (let axis = 0; axis < 3; axis++) {
    let [min, max] = [Number.POSITIVE_INFINITY, Number.NEGATIVE_INFINITY]
    for (let at = from; at < to; at++) {
      const centre = centreOf(boxes, order[at] ?? 0, axis)
      if (centre < min) min = centre
      if (centre > max) max = centre
    }
    if (max - min > widest.width) widest = { axis, width: max - min, middle: (min + max) / 2 }
  }
  let second = from
  for (let at = from; at < to; at++) {
    const leaf = order[at] ?? 0
    if (centreOf(boxes, leaf, widest.axis) >= widest.middle) continue
    order[at] = order[second] ?? 0
    order[second++] = leaf
  }
  // Leaves with the same centre cannot be told apart, so any split is as good.
  return second === from || second === to ? (from + to) >> 1 : second
}

function centreOf(boxes: Float32Array, box: number, axis: number): number {
  return ((boxes[box * BOX_LENGTH + axis] ?? 0) + (boxes[box * BOX_LENGTH + 3 + axis] ?? 0)) / 2
}
