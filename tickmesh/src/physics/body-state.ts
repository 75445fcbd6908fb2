/**
 * The state of a body. All of it is in the entity's fields, so snapshots, rollbacks, journals and standbys need to know
 * nothing of physics. To compute with it, it is read into a Float64Array with these places, in 2D as in 3D.
 */
import { angle, cos, fixed, int, sin } from '@tickmesh/shared'
import { type AnyField, angleShift, FULL_TEXTS, ROUNDING } from '@tickmesh/shared/internal'
import { wrong } from './check-declarations.ts'

export const POSITION = 0
export const VELOCITY = 3
export const SPIN = 6
/** x, y, z, w of a quaternion. In 2D, it follows from ANGLE. */
export const ROTATION = 9
export const ANGLE = 13
const STATE_LENGTH = 14

/** The fields of a body, with their places in the state. */
const PLACES = {
  2: { x: 0, y: 1, vx: 3, vy: 4, spin: 8, angle: ANGLE },
  3: { x: 0, y: 1, z: 2, vx: 3, vy: 4, vz: 5, spinX: 6, spinY: 7, spinZ: 8, qx: 9, qy: 10, qz: 11, qw: 12 },
} as const

/** The values of the field `calm`. From RESTING on, the rest of the value is a hash of the body and its neighbours. */
export const MOVING = 0
export const SLOW = 1
export const RESTING = 2
/** A body wakes when its hash changes, so it misses about one change in a million. */
export const REST_HASHES = 2 ** 20

/** Steps are powers of two, so that Rapier's 32-bit floats hold the values exactly. */
const POSITION_STEP_METRES = 1 / 4096
const SPEED_STEP_METRES = 1 / 1024
const TOP_SPIN = 128
const MAX_STEPS = 2 ** 24
/** Speeds slide with the pose after a correction. Otherwise a trail, a camera or a bot that reads them would jerk. */
const SLIDES = { slide: true }

function powerOfTwoUpTo(value: number): number {
  let power = 2 ** 14
  while (power > value) power /= 2
  return power
}

function symmetric(option: string, limit: number, wantedStep: number): AnyField {
  const step = powerOfTwoUpTo(wantedStep)
  if (limit > MAX_STEPS * step)
    throw wrong(
      `the physics' ${option} is ${limit}, and bodies would not move exactly there.`,
      `Give at most ${MAX_STEPS * step}, or check unitsPerMetre.`,
    )
  const end = Math.ceil(limit / step) * step
  const field = fixed(-end, end, step, SLIDES)
  if (!FULL_TEXTS) return field
  return Object.assign(field, {
    remedy: `Correct the value, or raise ${option} in the options of the physics. If the game counts in pixels, set unitsPerMetre there, such as 100.`,
  })
}

export function bodyFields(
  dimensions: 2 | 3,
  metre: number,
  reach: number,
  topSpeed: number,
): Record<string, AnyField> {
  const position = symmetric('reach', reach, metre * POSITION_STEP_METRES)
  const velocity = symmetric('topSpeed', topSpeed, metre * SPEED_STEP_METRES)
  const spin = fixed(-TOP_SPIN, TOP_SPIN, 1 / 512, SLIDES)
  if (FULL_TEXTS)
    Object.assign(spin, { remedy: 'Correct the value. It is in radians per second, and no body spins faster.' })
  const calm = int(0, RESTING + REST_HASHES)
  if (dimensions === 2) return { x: position, y: position, angle: angle(16), vx: velocity, vy: velocity, spin, calm }
  const part = fixed(-1, 1, 1 / 16384)
  const rotation = { qx: part, qy: part, qz: part, qw: fixed(-1, 1, 1 / 16384, { initial: 1 }) }
  const speeds = { vx: velocity, vy: velocity, vz: velocity, spinX: spin, spinY: spin, spinZ: spin }
  return { x: position, y: position, z: position, ...rotation, ...speeds, calm }
}

/** Converts between the raw values of a body's fields and its state. */
export class BodyStateCodec {
  readonly names: readonly string[]
  /** The number of raw values. */
  readonly width: number
  /** For each raw value, its place in the state, and what one step of it is worth. */
  readonly places: Uint8Array
  readonly steps: Float64Array
  /** The offsets 0, 1, 2, … for `read` and `write`, where the raw values of one body lie side by side. */
  readonly packed: Int32Array
  readonly #limits: Int32Array
  readonly #angleShift: number

