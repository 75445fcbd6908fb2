/** The object in which game code gets a contact, or what a ray has hit. */
import type { Contact } from '@tickmesh/shared/internal'
import { POSITION, SPIN, VELOCITY } from './body-state.ts'
import { DISTANCE, NORMAL, POINT, TOUCH_LENGTH } from './engine-interface.ts'

/** What a ray has hit. The object is reused by the next ray. */
export interface BodyHit extends Omit<Contact, 'speed'> {
  readonly distance: number
  /** With the option `in`: true if the body has called `teleported()` since it was seen. */
  readonly teleported?: true | undefined
}

export class ContactRecord implements Contact, BodyHit {
  id = 0
  type = ''
  isSensor = false
  /** The last number of `touch` is the speed of a contact, or the distance of a hit. */
  readonly touch = new Float64Array(TOUCH_LENGTH)
  x = 0
  y = 0
  z = 0
  normalX = 0
  normalY = 0
  normalZ = 0
  speed = 0
  distance = 0
  teleported: true | undefined

  /** Call this when `touch` is filled. */
  with(id: number, type: string, isSensor: boolean): this {
    const { touch } = this
    this.id = id
    this.type = type
    this.isSensor = isSensor
    this.x = touch[POINT] ?? 0
    this.y = touch[POINT + 1] ?? 0
    this.z = touch[POINT + 2] ?? 0
    this.normalX = touch[NORMAL] ?? 0
    this.normalY = touch[NORMAL + 1] ?? 0
    this.normalZ = touch[NORMAL + 2] ?? 0
    this.speed = touch[DISTANCE] ?? 0
    this.distance = this.speed
    return this
  }
}

/** How fast a body moves into the other thing at the point of the touch. Scenery has no state. */
export function closingSpeed(touch: Float64Array, state: Float64Array, other: Float64Array | undefined): number {
  return (other === undefined ? 0 : speedAlongNormal(touch, other)) - speedAlongNormal(touch, state)
}

function speedAlongNormal(touch: Float64Array, state: Float64Array): number {
  let speed = 0
  for (let axis = 0; axis < 3; axis++) {
    const next = (axis + 1) % 3
    const last = (axis + 2) % 3
    const bySpin =
      (state[SPIN + next] ?? 0) * ((touch[POINT + last] ?? 0) - (state[POSITION + last] ?? 0)) -
      (state[SPIN + last] ?? 0) * ((touch[POINT + next] ?? 0) - (state[POSITION + next] ?? 0))
    speed += ((state[VELOCITY + axis] ?? 0) + bySpin) * (touch[NORMAL + axis] ?? 0)
  }
  return speed
}
