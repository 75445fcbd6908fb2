/**
 * A job is all that Rapier needs to move some islands by one tick, as integers. Its result depends on nothing else.
 *
 *     job       bodies, joints, revision, substeps, then for each body [type, mode, groups, raw values…],
 *               for each joint [body, other, number]
 *     result    for each body [raw values…], then for each contact [body, other, point, normal, speed]
 *
 * In a contact, `other` is the number of a body, or -1 minus the number of a piece of scenery. The rest are floats.
 * From revision 2 on, the values of a result are floats, too: how they are rounded depends on the tick.
 */
import type { World } from '@tickmesh/shared/internal'
import { JOB_REVISION } from './behaviour-revisions.ts'
import { type BodyList, NO_JOINT, PAIR_LENGTH } from './body-list.ts'
import type { BodyType, Model } from './compiled-bodies.ts'
import { DYNAMIC } from './engine-interface.ts'
import { IntList } from './int-list.ts'
import type { Islands } from './islands.ts'

export const JOB_SLICES = 3
export const JOB_HEAD = 4
export const BODY_HEAD = 3
export const JOINT_LENGTH = 3
export const CONTACT_HEAD = 2
export const CONTACT_LENGTH = CONTACT_HEAD + 7

/** An island with this many bodies, or with substeps, is a job of its own. The others share, because each job has a fixed cost. */
const LARGE = 12
/**
 * A client's inexact tick need not have the server's jobs. Small piles get their own, which corrections elsewhere leave
 * unchanged. All the rest share one: they are mostly players and what they carry.
 */
const LARGE_IF_INEXACT = 3
const NO_JOB = -1
/** The small islands that players steer, and the other small ones. Clients can reuse the results of the second more often. */
const STEERED = 0
const UNSTEERED = 1

/** Sorts the islands that move into jobs, and writes the jobs. */
export class IslandJobBuilder {
  count = 0
  readonly job = new IntList()
  /** For each body of the written job, its number in the list. */
  readonly bodies = new IntList()
  /** The job moves this many bodies. The others are neighbours that it cannot push, and that it only has to know. */
  moved = 0
  readonly #model: Model
  readonly #list: BodyList
  readonly #islands: Islands
  readonly #jobOf: Int32Array
  /** For the first body of an island, the most substeps that one of its bodies needs. */
  readonly #slices: Int32Array
  /** For each body of the list, its number in the written job, or -1. */
  readonly #numbers: Int32Array

  constructor(model: Model, list: BodyList, islands: Islands) {
    this.#model = model
    this.#list = list
    this.#islands = islands
    this.#jobOf = new Int32Array(model.max)
    this.#slices = new Int32Array(model.max)
    this.#numbers = new Int32Array(model.max)
  }

  assign(isInexact: boolean): void {
    const large = isInexact ? LARGE_IF_INEXACT : LARGE
    const { count, owned, hasFastBodies } = this.#list
    const { counts } = this.#list.slices
    const { roots, sizes } = this.#islands
    const jobOf = this.#jobOf
    const slices = this.#slices
    this.count = UNSTEERED + 1
    for (let body = 0; body < count; body++) slices[body] = 1
    for (let body = 0; hasFastBodies && body < count; body++) {
      const root = roots[body] ?? 0
      slices[root] = Math.max(slices[root] ?? 0, counts[body] ?? 0)
    }
    for (let body = 0; body < count; body++) {
      const root = roots[body] ?? 0
      const size = sizes[root] ?? 0
      if (root === body)
        jobOf[root] = size === 0 ? NO_JOB : size < large && slices[root] === 1 ? UNSTEERED : this.count++
      if ((isInexact || owned[body] === 1) && jobOf[root] === UNSTEERED) jobOf[root] = STEERED
    }
    for (let body = 0; body < count; body++) jobOf[body] = jobOf[roots[body] ?? 0] ?? NO_JOB
  }

  /** Returns false if the job has no bodies. */
  write(number: number, { ints, physicsRevision }: World): boolean {
    const { count, pairs } = this.#list
    const { job } = this
    job.length = JOB_HEAD
    this.bodies.length = 0
    for (let body = 0; body < count; body++) {
      this.#numbers[body] = -1
      if (this.#jobOf[body] === number) this.#add(body, ints)
    }
    this.moved = this.bodies.length
    if (this.moved === 0) return false
    for (let at = 0; at < pairs.length; at += PAIR_LENGTH) {
      if (!this.#concerns(at, number)) continue
      this.#add(pairs.ints[at] ?? 0, ints)
      this.#add(pairs.ints[at + 1] ?? 0, ints)
    }
    job.ints[0] = this.bodies.length
    job.ints[1] = 0
    job.ints[JOB_REVISION] = physicsRevision
    job.ints[JOB_SLICES] = this.#slices[this.#islands.roots[this.bodies.ints[0] ?? 0] ?? 0] ?? 1
    for (let at = 0; at < pairs.length; at += PAIR_LENGTH) {
      if (pairs.ints[at + 2] === NO_JOINT || !this.#concerns(at, number)) continue
      job.push(this.#numbers[pairs.ints[at] ?? 0] ?? 0)
      job.push(this.#numbers[pairs.ints[at + 1] ?? 0] ?? 0)
      job.push(pairs.ints[at + 2] ?? 0)
      job.ints[1] = (job.ints[1] ?? 0) + 1
    }
    return true
  }

  /** True if the written job is one large island of loose bodies, which touches nothing but scenery. */
  get isPile(): boolean {
    const { roots, sizes } = this.#islands
    const size = sizes[roots[this.bodies.ints[0] ?? 0] ?? 0] ?? 0
    return size >= LARGE && size === this.bodies.length && this.job.ints[1] === 0
  }

  /** A pair belongs to the job of its dynamic body. */
  #concerns(at: number, number: number): boolean {
    const { pairs, modes } = this.#list
    const a = pairs.ints[at] ?? 0
    return this.#jobOf[modes[a] === DYNAMIC ? a : (pairs.ints[at + 1] ?? 0)] === number
  }

  #add(body: number, ints: Int32Array): void {
    if (this.#numbers[body] !== -1) return
    const { types, rows, modes, groups } = this.#list
    const { entity, offsets } = types[body] as BodyType
    const { width } = this.#model.codec
    this.#numbers[body] = this.bodies.length
    this.bodies.push(body)
    this.job.push(entity.index)
    this.job.push(modes[body] ?? 0)
    this.job.push(groups[body] ?? 0)
    const at = this.job.extend(width)
    for (let i = 0; i < width; i++) this.job.ints[at + i] = ints[(offsets[i] ?? 0) + (rows[body] ?? 0)] ?? 0
  }
}
