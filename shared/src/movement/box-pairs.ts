/** Overlap and separation of two boxes. The results are the same in every engine. */
import { checkStepOptions } from '#check-options'
import { FULL_TEXTS } from '#texts'
import { wallBvhOf } from '../collision/wall-bvh.ts'
import type { Wall } from '../collision/wall-collision.ts'
import { NetError } from '../errors/error.ts'
import { shift, state, sweep } from './box-sweep.ts'
import { BLOCKED, type Blocked, type BoxOptions, type BoxSize, LEFT, RIGHT } from './box-types.ts'
import { isEntity, type MovingBox, type PlacedBox, readBox, readPosition, stepsOf, writeBox } from './copy-box-state.ts'
import { boxMotion, checkInDevelopment, checkNumbers, loadOptions } from './load-box.ts'
import { releaseGrid } from './solid-cells.ts'

/** A box with gravity steps onto another that is up to this fraction of its height higher, so it passes seams. */
const STEP_UP = 1 / 8
/** In world units: more than the errors of floating-point arithmetic. */
const NOISE = 1e-9

class BoxOfPair {
  /** Its `x`, `y`, `vx` and `vy`. */
  readonly numbers = new Float64Array(4)
  bounce = 0.5
  /** A box is `stopped` if a wall has kept it from giving way. */
  mobility: 'free' | 'stopped' | 'immovable' = 'free'
}
const first = /* @__PURE__ */ new BoxOfPair()
const second = /* @__PURE__ */ new BoxOfPair()
/** How far the boxes overlap along each axis. Negative if there is a gap. */
const depths = /* @__PURE__ */ new Float64Array(2)

/**
 * Returns whether two boxes overlap. Boxes that only touch do not, and no box overlaps itself. Each needs `x` and `y`.
 *
 *     for (const coin of ctx.world.coin) if (boxesOverlap(hero, HERO, coin, COIN)) ctx.despawn(coin)
 */
export function boxesOverlap(a: PlacedBox, sizeA: BoxSize, b: PlacedBox, sizeB: BoxSize): boolean {
  if (FULL_TEXTS) checkInDevelopment('boxesOverlap', a)
  measure(a, sizeA, b, sizeB)
  return (depths[0] as number) > 0 && (depths[1] as number) > 0 && !isSame(a, b)
}

/**
 * Pushes two boxes apart by the shorter way, but not into `walls` or their `solidGrid`. They collide as equal masses,
 * each with its `bounce`. Returns the side of `a` that ran into `b`. Call it in a step, after the move:
 *
 *     ctx.move(hero)
 *     for (const crate of ctx.world.crate) if (separateBoxes(hero, HERO, crate, CRATE, walls).down) hero.grounded = true
 *
 * The options are those of `moveBox`. A box must have `vx` and `vy`, and be predicted, unless it is `immovable`.
 *
 * It tests only the current positions, so fast boxes can pass through each other. For tall stacks, use rigid bodies.
 */
export function separateBoxes(
  a: PlacedBox,
  optionsA: BoxOptions,
  b: PlacedBox,
  optionsB: BoxOptions,
  walls: readonly Wall[],
): Blocked {
  measure(a, optionsA, b, optionsB)
  if (!areInContact(a, b) || isSame(a, b)) return BLOCKED[0] as Blocked
  load(first, a, optionsA)
  load(second, b, optionsB)
  const isAbove = (first.numbers[1] as number) < (second.numbers[1] as number)
  const upper = isAbove ? optionsA : optionsB
  const stepsUp = !!upper.gravity && (depths[0] as number) > 0 && (depths[1] as number) <= STEP_UP * upper.height
  const axis = stepsUp || (depths[1] as number) <= (depths[0] as number) ? 1 : 0
  /** The direction from `a` to `b`. */
  const sign = (first.numbers[axis] as number) <= (second.numbers[axis] as number) ? 1 : -1
  const approaches = sign * ((first.numbers[2 + axis] as number) - (second.numbers[2 + axis] as number)) > 0
  if (!approaches && (depths[axis] as number) <= NOISE) return BLOCKED[0] as Blocked
  // Each box takes half of the depth, and then whatever the other could not take.
  giveWay(second, b, optionsB, walls, axis, sign, 2)
  giveWay(first, a, optionsA, walls, axis, -sign, 1)
  if (first.mobility !== 'free') giveWay(second, b, optionsB, walls, axis, sign, 1)
  releaseGrid()
  if (approaches) collide(2 + axis)
  if (!optionsA.immovable) writeBox(a as MovingBox, first.numbers)
  if (!optionsB.immovable) writeBox(b as MovingBox, second.numbers)
  return BLOCKED[(sign < 0 ? LEFT : RIGHT) << (2 * axis)] as Blocked
}

