/**
 * Runs a cluster on one machine: starts the shards and restarts those that crash. When a shard's process has ended, it
 * tells the other shards at once, so that they need not wait for the dead shard's lease to expire.
 */
import { randomBytes } from 'node:crypto'
import { setTimeout as wait } from 'node:timers/promises'
import type { LogLine } from '@tickmesh/server'
import { type Build, dropBuild } from './build-copies.ts'
import type { Fleet } from './fleet.ts'
import { InMemoryTieBreaker } from './in-memory-tie-breaker.ts'
import type { MachineCalls } from './ipc-messages.ts'
import { type RollingUpdate, rollInTurn } from './rolling-updates.ts'
import { type Launch, ShardProcess, type ShardRow } from './shard-process.ts'
import { SharedDatabase } from './shared-database.ts'

export interface SupervisorOptions {
  readonly shards: number
  readonly build: Build
  /** How to start the shard with this number, from 1. */
  launch(number: number): Launch
  /** How long matches may play on when their shard is drained, and cannot give them away. By default its own setting. */
  readonly drainMs?: number | undefined
  readonly calls?: MachineCalls
  /** A database that several supervisors share. Its owner closes it. */
  readonly database?: SharedDatabase
  /** Gets what happens, and what shards print. */
  say(line: string, about: Pick<LogLine, 'level' | 'event'>): void
  /** Called when one of the first shards fails at its first start. */
  failed(problem: string): void
}

const MAX_SHARDS = 50
/** A starting process would take CPU time from the failover, so a restart waits until that is over. */
const RESTART_MS = 1_000
const MAX_RESTART_MS = 30_000
const POLL_MS = 50

export class Supervisor {
  readonly clusterKey = randomBytes(32).toString('base64')
  readonly #options: SupervisorOptions
  readonly #authority = new InMemoryTieBreaker()
  readonly #database = new SharedDatabase()
  readonly #shards = new Map<number, ShardProcess>()
  /** These shards are not restarted when they end, because a user or a roll decides what follows. */
  readonly #retired = new WeakSet<ShardProcess>()
  readonly #crashes = new WeakMap<Build, number>()
  #build: Build
  #rolling: Promise<void> | undefined
  #isStopping = false

  constructor(options: SupervisorOptions) {
    this.#options = options
    this.#build = options.build
    for (let number = 1; number <= options.shards; number++) this.#start(number, options.build, 'first')
  }

  /** The build of the last complete roll. Shards that are added, or started by hand, get it. */
  get build(): Build {
    return this.#build
  }

