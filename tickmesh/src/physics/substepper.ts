/** Steps the scene of a job through its tick, in one substep or in several (`substep-planner.ts`). */

import { isMendedJob } from './behaviour-revisions.ts'
import { newState } from './body-state.ts'
import type { Model, StaticCollider } from './compiled-bodies.ts'
import { ContactCollector } from './contact-collector.ts'
import { DYNAMIC, FIXED, type Scene, type Settings } from './engine-interface.ts'
import { GhostCollisionFilter } from './ghost-collision-filter.ts'
import type { IntList } from './int-list.ts'
import type { SceneColliders } from './scene-colliders.ts'
import { JOB_SLICES } from './solver-job.ts'
import { TunnelingGuard } from './tunneling-guard.ts'
import { UnreportedContactDetector } from './unreported-contact-detector.ts'

const MIN_SUBSTEPS = 2
/** With one pass, a box that is hit squarely and hard begins to tumble. */
const PASSES = 3

const stoppedClock = () => 0

/**
 * Rapier reads the clock for statistics, even with its profiler off. That changes no result, but it takes time, and in
 * development, the clock throws inside a step.
 */
function stepWithoutClock(scene: { step(): void }): void {
  const clock = performance
  const { now } = clock
  Reflect.set(clock, 'now', stoppedClock)
  try {
    scene.step()
  } finally {
    Reflect.set(clock, 'now', now)
  }
}

type Fill = (job: Int32Array) => void

export class Substepper {
  readonly #model: Model
  readonly #scene: Scene<unknown, unknown>
  readonly #pieces: IntList
  readonly #contacts: ContactCollector
  readonly #walls: TunnelingGuard
  readonly #things: SceneColliders
  readonly #ghostCollisionFilter: GhostCollisionFilter
  readonly #fill: Fill
  readonly #next = newState()
  /** By the number of substeps. */
  readonly #settings = new Map<number, Settings>()

  /** `pieces` has the numbers of the pieces of scenery in the scene. `fill` fills the empty scene. */
  constructor(model: Model, scene: Scene<unknown, unknown>, pieces: IntList, things: SceneColliders, fill: Fill) {
    this.#things = things
    this.#ghostCollisionFilter = new GhostCollisionFilter(model, scene, things)
    this.#fill = fill
    this.#model = model
    this.#scene = scene
    this.#pieces = pieces
    this.#contacts = new ContactCollector(scene, pieces, model.max, new UnreportedContactDetector(model, scene, things))
    this.#walls = new TunnelingGuard(model.engine)
  }

  /** Returns the contacts, as in the result of a job. */
  run(job: Int32Array): IntList {
    const slices = job[JOB_SLICES] ?? 1
    this.#contacts.begin(job[0] ?? 0)
    if (slices === 1) this.#step(job, this.#model.settings.dt)
    else this.#runSlices(job, slices)
    return this.#contacts.found
  }

  /** Returns true if a body hit a seam. The scene then has copies of parts, which fit only this step. */
  #step(job: Int32Array, dt: number): boolean {
    stepWithoutClock(this.#scene)
    const hitSeam = isMendedJob(job) && this.#ghostCollisionFilter.wereHit(dt)
    if (hitSeam) {
      this.#startAgain(job)
      this.#ghostCollisionFilter.mend()
      stepWithoutClock(this.#scene)
    }
    const things = this.#things
    for (let body = 0; things.isBody(body); body++)
      if (things.typeOf(body).onContact !== undefined) this.#contacts.add(body, things.states, dt, isMendedJob(job))
    return hitSeam
  }

  #startAgain(job: Int32Array): void {
    this.#scene.clear()
    this.#fill(job)
    if (job[JOB_SLICES] !== 1) this.#lookFarAhead(job[0] ?? 0)
  }

  /** Any dynamic body may be hit, and then be fast. */
  #lookFarAhead(bodies: number): void {
    for (let body = 0; body < bodies; body++) if (this.#things.modeOf(body) === DYNAMIC) this.#scene.lookFarAhead(body)
  }

  #runSlices(job: Int32Array, slices: number): void {
    const bodies = job[0] ?? 0
    const settings = this.#settingsOf(slices)
    const scene = this.#scene
    this.#findWalls(bodies)
    this.#lookFarAhead(bodies)
    scene.configure(settings)
    try {
      for (let slice = 0; slice < slices; slice++) {
        const hitSeam = this.#step(job, settings.dt)
        for (let body = 0; body < bodies; body++) if (this.#things.modeOf(body) !== FIXED) this.#follow(body)
        if (hitSeam && slice + 1 < slices) this.#startAgain(job)
      }
    } finally {
      scene.configure(this.#model.settings)
    }
  }

  #findWalls(bodies: number): void {
    const walls = this.#walls
    walls.clear()
    for (let body = 0; body < bodies; body++) {
      const type = this.#things.typeOf(body)
      if (type.mode === FIXED && type.joints.length === 0)
        walls.add(type, this.#things.groupsOf(body), this.#things.stateOf(body))
    }
    for (let index = 0; index < this.#pieces.length; index++) {
      const piece = this.#model.scenery[this.#pieces.ints[index] ?? 0] as StaticCollider
      walls.add(piece, piece.groups, piece.state)
    }
  }

  /** Keeps the body's new state, or takes its move back. A joint may allow a body to be inside of a fixed body. */
  #follow(body: number): void {
    const type = this.#things.typeOf(body)
    const state = this.#things.stateOf(body)
    const isFree = this.#things.modeOf(body) === DYNAMIC && type.isCentred && type.joints.length === 0
    this.#scene.read(body, this.#next)
    if (isFree && this.#walls.block(type, this.#things.groupsOf(body), state, this.#next)) {
      this.#scene.stopAt(body, state)
      this.#scene.read(body, state)
    } else state.set(this.#next)
  }

  #settingsOf(slices: number): Settings {
    const { settings } = this.#model
    let sliced = this.#settings.get(slices)
    if (sliced === undefined) {
      const substeps = Math.max(MIN_SUBSTEPS, Math.ceil(settings.substeps / slices))
      sliced = { ...settings, dt: settings.dt / slices, substeps, passes: PASSES }
      this.#settings.set(slices, sliced)
    }
    return sliced
  }
}
