/** The geometry of joints: where a body stands, how far its joint is torn, and where it must stand to close the joint. */
import { atan2, clamp, cos, sin } from '@tickmesh/shared'
import type { AnyVector, Joint2, Joint3 } from './body-declarations.ts'

export type Vector = readonly [x: number, y: number, z: number]
/** A quaternion of length 1. */
type Turn = readonly [x: number, y: number, z: number, w: number]

export interface Pose {
  readonly at: Vector
  readonly turn: Turn
}

const NO_TURN: Turn = [0, 0, 0, 1]
const NO_LIMITS = [-Infinity, Infinity] as const

export const vectorOf = ({ x, y, z = 0 }: AnyVector = { x: 0, y: 0 }): Vector => [x, y, z]
const plus = (a: Vector, b: Vector, times = 1): Vector => [
  a[0] + times * b[0],
  a[1] + times * b[1],
  a[2] + times * b[2],
]
const scaled = (a: Vector, times: number): Vector => plus([0, 0, 0], a, times)
const dot = (a: Vector, b: Vector) => a[0] * b[0] + a[1] * b[1] + a[2] * b[2]
const lengthOf = (a: Vector) => Math.sqrt(dot(a, a))
const back = ([x, y, z, w]: Turn): Turn => [-x, -y, -z, w]

/** First `b`, then `a`. */
function times([ax, ay, az, aw]: Turn, [bx, by, bz, bw]: Turn): Turn {
  return [
    aw * bx + ax * bw + ay * bz - az * by,
    aw * by + ay * bw + az * bx - ax * bz,
    aw * bz + az * bw + ax * by - ay * bx,
    aw * bw - ax * bx - ay * by - az * bz,
  ]
}

function turned(turn: Turn, vector: Vector): Vector {
  const [x, y, z] = times(times(turn, [...vector, 0]), back(turn))
  return [x, y, z]
}

/** Moves `pose` as if it were fixed to a body that goes from `from` to `to`. Without `turns`, it is only shifted. */
export function carried(pose: Pose, from: Pose, to: Pose, turns: boolean): Pose {
  const turn = turns ? times(to.turn, back(from.turn)) : NO_TURN
  return { at: plus(to.at, turned(turn, plus(pose.at, from.at, -1))), turn: times(turn, pose.turn) }
}

/** How far a point of the body, `reach` away from its position, may have gone between the two poses. */
export function wayBetween(a: Pose, b: Pose, reach: number): number {
  const [x, y, z] = times(a.turn, back(b.turn))
  return lengthOf(plus(a.at, b.at, -1)) + 2 * reach * lengthOf([x, y, z])
}

/** Returns the nearest pose that the joint allows for the body that declares it. A spring counts as a rope. */
export function closed(joint: Joint2 | Joint3, own: Pose, other: Pose): Pose {
  const given: Vector = 'axis' in joint ? vectorOf(joint.axis) : [0, 0, 1]
  const axis = scaled(given, 1 / lengthOf(given))
  const [min, max] = ('limits' in joint && joint.limits) || NO_LIMITS
  let { turn } = own
  if (joint.kind === 'fixed' || joint.kind === 'slider') turn = other.turn
  if (joint.kind === 'hinge') {
    const [x, y, z, w] = times(back(other.turn), own.turn)
    const half = clamp(atan2((w < 0 ? -1 : 1) * dot([x, y, z], axis), Math.abs(w)), min / 2, max / 2)
    turn = times(other.turn, [...scaled(axis, sin(half)), cos(half)])
  }
  const anchor = plus(other.at, turned(other.turn, vectorOf(joint.atOther)))
  const apart = plus(plus(own.at, turned(own.turn, vectorOf(joint.at))), anchor, -1)
  let play: Vector = [0, 0, 0]
  if ('length' in joint) play = lengthOf(apart) > joint.length ? scaled(apart, joint.length / lengthOf(apart)) : apart
  if (joint.kind === 'slider') {
    const along = turned(other.turn, axis)
    play = scaled(along, clamp(dot(apart, along), min, max))
  }
  return { at: plus(plus(anchor, play), turned(turn, vectorOf(joint.at)), -1), turn }
}
