/**
 * Gossip over TCP: regular exchanges of the whole member list with a random member, joining through seed addresses,
 * finding lost members again after a partition, and pings when no UDP packet is answered.
 */
import { dropOldest } from '../../core/bounded-map.ts'
import type { ClusterAddress } from '../../core/shard-id.ts'
import type { MemberStateMachine } from './member-state-machine.ts'
import { type MemberRecord, type MemberTable, randomBelow } from './member-table.ts'
import type { Ping, PushPull } from './messages.ts'
import type { SerfGossip } from './serf.ts'
import { StreamCodec } from './stream-codec.ts'
import type { SwimHost, SwimOptions } from './swim-api.ts'
import { pushPullIntervalMs } from './swim-scaling.ts'
import { decodeTags } from './tags.ts'

const MAX_OUTSTANDING = 256
const FIRST_BACKOFF_MS = 500
const MAX_BACKOFF_MS = 30_000
const SEEDS_AT_ONCE = 8
const MAX_LOST = 256
const LOST_FOR_MS = 24 * 3_600_000
/** In a calm cluster, member lists are exchanged once in this many intervals. */
const CALM_INTERVALS = 6
const NOTHING = new Uint8Array(0)

export interface PushPullSyncParts {
  readonly table: MemberTable
  readonly rules: MemberStateMachine
  readonly serf: SerfGossip
}

export class PushPullSync {
  isCalm = false
  readonly #options: SwimOptions
  readonly #table: MemberTable
  readonly #rules: MemberStateMachine
  readonly #serf: SerfGossip
  readonly #host: Pick<SwimHost, 'exchange' | 'errorFor' | 'note'>
  readonly #refuse: (reason: string) => void
  readonly #streams = new StreamCodec()
  /** Requests without an answer yet, by id. `purpose` is a ping's sequence number, or `state` for a member list. */
  readonly #outstanding = new Map<number, { readonly to: ClusterAddress; readonly purpose: number | 'state' }>()
  #nextId = 1
  #intervals = 0
  #seeds: readonly ClusterAddress[] = []
  /** Deleted dead members, by name. They may live behind a partition, so this member tries them for 24 hours. */
  readonly #lost = new Map<string, { readonly address: ClusterAddress; readonly sinceMs: number }>()
  #joinMs = Number.NEGATIVE_INFINITY
  #backoffMs = FIRST_BACKOFF_MS
  #stateMs: number | undefined
  /** This member's encoded list. It is encoded again only after a change. */
  #encoded: { readonly version: number; readonly join: boolean; readonly bytes: Uint8Array } | undefined

  constructor(
    options: SwimOptions,
    { table, rules, serf }: PushPullSyncParts,
    host: Pick<SwimHost, 'exchange' | 'errorFor' | 'note'>,
    refuse: (reason: string) => void,
  ) {
    this.#options = options
    this.#table = table
    this.#rules = rules
    this.#serf = serf
    this.#host = host
    this.#refuse = refuse
  }

  get nextMs(): number {
    const stateMs = this.#stateMs ?? Number.NEGATIVE_INFINITY
    return this.#isAlone ? Math.min(stateMs, this.#joinMs) : stateMs
  }

