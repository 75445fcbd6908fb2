/** Reads where an entity is and how it is turned, and moves a child from one pose of its parent to another. */

import { floatBits, floatOfBits, wrapRawAngle } from '../fields/quantize.ts'
import type { Up } from '../fields/up-axis.ts'
import type { CompiledEntity, CompiledField } from '../game/compiled-game.ts'
import { centreOf } from '../game/position.ts'
import { cos, sin } from '../math/trig.ts'
import { rotateOnGrid, rotateQuaternionOnGrid } from './reversible-rotation.ts'

/** A pose is a Float64Array: x, y, z, a quaternion, and the angle from which the quaternion follows, if there is one. */
export const POSE_LENGTH = 8
const ROTATION = 3
const ANGLE = 7

const turn = /* @__PURE__ */ new Float64Array(POSE_LENGTH)
const own = /* @__PURE__ */ new Float64Array(POSE_LENGTH)
const point = /* @__PURE__ */ new Float64Array(4)
const gridSteps = /* @__PURE__ */ new Float64Array(4)

/** The fields that have the pose of one entity type. */
export class PoseFields {
  /** The position, or the fields that the hitbox names. Undefined for an axis that the type lacks. */
  readonly axes: readonly (CompiledField | undefined)[]
  readonly #angles: readonly CompiledField[]
  /** Empty if the type has none. */
  readonly quaternion: readonly CompiledField[]
  readonly #angle: CompiledField | undefined
  /** The axis about which `#angle` turns. */
  readonly #axis: number
  /** The axis along which a character jumps. */
  readonly upAxis: number

  constructor(type: Pick<CompiledEntity, 'fields' | 'position' | 'hitbox'>, up: Up) {
    // A client cannot repeat a move that depends on a hidden field.
    const known = type.fields.filter(({ field }) => field.visibility === 'public')
    const numbers = known.filter(({ field }) => ['int', 'fixed', 'float32'].includes(field.kind))
    const named = (name: string) => numbers.find((field) => field.name === name)
    this.axes = centreOf(type).map((axis) => numbers.find((field) => field === axis))
    const quaternion = ['qx', 'qy', 'qz', 'qw'].flatMap((name) => named(name) ?? [])
    this.#angles = known.filter(({ field }) => field.kind === 'angle')
    this.quaternion = quaternion.length === 4 ? quaternion : []
    this.#angle = this.quaternion.length === 0 ? this.#angles[0] : undefined
    this.#axis = this.axes[2] !== undefined && up !== 'z' ? 1 : 2
    this.upAxis = up === 'z' ? 2 : 1
  }

