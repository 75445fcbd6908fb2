/** All known members, with the own record and dead members. They are found by name, and probed in a random order. */

import type { ClusterAddress } from '../../core/shard-id.ts'
import type { Endpoint, Versions, WireState } from './messages.ts'
import type { GossipMember } from './swim-api.ts'
import { decodeTags, type Tags } from './tags.ts'

/** The most members in the table. Each one takes about a kilobyte of memory. */
export const MAX_MEMBERS = 4_096

export class MemberRecord implements GossipMember {
  readonly name: string
  address: ClusterAddress
  endpoint: Endpoint
  meta: Uint8Array = new Uint8Array(0)
  versions: Versions
  incarnation = 0
  state: WireState = 'dead'
  /** When the state last changed. */
  stateMs = 0
  #tags: Tags | undefined

  constructor(name: string, address: ClusterAddress, endpoint: Endpoint, versions: Versions) {
    this.name = name
    this.address = address
    this.endpoint = endpoint
    this.versions = versions
  }

  get tags(): Tags {
    this.#tags ??= decodeTags(this.meta) ?? {}
    return this.#tags
  }

  setMeta(meta: Uint8Array, tags: Tags | undefined): void {
    this.meta = meta
    this.#tags = tags
  }

  get isLive(): boolean {
    return this.state === 'alive' || this.state === 'suspect'
  }

  /** Version 3 of memberlist's protocol adds pings over TCP, version 4 nacks, and version 5 checksums. */
  speaks(version: number): boolean {
    return (this.versions[1] ?? 0) >= version
  }

  snapshot(): GossipMember {
    const { name, address, state, incarnation, tags } = this
    return { name, address, state, incarnation, tags }
  }
}

export class MemberTable {
  readonly self: MemberRecord
  /** Increases with each change. Increase it yourself after you have changed a member's record directly. */
  version = 0
  /** How many other members are alive or suspected. */
  liveOthers = 0
  readonly #random: () => number
  readonly #byName = new Map<string, MemberRecord>()
  /** How many members use each address. */
  readonly #addresses = new Map<ClusterAddress, number>()
  readonly #order: MemberRecord[] = []
  #probeAt = 0

  constructor(self: MemberRecord, random: () => number) {
    this.self = self
    this.#random = random
    this.add(self)
  }

  /** All known members, including the own record and dead members. */
  get byName(): ReadonlyMap<string, MemberRecord> {
    return this.#byName
  }

  isAddress(address: ClusterAddress): boolean {
    return this.#addresses.has(address)
  }

  /** Adds a member at a random place in the probe order. */
  add(record: MemberRecord): void {
    this.#byName.set(record.name, record)
    this.#countAddress(record.address, 1)
    const order = this.#order
    order.push(record)
    const at = randomBelow(this.#random, order.length)
    order[order.length - 1] = order[at] ?? record
    order[at] = record
    if (record !== this.self && record.isLive) this.liveOthers++
    this.version++
  }

  setState(record: MemberRecord, state: WireState, nowMs: number): void {
    this.version++
    if (record.state === state) return
    const wasLive = record.isLive
    record.state = state
    record.stateMs = nowMs
    if (record !== this.self && wasLive !== record.isLive) this.liveOthers += record.isLive ? 1 : -1
  }

  setAddress(record: MemberRecord, address: ClusterAddress, endpoint: Endpoint): void {
    this.#countAddress(record.address, -1)
    record.address = address
    record.endpoint = endpoint
    this.#countAddress(address, 1)
    this.version++
  }

  /** The next member to probe, if any is alive. When all had their turn, calls `beforeRound` and shuffles them. */
  nextToProbe(beforeRound: () => void): MemberRecord | undefined {
    let wrapped = false
    for (;;) {
      if (this.#probeAt >= this.#order.length) {
        if (wrapped) return undefined
        wrapped = true
        this.#probeAt = 0
        beforeRound()
        this.#shuffle()
      }
      const record = this.#order[this.#probeAt++]
      if (record?.isLive === true && record !== this.self) return record
    }
  }

  /** Deletes the members that died or left at `sinceMs` or earlier, and returns them. */
  reap(sinceMs: number): MemberRecord[] {
    const order = this.#order
    const reaped: MemberRecord[] = []
    let kept = 0
    for (const record of order) {
      if (record.isLive || record === this.self || record.stateMs > sinceMs) order[kept++] = record
      else reaped.push(record)
    }
    order.length = kept
    for (const { name, address } of reaped) {
      this.#byName.delete(name)
      this.#countAddress(address, -1)
    }
    if (reaped.length > 0) this.version++
    return reaped
  }

  /**
   * Picks up to `count` random members for which `accept` returns true, but never this member itself. It may miss some,
   * because the number of tries is limited. Hot path.
   */
  sample(count: number, accept: (record: MemberRecord) => boolean): MemberRecord[] {
    const order = this.#order
    const found: MemberRecord[] = []
    const tries = Math.min(3 * order.length, 32 * count)
    for (let i = 0; i < tries && found.length < count; i++) {
      const record = order[randomBelow(this.#random, order.length)]
      if (record === undefined || record === this.self || found.includes(record) || !accept(record)) continue
      found.push(record)
    }
    return found
  }

  #shuffle(): void {
    const order = this.#order
    for (let i = order.length - 1; i > 0; i--) {
      const at = randomBelow(this.#random, i + 1)
      const record = order[i]
      const other = order[at]
      if (record === undefined || other === undefined) return
      order[i] = other
      order[at] = record
    }
  }

  #countAddress(address: ClusterAddress, by: number): void {
    const count = (this.#addresses.get(address) ?? 0) + by
    if (count > 0) this.#addresses.set(address, count)
    else this.#addresses.delete(address)
  }
}

/** A random integer from 0 to `bound - 1`. `random` returns 32 random bits. */
export function randomBelow(random: () => number, bound: number): number {
  return Math.floor(((random() >>> 0) / 4_294_967_296) * bound)
}
