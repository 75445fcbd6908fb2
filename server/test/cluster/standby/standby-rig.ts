/**
 * Several shards in virtual time that keep copies of each other's rooms, with the real standby protocol and a bad
 * network. When the protocol says that all standbys have a tick, the rig checks that this is true.
 */
import { SimulatedNetwork, type Weather } from '../../../../shared/test/network/simulated-network.ts'
import { SimulatedProcess } from '../../../../shared/test/network/simulated-process.ts'
import { Standby } from '../../../src/cluster/standby/standby.ts'
import { parseStandbyMessage, type StandbyMessage } from '../../../src/cluster/standby/standby-messages.ts'
import { STANDBY_RULES, type StandbyRules } from '../../../src/cluster/standby/standby-rules.ts'
import { compareEpochs, type Membership, type RoomEpoch } from '../../../src/core/membership.ts'
import type { PeerLane } from '../../../src/core/protocol-interface.ts'
import type { ShardId } from '../../../src/core/shard-id.ts'
import type { Keyframe, StandbyReplica, TickRecord } from '../../../src/room/match/standby-stream.ts'
import { lifeOf, memberOf, membershipOf, numbers } from '../ownership/test-membership.ts'

const FAIR: Weather = { delayMs: 1, spreadMs: 3 }
export const BAD: Weather = {
  delayMs: 1,
  spreadMs: 59,
  loss: 0.2,
  duplicate: 0.2,
  reorder: 0.05,
  lateMs: 1_500,
  breaks: 0.02,
}

export const TICK_MS = 16

/**
 * A copy of a room that only remembers which ticks it has. It accepts them in any order, so that the test notices
 * missing ones.
 */
export class ToyReplica implements StandbyReplica {
  readonly epoch: RoomEpoch
  readonly from: number
  readonly ticks = new Set<number>()
  tick: number
  replayed: number
  diverged: number | undefined
  restsUntil: number | undefined
  isClosed = false
  /** The copy treats the record of this tick as damaged. -1: none. */
  breaksAt = -1

  constructor(epoch: RoomEpoch, keyframe: Keyframe) {
    this.epoch = epoch
    this.from = keyframe.tick
    this.tick = keyframe.tick
    this.replayed = keyframe.tick
  }

  get waiting(): number {
    return this.tick - this.replayed
  }

  append({ tick, journal, stillTicks = 1, restsUntil }: TickRecord): void {
    if (tick === this.breaksAt) throw new Error('damaged')
    if (journal.length < 4 || numberIn(journal) !== tick) throw new Error(`this is not the record of tick ${tick}`)
    for (let n = 0; n < stillTicks; n++) this.ticks.add(tick - n)
    this.restsUntil = restsUntil
    this.tick = tick
  }

  /** Whether the copy has all ticks up to this one. */
  hasAll(upTo: number): boolean {
    for (let tick = this.from + 1; tick <= upTo; tick++) if (!this.ticks.has(tick)) return false
    return upTo <= this.tick
  }

  replay(): void {
    this.replayed = this.tick
  }

  close(): void {
    this.isClosed = true
  }
}

export interface ToyRoom {
  readonly epoch: RoomEpoch
  tick: number
  holders: readonly ShardId[]
  /** The newest tick that all standbys have, as the protocol last reported it. */
  heldTo: number
  committedIn: number
  mayRest: boolean
  /** If set, the room rests after each tick, for this many ticks. */
  restTicks?: number
  restsUntil?: number | undefined
  /** How many ticks have passed since the rest began. */
  skipped: number
  /** The room runs no more ticks, but keeps its standbys. */
  hasEnded?: boolean
}

export class Shard extends SimulatedProcess {
  readonly shardId = lifeOf(this.index)
  readonly standby: Standby
  view: Membership | undefined
  readonly rooms = new Map<string, ToyRoom>()
  keyframeBytes = 40
  mayWait = (_tick: number) => false
  recordBytes = 4
  isFull = false
  /** How much longer than usual the others wait for this shard, and this shard for them. */
  slackMs = 0
  replicas: ToyReplica[] = []