  setSeeds(seeds: readonly ClusterAddress[], nowMs: number): void {
    const others = seeds.filter((seed) => seed !== this.#table.self.address)
    const known = this.#seeds
    if (others.length === known.length && others.every((seed) => known.includes(seed))) return
    this.#seeds = others
    this.#backoffMs = FIRST_BACKOFF_MS
    this.#joinMs = nowMs
  }

  /** Call this when a dead member was deleted from the member table. */
  lost({ name, address }: MemberRecord, nowMs: number): void {
    this.#lost.set(name, { address, sinceMs: nowMs })
    dropOldest(this.#lost, MAX_LOST)
  }

  tick(nowMs: number): void {
    if (this.#isAlone && nowMs >= this.#joinMs) this.#joinAll(nowMs)
    const intervalMs = pushPullIntervalMs(this.#options.times.pushPullIntervalMs, this.#table.byName.size)
    this.#stateMs ??= nowMs + randomBelow(this.#options.random, intervalMs)
    if (nowMs < this.#stateMs) return
    this.#stateMs = nowMs + intervalMs
    const [partner] = this.#table.sample(1, ({ state }) => state === 'alive')
    const isDue = !this.isCalm || ++this.#intervals % CALM_INTERVALS === 0
    if (partner !== undefined && isDue) this.#exchangeState(partner.address, false)
    this.#seekLost(nowMs)
  }

  /** Pings a member over TCP, because it did not answer over UDP. */
  ping(to: ClusterAddress, ping: Ping): void {
    this.#exchange(to, this.#streams.encode(ping), ping.seqNo)
  }

  /** Answers a request. `request` has all bytes received so far. */
  asked(request: Uint8Array, nowMs: number): Uint8Array | 'more' | 'close' {
    const read = this.#streams.read(request, this.#refuse)
    if (read.kind === 'more') return 'more'
    if (read.kind === 'refused') {
      this.#refuse(read.reason)
      return 'close'
    }
    const { message } = read
    switch (message.kind) {
      case 'pushPull': {
        const before = this.#ownState(message.join)
        // A shard lists itself first.
        const error = this.#merge(message, nowMs)
          ? this.#host.errorFor?.(decodeTags(message.nodes[0]?.meta ?? NOTHING) ?? {})
          : `this member belongs to the cluster "${this.#options.tags.cluster ?? ''}"`
        return error === undefined ? before : this.#streams.encode({ kind: 'error', error })
      }
      case 'ping':
        if (message.node === '' || message.node === this.#options.name)
          return this.#streams.encode({ kind: 'ack', seqNo: message.seqNo, payload: NOTHING })
        this.#refuse('recipient')
        return 'close'
      case 'user':
        this.#serf.receive(message.bytes, nowMs)
        return 'close'
      default:
        return 'close'
    }
  }

  /** Handles an answer. If it is an ack, returns the sequence number of the ping. */
  answered(id: number, answer: Uint8Array | undefined, nowMs: number): number | undefined {
    const exchange = this.#outstanding.get(id)
    this.#outstanding.delete(id)
    if (exchange === undefined || answer === undefined) return undefined
    const { to, purpose } = exchange
    const read = this.#streams.read(answer, this.#refuse)
    if (read.kind !== 'message') {
      this.#refuse(read.kind === 'more' ? 'truncated' : read.reason)
      return undefined
    }
    const { message } = read
    if (message.kind === 'ack' && purpose === message.seqNo) return purpose
    if (message.kind === 'error')
      this.#host.note(
        'refused',
        `the member at ${to} refused to exchange member lists: ${message.error}. Check that this address belongs to the cluster.`,
      )
    else if (message.kind === 'pushPull' && purpose === 'state') this.#merge(message, nowMs)
    else this.#refuse('answer')
    return undefined
  }

  get #isAlone(): boolean {
    return this.#table.liveOthers === 0
  }

  #merge(message: PushPull, nowMs: number): boolean {
    if (!this.#rules.merge(message.nodes, nowMs)) return false
    this.#serf.receiveState(message.userState)
    if (!this.#isAlone) {
      this.#backoffMs = FIRST_BACKOFF_MS
      this.#joinMs = nowMs + FIRST_BACKOFF_MS
    }
    return true
  }

  #joinAll(nowMs: number): void {
    const { random } = this.#options
    const addresses = this.#absent(nowMs)
    // Varies the delay by up to 25 %, so that shards that start together do not all join at the same moment.
    this.#joinMs = nowMs + this.#backoffMs * (0.75 + randomBelow(random, 1_000) / 2_000)
    this.#backoffMs = Math.min(this.#backoffMs * 2, MAX_BACKOFF_MS)
    for (let i = 0; i < SEEDS_AT_ONCE && addresses.length > 0; i++) {
      const [address] = addresses.splice(randomBelow(random, addresses.length), 1)
      if (address !== undefined) this.#exchangeState(address, true)
    }
  }

  /**
   * After a network partition, the members on each side believe that those on the other side are dead. So this member
   * now and then tries the address of a missing member, and does so more often if many are missing. Serf does the same.
   */
  #seekLost(nowMs: number): void {
    if (this.#isAlone) return
    const { random } = this.#options
    const addresses = this.#absent(nowMs)
    if (addresses.length === 0 || randomBelow(random, this.#table.liveOthers + 1) >= addresses.length) return
    const address = addresses[randomBelow(random, addresses.length)]
    if (address !== undefined) this.#exchangeState(address, true)
  }

  /** The addresses of missing members: seeds, dead members, and members that were deleted from the member table. */
  #absent(nowMs: number): ClusterAddress[] {
    const live = new Set<ClusterAddress>()
    const absent = new Set(this.#seeds)
    for (const { name, address, isLive, state } of this.#table.byName.values()) {
      if (isLive) {
        live.add(address)
        this.#lost.delete(name)
      } else if (state === 'dead') absent.add(address)
    }
    for (const [name, { address, sinceMs }] of this.#lost) {
      if (nowMs - sinceMs > LOST_FOR_MS) this.#lost.delete(name)
      else absent.add(address)
    }
    return [...absent].filter((address) => !live.has(address))
  }

  #exchangeState(to: ClusterAddress, join: boolean): void {
    this.#exchange(to, this.#ownState(join), 'state')
  }

  #exchange(to: ClusterAddress, request: Uint8Array, purpose: number | 'state'): void {
    const id = this.#nextId++
    this.#outstanding.set(id, { to, purpose })
    dropOldest(this.#outstanding, MAX_OUTSTANDING)
    this.#host.exchange(to, request, id)
  }

  #ownState(join: boolean): Uint8Array {
    const { version, byName } = this.#table
    if (this.#encoded?.version === version && this.#encoded.join === join) return this.#encoded.bytes
    const nodes = Array.from(byName.values(), ({ name, endpoint, meta, incarnation, state, versions }) => {
      return { name, address: endpoint, meta, incarnation, state, versions }
    })
    const bytes = this.#streams.encode({ kind: 'pushPull', join, nodes, userState: NOTHING })
    this.#encoded = { version, join, bytes }
    return bytes
  }
}
