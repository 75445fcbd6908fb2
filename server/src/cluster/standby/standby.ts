/**
 * Keeps live copies of rooms on other shards, so that a match continues when the shard that runs it dies. The owner of
 * a room sends each tick to its standbys. This file connects the two sides of the protocol: owner and standby. The
 * decisions on which safety rests are in `standby-rules.ts`.
 */

import { setBounded } from '../../core/bounded-map.ts'
import { compareMemberships, isSameEpoch, type Membership, type RoomEpoch } from '../../core/membership.ts'
import { type Protocol, type ProtocolHost, SLACK_MS } from '../../core/protocol-interface.ts'
import type { ShardId } from '../../core/shard-id.ts'
import type { StandbyReplica, TickRecord } from '../../room/match/standby-stream.ts'
import { ReliableMessages } from './reliable-messages.ts'
import { RoomCopies } from './room-copies.ts'
import { RoomReplicator } from './room-replicator.ts'
import type { CopiedRoom, JournalSource, StandbyCallbacks, StandbyOptions, StandbyStatus } from './standby-api.ts'
import { POLL_MS, type StandbyContext } from './standby-context.ts'
import type { StandbyMessage } from './standby-messages.ts'
import { STANDBY_RULES, type StandbyRules } from './standby-rules.ts'

const MOVED_MS = 30_000
const MAX_MOVED = 10_000
/** How often the timeouts of copies are checked. They last seconds, so this is often enough. */
const COPIES_POLL_MS = 700

/** What a shard calls, besides running the protocol. */
export type StandbyApi = Omit<Standby, keyof Protocol<StandbyMessage> | 'over'>

export class Standby implements Protocol<StandbyMessage> {
  readonly #context: StandbyContext
  /** The rooms that run here, with their standbys. */
  readonly #rooms = new Map<string, RoomReplicator>()
  /** The rooms whose timeouts must be checked. A room is left out while its standbys have all ticks. */
  readonly #polled = new Set<RoomReplicator>()
  readonly #copies: RoomCopies
  readonly #reliableMessages: ReliableMessages
  /** Rooms that this shard has just taken over, and does not copy to standbys yet. */
  readonly #takenOver = new Set<string>()
  #membership: Membership | undefined
  #members: ReadonlySet<ShardId> = new Set()
  #zones: ReadonlyMap<ShardId, string> = new Map()
  /**
   * Rooms that were moved to another shard a short time ago. Their standbys must keep their copies, because the new
   * owner may not have contacted them yet.
   */
  readonly #moved = new Map<string, { readonly epoch: RoomEpoch; readonly untilMs: number }>()
  #keyframeSeq = 0
  #hasLeft = false
  #nowMs = 0
  #pollMs = Number.POSITIVE_INFINITY
  #copiesPollMs = Number.POSITIVE_INFINITY

