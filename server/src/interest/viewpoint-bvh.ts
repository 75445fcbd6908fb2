/**
 * A bounding volume hierarchy over the viewpoints of a player with many units. Comparing each unit with each entity near it
 * would take quadratic time when armies meet.
 *
 * The tree is rebuilt for each snapshot in linear time: a radix sort orders the viewpoints by their Morton codes, and each
 * node splits at the highest bit in which its codes differ. A node's left child follows it directly. A leaf is one viewpoint.
 */

/** A node's numbers: least x, least y, greatest x, greatest y, and the least `scale` of its viewpoints. */
const NODE_WIDTH = 5
const SCALE = 4
/** A Morton code has 15 bits of each coordinate, so that it is a small integer. */
const GREATEST_COORDINATE = 0x7fff
const CODE_BITS = 30
const DIGIT_BITS = 8
const DIGIT_MASK = (1 << DIGIT_BITS) - 1
/** A search reaches this much further, so that rounding cannot lose an entity on the edge. */
const MARGIN = 1 + 1e-9

/** The part of `Viewpoints` that the tree reads, and where it writes the result of `measure`. */
interface Points {
  readonly x: Float64Array
  readonly y: Float64Array
  readonly scale: Float64Array
  readonly count: number
  readonly target: Float64Array
  readonly squared: Float64Array
}

export class ViewpointBvh {
  /** The highest nodes that are no wider than the view radius. Each viewpoint is in one of the first `clusterCount`. */
  readonly clusters: Int32Array
  clusterCount = 0
  private readonly points: Points
  private readonly view: { readonly radius: number; readonly leaveRadius: number }
  private readonly nodes: Float64Array
  /** For each node: its right child, or 0 for a leaf. */
  private readonly rights: Int32Array
  /** For each node: one of its leaves. */
  private readonly samples: Int32Array
  /** For each node: the result of `measureNode`. Returning it would allocate memory. */
  private readonly gaps: Float64Array
  private readonly codes: Int32Array
  private readonly order: Int32Array
  private readonly halfSorted: Int32Array
  private readonly digitStarts = new Int32Array(DIGIT_MASK + 2)

  /** Has space for as many viewpoints as `points` has now. */
  constructor(points: Points, view: ViewpointBvh['view']) {
    const capacity = points.x.length
    this.points = points
    this.view = view
    this.clusters = new Int32Array(capacity)
    this.nodes = new Float64Array(2 * capacity * NODE_WIDTH)
    this.rights = new Int32Array(2 * capacity)
    this.samples = new Int32Array(2 * capacity)
    this.gaps = new Float64Array(2 * capacity)
    this.codes = new Int32Array(capacity)
    this.order = new Int32Array(capacity)
    this.halfSorted = new Int32Array(capacity)
  }

  /** Needs at least one viewpoint. */
  build(): void {
    this.encode()
    for (let shift = 0; shift < CODE_BITS; shift += 2 * DIGIT_BITS) {
      this.sortByDigit(this.order, this.halfSorted, shift)
      this.sortByDigit(this.halfSorted, this.order, shift + DIGIT_BITS)
    }
    this.buildNode(0, 0, this.points.count)
    this.clusterCount = 0
    this.findClusters(0)
  }

  /** Writes the middle and half the side of a square that contains all that the viewpoints of a node may see. */
  surround(node: number, out: Float64Array): void {
    const { nodes } = this
    const at = node * NODE_WIDTH
    const halfX = ((nodes[at + 2] ?? 0) - (nodes[at] ?? 0)) / 2
    const halfY = ((nodes[at + 3] ?? 0) - (nodes[at + 1] ?? 0)) / 2
    out[0] = (nodes[at] ?? 0) + halfX
    out[1] = (nodes[at + 1] ?? 0) + halfY
    out[2] = (Math.max(halfX, halfY) + this.view.leaveRadius / Math.sqrt(nodes[at + SCALE] ?? 1)) * MARGIN
  }

  /** Returns whether a viewpoint of this node has the target box within `radius`, or within `leaveRadius` if it `wasSeen`. */
  sees(node: number, wasSeen: boolean): boolean {
    if (!this.isInReach(node, wasSeen)) return false
    const right = this.rights[node] ?? 0
    // In a crowd, almost any viewpoint sees the target. Trying one first saves the descent.
    if (right === 0 || this.isInReach(this.samples[node] ?? 0, wasSeen)) return true
    return this.sees(right, wasSeen) || this.sees(node + 1, wasSeen)
  }

  /** Does what `Viewpoints.measureBox` does. */
  measure(): void {
    this.points.squared[0] = Number.POSITIVE_INFINITY
    this.measureNode(0)
    this.findNearest(0)
  }

  private isInReach(node: number, wasSeen: boolean): boolean {
    const { gaps, view } = this
    this.measureNode(node)
    if (wasSeen) return (gaps[node] ?? 0) <= view.leaveRadius * view.leaveRadius
    return (gaps[node] ?? 0) <= view.radius * view.radius
  }