  constructor(dimensions: 2 | 3, fields: Readonly<Record<string, AnyField>>) {
    this.names = Object.keys(PLACES[dimensions])
    this.width = this.names.length
    this.places = Uint8Array.from(Object.values(PLACES[dimensions]))
    this.steps = Float64Array.from(this.names, (name) => fields[name]?.step ?? 1)
    this.packed = Int32Array.from(this.names, (_name, index) => index)
    this.#limits = Int32Array.from(this.names, (name) => fields[name]?.rawMax ?? 0)
    this.#angleShift = fields.angle === undefined ? 0 : angleShift(fields.angle)
  }

  /** True if the raw value at this index is a velocity or a spin. */
  isSpeed(index: number): boolean {
    const place = this.places[index] ?? 0
    return place >= VELOCITY && place < ROTATION
  }

  /** Reads `ints[offsets[i] + at]`. So it reads a row of a world, or, with the offsets 0, 1, 2, …, a row of a job. */
  read(ints: Int32Array, offsets: Int32Array, at: number, state: Float64Array): void {
    for (let i = 0; i < this.width; i++)
      state[this.places[i] ?? 0] = (ints[(offsets[i] ?? 0) + at] ?? 0) * (this.steps[i] ?? 0)
    if (this.#angleShift === 0) normalise(state)
    else turnByAngle(state)
  }

  /** Writes the state in the order of the raw values, but not rounded. */
  writeExact(state: Float64Array, floats: Float32Array, at: number): void {
    for (let i = 0; i < this.width; i++) floats[at + i] = state[this.places[i] ?? 0] ?? 0
  }

  /** Writes the state, or only its speeds. Values stop at the ends of their fields. */
  write(state: Float64Array, ints: Int32Array, offsets: Int32Array, at: number, onlySpeeds: boolean): void {
    for (let i = 0; i < this.width; i++) {
      const place = this.places[i] ?? 0
      const isSpeed = this.isSpeed(i)
      if (onlySpeeds && !isSpeed) continue
      const exact = (state[place] ?? 0) / (this.steps[i] ?? 1) || 0
      const limit = this.#limits[i] ?? 0
      let raw = exact + ROUNDING - ROUNDING
      // A speed that `DitheredRounding` has not put on a step goes towards 0, so that a weak drag still takes steps off it.
      if (isSpeed && !onlySpeeds) raw = Math.trunc(exact + Math.sign(exact) / 16)
      if (place === ANGLE) raw = (raw << this.#angleShift) >> this.#angleShift
      else if (raw > limit || raw < -limit) {
        raw = Math.sign(raw) * limit
        // Positions come first, so the velocity is written after this.
        if (place < VELOCITY) state[VELOCITY + place] = 0
      }
      ints[(offsets[i] ?? 0) + at] = raw
    }
  }
}

/** Sets the rotation of a state in 2D from its angle. */
export function turnByAngle(state: Float64Array): void {
  const half = (state[ANGLE] ?? 0) / 2
  state[ROTATION + 2] = half === 0 ? 0 : sin(half)
  state[ROTATION + 3] = half === 0 ? 1 : cos(half)
}

/** Rounded fields, or those that game code wrote, are no quaternion of length 1. All zeros count as no rotation. */
function normalise(state: Float64Array): void {
  let square = 0
  for (let i = ROTATION; i < ROTATION + 4; i++) square += (state[i] ?? 0) * (state[i] ?? 0)
  if (square === 0) state[ROTATION + 3] = 1
  else for (let i = ROTATION; i < ROTATION + 4; i++) state[i] = (state[i] ?? 0) / Math.sqrt(square)
}

/** Turns the vector `v` by the state's rotation if `sign` is 1, and back if it is -1. */
export function rotate(state: Float64Array, v: Float64Array, sign: number): void {
  const qx = sign * (state[ROTATION] ?? 0)
  const qy = sign * (state[ROTATION + 1] ?? 0)
  const qz = sign * (state[ROTATION + 2] ?? 0)
  const qw = state[ROTATION + 3] ?? 0
  const x = v[0] ?? 0
  const y = v[1] ?? 0
  const z = v[2] ?? 0
  const tx = 2 * (qy * z - qz * y)
  const ty = 2 * (qz * x - qx * z)
  const tz = 2 * (qx * y - qy * x)
  v[0] = x + qw * tx + qy * tz - qz * ty
  v[1] = y + qw * ty + qz * tx - qx * tz
  v[2] = z + qw * tz + qx * ty - qy * tx
}

/** Turns the state as its spin does in this time. */
export function turnBySpin(state: Float64Array, seconds: number): void {
  const speed = lengthAt(state, SPIN)
  if (speed === 0) return
  state[ANGLE] = (state[ANGLE] ?? 0) + (state[SPIN + 2] ?? 0) * seconds
  const scale = sin((speed * seconds) / 2) / speed
  const x = (state[SPIN] ?? 0) * scale
  const y = (state[SPIN + 1] ?? 0) * scale
  const z = (state[SPIN + 2] ?? 0) * scale
  const w = cos((speed * seconds) / 2)
  const qx = state[ROTATION] ?? 0
  const qy = state[ROTATION + 1] ?? 0
  const qz = state[ROTATION + 2] ?? 0
  const qw = state[ROTATION + 3] ?? 0
  state[ROTATION] = w * qx + x * qw + y * qz - z * qy
  state[ROTATION + 1] = w * qy + y * qw + z * qx - x * qz
  state[ROTATION + 2] = w * qz + z * qw + x * qy - y * qx
  state[ROTATION + 3] = w * qw - x * qx - y * qy - z * qz
}

/** Changes the position and rotation of `inner`, which count from `outer`, so that they count from the world's origin. */
export function placeIn(outer: Float64Array, inner: Float64Array): void {
  rotate(outer, inner, 1)
  for (let axis = 0; axis < 3; axis++) inner[axis] = (inner[axis] ?? 0) + (outer[axis] ?? 0)
  inner[ANGLE] = (inner[ANGLE] ?? 0) + (outer[ANGLE] ?? 0)
  const ax = outer[ROTATION] ?? 0
  const ay = outer[ROTATION + 1] ?? 0
  const az = outer[ROTATION + 2] ?? 0
  const aw = outer[ROTATION + 3] ?? 0
  const bx = inner[ROTATION] ?? 0
  const by = inner[ROTATION + 1] ?? 0
  const bz = inner[ROTATION + 2] ?? 0
  const bw = inner[ROTATION + 3] ?? 0
  inner[ROTATION] = aw * bx + ax * bw + ay * bz - az * by
  inner[ROTATION + 1] = aw * by - ax * bz + ay * bw + az * bx
  inner[ROTATION + 2] = aw * bz + ax * by - ay * bx + az * bw
  inner[ROTATION + 3] = aw * bw - ax * bx - ay * by - az * bz
}

/** The length of the vector at `values[at]`. */
export function lengthAt(values: Float64Array, at: number): number {
  const x = values[at] ?? 0
  const y = values[at + 1] ?? 0
  const z = values[at + 2] ?? 0
  return Math.sqrt(x * x + y * y + z * z)
}

export function isZeroAt(values: Float64Array, at: number): boolean {
  return values[at] === 0 && values[at + 1] === 0 && values[at + 2] === 0
}

/** Writes the speed of a body's fastest point to `speeds[at]`. Where V8 does not inline `lengthAt`, that allocates. */
export function putTopSpeed(
  state: Float64Array,
  body: { readonly radius: number },
  speeds: Float64Array,
  at: number,
): void {
  let linear = 0
  let angular = 0
  for (let axis = 0; axis < 3; axis++) {
    linear += (state[VELOCITY + axis] ?? 0) * (state[VELOCITY + axis] ?? 0)
    angular += (state[SPIN + axis] ?? 0) * (state[SPIN + axis] ?? 0)
  }
  speeds[at] = Math.sqrt(linear) + Math.sqrt(angular) * body.radius
}

export function newState(): Float64Array {
  const state = new Float64Array(STATE_LENGTH)
  state[ROTATION + 3] = 1
  return state
}
