/** Changes a box's velocity for one tick in the order of Phaser's Arcade physics: gravity, acceleration or drag, limits. */
import { NetError } from '../errors/error.ts'
import { state } from './box-sweep.ts'
import type { ArcadeOptions } from './box-types.ts'
import { boxMotion } from './load-box.ts'

/** These have one number for each axis. */
export const acceleration = /* @__PURE__ */ new Float64Array(2)
const drag = /* @__PURE__ */ new Float64Array(2)
/** The third limit is that of the speed. */
const limits = /* @__PURE__ */ new Float64Array(3)

export function updateVelocity(options: ArcadeOptions): void {
  readOptions(options)
  const { dt, gravity } = boxMotion
  state[3] = (state[3] as number) + gravity * dt
  for (let axis = 0; axis < 2; axis++) {
    let velocity = (state[2 + axis] as number) + (acceleration[axis] as number) * dt
    const loss = (drag[axis] as number) * dt
    const limit = limits[axis] as number
    if (!(loss >= 0 && limit >= 0 && (limits[2] as number) >= 0)) refuse(options)
    if (acceleration[axis] === 0) velocity -= Math.min(Math.max(velocity, -loss), loss)
    state[2 + axis] = Math.min(Math.max(velocity, -limit), limit)
  }
  const vx = state[2] as number
  const vy = state[3] as number
  const scale = (limits[2] as number) / Math.sqrt(vx * vx + vy * vy)
  if (!(scale < 1)) return
  state[2] = vx * scale
  state[3] = vy * scale
}

function readOptions(options: ArcadeOptions): void {
  drag[0] = drag[1] = 0
  limits[0] = limits[1] = limits[2] = Number.POSITIVE_INFINITY
  // With `??`, V8 would allocate the numbers.
  if (options.dragX !== undefined) drag[0] = options.dragX
  if (options.dragY !== undefined) drag[1] = options.dragY
  if (options.maxVelocityX !== undefined) limits[0] = options.maxVelocityX
  if (options.maxVelocityY !== undefined) limits[1] = options.maxVelocityY
  if (options.maxSpeed !== undefined) limits[2] = options.maxSpeed
}

function refuse(options: ArcadeOptions): never {
  const given = Object.entries(options).map(([name, value]) => `arcade.${name} ${value}`)
  throw new NetError(
    'BAD_ARGUMENT',
    `moveBox got ${given.join(', ')}.`,
    'Give numbers of at least 0. For no limit, leave the option out.',
  )
}