  /** The node must be measured. */
  private findNearest(node: number): void {
    const { gaps } = this
    const { squared } = this.points
    if (!((gaps[node] ?? 0) < (squared[0] ?? 0))) return
    const left = node + 1
    const right = this.rights[node] ?? 0
    if (right === 0) {
      squared[0] = gaps[node] ?? 0
      return
    }
    this.measureNode(left)
    this.measureNode(right)
    const isLeftNearer = (gaps[left] ?? 0) <= (gaps[right] ?? 0)
    this.findNearest(isLeftNearer ? left : right)
    this.findNearest(isLeftNearer ? right : left)
  }

  /** Finds a lower bound of the scaled, squared distances from the node's viewpoints to the target. It is exact for a leaf. */
  private measureNode(node: number): void {
    const { nodes } = this
    const { target } = this.points
    const at = node * NODE_WIDTH
    const dx = Math.max((target[0] ?? 0) - (nodes[at + 2] ?? 0), 0, (nodes[at] ?? 0) - (target[2] ?? 0))
    const dy = Math.max((target[1] ?? 0) - (nodes[at + 3] ?? 0), 0, (nodes[at + 1] ?? 0) - (target[3] ?? 0))
    this.gaps[node] = (dx * dx + dy * dy) * (nodes[at + SCALE] ?? 1)
  }

  private encode(): void {
    const { codes, order } = this
    const { x, y, count } = this.points
    let minX = x[0] ?? 0
    let minY = y[0] ?? 0
    let side = 0
    for (let n = 0; n < count; n++) {
      minX = Math.min(minX, x[n] ?? 0)
      minY = Math.min(minY, y[n] ?? 0)
    }
    for (let n = 0; n < count; n++) side = Math.max(side, (x[n] ?? 0) - minX, (y[n] ?? 0) - minY)
    const zoom = GREATEST_COORDINATE / side
    for (let n = 0; n < count; n++) {
      const column = (((x[n] ?? 0) - minX) * zoom) & GREATEST_COORDINATE
      const line = (((y[n] ?? 0) - minY) * zoom) & GREATEST_COORDINATE
      codes[n] = spreadBits(column) | (spreadBits(line) << 1)
      order[n] = n
    }
  }

  private sortByDigit(from: Int32Array, to: Int32Array, shift: number): void {
    const { codes, digitStarts: starts } = this
    const { count } = this.points
    starts.fill(0)
    for (let n = 0; n < count; n++) {
      const next = (((codes[n] ?? 0) >> shift) & DIGIT_MASK) + 1
      starts[next] = (starts[next] ?? 0) + 1
    }
    for (let digit = 1; digit <= DIGIT_MASK; digit++) starts[digit] = (starts[digit] ?? 0) + (starts[digit - 1] ?? 0)
    for (let n = 0; n < count; n++) {
      const centre = from[n] ?? 0
      const digit = ((codes[centre] ?? 0) >> shift) & DIGIT_MASK
      const at = starts[digit] ?? 0
      to[at] = centre
      starts[digit] = at + 1
    }
  }

  /** Builds the subtree for the viewpoints in `order` from `start` to `end - 1`. */
  private buildNode(node: number, start: number, end: number): void {
    const { nodes, rights, samples } = this
    const at = node * NODE_WIDTH
    if (end - start === 1) {
      const { x, y, scale } = this.points
      const centre = this.order[start] ?? 0
      nodes[at] = nodes[at + 2] = x[centre] ?? 0
      nodes[at + 1] = nodes[at + 3] = y[centre] ?? 0
      nodes[at + SCALE] = scale[centre] ?? 1
      rights[node] = 0
      samples[node] = node
      return
    }
    const split = this.splitOf(start, end)
    const right = node + 2 * (split - start)
    this.buildNode(node + 1, start, split)
    this.buildNode(right, split, end)
    rights[node] = right
    samples[node] = samples[node + 1] ?? 0
    for (let n = 0; n < NODE_WIDTH; n++) {
      const a = nodes[at + NODE_WIDTH + n] ?? 0
      const b = nodes[right * NODE_WIDTH + n] ?? 0
      nodes[at + n] = n === 2 || n === 3 ? Math.max(a, b) : Math.min(a, b)
    }
  }

  private splitOf(start: number, end: number): number {
    const { codes, order } = this
    const different = (codes[order[start] ?? 0] ?? 0) ^ (codes[order[end - 1] ?? 0] ?? 0)
    if (different === 0) return (start + end) >> 1
    const bit = 1 << (31 - Math.clz32(different))
    let low = start
    let high = end - 1
    while (high - low > 1) {
      const middle = (low + high) >> 1
      if (((codes[order[middle] ?? 0] ?? 0) & bit) === 0) low = middle
      else high = middle
    }
    return high
  }

  private findClusters(node: number): void {
    const { nodes } = this
    const at = node * NODE_WIDTH
    const side = Math.max((nodes[at + 2] ?? 0) - (nodes[at] ?? 0), (nodes[at + 3] ?? 0) - (nodes[at + 1] ?? 0))
    if (side <= this.view.radius) {
      this.clusters[this.clusterCount++] = node
      return
    }
    this.findClusters(node + 1)
    this.findClusters(this.rights[node] ?? 0)
  }
}

/** Moves each bit n to place 2n. */
function spreadBits(value: number): number {
  let bits = (value | (value << 8)) & 0x00ff_00ff
  bits = (bits | (bits << 4)) & 0x0f0f_0f0f
  bits = (bits | (bits << 2)) & 0x3333_3333
  return (bits | (bits << 1)) & 0x5555_5555
}
