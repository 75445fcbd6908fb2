/**
 * Several shards in virtual time, which decide among themselves which shard runs which room. The network delays, loses,
 * doubles and reorders messages, and the test says which shards are members of the cluster. The rig records a violation
 * if two shards run the same room.
 */
import { SeededRandom } from '@tickmesh/shared'
import { SimulatedNetwork, type Weather } from '../../../../shared/test/network/simulated-network.ts'
import { SimulatedProcess } from '../../../../shared/test/network/simulated-process.ts'
import type { CopyClaim } from '../../../src/cluster/ownership/api.ts'
import { parseRoomMessage, type RoomMessage } from '../../../src/cluster/ownership/messages.ts'
import { Ownership } from '../../../src/cluster/ownership/ownership.ts'
import { ROOM_RULES, type RoomRules } from '../../../src/cluster/ownership/ownership-rules.ts'
import { compareEpochs, type Membership, type RoomEpoch } from '../../../src/core/membership.ts'
import type { CreateRequest, LocateAnswer } from '../../../src/core/room-location.ts'
import type { ShardId } from '../../../src/core/shard-id.ts'
import { hash, lifeOf, memberOf, membershipOf, numbers } from './test-membership.ts'

export const FAIR: Weather = { delayMs: 1, spreadMs: 4 }
export const BAD: Weather = { delayMs: 1, spreadMs: 399, loss: 0.3, duplicate: 0.3 }

export class Shard extends SimulatedProcess {
  readonly shardId: ShardId
  readonly rooms: Ownership
  readonly running = new Map<string, RoomEpoch>()
  /** Rooms that this shard has stopped, and that another shard runs now. */
  readonly handed: { readonly id: string; readonly to: ShardId; readonly url: string; readonly epoch: RoomEpoch }[] = []
  readonly copies = new Map<string, CopyClaim>()
  /** Lost rooms that were reported to this shard, because it is their coordinator. */
  readonly lost: string[] = []
  refusesTakeover = false
  prepare = (_id: string, _maxMs: number) => true
  load = 0
  leaseEndMs = Number.POSITIVE_INFINITY

  constructor(rig: Rig, rules: RoomRules) {
    super(rig)
    this.shardId = lifeOf(this.index)
    const random = new SeededRandom(this.index + 1)
    this.rooms = new Ownership(
      {
        life: this.shardId,
        hash,
        random: () => random.uint32(),
        mayAct: (nowMs) => nowMs < this.leaseEndMs,
        versionOf: (of) => rig.schemas.get(of),
        rules,
        onOver: (id, epoch) => {
          if (compareEpochs(this.copies.get(id)?.epoch ?? epoch, epoch) <= 0) this.copies.delete(id)
        },
      },
      {
        open: (id, epoch) => {
          if (this.load >= 1) return false
          this.running.set(id, epoch)
          rig.opened(this, id, epoch)
          return true
        },
        takeOver: (id, epoch) => {
          const copy = this.copies.get(id)
          if (copy === undefined || this.refusesTakeover) return false
          this.copies.delete(id)
          this.running.set(id, epoch)
          rig.tookOver(copy)
          rig.opened(this, id, epoch)
          return true
        },
        prepare: (id, maxMs) => this.prepare(id, maxMs),
        holds: () => this.copies.values(),
        lost: (id, epoch) => {
          this.lost.push(id)
          rig.saidLost({ id, epoch })
        },
        close: (id) => {
          this.running.delete(id)
          this.copies.delete(id)
        },
        handedOver: (id, to, url, epoch) => {
          this.copies.delete(id)
          this.handed.push({ id, to, url, epoch })
        },
        load: () => this.load,
        loadOf: (shardId) => rig.shardOf(shardId)?.load ?? 1,
      },
      { send: (to, message) => rig.carry(this, to, message) },
    )
    this.start(this.rooms)
  }
}

export class Rig extends SimulatedNetwork<Shard> {
  readonly shards = this.endpoints
  /** The schema of the game that each shard runs. By default they are unknown. */
  readonly schemas = new Map<ShardId, string>()
  /** Descriptions of the guarantees that were broken. A test expects none. */
  readonly violations: string[] = []
  sent = 0
  opens = 0
  /** Set this to false to measure memory. The rig then checks nothing. */
  watches = true
  /** Returns true for messages that the network must lose. */
  drops: (from: ShardId, to: ShardId, message: RoomMessage) => boolean = () => false
  readonly #rules: RoomRules
  readonly #newest = new Map<string, RoomEpoch>()
  /** The last epoch of each room that has ended or was reported as lost. */
  readonly #ended = new Map<string, RoomEpoch>()
  takeovers = 0
  view: Membership

  constructor(count: number, { seed = 1, weather = FAIR, rules = {} as Partial<RoomRules> } = {}) {
    super({ seed, weather })
    this.#rules = { ...ROOM_RULES, ...rules }
    while (this.shards.length < count) this.add()
    this.view = membershipOf(numbers(count).map((number) => memberOf(number)))
  }

