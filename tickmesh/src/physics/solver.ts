/**
 * Computes a job in a new world of Rapier. A world that lived on would remember contacts and forces that no snapshot
 * has, and a client could not get the server's result again after a rollback (docs/decisions/028).
 */
import { lengthAt, newState, SPIN, VELOCITY } from './body-state.ts'
import { BOX_LENGTH, boxesMeet, putBox } from './bounds.ts'
import { FIXED, KINEMATIC, SCENERY, type Scene } from './engine.ts'
import { IntList } from './int-list.ts'
import { BODY_HEAD, JOB_HEAD, JOB_SLICES, JOINT_LENGTH } from './job.ts'
import type { BodyType, Model, Piece } from './model.ts'
import { isMendedJob } from './revision.ts'
import { SceneThings } from './scene-things.ts'
import { SlicedStep } from './sliced-step.ts'

/** A body can get this much faster in one tick than the fastest one was, in metres per second and as a factor. */
const GAINED_SPEED = 3
const GAIN = 2

export interface JobSolver {
  /** Replaces the content of `result`. */
  solve(job: IntList, result: IntList): void
}

export class Solver implements JobSolver {
  readonly #model: Model
  readonly #scene: Scene<unknown, unknown>
  readonly #stride: number
  readonly #boxes: Float64Array
  readonly #allBoxes = new Float64Array(BOX_LENGTH)
  /** The numbers of the pieces of scenery in the scene. They come after the bodies. */
  readonly #pieces = new IntList()
  readonly #state = newState()
  readonly #step: SlicedStep

  /** The scene is empty between two jobs, so solvers can share it. */
  constructor(model: Model, scene: Scene<unknown, unknown>) {
    this.#model = model
    this.#scene = scene
    this.#stride = BODY_HEAD + model.codec.width
    this.#boxes = new Float64Array(model.most * BOX_LENGTH)
    const things = new SceneThings(model, this.#pieces, this.#boxes)
    this.#step = new SlicedStep(model, scene, this.#pieces, things, (job, states) => this.#refill(job, states))
  }

  solve({ ints: job }: IntList, result: IntList): void {
    const { codec } = this.#model
    const scene = this.#scene
    const bodies = job[0] ?? 0
    try {
      this.#addBodies(job)
      this.#addScenery(bodies)
      this.#addJoints(job)
      const contacts = this.#step.run(job)
      result.length = 0
      result.extend(bodies * codec.width)
      for (let body = 0; body < bodies; body++) {
        scene.read(body, this.#state)
        if (isMendedJob(job)) codec.writeExact(this.#state, result.floats, body * codec.width)
        else codec.write(this.#state, result.ints, codec.packed, body * codec.width, false)
      }
      for (let at = 0; at < contacts.length; at++) result.push(contacts.ints[at] ?? 0)
    } finally {
      scene.clear()
    }
  }

  #typeOf(job: Int32Array, body: number): BodyType {
    return this.#model.bodies[job[JOB_HEAD + body * this.#stride] ?? 0] as BodyType
  }

  /** Reads the state from before the step. */
  #read(job: Int32Array, body: number, state: Float64Array): Float64Array {
    const at = JOB_HEAD + body * this.#stride
    this.#model.codec.read(job, this.#model.codec.packed, at + BODY_HEAD, state)
    if (job[at + 1] === FIXED) state.fill(0, VELOCITY, VELOCITY + 6)
    return state
  }

  /** Makes the scene anew, with the bodies in these states. */
  #refill(job: Int32Array, states: readonly Float64Array[]): void {
    this.#scene.clear()
    for (let body = 0; body < (job[0] ?? 0); body++) this.#addBody(job, body, states[body] as Float64Array)
    this.#addScenery(job[0] ?? 0)
    this.#addJoints(job)
  }

  #addBody(job: Int32Array, body: number, state: Float64Array): void {
    const at = JOB_HEAD + body * this.#stride
    const type = this.#typeOf(job, body)
    const isDriven = type.mode === KINEMATIC && isMendedJob(job)
    this.#scene.add(isDriven ? type.pivoted : type.solid, job[at + 2] ?? 0, job[at + 1] ?? 0, state)
    if (isDriven) this.#scene.lookFarAhead(body)
  }

  #addBodies(job: Int32Array): void {
    const { dt, unitsPerMetre } = this.#model.settings
    const bodies = job[0] ?? 0
    const boxes = this.#boxes
    const all = this.#allBoxes
    let fastest = 0
    for (let body = 0; body < bodies; body++) {
      const at = JOB_HEAD + body * this.#stride
      const type = this.#typeOf(job, body)
      const { extent } = type
      const state = this.#read(job, body, this.#state)
      this.#addBody(job, body, state)
      this.#step.note(body, type, job[at + 1] ?? 0, job[at + 2] ?? 0, state)
      putBox(extent, state, 0, boxes, body * BOX_LENGTH)
      const bySpin = job[JOB_SLICES] === 1 ? 0 : lengthAt(state, SPIN) * extent.radius
      fastest = Math.max(fastest, lengthAt(state, VELOCITY) + bySpin)
    }
    const margin = (GAIN * fastest + GAINED_SPEED * unitsPerMetre) * dt
    all.fill(Number.POSITIVE_INFINITY, 0, 3).fill(Number.NEGATIVE_INFINITY, 3)
    for (let at = 0; at < bodies * BOX_LENGTH; at += BOX_LENGTH) {
      for (let axis = 0; axis < 3; axis++) {
        boxes[at + axis] = (boxes[at + axis] ?? 0) - margin
        boxes[at + 3 + axis] = (boxes[at + 3 + axis] ?? 0) + margin
        all[axis] = Math.min(all[axis] ?? 0, boxes[at + axis] ?? 0)
        all[3 + axis] = Math.max(all[3 + axis] ?? 0, boxes[at + 3 + axis] ?? 0)
      }
    }
  }

  /** Adds only the pieces that a body can reach, so a large level costs little. */
  #addScenery(bodies: number): void {
    const { scenery } = this.#model
    this.#pieces.length = 0
    for (let number = 0; number < scenery.length; number++) {
      const { box, isSensor, solid, groups, state } = scenery[number] as Piece
      if (isSensor || !boxesMeet(box, 0, this.#allBoxes, 0)) continue
      let body = 0
      while (body < bodies && !boxesMeet(box, 0, this.#boxes, body * BOX_LENGTH)) body++
      if (body === bodies) continue
      this.#scene.add(solid, groups, SCENERY, state)
      this.#pieces.push(number)
    }
  }

  #addJoints(job: Int32Array): void {
    const first = JOB_HEAD + (job[0] ?? 0) * this.#stride
    for (let at = first; at < first + (job[1] ?? 0) * JOINT_LENGTH; at += JOINT_LENGTH) {
      const body = job[at] ?? 0
      this.#scene.join(this.#typeOf(job, body).joints[job[at + 2] ?? 0]?.joint, body, job[at + 1] ?? 0)
    }
  }
}
