/**
 * Delivers the operations of all shards: none of them twice, and none before an operation on which it depends. An
 * operation that no member has any more is skipped, or later ones would wait for it forever.
 */

import { dropOldest } from '../../../core/bounded-map.ts'
import type { MembershipId } from '../../../core/membership-id.ts'
import type { ShardId } from '../../../core/shard-id.ts'
import type { LobbyLimits, LobbyRules } from '../convergence-rules.ts'
import { type Plain, packedSize } from '../validate-plain-data.ts'
import type { Stamp } from './hybrid-clock.ts'
import type { Operation, OperationBody } from './operation.ts'
import { covers, type Dot, dotKey, type ReadonlyVector, type VersionVector } from './version-vector.ts'

export interface CausalLogOptions {
  readonly shardId: ShardId
  readonly rules: LobbyRules
  readonly limits: LobbyLimits
}

const BEFORE_ALL: MembershipId = { generation: 0, number: 0 }
/**
 * For how many removed shards the log remembers the last sequence number, to recognise messages that arrive very late.
 */
const MAX_FORGOTTEN = 4096

export class CausalLog {
  readonly #options: CausalLogOptions
  readonly #deliver: (operation: Operation) => void
  readonly #delivered: VersionVector = new Map()
  /** For each shard, the sequence number of its last operation that is applied here, but not stored. */
  readonly #pruned: VersionVector = new Map()
  readonly #forgotten: VersionVector = new Map()
  #log: Operation[] = []
  readonly #waiting = new Map<string, Operation>()
  #sentWith: VersionVector = new Map()
  #membership: MembershipId = BEFORE_ALL
  waived = 0

  constructor(options: CausalLogOptions, deliver: (operation: Operation) => void) {
    this.#options = options
    this.#deliver = deliver
  }

  /** Call this when the membership changes. Applies the operations that have waited for the new membership. */
  viewInstalled({ generation, number }: MembershipId): void {
    this.#membership = { generation, number }
    this.#drain()
  }

  get delivered(): ReadonlyVector {
    return this.#delivered
  }

  get waiting(): number {
    return this.#waiting.size
  }

  /** The operation that has waited longest. */
  get firstWaiting(): Operation | undefined {
    return this.#waiting.values().next().value
  }

  get length(): number {
    return this.#log.length
  }

  counterOf(shardId: ShardId): number {
    return this.#delivered.get(shardId) ?? this.#forgotten.get(shardId) ?? 0
  }

  covers(dot: Dot): boolean {
    return this.counterOf(dot.life) >= dot.counter
  }

