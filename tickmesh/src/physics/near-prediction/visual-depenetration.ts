/**
 * Offsets and different moments can draw a player's body inside another body. This keeps the two apart on the screen:
 * round ones until they only touch, and others until their centres are as far apart as they really are.
 *
 * The body whose place is less certain gives way. The player's own bodies never do. The bodies of other players give
 * way to everything, because their inputs are guessed, and because all eyes follow the ball.
 */
import { groupsCollide } from '../collision-groups.ts'
import { type BodyType, groupsOf } from '../compiled-bodies.ts'
import { type BodyTrajectories, STILL, TrajectoryPoint } from './body-trajectories.ts'
import type { RenderFrameTimes } from './render-frame-times.ts'
import { type RenderedBody, SOFT } from './rendered-body.ts'
import type { SnapshotToPredictionTimeline } from './snapshot-to-prediction-timeline.ts'

/** Two bodies are next to each other within this many times the distance at which they touch. */
const NEXT_TO = 2.5
/** A body brakes a little softer than it may, so that it can still follow a player who moves. */
const BRAKING = 0.7 * SOFT
/** Bodies that press on each other overlap a little. Up to this part of their radii, they are drawn as they are. */
const SLACK = 0.02

export class VisualDepenetration {
  readonly #timeline: SnapshotToPredictionTimeline
  readonly #times: RenderFrameTimes
  readonly #realA = new TrajectoryPoint()
  readonly #realB = new TrajectoryPoint()
  readonly #way = new TrajectoryPoint()
  readonly #speed = new TrajectoryPoint()

  constructor(timeline: SnapshotToPredictionTimeline, times: RenderFrameTimes) {
    this.#timeline = timeline
    this.#times = times
  }

  /**
   * Call this before bodies are softened. Notes which bodies are next to a player, and brakes those that would hit the
   * player's own bodies.
   */
  foresee({ all, count }: BodyTrajectories<RenderedBody>, seat: number, ints: Int32Array): void {
    for (let n = 0; n < count; n++) (all[n] as RenderedBody).isAtPlayer = (all[n] as RenderedBody).owner !== 0
    for (let n = 0; n < count; n++) {
      const player = all[n] as RenderedBody
      if (player.owner === 0) continue
      for (let m = 0; m < count; m++) {
        const body = all[m] as RenderedBody
        if (body.owner === player.owner || !areNextTo(player, body)) continue
        body.isAtPlayer = true
        if (player.owner === seat && collide(player, body, ints)) this.#brake(player, body, ints)
      }
    }
  }

  /** `ints` is the drawn world. A later push may undo an earlier push, so the pushes that matter most come last. */
  separate({ all, count }: BodyTrajectories<RenderedBody>, seat: number, ints: Int32Array): void {
    for (let n = 0; n < count; n++) {
      const own = all[n] as RenderedBody
      if (own.owner !== seat) continue
      for (let m = 0; m < count; m++)
        if ((all[m] as RenderedBody).owner !== seat) this.#push(own, all[m] as RenderedBody, ints)
    }
    for (let n = 0; n < count; n++) {
      const other = all[n] as RenderedBody
      if (other.owner === seat || other.owner === 0) continue
      for (let m = 0; m < n; m++) {
        const earlier = all[m] as RenderedBody
        if (earlier.owner !== 0 && earlier.owner !== other.owner) this.#push(earlier, other, ints)
      }
      for (let m = 0; m < count; m++)
        if ((all[m] as RenderedBody).owner === 0) this.#push(all[m] as RenderedBody, other, ints)
    }
  }

  /** A ball that is drawn away from its place must not bounce off `own`, which it really misses. It slows down in time. */
  #brake(own: RenderedBody, b: RenderedBody, ints: Int32Array): void {
    const { seconds, runs } = this.#times
    if (!runs || !own.of.body.isRound || !b.of.body.isRound || !own.hasSpeed || !b.hasSpeed || !b.isAway) return
    const lastX = b.lastPlace.x - own.lastPlace.x
    const lastY = b.lastPlace.y - own.lastPlace.y
    const lastZ = b.lastPlace.z - own.lastPlace.z
    const last = Math.sqrt(lastX * lastX + lastY * lastY + lastZ * lastZ)
    const x = b.place.x - own.place.x
    const y = b.place.y - own.place.y
    const z = b.place.z - own.place.z
    const distance = Math.sqrt(x * x + y * y + z * z)
    // The longest step from which it can stop within the gap, if each frame's step is shorter by `less`.
    const less = BRAKING * b.of.radius * seconds * seconds
    const gap = Math.max(0, last - own.of.radius - b.of.radius)
    const longest = Math.sqrt((less * less) / 4 + 2 * less * gap) - less / 2
    if (last - distance <= longest || distance === 0) return
    const part = (last - longest) / distance - 1
    this.#way.x = x * part
    this.#way.y = y * part
    this.#way.z = z * part
    this.#speed.x = this.#way.x / seconds
    this.#speed.y = this.#way.y / seconds
    this.#speed.z = this.#way.z / seconds
    b.move(this.#way, this.#speed, ints)
  }

  /** Pushes `b` away from `a`, if need be. */
  #push(a: RenderedBody, b: RenderedBody, ints: Int32Array): void {
    const radii = a.of.radius + b.of.radius
    const x = b.place.x - a.place.x
    const y = b.place.y - a.place.y
    const z = b.place.z - a.place.z
    const square = x * x + y * y + z * z
    if (square >= radii * radii || square === 0 || !areNextTo(a, b) || !collide(a, b, ints)) return
    let min = radii * (1 - SLACK)
    if (!neverOverlap(a.of.body, b.of.body)) {
      if (a.offsets.isEmpty && b.offsets.isEmpty && a.moment === b.moment) return
      if (!this.#read(a, a.moment, this.#realA) || !this.#read(b, a.moment, this.#realB)) return
      const realX = this.#realB.x - this.#realA.x
      const realY = this.#realB.y - this.#realA.y
      const realZ = this.#realB.z - this.#realA.z
      min = Math.min(min, Math.sqrt(realX * realX + realY * realY + realZ * realZ))
    }
    const part = min / Math.sqrt(square) - 1
    if (part <= 0) return
    this.#way.x = x * part
    this.#way.y = y * part
    this.#way.z = z * part
    b.move(this.#way, STILL, ints)
  }

  #read({ of, id }: RenderedBody, moment: number, place: TrajectoryPoint): boolean {
    const { scratch } = this.#timeline
    if (!this.#timeline.sample(of.type, id, moment, scratch, 0)) return false
    place.read(of, scratch, 0)
    return true
  }
}

/** True if both are drawn, can push, and are next to each other. */
function areNextTo(a: RenderedBody, b: RenderedBody): boolean {
  const far = NEXT_TO * (a.of.radius + b.of.radius)
  const x = b.place.x - a.place.x
  const y = b.place.y - a.place.y
  const z = b.place.z - a.place.z
  if (a.isCarried || b.isCarried) return false
  return x * x + y * y + z * z <= far * far && a.row >= 0 && b.row >= 0 && a.of.pushes && b.of.pushes
}

/** True if the sum of their radii is the least distance that they should have. Joints may hold bodies inside each other. */
function neverOverlap(a: BodyType, b: BodyType): boolean {
  const isPushed = a.kind === 'dynamic' || b.kind === 'dynamic'
  return isPushed && a.isRound && b.isRound && a.joints.length + b.joints.length === 0
}

function collide(a: RenderedBody, b: RenderedBody, ints: Int32Array): boolean {
  return groupsCollide(groupsOf(a.of.body, ints, a.row), groupsOf(b.of.body, ints, b.row))
}
