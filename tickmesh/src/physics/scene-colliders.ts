/** Tells about the bodies and the pieces of scenery in the scene of a job, by their numbers in the scene. */
import { newState, turnByAngle, VELOCITY } from './body-state.ts'
import { BOX_LENGTH, boxesMeet } from './bounds.ts'
import type { BodyType, Collidable, Model, StaticCollider } from './compiled-bodies.ts'
import { DYNAMIC, FIXED } from './engine-interface.ts'
import { IntList } from './int-list.ts'
import { BODY_HEAD, JOB_HEAD } from './solver-job.ts'

const AT_ORIGIN = newState()

export class SceneColliders {
  /** The state of each body before the current step. */
  readonly states: Float64Array[] = []
  readonly #model: Model
  readonly #pieces: IntList
  readonly #boxes: Float64Array
  #job: Int32Array = new Int32Array(JOB_HEAD)
  /** The bodies that are not dynamic. */
  readonly #unpushed = new IntList()
  readonly #near = new IntList()

  /** The solver fills `pieces` with the scenery in the scene, and `boxes` with a box around the reach of each body. */
  constructor(model: Model, pieces: IntList, boxes: Float64Array) {
    this.#model = model
    this.#pieces = pieces
    this.#boxes = boxes
  }

  use(job: Int32Array): void {
    const { codec } = this.#model
    this.#job = job
    this.#unpushed.length = 0
    for (let body = 0; this.isBody(body); body++) {
      this.states[body] ??= newState()
      codec.read(job, codec.packed, this.#startOf(body) + BODY_HEAD, this.stateOf(body))
      if (this.modeOf(body) === FIXED) this.stateOf(body).fill(0, VELOCITY, VELOCITY + 6)
      if (this.modeOf(body) !== DYNAMIC) this.#unpushed.push(body)
    }
  }

  isBody(number: number): boolean {
    return number < (this.#job[0] ?? 0)
  }

  moves(number: number): boolean {
    return this.isBody(number) && this.modeOf(number) !== FIXED
  }

  thingOf(number: number): Collidable {
    return this.isBody(number) ? this.typeOf(number) : this.#pieceAt(number - (this.#job[0] ?? 0))
  }

  typeOf(body: number): BodyType {
    return this.#model.bodies[this.#job[this.#startOf(body)] ?? 0] as BodyType
  }

  stateOf(body: number): Float64Array {
    return this.states[body] as Float64Array
  }

  groupsOf(number: number): number {
    return this.isBody(number) ? (this.#job[this.#startOf(number) + 2] ?? 0) : this.thingOf(number).groups
  }

  /** Reads the state from before the step. Scenery counts as a body that rests at the origin. */
  read(number: number, state: Float64Array): void {
    state.set(this.isBody(number) ? this.stateOf(number) : AT_ORIGIN)
    if (this.#model.engine.dimensions === 2) turnByAngle(state)
  }

  /** The things that can push the body, and that it cannot push. The list is valid until the next call. */
  obstaclesNear(body: number): IntList {
    const near = this.#near
    const boxes = this.#boxes
    near.length = 0
    if (this.modeOf(body) !== DYNAMIC) return near
    for (let at = 0; at < this.#unpushed.length; at++) {
      const other = this.#unpushed.ints[at] ?? 0
      if (boxesMeet(boxes, body * BOX_LENGTH, boxes, other * BOX_LENGTH)) near.push(other)
    }
    for (let at = 0; at < this.#pieces.length; at++)
      if (boxesMeet(boxes, body * BOX_LENGTH, this.#pieceAt(at).box, 0)) near.push((this.#job[0] ?? 0) + at)
    return near
  }

  #pieceAt(index: number): StaticCollider {
    return this.#model.scenery[this.#pieces.ints[index] ?? 0] as StaticCollider
  }

  #startOf(body: number): number {
    return JOB_HEAD + body * (BODY_HEAD + this.#model.codec.width)
  }

  modeOf(body: number): number {
    return this.#job[this.#startOf(body) + 1] ?? 0
  }
}