  get shards(): ShardProcess[] {
    return [...this.#shards.values()]
  }

  get rows(): ShardRow[] {
    return this.shards.map((shard) => shard.row)
  }

  get urls(): string[] {
    return this.shards.flatMap(({ state, report }) => (state === 'running' && report !== undefined ? [report.url] : []))
  }

  /** Resolves when the present roll has ended. Undefined if there is none. */
  get rolling(): Promise<void> | undefined {
    return this.#rolling
  }

  /** Adds a shard. Returns its key in commands, such as `4`, or undefined if the maximum is reached. */
  add(): string | undefined {
    return this.#shards.size < MAX_SHARDS ? String(this.#start(this.#freeNumber(), this.#build).number) : undefined
  }

  find(key: string): ShardProcess | undefined {
    return this.shards.find(({ number, name }) => String(number) === key || name === key)
  }

  restart({ number }: ShardProcess): void {
    this.#start(number, this.#build)
  }

  kill(shard: ShardProcess): void {
    this.#retired.add(shard)
    void shard.kill()
  }

  /** Resolves when the process has ended. */
  async drain(shard: ShardProcess): Promise<void> {
    this.#retired.add(shard)
    if (await shard.drain(this.#isStopping ? 'stopping' : 'draining', this.#options.drainMs)) return
    this.#options.say(`${shard.name} took too long to stop, and was killed.`, { level: 'warn', event: 'shard-killed' })
  }

  /** Replaces all running shards by shards of `build`. Returns false if a roll is in progress. */
  roll(build = this.#build, how: RollingUpdate = rollInTurn): boolean {
    if (this.#rolling !== undefined || this.#isStopping) return false
    const before = this.#build
    this.#rolling = how(this.#fleet(), build).then((isDone) => {
      this.#rolling = undefined
      if (isDone) this.#build = build
      const used = [this.#build, ...this.shards.map((shard) => shard.build)]
      for (const each of [before, build]) if (!used.includes(each)) dropBuild(each)
    })
    return true
  }

  /** Stops all shards. Those that take too long are killed. */
  async stop(): Promise<void> {
    this.#isStopping = true
    await Promise.all(this.shards.map((shard) => this.drain(shard)))
    await this.#database.close()
  }

  killAll(): void {
    this.#isStopping = true
    for (const shard of this.shards) this.kill(shard)
  }

  #fleet(): Fleet {
    return {
      shards: () => this.shards,
      isStopping: () => this.#isStopping,
      tryOut: (build, number = this.#freeNumber()) => {
        const shard = this.#start(number, build)
        this.#retired.add(shard)
        return shard
      },
      keep: (shard) => void this.#retired.delete(shard),
      isKept: (shard) => !this.#retired.has(shard),
      crashesOf: (build) => this.#crashes.get(build) ?? 0,
      drain: (shard) => this.drain(shard),
      forget: ({ number }) => void this.#shards.delete(number),
      until: async (isSo, maxMs) => {
        const endMs = performance.now() + maxMs
        while (!isSo() && !this.#isStopping && performance.now() < endMs) await wait(POLL_MS)
      },
      say: (line, about) => this.#options.say(line, about),
    }
  }

  #freeNumber(): number {
    let number = 1
    while (this.#shards.has(number)) number++
    return number
  }

  /** `attempt` counts the starts in a row that have failed. */
  #start(number: number, build: Build, attempt: number | 'first' = 0): ShardProcess {
    const options = this.#options
    const launch = options.launch(number)
    const variables = { TICKMESH_CLUSTER_KEY: this.clusterKey, ...launch.variables }
    const shard = new ShardProcess(
      number,
      build,
      { ...launch, variables },
      {
        calls: { ...this.#authority.calls, ...(options.database ?? this.#database).calls, ...options.calls },
        ended: (ended) => this.#ended(ended, attempt),
        said: (line) => options.say(`shard-${number}: ${line}`, { level: 'warn', event: 'shard-output' }),
      },
    )
    this.#shards.set(number, shard)
    return shard
  }

  /** Call this only when the process has certainly ended, because other shards then take over its matches at once. */
  #ended(shard: ShardProcess, attempt: number | 'first'): void {
    const { number, name, pulse, problem = `Its process ended with ${shard.ending}.` } = shard
    if (pulse?.life !== undefined) for (const other of this.shards) other.tell({ t: 'ended', life: pulse.life })
    if (this.#isStopping) return
    if (this.shards.every(({ isGone }) => isGone)) this.#authority.clear()
    const isRetired = this.#retired.has(shard)
    if (pulse === undefined && attempt === 'first' && !isRetired) return this.#options.failed(problem)
    if (!isRetired) this.#crashes.set(shard.build, (this.#crashes.get(shard.build) ?? 0) + 1)
    const failures = pulse !== undefined || attempt === 'first' ? 0 : attempt + 1
    const waitMs = Math.min(MAX_RESTART_MS, RESTART_MS * 2 ** failures)
    const hasLeft = shard.state === 'left'
    const end = hasLeft ? 'was drained and has left the cluster.' : `has ended with ${shard.ending}.`
    const byHand = this.#rolling === undefined ? ` To start it again: start ${number}` : ''
    const next = isRetired ? byHand : ` It starts again in ${waitMs / 1000} s.`
    const line = `${name} ${pulse === undefined ? `cannot start: ${problem}` : end}${next}`
    this.#options.say(line, { level: hasLeft ? 'info' : 'error', event: 'shard-ended' })
    setTimeout(() => {
      if (!this.#retired.has(shard) && this.#shards.get(number) === shard) this.#start(number, shard.build, failures)
    }, waitMs)
  }
}
