/**
 * Sweeps a box through walls and solid cells, one axis at a time. An axis is 0 for x or 1 for y, and a sign is 1 or -1.
 * Other numbers go in and out through `state` and `sweep`, because V8 would allocate them as arguments.
 *
 * Fields round the box's position, so it may start a little inside a wall, or a little short of it. Hence the box has
 * a skin. A wall that only grazes the skin does not stop the box, so it never catches on a seam. The core inside the skin
 * never enters a wall.
 */

import { BOX, LINE, type WallBvh } from '../collision/wall-bvh.ts'
import type { Wall } from '../collision/wall-collision.ts'
import { cells, solidityAt } from './solid-cells.ts'

/** The tangent of 50°. A box walks up gentler slopes, and slides down steeper ones. */
export const STEEPEST = 1.19175
const MAX_SLANTS = /* @__PURE__ */ Float64Array.of(STEEPEST, 1 / STEEPEST)
/** How many slopes a box follows in one move. If it needs more, it is in a crease, and stops. */
const MAX_SLOPES = 4
/** In skins: more than the errors of floating-point arithmetic. */
const NOISE = 1e-6

/** The box's `x`, `y`, `vx` and `vy`. So `state[axis]` is its centre. */
export const state = /* @__PURE__ */ new Float64Array(4)

class BoxSweep {
  readonly half = new Float64Array(2)
  skin = 0.5
  /** How far `slide` and `shift` move the box. Never negative. */
  distance = 0.5
  /** How much further `slide` moves the box, if it then touches a wall. If negative, how far it may enter one. */
  snap = 0.5
}
export const sweep = /* @__PURE__ */ new BoxSweep()

/** The part of a wall that lies in the path of the box's core, measured from the box's centre along that path. */
class SweptWallInterval {
  near = 0.5
  far = 0.5
  /** How far the wall's near side leads sideways for each unit forward. Infinite if it faces the box. */
  slant = 0.5
}
const span = /* @__PURE__ */ new SweptWallInterval()

/** The nearest wall ahead of the box. */
class NearestWall {
  /** How far to look. */
  reach = 0.5
  /** Infinite if there is no wall. Negative if the wall is in the skin. */
  gap = 0.5
  /** As in `SweptWallInterval`, but 0 if the box cannot slide along the wall. */
  slant = 0.5
}
const nearestWall = /* @__PURE__ */ new NearestWall()

/** Moves the box by `sweep.distance`, and along the slopes that it meets. Returns whether a wall stopped it. */
export function slide(tree: WallBvh, walls: readonly Wall[], axis: number, sign: number): boolean {
  let rest = sweep.distance
  for (let slopes = 0; slopes < MAX_SLOPES; slopes++) {
    nearestWall.reach = rest + sweep.snap
    lookAhead(tree, walls, axis, sign)
    const { gap, slant } = nearestWall
    const isStopped = slant === 0 && gap !== Number.POSITIVE_INFINITY
    const step = Math.max(0, isStopped ? gap : Math.min(gap, rest))
    state[axis] = (state[axis] as number) + sign * step
    if (isStopped) {
      sweep.distance = Math.max(0, -gap)
      if (gap < 0) shift(tree, walls, axis, -sign)
      return true
    }
    if (gap >= rest) return false
    sweep.distance = (rest - gap) * Math.abs(slant) + NOISE * sweep.skin
    shift(tree, walls, 1 - axis, slant < 0 ? -1 : 1)
    rest -= step
  }
  return true
}

/** Moves the box by `sweep.distance`, or as far as there is room. */
export function shift(tree: WallBvh, walls: readonly Wall[], axis: number, sign: number): void {
  nearestWall.reach = sweep.distance
  lookAhead(tree, walls, axis, sign)
  state[axis] = (state[axis] as number) + sign * Math.max(0, Math.min(nearestWall.gap, sweep.distance))
}

/** Returns whether a wall is at this side of the box. On a slope, rounding can leave a gap of over two skins. */
export function touches(tree: WallBvh, walls: readonly Wall[], axis: number, sign: number): boolean {
  nearestWall.reach = 2.5 * sweep.skin
  lookAhead(tree, walls, axis, sign)
  return nearestWall.gap !== Number.POSITIVE_INFINITY
}