  constructor(rig: Rig, { holders: standbys, rules }: RigOptions) {
    super(rig)
    this.standby = new Standby(
      {
        life: this.shardId,
        holders: standbys,
        slackMs: (other) => this.slackMs + (rig.of(other)?.slackMs ?? 0),
        candidates: () =>
          (this.view?.members ?? [])
            .filter(({ life: shardId, draining }) => shardId !== this.shardId && !draining)
            .map(({ life: shardId }) => shardId),
      },
      {
        heldTo: (room, tick) => rig.heldTo(this, room, tick),
        holdersChanged: (room, shardIds) => {
          const toy = this.rooms.get(room)
          if (toy === undefined) return
          toy.holders = shardIds
          rig.holdersChanged(room, toy.epoch, shardIds)
        },
        mayRestChanged: (room, mayRest) => {
          const toy = this.rooms.get(room)
          if (toy !== undefined) toy.mayRest = mayRest
        },
        openReplica: (_, epoch, keyframe) => {
          if (this.isFull) return undefined
          const replica = new ToyReplica(epoch, keyframe)
          this.replicas.push(replica)
          return replica
        },
      },
      { send: (to, message, lane) => rig.carry(this, to, message, lane) },
      rules,
    )
    this.start(this.standby)
    this.#planTick()
  }

  /** Rooms do not make up for the ticks that they miss during a stall. */
  #planTick(): void {
    this.at((Math.floor(this.nowMs / TICK_MS) + 1) * TICK_MS, (nowMs) => {
      for (const [id, room] of this.rooms) {
        if (room.hasEnded === true) continue
        if (room.mayRest && room.tick + room.skipped + 1 < (room.restsUntil ?? 0)) {
          room.skipped++
          continue
        }
        if (room.skipped > 0) this.#append(id, room, nowMs, room.skipped)
        room.skipped = 0
        room.restsUntil = room.mayRest && room.restTicks ? room.tick + 2 + room.restTicks : undefined
        this.#append(id, room, nowMs)
      }
      this.#planTick()
    })
  }

  #append(id: string, room: ToyRoom, nowMs: number, stillTicks?: number): void {
    room.tick += stillTicks ?? 1
    const { tick, restsUntil } = room
    const journal = new Uint8Array(Math.max(4, this.recordBytes))
    new DataView(journal.buffer).setUint32(0, tick)
    const mayWait = this.mayWait(tick)
    this.standby.append(id, { tick, journal, session: new Uint8Array(0), stillTicks, restsUntil, mayWait }, nowMs)
  }
}

export interface RigOptions {
  readonly seed: number
  readonly weather: Weather
  readonly holders: number
  readonly rules: StandbyRules
}

const TRUE: RigOptions = { seed: 1, weather: FAIR, holders: 1, rules: STANDBY_RULES }

export class Rig extends SimulatedNetwork<Shard> {
  readonly shards = this.endpoints
  readonly violations: string[] = []
  view: Membership
  sent: StandbyMessage[] = []
  /** The zone of each shard, from the next membership on. */
  zones: readonly string[] = []
  readonly #called = new Map<string, Set<ShardId>>()
  readonly #taken = new Map<string, ToyReplica>()

  constructor(count: number, options: Partial<RigOptions> = {}) {
    const all = { ...TRUE, ...options }
    super({ seed: all.seed, weather: all.weather })
    while (this.shards.length < count) new Shard(this, all)
    this.view = membershipOf([])
    this.install(numbers(count))
  }

  shard(number: number): Shard {
    return this.at(number)
  }

  of(shardId: ShardId): Shard | undefined {
    return this.shards.find((shard) => shard.shardId === shardId)
  }

  install(members: readonly number[], by = members, draining: readonly number[] = []): void {
    const isFirst = this.view.members.length === 0
    const about = members.map((number) =>
      memberOf(number, { draining: draining.includes(number), zone: this.zones[number] ?? '' }),
    )
    this.view = membershipOf(about, isFirst ? 1 : this.view.number + 1)
    for (const number of by) this.installAt(number)
  }

  installAt(number: number): void {
    const shard = this.shard(number)
    if (!shard.isUp) return
    shard.view = this.view
    shard.standby.viewInstalled(this.view, this.nowMs)
  }

  open(at: number, id: string, k = 1, tick = 0): ToyRoom {
    const shard = this.shard(at)
    const epoch = { generation: 1, view: this.view.number, k }
    const room: ToyRoom = {
      epoch,
      tick,
      holders: [],
      heldTo: Number.POSITIVE_INFINITY,
      committedIn: 0,
      mayRest: false,
      skipped: 0,
    }
    shard.rooms.set(id, room)
    const source = {
      keyframe: () => ({
        tick: room.tick,
        about: Uint8Array.of(0),
        journal: new Uint8Array(shard.keyframeBytes),
        session: new Uint8Array(3),
      }),
    }
    shard.standby.protect(id, epoch, source, this.nowMs)
    return room
  }

