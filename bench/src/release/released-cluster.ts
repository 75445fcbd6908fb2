/** Three shards, each in its own process, behind a load balancer. An operator's release replaces one after the other. */
import { setTimeout as wait } from 'node:timers/promises'
import { SeededRandom } from '@tickmesh/shared'
import type { Shard } from '../shards/shard.ts'
import { Shards } from '../shards/shards.ts'
import type { ReleaseVariant } from './shard-process.ts'
import { isVersionName, type VersionName } from './versions.ts'

const NAMES = ['shard-1', 'shard-2', 'shard-3']
export const SHARDS = NAMES.length
const RETRY_MS = 100

export class ReleasedCluster extends Shards {
  readonly #first: ReleaseVariant
  readonly #random = new SeededRandom(1)
  #isOver = false

  /** `built` is the folder with the compiled shard. The shards begin with the version in `first`. */
  constructor(built: URL, first: ReleaseVariant) {
    super(new URL('shard-process.js', built), { variant: first })
    this.#first = first
  }

  override start(): Promise<void> {
    return super.start(NAMES)
  }

  /** Stops each shard by SIGTERM, starts the new version on its port, and goes on when the cluster is whole again. */
  async release(version: VersionName): Promise<void> {
    const isWhole = ({ status }: Shard) => status.hasLease && status.members === NAMES.join()
    for (const old of this.all) {
      if ((await old.drain())?.code !== 0) throw new Error(`${old.name} failed. Look at what it printed.`)
      await this.add(old.name, { port: Number(new URL(old.status.url).port), variant: { ...this.#first, version } })
      await this.until('the cluster to be whole', () => this.all.every(isWhole))
    }
  }

  /** The load balancer: it passes each request for the page, and each connection, to any shard that is ready. */
  anyUrl(): string {
    const ready = this.all.filter(({ status, isDraining }) => status.hasLease && !isDraining)
    const shards = ready.length > 0 ? ready : this.all.filter(({ status }) => status.url !== '')
    return shards[this.#random.int(0, shards.length - 1)]?.status.url ?? ''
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

  override end(): Promise<void> {
    this.#isOver = true
    return super.end()
  }
}
