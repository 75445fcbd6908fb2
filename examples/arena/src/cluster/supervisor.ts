/**
 * Runs a cluster on one machine: starts the shards and restarts those that crash. When a shard's process has ended, it
 * tells the other shards at once, so that they need not wait for the dead shard's lease to expire.
 */
import { randomBytes } from 'node:crypto'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { OWN_PROGRAM } from './builds.ts'
import { forgetLocalKey, writeLocalKey } from './local-key.ts'
import { type ShardPlan, ShardProcess, type ShardProcessEvents } from './shard-process.ts'
import type { ShardRow } from './table.ts'

export interface SupervisorOptions {
  readonly shards: number
  /** Port of the first shard's page; the other shards use the next ports. */
  readonly port: number
  readonly clusterPort: number
  readonly cluster: string
  readonly shardArgs: readonly string[]
  /** How long matches may play on when their shard is drained, and cannot give them away. */
  readonly drainMs: number
  /**
   * Folder in which each shard stores its matches and the list of the cluster's members, so that both survive a restart
   * of the whole cluster. If it is undefined, matches are not stored, and the list is deleted when the supervisor ends.
   */
  readonly dir: string | undefined
  /** The URL of a store that gives one more vote. The shards then find each other there. */
  readonly authority?: string | undefined
  readonly say: (line: string) => void
  /** Called when one of the first shards fails at its first start. */
  readonly failed: (problem: string) => void
}

const MAX_SHARDS = 50
const RESTART_MS = 1_000
/** After its drain, a shard has this long to leave the cluster. */
const LEAVE_MS = 25_000
/** The first shard of another checkout may have to build its page. */
const START_MS = 60_000

export class Supervisor {
  private readonly options: SupervisorOptions
  private readonly clusterKey = randomBytes(32).toString('base64')
  /**
   * Folder with what each shard must remember after a restart. With it, a killed shard finds its cluster again instead
   * of forming a second one.
   */
  private readonly memory: string
  private readonly shards = new Map<string, ShardProcess>()
  /** Names of shards that are not restarted automatically, because a user stopped them or they could not start. */
  private readonly put = new Set<string>()
  private readonly founders: readonly string[]
  /** The build of the last complete roll. Shards that are added, or started by hand, get it. */
  private program = OWN_PROGRAM
  private announced = false
  private rolling = false
  private stopping = false

  constructor(options: SupervisorOptions) {
    this.options = options
    this.memory = options.dir ?? mkdtempSync(join(tmpdir(), 'tickmesh-cluster-'))
    this.founders = Array.from({ length: options.shards }, (_, at) => `shard-${at + 1}`)
    for (const _ of this.founders) this.add()
  }

  get rows(): ShardRow[] {
    return [...this.shards.values()].map((shard) => shard.row)
  }

  get urls(): string[] {
    return [...this.shards.values()].flatMap(({ state, report }) =>
      state === 'running' && report !== undefined ? [report.url] : [],
    )
  }

  /** Adds a shard. Returns its key in commands, such as `4`, or undefined if the maximum is reached. */
  add(): string | undefined {
    if (this.shards.size >= MAX_SHARDS) return undefined
    const key = String(this.shards.size + 1)
    this.start({ name: `shard-${key}`, key, program: this.program })
    return key
  }

  find(key: string): ShardProcess | undefined {
    return [...this.shards.values()].find((shard) => shard.key === key || shard.name === key)
  }

  restart({ name, key }: ShardProcess): void {
    this.put.delete(name)
    this.start({ name, key, program: this.program })
  }

  kill(shard: ShardProcess): void {
    this.put.add(shard.name)
    shard.kill()
  }

  drain(shard: ShardProcess): void {
    this.put.add(shard.name)
    shard.drain(this.options.drainMs)
  }

  /**
   * Replaces all running shards by shards of `program`, one after another. Each drains, and its successor must be in the
   * cluster before the next one follows. Returns false if a roll is in progress.
   */
  roll(program = this.program): boolean {
    if (this.rolling) return false
    this.rolling = true
    void this.rollAll(program).finally(() => {
      this.rolling = false
    })
    return true
  }

  private async rollAll(program: string): Promise<void> {
    const { say, drainMs } = this.options
    for (const name of [...this.shards.keys()]) {
      const shard = this.shards.get(name)
      if (shard?.state !== 'running') continue
      this.drain(shard)
      if (!(await this.waitFor(() => shard.isGone, drainMs + LEAVE_MS)))
        return say(`${name} does not stop, so the roll was cancelled. Kill it, then roll again.`)
      if (await this.replace({ name, key: shard.key, program })) continue
      if (this.stopping) return
      say(`${name} did not become ready with ${program}, so the roll was cancelled. It gets its former build again.`)
      return say(
        (await this.replace(shard))
          ? `${name} is back, and the cluster is whole.`
          : `${name} has not come back. To try again: start ${shard.key}`,
      )
    }
    const isNew = program !== this.program
    this.program = program
    say(isNew ? `All running shards now run ${program}.` : 'All shards were restarted.')
  }