  /** Whether exactly these operations were applied here. */
  isLevelWith(vector: ReadonlyVector): boolean {
    for (const [shardId, counter] of vector) if (this.counterOf(shardId) !== counter) return false
    for (const [shardId, counter] of this.#delivered) if (vector.get(shardId) !== counter) return false
    return true
  }

  /** Creates an operation of this shard (a change to shared data), and applies it here at once. */
  say(body: OperationBody, stamp: Stamp): Operation {
    const needs: Dot[] = []
    for (const [shardId, counter] of this.#delivered)
      if (shardId !== this.#options.shardId && this.#sentWith.get(shardId) !== counter)
        needs.push({ life: shardId, counter })
    const operation: Operation = {
      dot: { life: this.#options.shardId, counter: this.counterOf(this.#options.shardId) + 1 },
      stamp,
      view: this.#membership,
      needs,
      body,
    }
    this.#accept(operation)
    this.#sentWith = new Map(this.#delivered)
    return operation
  }

  /**
   * Stores an operation, and applies all operations that can be applied now. Returns false if the given operation
   * cannot be applied yet.
   */
  receive(operation: Operation): boolean {
    if (this.covers(operation.dot)) return true
    const name = dotKey(operation.dot)
    if (!this.#waiting.has(name)) {
      // Peers send an operation again that is dropped here.
      if (this.#waiting.size >= this.#options.limits.maxBuffered && !this.#isDeliverable(operation)) return false
      this.#waiting.set(name, operation)
    }
    this.#drain()
    return this.covers(operation.dot)
  }

  /**
   * Returns operations that a peer is missing: at most `budget` bytes, or a single larger operation. Returns `whole` if
   * some of them are not stored here. The peer must then get the whole state.
   */
  lackedBy(
    known: ReadonlyVector,
    budget: number,
  ): { readonly operations: readonly Operation[]; readonly more: boolean } | 'whole' {
    for (const [shardId, counter] of this.#pruned) if (!covers(known, { life: shardId, counter })) return 'whole'
    const operations: Operation[] = []
    let bytes = 0
    for (const source of [this.#log, this.#waiting.values()])
      for (const operation of source) {
        if ((known.get(operation.dot.life) ?? 0) >= operation.dot.counter) continue
        bytes += operationSize(operation)
        if (operations.length > 0 && bytes > budget) return { operations, more: true }
        operations.push(operation)
      }
    return { operations, more: false }
  }

  /** Call this after merging a peer's whole state. `vector` says which operations that state contains. */
  joined(vector: ReadonlyVector): void {
    for (const [shardId, counter] of vector) {
      // Ignores what the peer says about this shard's own operations, because this shard always knows them best.
      if (counter <= this.counterOf(shardId) || shardId === this.#options.shardId) continue
      this.#pruned.set(shardId, Math.max(counter, this.#pruned.get(shardId) ?? 0))
      this.#delivered.set(shardId, counter)
    }
    for (const [name, { dot }] of this.#waiting) if (this.covers(dot)) this.#waiting.delete(name)
    this.#drain()
  }

  /**
   * Deletes stored operations that all members have, and the oldest ones if too many are stored. `knownToAll` returns
   * the sequence number up to which all members have a shard's operations.
   */
  prune(knownToAll: (shardId: ShardId) => number): void {
    const excess = this.#log.length - this.#options.limits.maxLog
    const known = new Map([...this.authors()].map((shardId) => [shardId, knownToAll(shardId)]))
    this.#log = this.#log.filter(({ dot }, index) => {
      if (index >= excess && !covers(known, dot)) return true
      this.#pruned.set(dot.life, Math.max(dot.counter, this.#pruned.get(dot.life) ?? 0))
      return false
    })
  }

  /**
   * Returns the sequence numbers of a shard's operations that have arrived, but must wait for earlier ones. Only the
   * `max` lowest are returned, in ascending order.
   */
  waitingOf(shardId: ShardId, max: number): number[] {
    const found = [...this.#waiting.values()].filter(({ dot }) => dot.life === shardId)
    const counters = found.map(({ dot }) => dot.counter)
    return counters.sort((a, b) => a - b).slice(0, max)
  }

  /** The shards whose operations are stored or waiting here. */
  authors(): Set<ShardId> {
    return new Set([...this.#log, ...this.#waiting.values()].map(({ dot }) => dot.life))
  }

  /** Returns missing operations for which others wait: at most the next one of each shard. */
  missing(): Dot[] {
    const found = new Map<string, Dot>()
    const look = (shardId: ShardId, upTo: number): void => {
      const counter = this.counterOf(shardId) + 1
      const dot = { life: shardId, counter }
      if (counter <= upTo && !this.#waiting.has(dotKey(dot))) found.set(dotKey(dot), dot)
    }
    for (const { dot, needs, view: membership } of this.#waiting.values()) {
      if (!this.#options.rules.mayFollow(this.#membership, membership)) continue
      look(dot.life, dot.counter - 1)
      for (const need of needs) look(need.life, need.counter)
    }
    return [...found.values()]
  }

  /** Skips an operation that no member has any more, so that later ones need not wait for it. */
  waive(dot: Dot): void {
    this.waived++
    const stamp = { wallMs: 0, count: 0, life: dot.life }
    this.receive({ dot, stamp, view: BEFORE_ALL, needs: [], body: { kind: 'waived' } })
  }

  /** Call this for a removed shard when no member needs its operations any more. */
  forget(shardId: ShardId): void {
    const counter = this.#delivered.get(shardId)
    this.#delivered.delete(shardId)
    this.#pruned.delete(shardId)
    this.#sentWith.delete(shardId)
    if (counter === undefined) return
    this.#forgotten.set(shardId, counter)
    dropOldest(this.#forgotten, MAX_FORGOTTEN)
  }

  #isDeliverable({ dot, needs, view: membership }: Operation): boolean {
    if (!this.#options.rules.mayFollow(this.#membership, membership)) return false
    return this.#options.rules.isNext(this.counterOf(dot.life), dot.counter) && needs.every((need) => this.covers(need))
  }

  #drain(): void {
    let progress = true
    while (progress) {
      progress = false
      for (const [name, operation] of this.#waiting) {
        if (this.covers(operation.dot)) this.#waiting.delete(name)
        else if (this.#isDeliverable(operation)) {
          this.#waiting.delete(name)
          this.#accept(operation)
          progress = true
        }
      }
    }
  }

  #accept(operation: Operation): void {
    const { life: shardId, counter } = operation.dot
    this.#delivered.set(shardId, counter)
    this.#forgotten.delete(shardId)
    this.#log.push(operation)
    this.#deliver(operation)
  }
}

function operationSize({ needs, body }: Operation): number {
  const removes = body.kind === 'store' ? body.removes.length : 0
  const rest: Plain =
    body.kind === 'store'
      ? [body.key, body.value]
      : body.kind === 'line'
        ? [body.channel, body.from, body.text, body.key ?? '']
        : null
  return 200 + (needs.length + removes) * 48 + packedSize(rest)
}