  /** Writes the pose of a row to `pose`, from index `at` on. Without `turns`, the entity counts as not turned. */
  read(ints: Int32Array, row: number, turns: boolean, pose: Float64Array, at = 0): void {
    pose.fill(0, at, at + POSE_LENGTH)
    pose[at + ROTATION + 3] = 1
    for (let n = 0; n < 3; n++) readField(this.axes[n], ints, row, pose, at + n)
    if (!turns) return
    for (let n = 0; n < this.quaternion.length; n++) readField(this.quaternion[n], ints, row, pose, at + ROTATION + n)
    if (this.#angle === undefined) return
    readField(this.#angle, ints, row, pose, at + ANGLE)
    pose[at + ROTATION + this.#axis] = sin((pose[at + ANGLE] as number) / 2)
    pose[at + ROTATION + 3] = cos((pose[at + ANGLE] as number) / 2)
  }

  /**
   * A child stands in `row` of `source`, on a parent at the pose `from`. Writes it to `outRow` of `out` as it stands on that
   * parent at the pose `to`. Values that leave a field's range are clamped.
   */
  follow(parent: PoseFields, source: Int32Array, row: number, poseDelta: PoseDelta, out: Int32Array, outRow: number) {
    const { from, to } = poseDelta
    let isTurned = false
    for (let n = ROTATION; n < POSE_LENGTH; n++) isTurned ||= from[n] !== to[n]
    this.read(source, row, true, own)
    if (isTurned) {
      findTurn(poseDelta)
      if (poseDelta.isReversible) this.#turnOnGrid(parent, poseDelta)
      else turnAround(poseDelta)
      multiply(turn, own, own)
      if (poseDelta.isReversible && this.quaternion.length > 0) this.#turnQuaternionOnGrid(source, row, poseDelta)
    }
    for (let n = 0; n < 3; n++) {
      const axis = this.axes[n]
      if (axis === undefined || parent.axes[n] === undefined) continue
      const { step, kind } = axis.field
      if (!isTurned && kind === 'float32') own[n] = (own[n] as number) + (to[n] as number) - (from[n] as number)
      // Rounding both ends, and not their difference, keeps a child with coarser fields from drifting.
      else if (!isTurned) {
        const steps = Math.round((to[n] as number) / step) - Math.round((from[n] as number) / step)
        own[n] = (own[n] as number) + steps * step
      }
      writeField(axis, own, n, out, outRow)
    }
    for (let n = 0; n < this.quaternion.length && isTurned; n++)
      writeField(this.quaternion[n] as CompiledField, own, ROTATION + n, out, outRow)
    // Other angles, such as an aim, are the child's own.
    for (let n = 0; n < this.#angles.length && isTurned; n++) {
      const angle = this.#angles[n] as CompiledField
      if (angle.name !== parent.#angle?.name) continue
      const by =
        Math.round((to[ANGLE] as number) / angle.field.step) - Math.round((from[ANGLE] as number) / angle.field.step)
      out[angle.offset + outRow] = wrapRawAngle(angle.field, (source[angle.offset + row] ?? 0) + by)
    }
  }

  /** Writes to `shift` how far `poseDelta` takes the child in `row`. */
  readShift(parent: PoseFields, ints: Int32Array, row: number, poseDelta: PoseDelta, shift: Float64Array): void {
    this.read(ints, row, false, own)
    for (let n = 0; n < 3; n++) point[n] = own[n] as number
    findTurn(poseDelta)
    turnAround(poseDelta)
    for (let n = 0; n < 3; n++) shift[n] = parent.axes[n] === undefined ? 0 : (own[n] as number) - (point[n] as number)
  }

  /** True if the row's quaternions in two worlds have opposite signs, so that a blend of them takes the long way round. */
  isFlipped(a: Int32Array, b: Int32Array, row: number): boolean {
    if (this.quaternion.length === 0) return false
    this.read(a, row, true, own)
    this.read(b, row, true, turn)
    let dot = 0
    for (let n = ROTATION; n < ANGLE; n++) dot += (own[n] as number) * (turn[n] as number)
    return dot < 0
  }

  /** Gives the row's quaternion the length 1. */
  normalize(ints: Int32Array, row: number): void {
    if (this.quaternion.length === 0) return
    this.read(ints, row, true, own)
    this.read(ints, row, false, turn)
    multiply(turn, own, own)
    for (let n = 0; n < 4; n++) writeField(this.quaternion[n] as CompiledField, own, ROTATION + n, ints, row)
  }

  /** Returns true if a field has changed. */
  translate(ints: Int32Array, row: number, shift: Float64Array): boolean {
    let hasMoved = false
    this.read(ints, row, false, own)
    for (let n = 0; n < 3; n++) {
      const axis = this.axes[n]
      if (axis === undefined) continue
      const before = ints[axis.offset + row]
      own[n] = (own[n] as number) + (shift[n] as number)
      writeField(axis, own, n, ints, row)
      hasMoved ||= before !== ints[axis.offset + row]
    }
    return hasMoved
  }

  /** Replaces the turned quaternion in `own` by one of the same sign that keeps the rotation on the parent exactly. */
  #turnQuaternionOnGrid(source: Int32Array, row: number, { from, to }: PoseDelta): void {
    for (let n = 0; n < 4; n++) {
      const { field, offset } = this.quaternion[n] as CompiledField
      if (field.kind === 'float32') return
      gridSteps[n] = field.step
      point[n] = source[offset + row] as number
    }
    rotateQuaternionOnGrid(point, gridSteps, from, ROTATION, -1)
    rotateQuaternionOnGrid(point, gridSteps, to, ROTATION, 1)
    let dot = 0
    for (let n = 0; n < 4; n++) dot += (point[n] as number) * (own[ROTATION + n] as number)
    for (let n = 0; n < 4; n++) own[ROTATION + n] = Math.sign(dot) * (point[n] as number) * (gridSteps[n] as number)
  }

  /** Like `turnAround`, but keeps the place on the parent exactly. */
  #turnOnGrid(parent: PoseFields, { from, to }: PoseDelta): void {
    for (let n = 0; n < 3; n++) {
      const field = this.axes[n]?.field
      const step = field === undefined || field.kind === 'float32' || parent.axes[n] === undefined ? 0 : field.step
      gridSteps[n] = step
      if (step === 0) point[n] = (own[n] as number) - (from[n] as number)
      else point[n] = Math.round((own[n] as number) / step) - Math.round((from[n] as number) / step)
    }
    rotateOnGrid(point, gridSteps, from, ROTATION, -1)
    rotateOnGrid(point, gridSteps, to, ROTATION, 1)
    for (let n = 0; n < 3; n++) {
      const step = gridSteps[n] as number
      if (step === 0) own[n] = (point[n] as number) + (to[n] as number)
      else own[n] = ((point[n] as number) + Math.round((to[n] as number) / step)) * step
    }
  }
}

/** Moves the position in `own` with a parent that turns by `turn`. */
function turnAround({ from, to }: PoseDelta): void {
  for (let n = 0; n < 3; n++) own[n] = (own[n] as number) - (from[n] as number)
  rotate(turn, own)
  for (let n = 0; n < 3; n++) own[n] = (own[n] as number) + (to[n] as number)
}

/** Two poses of a parent. */
export class PoseDelta {
  readonly from = new Float64Array(POSE_LENGTH)
  readonly to = new Float64Array(POSE_LENGTH)
  /** True if the parent has teleported between them. Only `HierarchySchema.readMove` sets it. */
  isTeleport = false
  /** Set this if the result is moved again and again, so that rounding errors would add up. */
  isReversible = false
  /** Without this, a child's quaternion may change its sign. */
  keepsSign = false
}

export function readField(
  of: CompiledField | undefined,
  ints: Int32Array,
  row: number,
  out: Float64Array,
  at: number,
): void {
  if (of === undefined) return
  const raw = ints[of.offset + row] ?? 0
  if (of.field.kind === 'float32') out[at] = floatOfBits(raw)
  else out[at] = raw * of.field.step
}

function writeField({ field, offset }: CompiledField, values: Float64Array, at: number, out: Int32Array, row: number) {
  const value = values[at] as number
  if (field.kind === 'float32') out[offset + row] = floatBits(value)
  else out[offset + row] = Math.min(field.rawMax, Math.max(field.rawMin, Math.round(value / field.step)))
}

/** Sets the rotation of `turn` to what leads from the rotation of `from` to that of `to`. */
function findTurn({ from, to, keepsSign }: PoseDelta): void {
  for (let n = ROTATION; n < ROTATION + 3; n++) turn[n] = -(from[n] as number)
  turn[ROTATION + 3] = from[ROTATION + 3] as number
  multiply(to, turn, turn)
  // An angle that wraps negates its quaternion. A child's must keep its sign, or it cannot be interpolated.
  if (keepsSign && (turn[ROTATION + 3] as number) < 0)
    for (let n = ROTATION; n < ANGLE; n++) turn[n] = -(turn[n] as number)
}

/** Sets the rotation of `out` to that of `b`, followed by that of `a`, with the length 1. */
function multiply(a: Float64Array, b: Float64Array, out: Float64Array): void {
  const ax = a[ROTATION] as number
  const ay = a[ROTATION + 1] as number
  const az = a[ROTATION + 2] as number
  const aw = a[ROTATION + 3] as number
  const bx = b[ROTATION] as number
  const by = b[ROTATION + 1] as number
  const bz = b[ROTATION + 2] as number
  const bw = b[ROTATION + 3] as number
  const x = aw * bx + ax * bw + ay * bz - az * by
  const y = aw * by - ax * bz + ay * bw + az * bx
  const z = aw * bz + ax * by - ay * bx + az * bw
  const w = aw * bw - ax * bx - ay * by - az * bz
  const length = Math.sqrt(x * x + y * y + z * z + w * w) || 1
  out[ROTATION] = x / length
  out[ROTATION + 1] = y / length
  out[ROTATION + 2] = z / length
  out[ROTATION + 3] = w / length
}

/** Turns the first three numbers of `vector` by the rotation of `pose`. */
export function rotate(pose: Float64Array, vector: Float64Array): void {
  const qx = pose[ROTATION] as number
  const qy = pose[ROTATION + 1] as number
  const qz = pose[ROTATION + 2] as number
  const qw = pose[ROTATION + 3] as number
  const x = vector[0] as number
  const y = vector[1] as number
  const z = vector[2] as number
  const tx = 2 * (qy * z - qz * y)
  const ty = 2 * (qz * x - qx * z)
  const tz = 2 * (qx * y - qy * x)
  vector[0] = x + qw * tx + qy * tz - qz * ty
  vector[1] = y + qw * ty + qz * tx - qx * tz
  vector[2] = z + qw * tz + qx * ty - qy * tx
}
