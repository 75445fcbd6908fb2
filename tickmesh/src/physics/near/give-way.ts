/**
 * Offsets and different moments can draw a player's body inside another body. This pushes the two apart on the screen,
 * until they are as far apart as they really are, or no longer touch.
 *
 * The body whose place is less certain gives way. The player's own bodies never do. Those of other players give way to
 * everything, because their inputs are guessed, and because all eyes follow the ball.
 */
import { groupsMeet } from '../groups.ts'
import { groupsOf } from '../model.ts'
import { type Bodies, Point } from './bodies.ts'
import type { ShownBody } from './shown-body.ts'
import type { Timeline } from './timeline.ts'

/** Two bodies are next to each other within this many times the distance at which they touch. */
const NEXT_TO = 2

export class GiveWay {
  readonly #timeline: Timeline
  readonly #realA = new Point()
  readonly #realB = new Point()
  readonly #way = new Point()

  constructor(timeline: Timeline) {
    this.#timeline = timeline
  }

  /** `ints` is the drawn world. A later push may undo an earlier one, so those that matter most come last. */
  separate(bodies: Bodies<ShownBody>, seat: number, ints: Int32Array): void {
    const { all, count } = bodies
    for (let n = 0; n < count; n++) (all[n] as ShownBody).isContested = false
    for (let n = 0; n < count; n++) {
      const own = all[n] as ShownBody
      if (own.owner !== seat) continue
      for (let m = 0; m < count; m++)
        if ((all[m] as ShownBody).owner !== seat) this.#part(own, all[m] as ShownBody, ints)
    }
    for (let n = 0; n < count; n++) {
      const other = all[n] as ShownBody
      if (other.owner === seat || other.owner === 0) continue
      other.isContested = true
      for (let m = 0; m < n; m++) {
        const earlier = all[m] as ShownBody
        if (earlier.owner !== 0 && earlier.owner !== other.owner) this.#part(earlier, other, ints)
      }
      for (let m = 0; m < count; m++) {
        const thing = all[m] as ShownBody
        if (thing.owner === 0 && this.#part(thing, other, ints)) thing.isContested = true
      }
    }
  }

  /** Pushes `b` away from `a`, if need be. Returns true if they are next to each other. */
  #part(a: ShownBody, b: ShownBody, ints: Int32Array): boolean {
    const far = NEXT_TO * (a.of.radius + b.of.radius)
    const x = b.place.x - a.place.x
    const y = b.place.y - a.place.y
    const z = b.place.z - a.place.z
    if (x * x + y * y + z * z > far * far || a.row < 0 || b.row < 0 || !a.of.pushes || !b.of.pushes) return false
    if (groupsMeet(groupsOf(a.of.body, ints, a.row), groupsOf(b.of.body, ints, b.row))) this.#push(a, b, ints)
    return true
  }

  #push(a: ShownBody, b: ShownBody, ints: Int32Array): void {
    const radii = a.of.radius + b.of.radius
    const x = b.place.x - a.place.x
    const y = b.place.y - a.place.y
    const z = b.place.z - a.place.z
    const square = x * x + y * y + z * z
    if (square >= radii * radii || square === 0) return
    if (a.offsets.isEmpty && b.offsets.isEmpty && a.moment === b.moment) return
    if (!this.#read(a, a.moment, this.#realA) || !this.#read(b, a.moment, this.#realB)) return
    const realX = this.#realB.x - this.#realA.x
    const realY = this.#realB.y - this.#realA.y
    const realZ = this.#realB.z - this.#realA.z
    const least = Math.min(radii, Math.sqrt(realX * realX + realY * realY + realZ * realZ))
    const part = least / Math.sqrt(square) - 1
    if (part <= 0) return
    this.#way.x = x * part
    this.#way.y = y * part
    this.#way.z = z * part
    b.push(this.#way, ints)
  }

  #read({ of, id }: ShownBody, moment: number, place: Point): boolean {
    if (!this.#timeline.sample(of.type, id, moment, this.#timeline.scratch, 0)) return false
    place.read(of, this.#timeline.scratch, 0)
    return true
  }
}
