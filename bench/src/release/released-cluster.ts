/** Three shards, each in its own process, behind a load balancer. An operator's release replaces one after the other. */
import { randomBytes } from 'node:crypto'
import { setTimeout as wait } from 'node:timers/promises'
import { SeededRandom } from '@tickmesh/shared'
import { eventually } from '../../../scripts/eventually.ts'
import { Child } from '../child.ts'
import { buildReleasedShard } from '../load/build-servers.ts'
import type { ShardReport, ShardSetup, ShardStatus } from './messages.ts'
import { REAL_TIME, type Slowness } from './slow-clock.ts'
import { isVersionName, type VersionName } from './versions.ts'

export const SHARDS = 3
/** The deadline of a drain: the default of `stopOnSignals`. */
const DRAIN_MS = 30_000
const RETRY_MS = 100
const START_MS = 60_000

interface Shard {
  readonly child: Child<never, ShardReport>
  status: ShardStatus | undefined
  isDraining: boolean
}

export class ReleasedCluster {
  readonly #shards: Shard[] = []
  readonly #key = randomBytes(32).toString('base64')
  readonly #matchMs: number
  readonly #slowness: Slowness
  readonly #onReport: (report: ShardReport) => void
  readonly #random = new SeededRandom(1)
  readonly #built = buildReleasedShard()
  #isOver = false

  constructor(matchMs: number, onReport: (report: ShardReport) => void, slowness = REAL_TIME) {
    this.#slowness = slowness
    this.#matchMs = matchMs
    this.#onReport = onReport
  }

  async start(version: VersionName): Promise<void> {
    await this.#start(0, version)
    await Promise.all(Array.from({ length: SHARDS - 1 }, (_, at) => this.#start(at + 1, version)))
    await this.#whole()
  }

  /** Stops each shard by SIGTERM, starts the new version on its port, and goes on when the cluster is whole again. */
  async release(version: VersionName): Promise<void> {
    for (const [at, shard] of this.#shards.entries()) {
      shard.isDraining = true
      shard.child.signal('SIGTERM')
      await eventually(`${shard.child.name} to stop`, () => shard.child.exit !== undefined, DRAIN_MS + START_MS)
      if (shard.child.exit?.code !== 0) throw new Error(`${shard.child.name} failed. Look at what it printed.`)
      await this.#start(at, version)
      await this.#whole()
    }
  }

  /** The load balancer: it passes each request for the page, and each connection, to any shard that is ready. */
  anyUrl(): string {
    const ready = this.#shards.filter(({ status, isDraining }) => status?.hasLease === true && !isDraining)
    const shards = ready.length > 0 ? ready : this.#shards.filter(({ status }) => status !== undefined)
    return shards[this.#random.int(0, shards.length - 1)]?.status?.url ?? ''
  }

  /** Requests the page as a browser does, and returns its version. If a shard fails, the load balancer tries another. */
  async pageVersion(isReload: boolean): Promise<VersionName> {
    const headers = isReload ? { 'Cache-Control': 'max-age=0' } : {}
    while (!this.#isOver) {
      const text = await fetch(new URL('/', this.anyUrl().replace('ws:', 'http:')), { headers })
        .then((response) => response.text())
        .catch(() => '')
      if (isVersionName(text)) return text
      await wait(RETRY_MS, undefined, { ref: false })
    }
    throw new Error('the cluster has ended.')
  }

  async end(): Promise<void> {
    this.#isOver = true
    for (const { child } of this.#shards) child.signal('SIGKILL')
    await Promise.all(this.#shards.map(({ child }) => new Promise<void>((resolve) => child.onceGone(resolve))))
  }

  async #start(at: number, version: VersionName): Promise<void> {
    const name = `shard-${at + 1}`
    const join = this.#shards.flatMap(({ status, isDraining }) => (isDraining ? [] : (status?.address ?? [])))
    const found = join.length === 0 ? { found: 'alone' } : { found: 'join', join }
    const before = this.#shards[at]?.status?.url
    const setup: ShardSetup = {
      version,
      port: before === undefined ? 0 : Number(new URL(before).port),
      matchMs: this.#matchMs,
      drainMs: DRAIN_MS,
      slowness: this.#slowness,
      cluster: { cluster: 'release', name, port: 0, keys: [this.#key], dashboard: false, ...found },
    }
    const child = new Child<never, ShardReport>(name, new URL('shard-process.js', await this.#built), setup)
    const shard: Shard = { child, status: undefined, isDraining: false }
    child.onReport = (report) => {
      if (report.report === 'status') shard.status = report
      else this.#onReport(report)
    }
    this.#shards[at] = shard
    await eventually(`${name} to have a lease`, () => shard.status?.hasLease, START_MS)
  }

  #whole(): Promise<void> {
    const isWhole = ({ status }: Shard) => status?.hasLease === true && status.members === SHARDS
    return eventually('the cluster to be whole', () => this.#shards.every(isWhole), START_MS)
  }
}
