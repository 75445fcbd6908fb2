/**
 * Remembers the results of recent jobs, for clients. They compute most ticks several times: once for each display frame,
 * and again after each rollback. An island that the correction did not change is the same job as before, so only the
 * others go to Rapier again.
 */
import { hashStep } from '@tickmesh/shared/internal'
import type { Model } from './compiled-bodies.ts'
import type { IntList } from './int-list.ts'
import type { JobSolver } from './solver.ts'
import { BODY_HEAD } from './solver-job.ts'

/** There is room for about this many ticks in which all bodies move. Then the oldest jobs are overwritten. */
const KEPT_TICKS = 96
const MAX_INTS = 2 ** 21
const SLOTS = 4096
/** An entry is the length of the job, the length of the result, the job, and the result. */
const ENTRY_HEAD = 2

export class SolverCache implements JobSolver {
  readonly #solver: JobSolver
  readonly #ring: Int32Array
  /** By the hash of a job, the value that `#written` had when its entry began. */
  readonly #starts = new Float64Array(SLOTS).fill(Number.NEGATIVE_INFINITY)
  /** How many integers were ever written or skipped. */
  readonly #written = new Float64Array(1)

  constructor({ max, codec }: Model, solver: JobSolver) {
    this.#solver = solver
    this.#ring = new Int32Array(Math.min(MAX_INTS, KEPT_TICKS * (max + 8) * (BODY_HEAD + 2 * codec.width)))
  }

  solve(job: IntList, result: IntList): void {
    let hash = 0
    for (let at = 0; at < job.length; at++) hash = hashStep(hash, job.ints[at] ?? 0)
    const slot = (hash ^ (hash >>> 16)) & (SLOTS - 1)
    if (this.#recall(slot, job, result)) return
    this.#solver.solve(job, result)
    this.#keep(slot, job, result)
  }

  #recall(slot: number, job: IntList, result: IntList): boolean {
    const ring = this.#ring
    const start = this.#starts[slot] ?? 0
    if ((this.#written[0] ?? 0) - start > ring.length) return false
    const at = start % ring.length
    if (ring[at] !== job.length) return false
    for (let i = 0; i < job.length; i++) if (ring[at + ENTRY_HEAD + i] !== job.ints[i]) return false
    result.length = 0
    result.extend(ring[at + 1] ?? 0)
    for (let i = 0; i < result.length; i++) result.ints[i] = ring[at + ENTRY_HEAD + job.length + i] ?? 0
    return true
  }

  #keep(slot: number, job: IntList, result: IntList): void {
    const ring = this.#ring
    const length = ENTRY_HEAD + job.length + result.length
    if (length > ring.length) return
    let start = this.#written[0] ?? 0
    const left = ring.length - (start % ring.length)
    if (length > left) start += left
    const at = start % ring.length
    ring[at] = job.length
    ring[at + 1] = result.length
    for (let i = 0; i < job.length; i++) ring[at + ENTRY_HEAD + i] = job.ints[i] ?? 0
    for (let i = 0; i < result.length; i++) ring[at + ENTRY_HEAD + job.length + i] = result.ints[i] ?? 0
    this.#starts[slot] = start
    this.#written[0] = start + length
  }
}
