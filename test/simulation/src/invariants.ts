/**
 * Checks at every moment what must always be true in a cluster: at most one shard with a valid lease runs a room, at
 * most one shard runs each cluster-wide job, each new owner of a room has a greater epoch, and all shards see the same
 * changes of the membership in the same order. Unlike a shard, the checks know the true time and the state of all
 * shards.
 */
import { compareEpochs, type Membership, type RoomEpoch } from '@tickmesh/server/cluster'
import type { Trace } from './trace.ts'

/** The process of a shard. A restarted process is a new object. */
export interface Accused {
  readonly index: number
  readonly shardId: string
  /** Returns when the shard believes that its lease ends, in the simulation's time. */
  leaseEndTrueMs(): number
  /** True if the shard believes that it may run the jobs that only one shard of the cluster may run. */
  runsSingleton(): boolean
}

export interface Violation {
  readonly rule: string
  readonly atMs: number
  readonly what: string
}

interface RoomRecord {
  readonly runners: Map<Accused, RoomEpoch>
  acted: RoomEpoch | undefined
  actedBy: string
  /** For each epoch, the id of the shard that owned the room. Only the newest 64 are kept. */
  readonly owners: Map<string, string>
}

const MAX_VIOLATIONS = 20
const MAX_EPOCHS_KEPT = 64

export class Invariants {
  readonly violations: Violation[] = []
  /** The last events before the first violation. */
  lastEvents: readonly string[] = []
  acts = 0
  readonly nowMs: () => number
  opens = 0
  readonly #rooms = new Map<string, RoomRecord>()
  readonly #views = new Map<string, string>()
  readonly #singletons = new Set<Accused>()
  readonly #trace: Trace

  constructor(trace: Trace, now: () => number) {
    this.#trace = trace
    this.nowMs = now
  }

  get viewCount(): number {
    return this.#views.size
  }

  accuse(rule: string, what: string): void {
    if (this.violations.length >= MAX_VIOLATIONS) return
    if (this.violations.length === 0) this.lastEvents = this.#trace.last(60)
    this.violations.push({ rule, atMs: this.nowMs(), what })
    this.#trace.add(this.nowMs(), `VIOLATION ${rule}`, -1, what)
  }

  opened(shard: Accused, id: string, epoch: RoomEpoch): void {
    this.opens++
    const room = this.#room(id)
    const name = epochText(epoch)
    const owner = room.owners.get(name)
    if (owner !== undefined) this.accuse('epoch used twice', `${id} ${name}: by ${owner}, and by ${shard.shardId}`)
    room.owners.set(name, shard.shardId)
    for (const oldest of room.owners.keys()) {
      if (room.owners.size <= MAX_EPOCHS_KEPT) break
      room.owners.delete(oldest)
    }
    room.runners.set(shard, epoch)
    if (this.#isValid(shard)) this.#lookAt(id, room, shard)
  }

  closed(shard: Accused, id: string): void {
    this.#rooms.get(id)?.runners.delete(shard)
  }

  /** Call this when a shard has a lease again. Checks that no other shard runs its rooms. */
  leaseBack(shard: Accused, ids: Iterable<string>): void {
    for (const id of ids) {
      const room = this.#rooms.get(id)
      if (room?.runners.has(shard) === true) this.#lookAt(id, room, shard)
    }
  }

  gone(shard: Accused, ids: Iterable<string>): void {
    for (const id of ids) this.closed(shard, id)
    this.#singletons.delete(shard)
  }

  acted(shard: Accused, id: string, epoch: RoomEpoch): void {
    this.acts++
    const room = this.#room(id)
    const order = room.acted === undefined ? 1 : compareEpochs(epoch, room.acted)
    if (order < 0) {
      this.accuse(
        'older epoch still ran',
        `${id}: shard ${shard.index} ran ${epochText(epoch)} after ${room.acted && epochText(room.acted)}`,
      )
    } else if (order === 0 && room.actedBy !== shard.shardId) {
      this.accuse('epoch with two owners', `${id} ${epochText(epoch)} runs on shard ${shard.index} and on another`)
    }
    if (order > 0) {
      room.acted = epoch
      room.actedBy = shard.shardId
    }
    this.#lookAt(id, room, shard)
  }

  singletonStarts(shard: Accused): void {
    this.#trace.add(this.nowMs(), 'starts the cluster-wide job', shard.index)
    for (const other of this.#singletons) {
      if (other.runsSingleton()) {
        this.accuse(
          'cluster-wide job runs twice',
          `shards ${shard.index} (${shard.shardId}) and ${other.index} (${other.shardId})`,
        )
      }
    }
    this.#singletons.add(shard)
  }

  singletonStops(shard: Accused): void {
    this.#singletons.delete(shard)
  }

  installed(shard: Accused, membership: Membership, before: Membership | undefined): void {
    const name = `${membership.generation}.${membership.number}`
    const text = JSON.stringify(membership)
    const known = this.#views.get(name)
    if (known === undefined) this.#views.set(name, text)
    else if (known !== text) this.accuse('two memberships with one number', `${name}: ${known} and ${text}`)
    if (before !== undefined && before.generation === membership.generation && membership.number <= before.number) {
      this.accuse('memberships out of order', `shard ${shard.index} went from ${before.number} to ${membership.number}`)
    }
  }

  #lookAt(id: string, room: RoomRecord, shard: Accused): void {
    if (room.runners.size < 2) return
    for (const [other, epoch] of room.runners) {
      if (other === shard || !this.#isValid(other)) continue
      const left = (other.leaseEndTrueMs() - this.nowMs()).toFixed(1)
      this.accuse(
        'room runs on two shards',
        `${id}: shards ${shard.index} (${shard.shardId}) and ${other.index} (${other.shardId}, ${epochText(epoch)}, lease for another ${left} ms)`,
      )
    }
  }

  #isValid(shard: Accused): boolean {
    return shard.leaseEndTrueMs() > this.nowMs()
  }

  #room(id: string): RoomRecord {
    let room = this.#rooms.get(id)
    if (room === undefined) {
      room = { runners: new Map(), acted: undefined, actedBy: '', owners: new Map() }
      this.#rooms.set(id, room)
    }
    return room
  }
}

export function epochText({ generation, view, k }: RoomEpoch): string {
  return `${generation}.${view}.${k}`
}
