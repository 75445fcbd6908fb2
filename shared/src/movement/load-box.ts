/** Prepares the sweep for one box: copies its options, and checks them and its state. */
import { refuseYUp } from '../collision/wall-collision.ts'
import { NetError } from '../errors/error.ts'
import { state, sweep } from './box-sweep.ts'
import type { BoxOptions } from './box-types.ts'
import { stepsOf } from './copy-box-state.ts'
import { cells, useGrid } from './solid-cells.ts'

/** In units of the box's shorter side. It covers the rounding to a step of a sixteenth of that side. */
const SKIN = 1 / 30
/** The thinnest skin, as a fraction of the usual one. It covers the rounding of a `float32`. */
const THINNEST = 1 / 64

/** V8 would allocate these numbers as arguments. */
class BoxMotion {
  dt = 0.5
  gravity = 0.5
  bounce = 0.5
}
export const boxMotion = /* @__PURE__ */ new BoxMotion()

/** Returns whether the names of the options should be checked. */
export function checkInDevelopment(call: string, box: object): boolean {
  refuseYUp(call, box)
  return 'world' in box && (box.world as { readonly strict?: boolean } | undefined)?.strict === true
}

export function loadOptions(box: object, options: BoxOptions): void {
  sweep.half[0] = options.width / 2
  sweep.half[1] = options.height / 2
  sweep.skin = SKIN * Math.min(options.width, options.height)
  // With `??`, V8 would allocate the numbers.
  boxMotion.gravity = 0
  boxMotion.bounce = 0
  if (options.gravity !== undefined) boxMotion.gravity = options.gravity
  if (options.bounce !== undefined) boxMotion.bounce = options.bounce
  if (options.arcade) thinSkin(box)
  cells.grid = undefined
  if (options.solidGrid !== undefined) useGrid(box, options.solidGrid, options)
}

/** Arcade's bodies have no skin. With the usual one, a box would often land, or fall off a ledge, one tick before them. */
function thinSkin(box: object): void {
  const steps = stepsOf(box)
  sweep.skin = Math.min(sweep.skin, Math.max(THINNEST * sweep.skin, 2 * (steps[0] as number), 2 * (steps[1] as number)))
}

export function checkNumbers(call: string): void {
  const { half, skin } = sweep
  const { dt, gravity, bounce } = boxMotion
  if (!(skin > 0 && bounce >= 0 && bounce <= 1 && Number.isFinite((half[0] as number) + (half[1] as number) + gravity)))
    refuseOptions(call)
  let sum = dt
  for (let index = 0; index < state.length; index++) sum += state[index] as number
  if (!(dt >= 0 && Number.isFinite(sum))) refuseState(call)
}

function refuseOptions(call: string): never {
  const [width, height] = sweep.half.map((half) => 2 * half)
  throw new NetError(
    'BAD_ARGUMENT',
    `${call} got width ${width}, height ${height}, gravity ${boxMotion.gravity} and bounce ${boxMotion.bounce}.`,
    'Give a width and a height above 0, a finite gravity, and a bounce from 0 to 1.',
  )
}

function refuseState(call: string): never {
  const hasDt = call === 'moveBox'
  throw new NetError(
    'BAD_ARGUMENT',
    `${call} got x ${state[0]}, y ${state[1]}, vx ${state[2]}, vy ${state[3]}${hasDt ? ` and dt ${boxMotion.dt}` : ''}.`,
    `Give the entity the number fields x, y, vx and vy, ${hasDt ? 'and pass the length of a tick in seconds' : 'or make it immovable'}.`,
  )
}
