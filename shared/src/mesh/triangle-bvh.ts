/** Builds a tree of bounding boxes over triangles, in flat arrays. It splits by the surface area heuristic. */
import type { LevelMesh } from './level-mesh.ts'

export interface TriangleBvh {
  /** x, y and z of the three corners of each triangle, in the order of the leaves. */
  readonly corners: Float32Array
  /** Each node has NODE numbers. The first six are its box: the least x, y and z, then the greatest. */
  readonly boxes: Float32Array
  /** The same memory as `boxes`, for a node's LINK and COUNT. The first child of a node follows it. */
  readonly links: Int32Array
}

export const NODE = 8
/** In a leaf, the place of its first triangle in `corners`. In another node, the place of its second child. */
export const LINK = 6
/** In a leaf, how many triangles it has. In another node, -1 minus the axis along which its children lie. */
export const COUNT = 7

const LEAF_TRIANGLES = 4
const BINS = 12
/** Below this depth, nodes are halved. So no tree is deeper than the stack of a query. */
const FREE_DEPTH = 40
/** The nodes that a query has yet to visit. */
export const stack = /* @__PURE__ */ new Int32Array(FREE_DEPTH + 32)

function emptyBoxes(boxes: Float32Array): Float32Array {
  for (let at = 0; at < boxes.length; at++) boxes[at] = at % 6 < 3 ? 1e38 : -1e38
  return boxes
}

/** Grows the box at `into[at]` until it contains the box at `boxes[from]`. */
function enclose(into: Float32Array, at: number, boxes: Float32Array, from: number): void {
  for (let axis = 0; axis < 3; axis++) {
    if ((boxes[from + axis] as number) < (into[at + axis] as number)) into[at + axis] = boxes[from + axis] as number
    const high = boxes[from + axis + 3] as number
    if (high > (into[at + axis + 3] as number)) into[at + axis + 3] = high
  }
}

const sizeOf = (box: Float32Array, axis: number) => Math.max(0, (box[axis + 3] as number) - (box[axis] as number))
const areaOf = (box: Float32Array) =>
  sizeOf(box, 0) * sizeOf(box, 1) + (sizeOf(box, 0) + sizeOf(box, 1)) * sizeOf(box, 2)

class BvhBuilder {
  readonly boxes: Float32Array
  readonly links: Int32Array
  /** The indexes of the triangles. The triangles of one node stand together. */
  readonly order: Int32Array
  size = 0
  /** The box of each triangle. */
  readonly #bounds: Float32Array
  /** The centre of each triangle's box, as a box without a size. */
  readonly #centres: Float32Array
  readonly #binOf: Uint8Array
  readonly #box = new Float32Array(6)
  readonly #bins = new Float32Array(6 * BINS)
  readonly #counts = new Int32Array(BINS)
  readonly #costs = new Float64Array(BINS)

  constructor({ points, triangles }: LevelMesh) {
    const count = triangles.length / 3
    this.boxes = new Float32Array(NODE * (2 * count + 1))
    this.links = new Int32Array(this.boxes.buffer)
    this.order = new Int32Array(count).map((_, index) => index)
    this.#binOf = new Uint8Array(count)
    this.#bounds = new Float32Array(6 * count)
    this.#centres = new Float32Array(6 * count)
    for (let triangle = 0; triangle < count; triangle++) {
      for (let axis = 0; axis < 3; axis++) {
        const a = points[3 * (triangles[3 * triangle] as number) + axis] as number
        const b = points[3 * (triangles[3 * triangle + 1] as number) + axis] as number
        const c = points[3 * (triangles[3 * triangle + 2] as number) + axis] as number
        const low = Math.min(a, b, c)
        const high = Math.max(a, b, c)
        // A little larger, so that rounding never hides a triangle.
        const pad = 1e-6 * (1 + Math.max(-low, high))
        const at = 6 * triangle + axis
        this.#bounds[at] = low - pad
        this.#bounds[at + 3] = high + pad
        this.#centres[at] = this.#centres[at + 3] = (low + high) / 2
      }
    }
  }