  /** Adds a shard that is not a member yet. */
  add(): Shard {
    return new Shard(this, this.#rules)
  }

  shard(number: number): Shard {
    return this.at(number)
  }

  shardOf(shardId: ShardId): Shard | undefined {
    return this.shards.find((shard) => shard.shardId === shardId)
  }

  install(members: readonly number[], { takeoverInMs = 0, by = members } = {}): void {
    const number = this.nowMs === 0 && this.view.number === 1 ? 1 : this.view.number + 1
    this.view = membershipOf(
      members.map((member) => memberOf(member)),
      number,
    )
    this.installAt(by, takeoverInMs)
  }

  installAt(by: readonly number[], takeoverInMs = 0): void {
    for (const member of by)
      this.shard(member).rooms.viewInstalled(this.view, undefined, this.nowMs + takeoverInMs, this.nowMs)
  }

  kill(number: number): void {
    const shard = this.shard(number)
    shard.kill()
    shard.running.clear()
  }

  opened(shard: Shard, id: string, epoch: RoomEpoch): void {
    this.opens++
    if (!this.watches) return
    const newest = this.#newest.get(id)
    if (newest !== undefined && compareEpochs(epoch, newest) <= 0)
      this.violations.push(`${id} opened under ${JSON.stringify(epoch)} after ${JSON.stringify(newest)}`)
    this.#newest.set(id, epoch)
    for (const other of this.shards)
      if (other !== shard && other.isUp && other.running.has(id) && this.nowMs < other.leaseEndMs)
        this.violations.push(`${id} runs at ${other.shardId} and ${shard.shardId}`)
  }

  tookOver({ id, epoch }: CopyClaim): void {
    this.takeovers++
    const ended = this.#ended.get(id)
    if (ended !== undefined && compareEpochs(ended, epoch) >= 0)
      this.violations.push(`${id} of ${JSON.stringify(epoch)} was taken over, and was over`)
  }

  saidLost({ id, epoch }: { readonly id: string; readonly epoch: RoomEpoch }): void {
    if (!this.watches) return
    this.#ended.set(id, epoch)
    for (const { running, isUp, shardId, leaseEndMs } of this.shards) {
      const run = running.get(id)
      if (isUp && this.nowMs < leaseEndMs && run !== undefined && compareEpochs(run, epoch) <= 0)
        this.violations.push(`${id} is said to be lost, and runs at ${shardId}`)
    }
  }

  /** Gives a shard a copy of a room, with all ticks up to `tick`. */
  hold(at: number, id: string, tick: number, epoch = this.epochOf(id)): void {
    if (epoch !== undefined) this.shard(at).copies.set(id, { id, epoch, tick })
  }

  epochOf(id: string): RoomEpoch | undefined {
    return this.shards.find(({ isUp, running }) => isUp && running.has(id))?.running.get(id)
  }

  /** Makes the owner stop the room, so that another shard can continue it. */
  halt(at: number, id: string, tick: number): void {
    const shard = this.shard(at)
    this.hold(at, id, tick)
    shard.running.delete(id)
    shard.rooms.halted(id, this.nowMs)
  }

  goOn(at: number, id: string, epoch: RoomEpoch): void {
    const shard = this.shard(at)
    shard.copies.delete(id)
    shard.running.set(id, epoch)
    this.opened(shard, id, epoch)
    shard.rooms.runs(id, epoch, this.nowMs)
  }

  nextEpoch(at: number, id: string, to: number, from = this.epochOf(id)): (RoomEpoch | undefined)[] {
    const epochs: (RoomEpoch | undefined)[] = []
    if (from !== undefined)
      this.shard(at).rooms.nextEpoch(id, from, lifeOf(to), this.nowMs, (epoch) => epochs.push(epoch))
    return epochs
  }

  /** Sends each message as a datagram, whatever its lane: the protocol must bear connections that break. */
  carry(from: Shard, to: ShardId, message: RoomMessage): void {
    this.sent++
    if (this.drops(from.shardId, to, message)) return
    const parsed = this.watches ? parseRoomMessage(message) : message
    if (parsed === undefined) return void this.violations.push(`unreadable: ${JSON.stringify(message)}`)
    const shard = this.shardOf(to)
    from.send(shard, 'datagram', (nowMs) => shard?.rooms.receive(from.shardId, parsed, nowMs))
  }

  /** Creates a room. Returns a list to which each answer is added. There should be exactly one. */
  create(at: number, request: CreateRequest = {}): LocateAnswer[] {
    const answers: LocateAnswer[] = []
    this.shard(at).rooms.create(request, this.nowMs, (answer) => answers.push(answer))
    return answers
  }

  locate(at: number, id: string): LocateAnswer[] {
    const answers: LocateAnswer[] = []
    this.shard(at).rooms.locate(id, this.nowMs, (answer) => answers.push(answer))
    return answers
  }

  runners(id: string): ShardId[] {
    return this.shards.filter(({ isUp, running }) => isUp && running.has(id)).map(({ shardId }) => shardId)
  }

  /** Ends a room. If `stays` is true, the rig reports a violation when another shard continues the room. */
  end(at: number, id: string, stays = true): void {
    const epoch = this.shard(at).running.get(id)
    if (epoch !== undefined && stays && this.watches) this.#ended.set(id, epoch)
    this.shard(at).running.delete(id)
    this.shard(at).rooms.ended(id, this.nowMs)
  }
}