  constructor(
    options: StandbyOptions,
    callbacks: StandbyCallbacks,
    host: ProtocolHost<StandbyMessage>,
    rules: StandbyRules = STANDBY_RULES,
  ) {
    const members = () => this.#members
    this.#context = {
      options,
      rules,
      callbacks,
      counts: { bytesSent: 0, bytesReceived: 0, replaced: 0 },
      keyframes: new Map(),
      get members() {
        return members()
      },
      zoneOf: (shardId) => {
        const [ours, theirs] = [this.#zones.get(options.life), this.#zones.get(shardId)]
        return !ours || !theirs ? 'unknown' : ours === theirs ? 'same' : 'other'
      },
      send: (to, message) => {
        if (!this.#hasLeft) host.send(to, message, 'stream')
      },
      slackMs: options.slackMs ?? (() => 0),
      nextKeyframeSeq: () => ++this.#keyframeSeq,
    }
    this.#copies = new RoomCopies(this.#context)
    this.#reliableMessages = new ReliableMessages(this.#context)
  }

  /** The rooms of which this shard has copies, by id. */
  get held(): ReadonlyMap<string, CopiedRoom> {
    return this.#copies.byRoom
  }

  get nextMs(): number {
    if (this.#hasLeft) return Number.POSITIVE_INFINITY
    return Math.min(this.#pollMs, this.#copiesPollMs + SLACK_MS, this.#copies.nextMs, this.#reliableMessages.nextMs)
  }

  viewInstalled(membership: Membership, nowMs: number): void {
    const isNew = this.#membership === undefined || compareMemberships(membership, this.#membership) > 0
    if (this.#hasLeft || !isNew) return
    this.#nowMs = nowMs
    this.#membership = membership
    this.#members = new Set(membership.members.map((member) => member.life))
    this.#zones = new Map(membership.members.map(({ life, zone }) => [life, zone]))
    this.#reliableMessages.onMembershipChange()
    for (const id of this.#rooms.keys()) this.#monitor(id, nowMs)?.onMembershipChange(nowMs)
    this.#schedulePolls(nowMs)
  }

  /**
   * Call this when a room starts to run here. Some shards are chosen as its standbys, and get a copy. As soon as one of
   * these copies is complete, ticks can be committed, which means that they are safe even if this shard dies. A room
   * that needs no standby does not wait for this.
   *
   * The room's first keyframe is made at the next call of `tick`, not in this call.
   */
  protect(room: string, epoch: RoomEpoch, source: JournalSource, nowMs: number): void {
    if (this.#hasLeft) return
    this.#nowMs = nowMs
    this.#end(room)
    this.#copies.forget(room)
    this.#copies.fence(room, epoch, nowMs)
    const hadEarlierOwner = this.#takenOver.delete(room) || this.#moved.has(room)
    this.#rooms.set(
      room,
      new RoomReplicator(this.#context, this.#reliableMessages, { id: room, epoch, hadEarlierOwner }, source),
    )
    this.#monitor(room, nowMs)
    this.#pollMs = nowMs
  }

  /**
   * Sends the tick that a room has just computed to the room's standbys. Called in every tick of every room, so it must
   * be fast. Returns true if `nextMs` may be earlier now.
   */
  append(room: string, record: TickRecord, nowMs: number): boolean {
    const stream = this.#rooms.get(room)
    stream?.append(record, nowMs)
    if (stream === undefined || stream.isQuiet) return false
    const wasIdle = this.#polled.size === 0
    this.#monitor(room, nowMs)
    return wasIdle
  }

  /** Returns the newest tick that all standbys of the room have. Infinity if the room needs no standby. */
  heldTick(room: string): number {
    return this.#rooms.get(room)?.committedTick ?? Number.POSITIVE_INFINITY
  }

  /**
   * Call this when a room does not run here any more. If it has ended, this shard tells the standbys to delete their
   * copies, and repeats that until they confirm, for a minute at most. If it has moved, they keep their copies for the
   * new owner.
   */
  unprotect(room: string, why: 'ended' | 'moved', nowMs: number): void {
    const ending = this.#rooms.get(room)
    if (ending === undefined) return
    this.#nowMs = nowMs
    const standbys = [...ending.standbys.keys()]
    this.#end(room)
    const { epoch } = ending
    if (why === 'moved') setBounded(this.#moved, room, { epoch, untilMs: nowMs + MOVED_MS }, MAX_MOVED)
    else this.#reliableMessages.send({ t: 'drop', room, epoch, line: this.#context.nextKeyframeSeq() }, standbys, nowMs)
    this.#schedulePolls(nowMs)
  }

  /** Makes another shard an additional standby of a room, because the room will move to that shard. */
  addHolder(room: string, shardId: ShardId, nowMs: number): void {
    this.#monitor(room, nowMs)?.pin(shardId, nowMs)
  }

  /** Whether the shard has a complete copy of this room, which runs here. */
  isHolding(room: string, shardId: ShardId): boolean {
    return this.#rooms.get(room)?.standbys.get(shardId)?.state === 'holding'
  }

  /** Call this when the planned migration of a room no longer needs the standby that `addHolder` has added. */
  releaseHolder(room: string, shardId: ShardId, nowMs: number): void {
    this.#monitor(room, nowMs)?.unpin(shardId, nowMs)
  }

  /** This shard's copy of a room, if there is one. The copy may have received ticks that it has not computed yet. */
  replicaOf(room: string): StandbyReplica | undefined {
    return this.#copies.replicaOf(room)
  }

  /**
   * Makes this shard the owner of a room, with this epoch, and returns the copy from which it must resume the room.
   * Returns undefined if there is no copy from an earlier owner. That owner must have stopped the room, or must have
   * been removed from the cluster.
   *
   * Other shards keep their copies from earlier owners until this shard has a standby for the room. Before any further
   * tick is committed, these old copies must be deleted.
   */
  takeOver(room: string, epoch: RoomEpoch, nowMs: number): StandbyReplica | undefined {
    if (this.#hasLeft) return undefined
    this.#nowMs = nowMs
    const replica = this.#copies.take(room, epoch, nowMs)
    if (replica !== undefined) this.succeed(room, epoch, nowMs)
    return replica
  }

  /** Like `takeOver`, for a room whose state this shard has got from the earlier owner, and not from a copy. */
  succeed(room: string, epoch: RoomEpoch, nowMs: number): void {
    if (this.#hasLeft) return
    this.#takenOver.add(room)
    const others = [...this.#members].filter((shardId) => shardId !== this.#context.options.life)
    this.#reliableMessages.send({ t: 'fence', room, epoch, drops: false }, others, nowMs)
    this.#schedulePolls(nowMs)
  }

  /**
   * Call this when this shard learns that a room has an owner with this epoch. From then on, this shard accepts nothing
   * from earlier owners.
   */
  fence(room: string, epoch: RoomEpoch): void {
    if (!this.#hasLeft) this.#copies.fence(room, epoch, this.#nowMs)
  }

  /** Call this when the room has ended. Deletes the copy, unless it comes from an owner with a greater epoch. */
  over(room: string, epoch: RoomEpoch): void {
    if (!this.#hasLeft) this.#copies.onRoomEnded(room, epoch)
  }

  status(nowMs: number): StandbyStatus {
    const rooms = [...this.#rooms.values()].map((room) => room.status(nowMs))
    const copies = [...this.held.values()].map(({ id, owner, epoch, tick, isHolder }) => {
      return { id, owner, epoch, tick, isHolder }
    })
    return { rooms, held: copies, ...this.#context.counts }
  }

  /** Call this when this shard has left the cluster. Deletes all copies, and stops the protocol. */
  stop(): void {
    if (this.#hasLeft) return
    this.#hasLeft = true
    this.#rooms.clear()
    this.#polled.clear()
    this.#copies.stop()
  }

  receive(from: ShardId, message: StandbyMessage, nowMs: number): void {
    if (this.#hasLeft || !this.#members.has(from)) return
    this.#nowMs = nowMs
    this.#receive(from, message, nowMs)
    this.#schedulePolls(nowMs)
  }

  tick(nowMs: number): void {
    if (this.#hasLeft) return
    this.#nowMs = nowMs
    this.#reliableMessages.tick(nowMs)
    if (nowMs >= this.#copiesPollMs) {
      this.#copiesPollMs = Number.POSITIVE_INFINITY
      this.#copies.poll(nowMs)
    }
    this.#copies.replay(nowMs)
    if (nowMs >= this.#pollMs) {
      this.#pollMs = Number.POSITIVE_INFINITY
      for (const room of this.#polled) {
        room.poll(nowMs)
        if (room.isQuiet) this.#polled.delete(room)
      }
    }
    this.#schedulePolls(nowMs)
  }

  #receive(from: ShardId, message: StandbyMessage, nowMs: number): void {
    const { room, epoch } = message
    switch (message.t) {
      case 'hold':
        return this.#copies.onKeyframeChunk(from, message, nowMs)
      case 'records':
        return this.#copies.onRecords(from, message, nowMs)
      case 'drop':
        return this.#copies.drop(from, message)
      case 'fence':
        this.#supersede(room, epoch)
        if (message.drops) this.#copies.dropOutdated(room, epoch, nowMs)
        else this.#copies.fence(room, epoch, nowMs)
        return this.#context.send(from, { ...message, t: 'fenced' })
      case 'fenced':
        return this.#reliableMessages.answered(from, message)
      default:
        return this.#answered(from, message, nowMs)
    }
  }

  #supersede(room: string, epoch: RoomEpoch): void {
    const ours = this.#rooms.get(room)
    if (ours !== undefined && this.#context.rules.isRefused(ours.epoch, epoch)) ours.isSuperseded = true
  }

  /** Handles a standby's message to the owner of a room. */
  #answered(from: ShardId, message: Exclude<StandbyMessage, { readonly t: 'fence' | 'fenced' }>, nowMs: number): void {
    const { room, epoch } = message
    const ours = this.#rooms.get(room)
    const standby = ours?.standbys.get(from)
    if (message.t === 'dropped') this.#reliableMessages.answered(from, message)
    if (ours !== undefined && standby !== undefined && isSameEpoch(ours.epoch, epoch)) {
      this.#monitor(room, nowMs)?.receive(standby, message, nowMs)
      if (ours.isQuiet) this.#polled.delete(ours)
      return
    }
    // The room was moved a short time ago, and its new owner may still need the sender's copy. So do not tell the
    // sender to delete it.
    const moved = this.#moved.get(room)
    if (moved !== undefined && isSameEpoch(moved.epoch, epoch) && nowMs < moved.untilMs) return
    // This shard does not count the sender as a standby of this room, so its copy is not needed.
    if (message.t === 'need') this.#context.send(from, { t: 'drop', room, epoch, line: message.line })
  }

  /** Returns the room, whose timeouts are checked from now on. */
  #monitor(id: string, nowMs: number): RoomReplicator | undefined {
    const room = this.#rooms.get(id)
    if (room === undefined || this.#polled.has(room)) return room
    this.#polled.add(room)
    this.#schedulePolls(nowMs)
    return room
  }

  #end(id: string): void {
    const room = this.#rooms.get(id)
    if (room === undefined) return
    this.#rooms.delete(id)
    this.#polled.delete(room)
    room.end()
  }

  #schedulePolls(nowMs: number): void {
    this.#pollMs = this.#polled.size > 0 ? Math.min(this.#pollMs, nowMs + POLL_MS) : Number.POSITIVE_INFINITY
    if (!this.#copies.isEmpty) this.#copiesPollMs = Math.min(this.#copiesPollMs, nowMs + COPIES_POLL_MS)
  }
}
