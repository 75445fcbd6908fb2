/** Platformer physics: a box that falls, lands, slides and bounces. The results are the same in every engine. */
import { checkStepOptions } from '#check-options'
import { FULL_TEXTS } from '#texts'
import { type WallBvh, wallBvhOf } from '../collision/wall-bvh.ts'
import type { Wall } from '../collision/wall-collision.ts'
import { NetError } from '../errors/error.ts'
import { acceleration, updateVelocity } from './arcade-velocity.ts'
import { depenetrate, STEEPEST, slide, state, sweep, touches } from './box-sweep.ts'
import { type ArcadeOptions, BLOCKED, type Blocked, type BoxOptions, DOWN, LEFT, RIGHT, UP } from './box-types.ts'
import { type MovingBox, readBox, writeBox } from './copy-box-state.ts'
import { boxMotion, checkInDevelopment, checkNumbers, loadOptions } from './load-box.ts'
import { cells, releaseGrid } from './solid-cells.ts'

/** A faster box takes longer substeps. It may then cut a corner, but each substep is still swept. */
const MAX_SUBSTEPS = 64
/** In halves of the box's shorter side. It is less than half of the thinnest skin. */
const MIN_OVERLAP = 1 / 2048

/** How far the box would move along each axis in this tick, if there were no walls. */
const path = /* @__PURE__ */ new Float64Array(2)

/**
 * Moves a box by its velocity for one tick, as Phaser's Arcade physics does. The box falls, lands, slides along walls
 * and bounces off them. To run or to jump, change `vx` and `vy`. Returns the sides that ran into a wall.
 *
 *     const HERO = { width: 24, height: 32, gravity: 900 }
 *
 *     motion(hero, { move }, dt) {
 *       hero.vx = move.x * 200
 *       hero.grounded = moveBox(hero, dt, walls, HERO).down
 *     }
 *
 * `y` points down. A wall with `oneWay: true` stops the box only from above. Pass the same list each time: the first
 * call builds an index for it, and freezes it. Its walls must not move.
 *
 * `ax` and `ay` are the acceleration in this tick, in units per second². The option `arcade` has drag and speed limits,
 * and `solidGrid` makes walls of a grid's cells, which may change.
 *
 * The step of `x` and `y` may be at most 1/16 of the box's shorter side, and the range of `vy` limits the falling
 * speed. The box bounces only along x and y, also on a slope. To drop through one-way walls, pass a second list without
 * them.
 */
export function moveBox(
  box: MovingBox,
  dt: number,
  walls: readonly Wall[],
  options: BoxOptions,
  ax?: number,
  ay?: number,
): Blocked {
  // V8 must inline this function, or it would allocate the numbers. So it only stores them.
  boxMotion.dt = dt
  acceleration[0] = acceleration[1] = 0
  if (ax !== undefined) acceleration[0] = ax
  if (ay !== undefined) acceleration[1] = ay
  return move(box, walls, options)
}

/** Do not split this function. V8 would inline it into `moveBox`, which would then be too large to be inlined itself. */
function move(box: MovingBox, walls: readonly Wall[], options: BoxOptions): Blocked {
  if (FULL_TEXTS && checkInDevelopment('moveBox', box)) checkStepOptions('moveBox', options)
  loadOptions(box, options)
  readBox(box, state)
  checkNumbers('moveBox')
  if (!Number.isFinite((acceleration[0] as number) + (acceleration[1] as number))) refuseAcceleration()
  if (cells.grid !== undefined) assumeFloor()
  const tree = wallBvhOf(walls)
  depenetrate(tree, walls)
  if (options.arcade) return finish(box, flyAsArcade(tree, walls, options.arcade))
  const { skin } = sweep
  const { dt, bounce } = boxMotion
  let { gravity } = boxMotion
  const startY = state[1] as number
  const vy = state[3] as number
  const stands = vy === 0 && Math.sign(gravity) * (gravity + (acceleration[1] as number)) > 0
  // Adding 0 would turn -0 into 0.
  if (acceleration[0] !== 0) state[2] = (state[2] as number) + (acceleration[0] as number) * dt
  if (acceleration[1] !== 0) gravity += acceleration[1] as number
  const vx = state[2] as number
  // This is exact for constant acceleration, so a jump is equally high at every tick rate.
  const dy = (vy + (gravity * dt) / 2) * dt
  path[0] = (vx - ((acceleration[0] as number) * dt) / 2) * dt
  path[1] = dy
  const sides = followPath(tree, walls, stands, false, 0)
  if (sides & (LEFT | RIGHT)) state[2] = 0 - vx * bounce
  state[3] = vy + gravity * dt
  if (!(sides & (UP | DOWN))) return finish(box, sides)
  // The speed at the moment of impact follows from the energy, so a bounce of 1 neither gains nor loses height.
  const rebound = bounce * Math.sqrt(Math.max(0, vy * vy + 2 * gravity * ((state[1] as number) - startY)))
  const comesToRest = stands || (gravity * dy > 0 && rebound * rebound <= 2 * Math.abs(gravity) * skin)
  state[3] = comesToRest ? 0 : 0 + (dy < 0 ? 1 : -1) * rebound
  return finish(box, sides)
}