/** Reads both positions, and fills `depths`. */
function measure(a: PlacedBox, sizeA: BoxSize, b: PlacedBox, sizeB: BoxSize): void {
  readPosition(a, first.numbers)
  readPosition(b, second.numbers)
  depths[0] = (sizeA.width + sizeB.width) / 2 - Math.abs((first.numbers[0] as number) - (second.numbers[0] as number))
  depths[1] = (sizeA.height + sizeB.height) / 2 - Math.abs((first.numbers[1] as number) - (second.numbers[1] as number))
  const shortest = Math.min(sizeA.width, sizeA.height, sizeB.width, sizeB.height)
  if (!(shortest >= 0 && Number.isFinite(depths[0] + depths[1]))) refuse(a, sizeA, b, sizeB)
}

function refuse(a: PlacedBox, sizeA: BoxSize, b: PlacedBox, sizeB: BoxSize): never {
  const describe = ({ x, y }: PlacedBox, { width, height }: BoxSize) => `${width} by ${height} at (${x}, ${y})`
  throw new NetError(
    'BAD_ARGUMENT',
    `The boxes are ${describe(a, sizeA)} and ${describe(b, sizeB)}.`,
    'Pass each entity, which needs the number fields x and y, followed by its { width, height }.',
  )
}

/** `tickmesh check` gives a step a proxy of its entity, so two objects can be one entity. */
function isSame(a: object, b: object): boolean {
  return a === b || (isEntity(a) && isEntity(b) && a._parts === b._parts)
}

/** Rounding can leave a gap under a box that stands on another. Such a gap counts as contact. */
function areInContact(a: object, b: object): boolean {
  const axis = (depths[0] as number) < (depths[1] as number) ? 0 : 1
  if ((depths[1 - axis] as number) <= NOISE) return false
  return -(depths[axis] as number) <= NOISE + Math.max(stepsOf(a)[axis] as number, stepsOf(b)[axis] as number) / 2
}

function load(into: BoxOfPair, box: PlacedBox, options: BoxOptions): void {
  if (FULL_TEXTS && checkInDevelopment('separateBoxes', box) && options !== (box as object))
    checkStepOptions('moveBox', options)
  loadOptions(box, options)
  if (!options.immovable || ('vx' in box && 'vy' in box)) readBox(box as MovingBox, into.numbers)
  else into.numbers[2] = into.numbers[3] = 0
  state.set(into.numbers)
  boxMotion.dt = 0
  checkNumbers('separateBoxes')
  into.bounce = boxMotion.bounce
  into.mobility = options.immovable ? 'immovable' : 'free'
}

/** Moves a box by the remaining depth divided by `shares`, or as far as there is room. */
function giveWay(
  one: BoxOfPair,
  box: object,
  options: BoxOptions,
  walls: readonly Wall[],
  axis: number,
  sign: number,
  shares: number,
): void {
  if (one.mobility !== 'free') return
  const start = one.numbers[axis] as number
  const wanted = Math.max(0, depths[axis] as number) / shares
  loadOptions(box, options)
  state.set(one.numbers)
  // Looking one skin further also finds the floor under a box that need not move.
  sweep.distance = wanted + sweep.skin
  shift(wallBvhOf(walls), walls, axis, sign)
  const room = Math.abs((state[axis] as number) - start)
  if (room < sweep.distance - NOISE) one.mobility = 'stopped'
  one.numbers[axis] = start + sign * Math.min(room, wanted)
  depths[axis] = (depths[axis] as number) - Math.min(room, wanted)
}

/** Sets the velocities at this index. Each box rebounds from the velocity that both would have without a bounce. */
function collide(at: number): void {
  const a = first.numbers[at] as number
  const b = second.numbers[at] as number
  let common = (a + b) / 2
  if (first.mobility === 'immovable') common = a
  else if (second.mobility === 'immovable') common = b
  // A wall stops only a movement towards it.
  if (first.mobility === 'stopped' && common * (b - a) > 0) common = 0
  if (second.mobility === 'stopped' && common * (a - b) > 0) common = 0
  first.numbers[at] = common + (common - a) * first.bounce
  second.numbers[at] = common + (common - b) * second.bounce
}