  addNode(from: number, to: number, depth: number): void {
    const node = this.size
    this.size += NODE
    this.boxes.set(this.#boxAround(this.#bounds, from, to), node)
    if (to - from <= LEAF_TRIANGLES) {
      this.links[node + LINK] = 9 * from
      this.links[node + COUNT] = to - from
      return
    }
    const centres = this.#boxAround(this.#centres, from, to)
    let axis = sizeOf(centres, 0) >= sizeOf(centres, 2) ? 0 : 2
    if (sizeOf(centres, 1) > sizeOf(centres, axis)) axis = 1
    const canSplit = depth < FREE_DEPTH && sizeOf(centres, axis) > 0
    const middle = canSplit ? this.#split(from, to, axis, centres) : (from + to) >> 1
    this.addNode(from, middle, depth + 1)
    this.links[node + LINK] = this.size
    this.links[node + COUNT] = -1 - axis
    this.addNode(middle, to, depth + 1)
  }

  #boxAround(boxes: Float32Array, from: number, to: number): Float32Array {
    const box = emptyBoxes(this.#box)
    for (let at = from; at < to; at++) enclose(box, 0, boxes, 6 * (this.order[at] as number))
    return box
  }

  /** Sorts the triangles into bins along the axis, and those of the lower bins to the front. Returns where they end. */
  #split(from: number, to: number, axis: number, centres: Float32Array): number {
    const { order } = this
    const min = centres[axis] as number
    const scale = BINS / sizeOf(centres, axis)
    const counts = this.#counts.fill(0)
    emptyBoxes(this.#bins)
    for (let at = from; at < to; at++) {
      const triangle = order[at] as number
      const bin = Math.min(BINS - 1, Math.floor(((this.#centres[6 * triangle + axis] as number) - min) * scale))
      this.#binOf[triangle] = bin
      counts[bin] = (counts[bin] as number) + 1
      enclose(this.#bins, 6 * bin, this.#bounds, 6 * triangle)
    }
    const lastLow = this.#cheapestCut()
    let middle = from
    for (let at = from; at < to; at++) {
      const triangle = order[at] as number
      if ((this.#binOf[triangle] as number) > lastLow) continue
      order[at] = order[middle] as number
      order[middle++] = triangle
    }
    return middle
  }

  /** The bin after which to cut, so that area × triangles of both sides is least. The first and last bin are never empty. */
  #cheapestCut(): number {
    const costs = this.#costs
    const box = emptyBoxes(this.#box)
    for (let bin = BINS - 1, count = 0; bin > 0; bin--) {
      enclose(box, 0, this.#bins, 6 * bin)
      count += this.#counts[bin] as number
      costs[bin - 1] = count * areaOf(box)
    }
    emptyBoxes(box)
    let best = 0
    for (let bin = 0, count = 0; bin < BINS - 1; bin++) {
      enclose(box, 0, this.#bins, 6 * bin)
      count += this.#counts[bin] as number
      costs[bin] = (costs[bin] as number) + count * areaOf(box)
      if ((costs[bin] as number) < (costs[best] as number)) best = bin
    }
    return best
  }
}

export function buildBvh(mesh: LevelMesh): TriangleBvh {
  const { points, triangles } = mesh
  const builder = new BvhBuilder(mesh)
  const { order } = builder
  builder.addNode(0, order.length, 0)
  const corners = new Float32Array(9 * order.length)
  for (let corner = 0; corner < triangles.length; corner++) {
    const point = triangles[3 * (order[Math.floor(corner / 3)] as number) + (corner % 3)] as number
    for (let axis = 0; axis < 3; axis++) corners[3 * corner + axis] = points[3 * point + axis] as number
  }
  const boxes = builder.boxes.slice(0, builder.size)
  return { corners, boxes, links: new Int32Array(boxes.buffer) }
}
