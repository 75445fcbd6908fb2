/**
 * Finds *leaps*: a game has written a far place into a body, and has not called `teleported()`. Screens show a leap as
 * one jump. The server does not look for leaps when it judges shots, so that recordings replay as they were played.
 */
import { type NearType, TrajectoryPoint } from './body-trajectories.ts'
import type { LeapFinder } from './snapshot-to-prediction-timeline.ts'

/** A leap is longer than this many radii, plus the way that the body goes in a second. */
const LEAP_RADII = 20

/** Where a body is, and its velocity there. */
export class MotionState {
  readonly place = new TrajectoryPoint()
  readonly velocity = new TrajectoryPoint()

  read(of: NearType, ints: Int32Array, row: number): void {
    this.place.read(of, ints, row)
    this.velocity.readFields(of.velocity, ints, row)
  }

  leapsTo({ place, velocity }: MotionState, { radius }: NearType): boolean {
    const x = place.x - this.place.x
    const y = place.y - this.place.y
    const z = place.z - this.place.z
    const beyond = Math.sqrt(x * x + y * y + z * z) - LEAP_RADII * radius
    return beyond > 0 && beyond > Math.max(velocity.length, this.velocity.length)
  }
}

export class DiscontinuityDetector implements LeapFinder {
  /** By the index of the entity type. */
  readonly #types: NearType[] = []
  readonly #from = new MotionState()
  readonly #to = new MotionState()

  constructor(types: readonly NearType[]) {
    for (const of of types) this.#types[of.type.index] = of
  }

  isBetween(typeIndex: number, a: Int32Array, rowA: number, b: Int32Array, rowB: number): boolean {
    const of = this.#types[typeIndex] as NearType
    this.#from.read(of, a, rowA)
    this.#to.read(of, b, rowB)
    return this.#from.leapsTo(this.#to, of)
  }
}