/** If the box's core is in a wall, moves the box to the nearest free place above, beside or below it. */
export function depenetrate(tree: WallBvh, walls: readonly Wall[]): void {
  let shortest = Number.POSITIVE_INFINITY
  let bestAxis = 0
  let bestSign = 0
  // Up comes first, so it wins a tie.
  for (let way = 0; way < 4; way++) {
    const axis = way === 0 || way === 3 ? 1 : 0
    const sign = way < 2 ? -1 : 1
    const start = state[axis] as number
    let distance = 0
    while (distance < shortest && passOverlaps(tree, walls, axis, sign))
      distance = Math.abs((state[axis] as number) - start)
    state[axis] = start
    if (distance === 0) return
    if (distance >= shortest) continue
    shortest = distance
    bestAxis = axis
    bestSign = sign
  }
  state[bestAxis] = (state[bestAxis] as number) + bestSign * shortest
  sweep.distance = (1 - 4 * NOISE) * sweep.skin
  shift(tree, walls, bestAxis, bestSign)
}

/** Moves the box until its core is past the walls that it overlaps now. Returns false if there are none. */
function passOverlaps(tree: WallBvh, walls: readonly Wall[], axis: number, sign: number): boolean {
  const core = (sweep.half[axis] as number) - sweep.skin
  let far = -core
  nearestWall.reach = 0
  for (let node = nextLeaf(tree, 0, axis, sign); node >= 0; node = nextLeaf(tree, node + 1, axis, sign)) {
    const wall = tree.leaves[node] as number
    if (measure(tree, wall, axis, sign) && span.near < core && !walls[wall]?.oneWay) far = Math.max(far, span.far)
  }
  if (cells.grid !== undefined && measureOverlappedCells(axis, sign)) far = Math.max(far, span.far)
  if (far === -core) return false
  const start = state[axis] as number
  state[axis] = start + sign * (far + core + 4 * NOISE * sweep.skin)
  // Very far from the origin, a small step is lost in the sum. The caller's loop must still end.
  return state[axis] !== start
}

function lookAhead(tree: WallBvh, walls: readonly Wall[], axis: number, sign: number): void {
  const { skin } = sweep
  let nearest = Number.POSITIVE_INFINITY
  nearestWall.gap = nearest
  nearestWall.slant = 0
  for (let node = nextLeaf(tree, 0, axis, sign); node >= 0; node = nextLeaf(tree, node + 1, axis, sign)) {
    const wall = tree.leaves[node] as number
    if (!measure(tree, wall, axis, sign)) continue
    const gap = span.near - (sweep.half[axis] as number)
    if (gap < -1.01 * skin || gap > nearestWall.reach) continue
    const slides = Math.abs(span.slant) < (MAX_SLANTS[axis] as number)
    if (walls[wall]?.oneWay && !(axis === 1 ? sign > 0 : slides && span.slant < 0)) continue
    // Where a slope ends at the corner of another wall, the slope counts.
    const rank = slides ? gap - NOISE * skin : gap
    if (rank >= nearest) continue
    nearest = rank
    nearestWall.gap = gap
    nearestWall.slant = slides ? span.slant : 0
  }
  if (cells.grid !== undefined) lookAheadInCells(axis, sign)
}

/**
 * Replaces `nearestWall` if a solid cell within reach is nearer. Lines of cells are counted along the path:
 * line n begins at n cells from the origin, so against an axis, the grid has the lines below 0.
 */
function lookAheadInCells(axis: number, sign: number): void {
  const { size } = cells
  const count = cells.counts[axis] as number
  const centre = sign * (state[axis] as number)
  const front = centre + (sweep.half[axis] as number)
  const first = Math.max(sign < 0 ? -count : 0, Math.ceil((front - 1.01 * sweep.skin) / size))
  const last = Math.min(sign < 0 ? -1 : count - 1, Math.floor((front + nearestWall.reach) / size))
  for (let line = first; line <= last; line++) {
    if (!isLineSolid(axis, sign < 0 ? ~line : line | 0, axis === 1 && sign > 0)) continue
    const gap = line * size - centre - (sweep.half[axis] as number)
    // A slope that ends at the cell's corner counts instead.
    if (gap >= nearestWall.gap - NOISE * sweep.skin) return
    nearestWall.gap = gap
    nearestWall.slant = 0
    return
  }
}