function finish(box: MovingBox, sides: number): Blocked {
  if (cells.grid !== undefined) releaseGrid()
  writeBox(box, state)
  return BLOCKED[sides] as Blocked
}

function refuseAcceleration(): never {
  throw new NetError(
    'BAD_ARGUMENT',
    `moveBox got the acceleration ${acceleration.join(', ')}.`,
    'After the options, pass finite numbers for x and y, or nothing.',
  )
}

/** In Arcade, a box with a bounce never comes to rest: it rebounds from the speed that it gains in each tick. */
function mayStand(): boolean {
  const { dt, gravity, bounce } = boxMotion
  return gravity !== 0 && Math.abs(state[3] as number) <= bounce * Math.abs(gravity) * dt
}

/** Where the cells are unknown, a box that rests on the border between two rows is taken to stand on a floor. */
function assumeFloor(): void {
  const sign = boxMotion.gravity < 0 ? -1 : 1
  const feet = (state[1] as number) + sign * (sweep.half[1] as number)
  const border = Math.round(feet / cells.size)
  if (mayStand() && Math.abs(feet - border * cells.size) <= sweep.skin)
    cells.assumedFloor = (border + Math.min(0, sign)) | 0
}

/** Changes the velocity first, and then moves by the new one (semi-implicit Euler). Returns the blocked sides. */
function flyAsArcade(tree: WallBvh, walls: readonly Wall[], options: ArcadeOptions): number {
  const { dt, gravity, bounce } = boxMotion
  // At the top of a jump, the box is at rest too, but must not snap to a platform below it.
  const stood = mayStand() && touches(tree, walls, 1, gravity < 0 ? -1 : 1)
  updateVelocity(options)
  const vx = state[2] as number
  const vy = state[3] as number
  path[0] = vx * dt
  path[1] = vy * dt
  const sides = stood && vy * gravity > 0 ? followPath(tree, walls, true, true, 0) : followFurthest(tree, walls)
  if (sides & (LEFT | RIGHT)) state[2] = 0 - vx * bounce
  if (sides & (UP | DOWN)) state[3] = 0 - vy * bounce
  return sides
}

/**
 * Arcade moves along both axes, and then leaves a tile by the shorter way. At a corner, sweeping gives the same result
 * if the axes take the order that gets the box further.
 */
function followFurthest(tree: WallBvh, walls: readonly Wall[]): number {
  const startX = state[0] as number
  const startY = state[1] as number
  const sides = followPath(tree, walls, false, true, 0)
  if (sides === 0 || path[0] === 0 || path[1] === 0) return sides
  const x = state[0] as number
  const y = state[1] as number
  state[0] = startX
  state[1] = startY
  const otherSides = followPath(tree, walls, false, true, 1)
  const gain = Math.sign(path[0] as number) * (state[0] - x) + Math.sign(path[1] as number) * (state[1] - y)
  if (otherSides !== sides && gain > 0) return otherSides
  state[0] = x
  state[1] = y
  return sides
}

/**
 * Returns the sides that ran into a wall. With `needsOverlap`, a move that ends exactly at a wall is not blocked yet, as
 * in Arcade. With round numbers, most jumps end that way.
 */
function followPath(
  tree: WallBvh,
  walls: readonly Wall[],
  stands: boolean,
  needsOverlap: boolean,
  firstAxis: number,
): number {
  const { half, skin } = sweep
  const dx = path[0] as number
  const dy = path[1] as number
  const halves = Math.max(Math.abs(dx) / (half[0] as number), Math.abs(dy) / (half[1] as number))
  const substeps = Math.min(MAX_SUBSTEPS, 1 + Math.floor(halves))
  const overlap = MIN_OVERLAP * Math.min(half[0] as number, half[1] as number)
  let sides = 0
  // If y comes first, the moves along x are one round late.
  for (let round = 0; round < substeps + firstAxis; round++) {
    sweep.distance = Math.abs(dx) / substeps
    sweep.snap = skin
    if (needsOverlap && sweep.distance > skin) sweep.snap = -overlap
    const movesX = round >= firstAxis && dx !== 0 && !(sides & (LEFT | RIGHT))
    if (movesX && slide(tree, walls, 0, dx < 0 ? -1 : 1)) sides |= dx < 0 ? LEFT : RIGHT
    sweep.distance = Math.abs(dy) / substeps
    sweep.snap = skin
    // A standing box follows the ground downhill. Otherwise it would hop, and miss jumps.
    if (stands) sweep.snap += (STEEPEST * Math.abs(dx)) / substeps
    else if (sides & (UP | DOWN)) continue
    else if (needsOverlap && sweep.distance > skin) sweep.snap = -overlap
    if (round < substeps && dy !== 0 && slide(tree, walls, 1, dy < 0 ? -1 : 1)) sides |= dy < 0 ? UP : DOWN
  }
  return sides
}
