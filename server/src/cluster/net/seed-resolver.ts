/**
 * Finds the addresses of the shards through which this shard joins the cluster. They are given as IP addresses or DNS
 * names. A name may have many addresses, like a headless service in Kubernetes. Names are looked up every 30 seconds,
 * and sooner after a failure. If a look-up fails, the addresses from the last successful look-up stay in use.
 */
import { lookup } from 'node:dns/promises'
import { isIP } from 'node:net'
import type { NoteEvent } from '../../core/cluster-events.ts'
import type { ClusterAddress } from '../../core/shard-id.ts'
import { joinAddress } from '../gossip/addresses.ts'
import { CLUSTER_PORT, splitHostPort } from './cluster-options.ts'

export interface SeedResolverOptions {
  readonly names: readonly string[]
  readonly changed: (addresses: readonly ClusterAddress[]) => void
  readonly note: NoteEvent
  /** Returns all addresses of a name. Rejects if there are none. */
  readonly resolve?: (host: string) => Promise<readonly string[]>
}

const EVERY_MS = 30_000
const RETRY_MS = 1_000
const MAX_ADDRESSES = 256
/** Failed look-ups are logged at most once in this time. */
const SAY_AGAIN_MS = 300_000

export class SeedResolver {
  readonly #options: SeedResolverOptions
  /** The addresses of each name: those from the last successful look-up, or the name itself if it is an IP address. */
  readonly #known = new Map<string, readonly ClusterAddress[]>()
  #warnedMs = Number.NEGATIVE_INFINITY
  #failures = 0
  #timer: NodeJS.Timeout | undefined
  #closed = false

  constructor(options: SeedResolverOptions) {
    this.#options = options
    for (const name of options.names) {
      const { host, port = CLUSTER_PORT } = splitHostPort(name)
      this.#known.set(name, isIP(host) === 0 ? [] : [joinAddress(host, port)])
    }
  }

  get addresses(): readonly ClusterAddress[] {
    return [...new Set([...this.#known.values()].flat())].slice(0, MAX_ADDRESSES)
  }

  start(): void {
    const names = this.#options.names.filter((name) => isIP(splitHostPort(name).host) === 0)
    if (names.length > 0) void this.#refresh(names)
  }

  close(): void {
    this.#closed = true
    clearTimeout(this.#timer)
  }

  async #refresh(names: readonly string[]): Promise<void> {
    const found = await Promise.all(names.map((name) => this.#lookUp(name)))
    if (this.#closed) return
    if (found.includes('changed')) this.#options.changed(this.addresses)
    this.#failures = found.includes('failed') ? this.#failures + 1 : 0
    const waitMs = this.#failures === 0 ? EVERY_MS : Math.min(EVERY_MS, RETRY_MS * 2 ** (this.#failures - 1))
    this.#timer = setTimeout(() => this.#refresh(names), waitMs).unref()
  }

  /** Looks up the addresses of a name. Never rejects. */
  async #lookUp(name: string): Promise<'same' | 'changed' | 'failed'> {
    const { host, port = CLUSTER_PORT } = splitHostPort(name)
    const { resolve = lookUpAll } = this.#options
    try {
      const found = (await resolve(host)).map((ip) => joinAddress(ip, port)).sort()
      const before = this.#known.get(name) ?? []
      this.#known.set(name, found)
      return before.join() === found.join() ? 'same' : 'changed'
    } catch (error) {
      this.#warn(`cannot look up "${name}": ${error instanceof Error ? error.message : error}`)
      return 'failed'
    }
  }

  #warn(problem: string): void {
    const nowMs = performance.now()
    if (nowMs - this.#warnedMs < SAY_AGAIN_MS) return
    this.#warnedMs = nowMs
    this.#options.note('seed-not-found', `${problem}. Trying again. If this continues, check the names in "join"`)
  }
}

async function lookUpAll(host: string): Promise<readonly string[]> {
  return (await lookup(host, { all: true })).map(({ address }) => address)
}