  kill(number: number): void {
    this.shard(number).kill()
  }

  /** Acts as the coordinator: the shard with the best copy becomes the owner. Returns undefined if there is no copy. */
  takeOver(id: string, k = 1, by?: ShardId): { readonly shard: Shard; readonly replica: ToyReplica } | undefined {
    const claims = this.shards
      .filter(
        ({ isUp, view: membership, shardId }) =>
          isUp && (by === undefined || shardId === by) && membership?.number === this.view.number,
      )
      .flatMap((shard) => {
        const copy = shard.standby.held.get(id)
        return copy?.isHolder === true ? [{ shard, copy }] : []
      })
    claims.sort((a, b) => compareEpochs(b.copy.epoch, a.copy.epoch) || b.copy.tick - a.copy.tick)
    const [best] = claims
    if (best === undefined) return undefined
    const epoch = { generation: 1, view: this.view.number, k }
    const replica = best.shard.standby.takeOver(id, epoch, this.nowMs)
    if (replica instanceof ToyReplica) this.#taken.set(id, replica)
    return replica instanceof ToyReplica ? { shard: best.shard, replica } : undefined
  }

  heldTo(shard: Shard, room: string, tick: number): void {
    const toy = shard.rooms.get(room)
    if (toy === undefined) return
    if (Number.isFinite(tick) && Number.isFinite(toy.heldTo) && tick < toy.heldTo)
      this.violations.push(`${room}: held fell from ${toy.heldTo} to ${tick}`)
    const view = shard.view?.number ?? 0
    if (!Number.isFinite(tick) && Number.isFinite(toy.heldTo) && toy.committedIn === view)
      this.violations.push(`${room}: nobody is required any more, and nobody died`)
    toy.heldTo = tick
    toy.committedIn = view
    if (!Number.isFinite(tick)) return
    const called = this.#called.get(keyOf(room, toy.epoch)) ?? new Set()
    let having = 0
    for (const shardId of called) {
      const holder = this.of(shardId)
      const isMember = shard.view?.members.some((member) => member.life === shardId) === true
      if (holder === undefined || !isMember) continue
      const replica = holder.standby.replicaOf(room)
      if (!(replica instanceof ToyReplica) || compareEpochs(replica.epoch, toy.epoch) !== 0) continue
      if (replica.hasAll(tick)) having++
      else this.violations.push(`${room}: ${tick} is called committed, and ${shardId} has ${replica.tick} only`)
    }
    const taken = this.#taken.get(room)
    if (toy.holders.length > 0 && having === 0 && taken?.hasAll(tick) !== true)
      this.violations.push(`${room}: ${tick} is called committed, and nobody has it`)
  }

  holdersChanged(room: string, epoch: RoomEpoch, shardIds: readonly ShardId[]): void {
    const key = keyOf(room, epoch)
    const called = this.#called.get(key) ?? new Set()
    for (const shardId of shardIds) called.add(shardId)
    this.#called.set(key, called)
  }

  carry(from: Shard, to: ShardId, message: StandbyMessage, lane: PeerLane): void {
    const parsed = parseStandbyMessage(message)
    if (parsed === undefined) return void this.violations.push(`unreadable: ${JSON.stringify(message)}`)
    if (lane === 'datagram') this.violations.push(`${parsed.t} is a datagram, and would keep leases waiting`)
    this.sent.push(parsed)
    if (parsed.t === 'dropped' && from.standby.replicaOf(parsed.room) === undefined)
      this.#called.get(keyOf(parsed.room, parsed.epoch))?.delete(from.shardId)
    const shard = this.of(to)
    from.send(shard, lane, (nowMs) => shard?.standby.receive(from.shardId, parsed, nowMs))
  }
}

function numberIn(bytes: Uint8Array): number {
  return new DataView(bytes.buffer, bytes.byteOffset).getUint32(0)
}

function keyOf(room: string, { generation, view, k }: RoomEpoch): string {
  return `${room} ${generation} ${view} ${k}`
}
