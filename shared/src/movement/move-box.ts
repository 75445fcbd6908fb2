/** Platformer physics: a box that falls, lands, slides and bounces. The results are the same in every engine. */
import { checkStepOptions } from '#check-options'
import { FULL_TEXTS } from '#texts'
import { wallBvhOf } from '../collision/wall-bvh.ts'
import { refuseYUp, type Wall } from '../collision/wall-collision.ts'
import { NetError } from '../errors/error.ts'
import { depenetrate, STEEPEST, slide, state, sweep } from './box-sweep.ts'
import { type MovingBox, readBox, writeBox } from './copy-box-state.ts'

interface BoxOptions {
  /** The box is centred on the entity's `x` and `y`. */
  readonly width: number
  readonly height: number
  /** In units per second², towards greater `y`; 0 by default. */
  readonly gravity?: number
  /** The fraction of its speed with which the box rebounds from a wall, 0 to 1; 0 by default. */
  readonly bounce?: number
}

/** The sides of a box that ran into a wall. `down` is the side of the greater `y`. */
type Blocked = Readonly<Record<'left' | 'right' | 'up' | 'down', boolean>>

const LEFT = 1
const RIGHT = 2
const UP = 4
const DOWN = 8
/** One object for each set of sides, so that a caller may keep its result. */
const BLOCKED = /* @__PURE__ */ Array.from({ length: 16 }, (_, sides) =>
  Object.freeze({ left: !!(sides & LEFT), right: !!(sides & RIGHT), up: !!(sides & UP), down: !!(sides & DOWN) }),
)

/** In units of the box's shorter side. It covers the rounding to a step of a sixteenth of that side. */
const SKIN = 1 / 30
/** A faster box takes longer substeps. It may then cut a corner, but each substep is still swept. */
const MAX_SUBSTEPS = 64

/** V8 would allocate these numbers as arguments. */
class BoxMotion {
  dt = 0.5
  gravity = 0.5
  bounce = 0.5
}
const boxMotion = /* @__PURE__ */ new BoxMotion()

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
 */
export function moveBox(box: MovingBox, dt: number, walls: readonly Wall[], options: BoxOptions): Blocked {
  if (FULL_TEXTS) checkInDevelopment(box, options)
  readOptions(options)
  boxMotion.dt = dt
  readBox(box, state)
  const sides = fly(walls)
  writeBox(box, state)
  return BLOCKED[sides] as Blocked
}

function checkInDevelopment(box: object, options: BoxOptions): void {
  refuseYUp('moveBox', box)
  if ('world' in box && (box.world as { readonly strict?: boolean } | undefined)?.strict)
    checkStepOptions('moveBox', options)
}

function readOptions(options: BoxOptions): void {
  sweep.half[0] = options.width / 2
  sweep.half[1] = options.height / 2
  sweep.skin = SKIN * Math.min(options.width, options.height)
  // With `??`, V8 would allocate the numbers.
  boxMotion.gravity = 0
  boxMotion.bounce = 0
  if (options.gravity !== undefined) boxMotion.gravity = options.gravity
  if (options.bounce !== undefined) boxMotion.bounce = options.bounce
}

function checkNumbers(): void {
  const { half, skin } = sweep
  const { dt, gravity, bounce } = boxMotion
  if (!(skin > 0 && bounce >= 0 && bounce <= 1 && Number.isFinite((half[0] as number) + (half[1] as number) + gravity)))
    refuseOptions()
  let sum = dt
  for (let index = 0; index < state.length; index++) sum += state[index] as number
  if (!(dt >= 0 && Number.isFinite(sum))) refuseState()
}

function refuseOptions(): never {
  const [width, height] = sweep.half.map((half) => 2 * half)
  throw new NetError(
    'BAD_ARGUMENT',
    `moveBox got width ${width}, height ${height}, gravity ${boxMotion.gravity} and bounce ${boxMotion.bounce}.`,
    'Give a width and a height above 0, a finite gravity, and a bounce from 0 to 1.',
  )
}

function refuseState(): never {
  throw new NetError(
    'BAD_ARGUMENT',
    `moveBox got x ${state[0]}, y ${state[1]}, vx ${state[2]}, vy ${state[3]} and dt ${boxMotion.dt}.`,
    'Give the entity the number fields x, y, vx and vy, and pass the length of a tick in seconds.',
  )
}

/** Returns the sides that ran into a wall. */
function fly(walls: readonly Wall[]): number {
  checkNumbers()
  const tree = wallBvhOf(walls)
  depenetrate(tree, walls)
  const { half, skin } = sweep
  const { dt, gravity, bounce } = boxMotion
  const startY = state[1] as number
  const vx = state[2] as number
  const vy = state[3] as number
  // This is exact for constant gravity, so a jump is equally high at every tick rate.
  const dy = (vy + (gravity * dt) / 2) * dt
  const dx = vx * dt
  const halves = Math.max(Math.abs(dx) / (half[0] as number), Math.abs(dy) / (half[1] as number))
  const substeps = Math.min(MAX_SUBSTEPS, 1 + Math.floor(halves))
  const stands = vy === 0 && gravity !== 0
  let sides = 0
  for (let substep = 0; substep < substeps; substep++) {
    sweep.distance = Math.abs(dx) / substeps
    sweep.snap = skin
    if (dx !== 0 && !(sides & (LEFT | RIGHT)) && slide(tree, walls, 0, dx < 0 ? -1 : 1)) sides |= dx < 0 ? LEFT : RIGHT
    // A standing box follows the ground downhill. Otherwise it would hop, and miss jumps.
    if (stands) sweep.snap += (STEEPEST * Math.abs(dx)) / substeps
    else if (sides & (UP | DOWN)) continue
    sweep.distance = Math.abs(dy) / substeps
    if (dy !== 0 && slide(tree, walls, 1, dy < 0 ? -1 : 1)) sides |= dy < 0 ? UP : DOWN
  }
  if (sides & (LEFT | RIGHT)) state[2] = 0 - vx * bounce
  state[3] = vy + gravity * dt
  if (!(sides & (UP | DOWN))) return sides
  // The speed at the moment of impact follows from the energy, so a bounce of 1 neither gains nor loses height.
  const rebound = bounce * Math.sqrt(Math.max(0, vy * vy + 2 * gravity * ((state[1] as number) - startY)))
  const comesToRest = stands || (gravity * dy > 0 && rebound * rebound <= 2 * Math.abs(gravity) * skin)
  state[3] = comesToRest ? 0 : 0 + (dy < 0 ? 1 : -1) * rebound
  return sides
}