/** Sets `span.far` to the end of the furthest solid cell in the box's core, if there is one. Lines count as above. */
function measureOverlappedCells(axis: number, sign: number): boolean {
  const { size } = cells
  const count = cells.counts[axis] as number
  const centre = sign * (state[axis] as number)
  const core = (sweep.half[axis] as number) - sweep.skin
  const first = Math.max(sign < 0 ? -count : 0, Math.floor((centre - core) / size))
  const last = Math.min(sign < 0 ? -1 : count - 1, Math.ceil((centre + core) / size) - 1)
  for (let line = last; line >= first; line--) {
    if (!isLineSolid(axis, sign < 0 ? ~line : line | 0, false)) continue
    span.far = (line + 1) * size - centre
    return true
  }
  return false
}

/** Returns whether this column (for axis 0) or row has a solid cell in the path of the box's core. */
function isLineSolid(axis: number, index: number, countsOneWay: boolean): boolean {
  const side = 1 - axis
  const edge = (sweep.half[side] as number) - sweep.skin
  const end = Math.min(cells.counts[side] as number, Math.ceil(((state[side] as number) + edge) / cells.size))
  for (let at = Math.max(0, Math.floor(((state[side] as number) - edge) / cells.size)); at < end; at++) {
    const solidity = axis === 0 ? solidityAt(index, at | 0) : solidityAt(at | 0, index)
    if (solidity === 'oneWay' ? countsOneWay : solidity) return true
  }
  return false
}

/** The first node from `first` on whose wall may touch the box within `ahead.reach`, or -1. */
function nextLeaf({ boxes, skips, leaves }: WallBvh, first: number, axis: number, sign: number): number {
  const side = 1 - axis
  const along = (state[axis] as number) + (sign * nearestWall.reach) / 2
  const length = (sweep.half[axis] as number) + nearestWall.reach / 2
  const across = state[side] as number
  const breadth = sweep.half[side] as number
  for (let node = first; node < skips.length;) {
    const isNear =
      Math.abs(along - (boxes[4 * node + axis] as number)) <= length + (boxes[4 * node + 2 + axis] as number) &&
      Math.abs(across - (boxes[4 * node + side] as number)) <= breadth + (boxes[4 * node + 2 + side] as number)
    if (isNear && (leaves[node] as number) >= 0) return node
    node = isNear ? node + 1 : (skips[node] as number)
  }
  return -1
}

/** Fills `span`. Returns false if the wall is beside the path. Here, u runs along the path, and v across it. */
function measure({ kinds, shapes }: WallBvh, wall: number, axis: number, sign: number): boolean {
  const side = 1 - axis
  const u = sign * ((shapes[4 * wall + axis] as number) - (state[axis] as number))
  const v = (shapes[4 * wall + side] as number) - (state[side] as number)
  const secondU = shapes[4 * wall + 2 + axis] as number
  const secondV = shapes[4 * wall + 2 + side] as number
  let edge = (sweep.half[side] as number) - sweep.skin
  span.slant = Number.POSITIVE_INFINITY
  if (kinds[wall] !== LINE) {
    const beside = Math.abs(v) - edge
    if (beside >= secondV) return false
    let depth = secondU
    if (kinds[wall] !== BOX && beside > 0) {
      depth = Math.sqrt(secondU * secondU - beside * beside)
      span.slant = ((v < 0 ? 1 : -1) * depth) / beside
    }
    span.near = u - depth
    span.far = u + depth
    return true
  }
  const endU = sign * (secondU - (state[axis] as number))
  const endV = secondV - (state[side] as number)
  // A slope stays in the path a little longer than the wall at whose corner it ends.
  if (u !== endU && v !== endV) edge += NOISE * sweep.skin
  if (Math.min(v, endV) >= edge || Math.max(v, endV) <= -edge) return false
  const run = v === endV ? 0 : (endU - u) / (endV - v)
  const from = u + (Math.min(Math.max(v, -edge), edge) - v) * run
  const to = endU + (Math.min(Math.max(endV, -edge), edge) - endV) * run
  span.near = Math.min(from, to)
  span.far = Math.max(from, to)
  if (span.near > Math.min(u, endU)) span.slant = 1 / run
  return true
}
