/** A tree of bounding boxes over a list of walls, in flat arrays. A query walks it without a stack. */
import { NetError } from '../errors/error.ts'
import type { Wall } from './wall-collision.ts'

export const BOX = 0
const ROUND = 1
export const LINE = 2

export interface WallBvh {
  /** For each wall, BOX, ROUND or LINE. */
  readonly kinds: Uint8Array
  /** Four numbers for each wall: centre and half sizes; centre and the radius two times; or the two ends. */
  readonly shapes: Float64Array
  /** Four numbers for each node: the centre and the half sizes of its box. The children of a node follow it. */
  readonly boxes: Float64Array
  /** For each node, the first node after its children. */
  readonly skips: Int32Array
  /** For each node, the index of its wall, or -1 if it has children. */
  readonly leaves: Int32Array
}

const trees = /* @__PURE__ */ new WeakMap<readonly Wall[], WallBvh>()

/** Builds the tree when it sees a list for the first time. It freezes the list, because the tree would miss a change. */
export function wallBvhOf(walls: readonly Wall[]): WallBvh {
  let tree = trees.get(walls)
  if (tree === undefined) {
    tree = buildTree(walls)
    trees.set(Object.freeze(walls), tree)
  }
  return tree
}

function numbersOf(wall: Wall): [kind: number, number, number, number, number] {
  if ('width' in wall) return [BOX, wall.x, wall.y, wall.width / 2, wall.height / 2]
  if ('radius' in wall) return [ROUND, wall.x, wall.y, wall.radius, wall.radius]
  return [LINE, wall.ax, wall.ay, wall.bx, wall.by]
}

interface Bounds {
  readonly index: number
  readonly x: number
  readonly y: number
  readonly halfX: number
  readonly halfY: number
}

function buildTree(walls: readonly Wall[]): WallBvh {
  if (!Array.isArray(walls))
    throw new NetError('BAD_ARGUMENT', `The walls are ${typeof walls}, not a list.`, 'For one wall, call keepOut.')
  const nodes = Math.max(0, 2 * walls.length - 1)
  const tree = {
    kinds: new Uint8Array(walls.length),
    shapes: new Float64Array(4 * walls.length),
    boxes: new Float64Array(4 * nodes),
    skips: new Int32Array(nodes),
    leaves: new Int32Array(nodes).fill(-1),
  }
  const all = walls.map((wall: Wall, index): Bounds => {
    const [kind, a, b, c, d] = numbersOf(wall)
    if (!Number.isFinite(a + b + c + d) || (kind !== LINE && Math.min(c, d) < 0))
      throw new NetError(
        'BAD_ARGUMENT',
        `Wall ${index} is ${JSON.stringify(wall)}.`,
        'Give { x, y, width, height }, { x, y, radius } or { ax, ay, bx, by }, with finite numbers and no negative size.',
      )
    tree.kinds[index] = kind
    tree.shapes.set([a, b, c, d], 4 * index)
    if (kind !== LINE) return { index, x: a, y: b, halfX: c, halfY: d }
    return { index, x: (a + c) / 2, y: (b + d) / 2, halfX: Math.abs(a - c) / 2, halfY: Math.abs(b - d) / 2 }
  })
  if (all.length > 0) addNode(tree, 0, all)
  return tree
}

function addNode(tree: WallBvh, node: number, walls: readonly Bounds[]): void {
  let left = Number.POSITIVE_INFINITY
  let top = left
  let right = -left
  let bottom = -left
  let sumX = 0
  let sumY = 0
  for (const { x, y, halfX, halfY } of walls) {
    left = Math.min(left, x - halfX)
    top = Math.min(top, y - halfY)
    right = Math.max(right, x + halfX)
    bottom = Math.max(bottom, y + halfY)
    sumX += x
    sumY += y
  }
  // A little larger, so that rounding never hides a wall.
  const pad = 1e-9 * (1 + Math.max(-left, -top, right, bottom))
  tree.boxes[4 * node] = (left + right) / 2
  tree.boxes[4 * node + 1] = (top + bottom) / 2
  tree.boxes[4 * node + 2] = (right - left) / 2 + pad
  tree.boxes[4 * node + 3] = (bottom - top) / 2 + pad
  tree.skips[node] = node + 2 * walls.length - 1
  if (walls.length === 1) {
    tree.leaves[node] = (walls[0] as Bounds).index
    return
  }
  const [first, second] = halves(walls, sumX / walls.length, sumY / walls.length)
  addNode(tree, node + 1, first)
  addNode(tree, node + 2 * first.length, second)
}

/** Splits at the mean of the centres, across the axis along which they are spread most. */
function halves(walls: readonly Bounds[], meanX: number, meanY: number): [Bounds[], Bounds[]] {
  let lead = 0
  for (const { x, y } of walls) lead += Math.abs(x - meanX) - Math.abs(y - meanY)
  const low: Bounds[] = []
  const high: Bounds[] = []
  for (const wall of walls) ((lead > 0 ? wall.x < meanX : wall.y < meanY) ? low : high).push(wall)
  if (low.length > 0 && high.length > 0) return [low, high]
  return [walls.slice(0, walls.length >> 1), walls.slice(walls.length >> 1)]
}
