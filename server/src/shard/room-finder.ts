/**
 * Finds and creates rooms in the cluster. If the cluster was started anew a moment ago, it does not give up a room of
 * the earlier one yet: a shard that has the match may still join.
 */
import type { RoomSource } from '../cluster/hosting/room-directory.ts'
import type { PreviousGenerationShards } from '../cluster/membership/previous-generation-shards.ts'
import type { ClusterNode } from '../cluster/node/cluster-node.ts'
import { type CreateRequest, type LocateAnswer, NOT_IN } from '../core/room-location.ts'

/** When a cluster is started anew, shards that ran in the old one usually join it within this time. */
const REJOIN_MS = 10_000

const MAY_RETURN: LocateAnswer = {
  kind: 'unknown',
  why: 'the cluster has just started anew, and a shard that may have the match has not joined yet',
}
const STOPPING: LocateAnswer = { kind: 'unknown', why: 'this shard is stopping' }
const LEFT_CLUSTER: LocateAnswer = { kind: 'unknown', why: 'this shard has left the cluster' }

/** What `RoomFinder` uses of the `ClusterRuntime`. */
export interface FinderRuntime {
  readonly node: FinderNode | undefined
  call(use: (node: FinderNode, nowMs: number) => void): void
}

interface FinderNode extends Pick<ClusterNode, 'mayAct' | 'view'> {
  readonly rooms: Pick<ClusterNode['rooms'], 'create' | 'locate' | 'lateJournals'>
  readonly versions: Pick<ClusterNode['versions'], 'runsElsewhere' | 'isCurrent'>
}

interface FinderOptions {
  /** How long the names of rooms wait for a shard of the earlier cluster, because it may have their journals. */
  readonly returnMs?: number
  /** True if it is known that no further shard can bring a match back. */
  readonly areAllHere?: (() => boolean) | undefined
  readonly nowMs?: () => number
}

type Ask = (node: FinderNode, nowMs: number, done: (answer: LocateAnswer) => void) => void

export class RoomFinder implements RoomSource {
  /** True while this shard stores its matches. Others may have stored theirs already, so a missing room has not ended. */
  isStopping = false
  readonly #runtime: () => FinderRuntime | undefined
  readonly #earlier: PreviousGenerationShards
  readonly #options: FinderOptions
  /** Callbacks of requests that are not answered yet. */
  readonly #waiting = new Set<(answer: LocateAnswer) => void>()
  /** When this shard installed its first membership of the present generation. Infinity until then. */
  #joinedMs = Number.POSITIVE_INFINITY

  /** `runtime` returns undefined until this server has opened its cluster port. */
  constructor(
    runtime: () => FinderRuntime | undefined,
    earlier: PreviousGenerationShards,
    options: FinderOptions = {},
  ) {
    this.#options = options
    this.#runtime = runtime
    this.#earlier = earlier
  }

  mayAct(): boolean {
    return this.#runtime()?.node?.mayAct(this.#nowMs) === true
  }

  async locate(id: string): Promise<LocateAnswer> {
    const answer = await this.#ask((node, nowMs, done) => node.rooms.locate(id, nowMs, done))
    if (answer.kind !== 'none' && answer.kind !== 'lost') return answer
    if (this.isStopping) return STOPPING
    return this.#mayReturn() ? MAY_RETURN : answer
  }

  async create(request: CreateRequest): Promise<LocateAnswer> {
    if (request.id !== undefined && this.#mayReturn()) {
      const known = await this.locate(request.id)
      if (known.kind !== 'none' && known.kind !== 'lost') return known
    }
    return this.#ask((node, nowMs, done) => node.rooms.create(request, nowMs, done))
  }

  runsElsewhere(version: string): boolean {
    return this.#runtime()?.node?.versions.runsElsewhere(version) === true || this.#mayReturn()
  }

  isCurrent(version: string): boolean {
    return this.#runtime()?.node?.versions.isCurrent(version) === true
  }

  isAnewSince(generation: number): boolean {
    return (this.#runtime()?.node?.view?.generation ?? 0) > generation && this.#isAnew
  }

  /** Call this when this shard has joined the cluster. */
  joined(): void {
    this.#joinedMs = this.#nowMs
  }

  /** Call this when this shard has left the cluster. Answers all open requests. */
  left(): void {
    this.#joinedMs = Number.POSITIVE_INFINITY
    for (const done of this.#waiting) done(LEFT_CLUSTER)
  }

  get #nowMs(): number {
    return this.#options.nowMs?.() ?? performance.now()
  }

  get #isAnew(): boolean {
    return this.#nowMs - this.#joinedMs < REJOIN_MS && this.#options.areAllHere?.() !== true
  }

  /** For how long this shard still waits for a shard of the earlier cluster that it misses. */
  get reservedMs(): number {
    const membership = this.#runtime()?.node?.view
    if (membership === undefined || !this.#earlier.areMissing(membership) || this.#options.areAllHere?.() === true)
      return 0
    return this.#leftMs
  }

  /** Call this a few times a second. Once the wait is over, a restart does not begin it again. */
  expire(): void {
    const membership = this.#runtime()?.node?.view
    if (membership !== undefined && this.#leftMs === 0) this.#earlier.giveUp(membership)
  }

  get #leftMs(): number {
    const waitMs = Math.max(REJOIN_MS, this.#options.returnMs ?? 0)
    // The first claims are sent before `joined` is called.
    return Math.max(0, Math.min(this.#joinedMs, this.#nowMs) + waitMs - this.#nowMs)
  }

  /** Whether a shard that has not joined the new cluster yet may bring back a match of the earlier one. */
  #mayReturn(): boolean {
    const others = this.#runtime()?.node?.rooms.lateJournals
    return this.reservedMs > 0 || (others !== undefined && this.#nowMs < others.reservedUntilMs)
  }

  #ask(ask: Ask): Promise<LocateAnswer> {
    return new Promise((resolve) => {
      const runtime = this.#runtime()
      if (runtime?.node === undefined) return resolve(runtime === undefined ? NOT_IN : LEFT_CLUSTER)
      const done = (answer: LocateAnswer): void => {
        this.#waiting.delete(done)
        resolve(answer)
      }
      this.#waiting.add(done)
      runtime.call((node, nowMs) => ask(node, nowMs, done))
    })
  }
}