  /** Starts a shard, and resolves with whether it got a lease. If it did not, its process has ended, and stays so. */
  private async replace(plan: ShardPlan): Promise<boolean> {
    const shard = this.start(plan)
    const isReady = (): boolean => !shard.isGone && (shard.report?.cluster.views.leaseLeftMs ?? 0) > 0
    await this.waitFor(() => shard.isGone || isReady(), START_MS)
    if (isReady()) {
      this.put.delete(plan.name)
      return true
    }
    if (this.stopping) return false
    shard.kill()
    await this.waitFor(() => shard.isGone, LEAVE_MS)
    return false
  }

  private async waitFor(isSo: () => boolean, ms: number): Promise<boolean> {
    for (const endMs = performance.now() + ms; performance.now() < endMs; ) {
      if (this.stopping) return false
      if (isSo()) return true
      await new Promise((resolve) => setTimeout(resolve, 100))
    }
    return false
  }

  /** Stops all shards. Those that take too long are killed. */
  async stop(): Promise<void> {
    this.stopping = true
    const all = [...this.shards.values()]
    const kindly = await Promise.all(all.map((shard) => shard.stop()))
    all.forEach(({ name }, at) => {
      if (kindly[at] === false) this.options.say(`${name} took too long to stop, and was killed.`)
    })
    this.forget()
  }

  killAll(): void {
    this.stopping = true
    for (const shard of this.shards.values()) shard.kill()
    this.forget()
  }

  /**
   * Stores the cluster's key, so that shards that are started by hand can join. Call this only when the first shards
   * are listening: before that, the ports may belong to another cluster.
   */
  announce(): void {
    this.announced = true
    writeLocalKey(this.options.clusterPort, this.clusterKey)
  }

  private forget(): void {
    if (this.announced) forgetLocalKey(this.options.clusterPort)
    if (this.options.dir === undefined) rmSync(this.memory, { recursive: true, force: true })
  }

  private start(plan: ShardPlan): ShardProcess {
    const { name, key } = plan
    const at = Number(key) - 1
    const { port, clusterPort, cluster, shardArgs, dir, authority } = this.options
    // The first shards form the cluster, and later ones join it.
    const found = this.founders.includes(name) ? this.founders.join(',') : 'join'
    const seeds = [...new Set([...this.founders, ...this.shards.keys()])]
      .filter((other) => other !== name)
      .map((other) => `127.0.0.1:${clusterPort + Number(other.slice('shard-'.length)) - 1}`)
    const args = [
      ...['--port', String(port === 0 ? 0 : port + at), '--cluster-port', String(clusterPort + at)],
      ...['--name', name, '--cluster', cluster, '--data-dir', join(this.memory, name)],
      ...(authority === undefined ? ['--found', found, ...(seeds.length > 0 ? ['--join', seeds.join(',')] : [])] : []),
      ...(dir === undefined ? [] : ['--journal-dir', join(this.memory, name, 'matches')]),
      ...shardArgs,
    ]
    const secrets = { TICKMESH_CLUSTER_KEY: this.clusterKey, TICKMESH_AUTHORITY: authority }
    const shard = new ShardProcess(plan, args, secrets, this.events(name))
    this.shards.set(name, shard)
    return shard
  }

  private events(name: string): ShardProcessEvents {
    const { say, failed } = this.options
    const wasThere = this.shards.has(name)
    return {
      ended: (shard) => this.onEnd(shard),
      failed: (shard, problem) => {
        if (this.stopping) return
        // Do not restart it automatically: it would fail again.
        this.put.add(name)
        say(`${name} cannot start: ${problem}`)
        if (!wasThere && this.founders.includes(name)) failed(problem)
        else if (!this.rolling) say(`To try again: start ${shard.key}`)
      },
      said: (line) => say(`${name}: ${line}`),
    }
  }

  /** Call this only when the process has certainly ended, because other shards then take over its matches at once. */
  private onEnd(shard: ShardProcess): void {
    if (this.stopping || this.shards.get(shard.name) !== shard || shard.problem !== undefined) return
    const shardId = shard.report?.cluster.life
    const left = shard.state === 'left'
    const next = this.put.has(shard.name) ? `To start it again: start ${shard.key}` : 'It starts again by itself.'
    this.options.say(`${shard.name} ${left ? 'was drained and has left the cluster' : 'has ended'}. ${next}`)
    if (shardId !== undefined) for (const other of this.shards.values()) other.tell({ t: 'ended', life: shardId })
    if (this.put.has(shard.name)) return
    setTimeout(() => {
      if (!this.stopping && this.shards.get(shard.name) === shard) this.start(shard)
    }, RESTART_MS)
  }
}
