/**
 * Runs jobs that only one shard of the cluster may run. Matchmaking asks here, too, whether this shard may do it. That
 * shard is the oldest member, and it must have a lease.
 *
 * So two shards never run the jobs at the same time: the oldest member changes only when it is removed, and the next
 * oldest member waits until the leases of all removed members have ended. A job that waits for something, such as a
 * timer or an answer, must check again that it may run before it acts.
 */
import { NetError } from '@tickmesh/shared'
import { type Membership, oldestOf } from '../../core/membership.ts'
import type { ShardId } from '../../core/shard-id.ts'

export interface Job {
  start(nowMs: number): void
  stop(nowMs: number): void
}

interface RunnerFacts {
  readonly isOldest: boolean
  readonly mayAct: boolean
  readonly nowMs: number
  /** The leases of all removed members have ended at this time. */
  readonly takeoverFromMs: number
}

export const JOB_RULES = {
  /** Whether this shard may run the jobs now. */
  mayRun: ({ isOldest, mayAct, nowMs, takeoverFromMs }: RunnerFacts): boolean =>
    isOldest && mayAct && nowMs >= takeoverFromMs,
}

export type JobRules = Readonly<typeof JOB_RULES>

export interface SingletonJobsOptions {
  readonly shardId: ShardId
  readonly mayAct: (nowMs: number) => boolean
  /** When this shard's lease ends, on the local clock. -Infinity: it has no lease. */
  readonly leaseEndMs: () => number
  readonly rules?: JobRules
}

export class SingletonJobs {
  readonly #options: SingletonJobsOptions
  readonly #jobs = new Map<string, { readonly job: Job; isRunning: boolean }>()
  #membership: Membership | undefined
  #takeoverFromMs = Number.NEGATIVE_INFINITY
  #tickedMs = Number.NEGATIVE_INFINITY

  constructor(options: SingletonJobsOptions) {
    this.#options = options
  }

  /** Adds a job. It starts at the next tick at which this shard may run it. */
  register(name: string, job: Job): void {
    if (this.#jobs.has(name))
      throw new NetError(
        'BAD_ARGUMENT',
        `a job named "${name}" is registered already.`,
        'Give each job a name of its own.',
      )
    this.#jobs.set(name, { job, isRunning: false })
  }

  /** The member that runs the jobs: the oldest one. Undefined while this shard is not in a cluster. */
  get runner(): ShardId | undefined {
    return this.#membership === undefined ? undefined : oldestOf(this.#membership)?.life
  }

  viewInstalled(membership: Membership, takeoverFromMs: number, nowMs: number): void {
    this.#membership = membership
    // This time must never get earlier: a shard that was removed by an older membership may still have a lease, and run
    // the jobs.
    this.#takeoverFromMs = Math.max(this.#takeoverFromMs, takeoverFromMs)
    this.tick(nowMs)
  }

  mayRun(nowMs: number): boolean {
    const { shardId, mayAct, rules = JOB_RULES } = this.#options
    const isOldest = this.runner === shardId
    return rules.mayRun({ isOldest, mayAct: mayAct(nowMs), nowMs, takeoverFromMs: this.#takeoverFromMs })
  }

  tick(nowMs: number): void {
    this.#tickedMs = nowMs
    const may = this.mayRun(nowMs)
    for (const entry of this.#jobs.values()) {
      if (entry.isRunning === may) continue
      entry.isRunning = may
      if (may) entry.job.start(nowMs)
      else entry.job.stop(nowMs)
    }
  }

  /** Call this when the shard has left the cluster. Stops all jobs. */
  stop(nowMs: number): void {
    this.#membership = undefined
    this.tick(nowMs)
  }

  /**
   * When to call `tick` next. If jobs are running, that is when the lease ends, because they must stop then. Otherwise
   * it is when they may start.
   */
  get nextMs(): number {
    if (this.#jobs.size === 0) return Number.POSITIVE_INFINITY
    const leaseEndMs = this.#options.leaseEndMs()
    const entries = [...this.#jobs.values()]
    if (entries.some(({ isRunning }) => isRunning)) return leaseEndMs
    if (this.runner !== this.#options.shardId) return Number.POSITIVE_INFINITY
    const startMs = Math.max(this.#takeoverFromMs, this.#tickedMs)
    return startMs < leaseEndMs ? startMs : Number.POSITIVE_INFINITY
  }
}
