/**
 * The light rooms of a simulated shard. They only count ticks, check the shard's lease and send their state, so that a
 * run can have many of them.
 */
import type { ClusterNode, RoomEpoch } from '@tickmesh/server/cluster'
import type { SeededRandom } from '@tickmesh/shared'
import type { SimClient } from './client.ts'
import type { Accused } from './invariants.ts'
import type { SimEnvironment } from './sim-environment.ts'

const SOFT_ROOMS = 40

interface LightRoom {
  readonly epoch: RoomEpoch
  readonly endsAtMs: number
  readonly followers: Set<SimClient>
}

export class StubRooms {
  readonly running = new Map<string, LightRoom>()
  readonly #shard: Accused & { readonly node: ClusterNode }
  readonly #around: SimEnvironment
  readonly #random: SeededRandom
  #isEnding = false

  constructor(shard: Accused & { readonly node: ClusterNode }, around: SimEnvironment, random: SeededRandom) {
    this.#shard = shard
    this.#around = around
    this.#random = random
  }

  get load(): number {
    return Math.min(1, this.running.size / SOFT_ROOMS)
  }

  open(id: string, epoch: RoomEpoch): boolean {
    // A real shard cannot always open a room. This simulates it: the cluster must then choose another shard.
    if (this.running.size >= 2 * SOFT_ROOMS || this.#random.next() < 0.15) return false
    const { trace, time, invariants } = this.#around
    trace.add(time.now(), 'opens', this.#shard.index, `${id} ${epoch.generation}.${epoch.view}.${epoch.k}`)
    const endsAtMs = time.now() + 5_000 + 25_000 * this.#random.next()
    this.running.set(id, { epoch, endsAtMs, followers: new Set() })
    invariants.opened(this.#shard, id, epoch)
    return true
  }

  close(id: string, why: 'lost-ownership' | 'removed'): void {
    const { trace, time, invariants } = this.#around
    trace.add(time.now(), `closes, ${why}:`, this.#shard.index, id)
    this.running.delete(id)
    invariants.closed(this.#shard, id)
  }

  /** Ends all rooms with their next tick. They cannot move, and would keep a draining shard's matches waiting in line. */
  endAll(): void {
    this.#isEnding = true
  }

  tick(nowMs: number): void {
    const { invariants, isCalm, network, time, trace } = this.#around
    const { index, shardId, node } = this.#shard
    const trueMs = time.now()
    for (const [id, { endsAtMs, epoch, followers }] of this.running) {
      if (!node.mayAct(nowMs)) continue
      if (this.#isEnding || (trueMs > endsAtMs && !isCalm())) {
        this.running.delete(id)
        invariants.closed(this.#shard, id)
        trace.add(trueMs, 'room ends', index, id)
        node.roomEnded(id, nowMs)
        continue
      }
      invariants.acted(this.#shard, id, epoch)
      const frame = { room: id, epoch, shardId }
      for (const client of followers) time.at(trueMs + network.delayMs(), () => client.receive(frame))
    }
  }
}
