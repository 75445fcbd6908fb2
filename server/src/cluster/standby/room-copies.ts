/**
 * The standby's part of the protocol: copies of rooms that other shards run. This shard gets keyframes and ticks from
 * each room's owner, acknowledges them immediately, and computes the ticks a little later.
 *
 * It keeps what it has acknowledged. A copy is deleted only if its owner says so, if the room has ended or has a newer
 * owner, or if the owner has been gone for 10 minutes.
 */

import { setBounded } from '../../core/bounded-map.ts'
import { compareEpochs, isSameEpoch, type RoomEpoch } from '../../core/membership.ts'
import type { ShardId } from '../../core/shard-id.ts'
import type { StandbyReplica } from '../../room/match/standby-stream.ts'
import { type ChunkedTransfer, ChunkedTransfers } from '../core/chunked-transfers.ts'
import { RoomCopy } from './room-copy.ts'
import type { CopiedRoom } from './standby-api.ts'
import type { StandbyContext } from './standby-context.ts'
import {
  keyframeOf,
  type RecordsMessage,
  type ReplicateMessage,
  type StandbyMessage,
  totalOf,
} from './standby-messages.ts'

const MAX_COPIES = 10_000
const MAX_KNOWN = 20_000
/** After this time without a message from the owner, the standby asks whether its copy is still needed. */
const SILENT_MS = 10_000
/** The same for a room that is idle. It runs a tick at least every 10 s. */
const IDLE_SILENT_MS = 20_000
const ASK_AGAIN_MS = 2_000
/** How long a copy is kept after its room got a newer owner, unless that owner has it deleted earlier. */
const FENCED_MS = 10_000
/** How long a copy is kept after its owner has left the cluster, if no shard takes the room over. */
const ABANDONED_MS = 600_000
const REPLAY_EVERY_MS = 250
/** One call of `replay` computes the ticks of each room for at most this long, so that other work is not delayed. */
const REPLAY_BUDGET_MS = 4
/** One call of `replay` computes ticks of at most this many rooms. */
const REPLAY_ROOMS = 2
const REPLAY_PAUSE_MS = 1

type OfStream = { readonly room: string; readonly epoch: RoomEpoch; readonly line: number }
type OfKeyframe = Pick<ReplicateMessage, 'epoch' | 'line' | 'tick' | 'sizes'> & { readonly owner: ShardId }

export class RoomCopies {
  readonly #copies = new Map<string, RoomCopy>()
  readonly #incoming = new ChunkedTransfers<OfKeyframe>()
  /** The greatest epoch that this shard knows for each room. Messages from owners with a smaller one are refused. */
  readonly #newestEpochs = new Map<string, RoomEpoch>()
  readonly #context: StandbyContext
  #replayMs = Number.POSITIVE_INFINITY

  constructor(context: StandbyContext) {
    this.#context = context
  }

  get byRoom(): ReadonlyMap<string, CopiedRoom> {
    return this.#copies
  }

  get isEmpty(): boolean {
    return this.#copies.size === 0 && this.#incoming.size === 0
  }

  get nextMs(): number {
    return this.#replayMs
  }

  replicaOf(room: string): StandbyReplica | undefined {
    return this.#copies.get(room)?.replica
  }

  /**
   * Removes the copy from this list and returns it. The caller resumes the room as its owner with this epoch.
   * Undefined if there is no suitable copy.
   */
  take(room: string, epoch: RoomEpoch, nowMs: number): StandbyReplica | undefined {
    const copy = this.#copies.get(room)
    if (copy === undefined || !this.#context.rules.mayTakeOver(copy, epoch)) return undefined
    this.#copies.delete(room)
    this.fence(room, epoch, nowMs)
    return copy.replica
  }

  /** Call this when a new owner of the room is known. From then on, data from earlier owners is refused. */
  fence(room: string, epoch: RoomEpoch, nowMs: number): void {
    const { rules } = this.#context
    if (!rules.isRefused(epoch, this.#newestEpochs.get(room))) setBounded(this.#newestEpochs, room, epoch, MAX_KNOWN)
    const newest = this.#newestEpochs.get(room) ?? epoch
    const copy = this.#copies.get(room)
    if (copy !== undefined && copy.fencedMs === Number.POSITIVE_INFINITY && rules.isRefused(copy.epoch, newest))
      copy.fencedMs = nowMs
    const arriving = this.#incoming.get(room)
    if (arriving !== undefined && rules.isRefused(arriving.epoch, newest)) this.#incoming.delete(room)
  }

  /**
   * Call this when the owner with this epoch has a standby. Deletes the copy if it comes from an earlier owner, because
   * the room must not be resumed from it any more.
   */
  dropOutdated(room: string, epoch: RoomEpoch, nowMs: number): void {
    this.fence(room, epoch, nowMs)
    const copy = this.#copies.get(room)
    if (copy?.standing === 'inherited' && isSameEpoch(copy.epoch, epoch)) copy.standing = 'incomplete'
    if (copy === undefined || !this.#context.rules.isRefused(copy.epoch, epoch)) return
    this.#copies.delete(room)
    copy.replica.close()
  }

  forget(room: string): void {
    this.#incoming.delete(room)
    this.#copies.get(room)?.replica.close()
    this.#copies.delete(room)
  }

  /** Call this when the room has ended. Deletes the copy, unless it comes from an owner with a greater epoch. */
  onRoomEnded(room: string, epoch: RoomEpoch): void {
    const copy = this.#copies.get(room)
    if (copy !== undefined && compareEpochs(copy.epoch, epoch) <= 0) this.forget(room)
  }

  onKeyframeChunk(from: ShardId, message: ReplicateMessage, nowMs: number): void {
    const { room, epoch, line, tick, sizes, bytes, offset } = message
    const copy = this.#copies.get(room)
    if (this.#refuses(room, epoch)) return
    if (copy !== undefined && copy.owner === from && copy.line >= line) {
      // This snapshot has arrived completely. The owner sends it again because it did not get the confirmation.
      if (copy.line === line) this.#context.send(from, acknowledgementOf(copy))
      return
    }
    let arriving = this.#incoming.get(room)
    if (arriving === undefined || arriving.owner !== from || arriving.line < line) {
      if (offset > 0) return this.#context.send(from, { t: 'need', room, epoch, line: 0, tick: 0 })
      const hasPlace =
        copy !== undefined || (this.#copies.size < MAX_COPIES && this.#context.callbacks.mayCopy?.() !== false)
      arriving = hasPlace
        ? this.#incoming.begin(room, { owner: from, epoch, line, tick, sizes }, totalOf(sizes))
        : undefined
      if (arriving === undefined) return this.#context.send(from, { t: 'refused', room, epoch, line, why: 'full' })
    } else if (arriving.line > line) return
    if (copy?.owner === from) copy.heardMs = nowMs
    const before = arriving.pieces.have
    const have = this.#incoming.add(arriving, bytes, offset, nowMs)
    this.#context.counts.bytesReceived += have - before
    this.#context.send(from, { t: 'got', room, epoch, line, bytes: have })
    if (have === arriving.size) this.#open(room, arriving, nowMs)
  }

  /**
   * Stores ticks that the owner has sent, and acknowledges them immediately. They are computed later, so that the owner
   * does not have to wait for that.
   */
  onRecords(from: ShardId, message: RecordsMessage, nowMs: number): void {
    const { room, epoch, line, from: first, records, counts } = message
    if (this.#refuses(room, epoch)) return
    const copy = this.#copies.get(room)
    if (copy === undefined) {
      // Ticks are useless without a full snapshot of the room (keyframe). Ask for a keyframe, unless it is arriving already.
      if (!this.#incoming.get(room)) this.#context.send(from, { t: 'need', room, epoch, line: 0, tick: 0 })
      return
    }
    const { rules } = this.#context
    const offered = { owner: from, epoch, line, tick: first }
    if (rules.fits(copy, offered) === 'refuse') return
    copy.heardMs = nowMs
    if (counts) copy.standing = 'confirmed'
    let isContiguous = true
    let tick = first - 1
    for (let i = 0; i + 1 < records.length && isContiguous && !copy.isFull; i += 2) {
      const fit = rules.fits(copy, { owner: from, epoch, line, tick: tick + 1 })
      const stillTicks = i === 0 ? message.stillTicks : undefined
      const restsUntil = i + 2 === records.length ? message.restsUntil : undefined
      tick += stillTicks ?? 1
      const [journal, session] = [records[i], records[i + 1]]
      if (fit === 'gap' || journal === undefined || session === undefined) isContiguous = false
      else if (fit === 'take') {
        if (!copy.append({ tick, journal, session, stillTicks, restsUntil }))
          return this.#context.send(from, { t: 'need', room, epoch, line: 0, tick: 0 })
        this.#context.counts.bytesReceived += journal.length + session.length
      }
    }
    // The few ticks of an idle room wait for `poll`, which saves a wake-up.
    if (!copy.isIdle) this.#planReplay(copy)
    this.#context.send(from, isContiguous ? acknowledgementOf(copy) : { t: 'need', ...streamOf(copy), tick: copy.tick })
  }

  /** Deletes the copy of a room because its owner says so, and confirms that. */
  drop(from: ShardId, { room, epoch, line }: OfStream): void {
    if (this.#refuses(room, epoch)) return
    const order = { owner: from, epoch, line }
    const copy = this.#copies.get(room)
    if (copy !== undefined && this.#context.rules.mayDrop(copy, order)) {
      this.#copies.delete(room)
      copy.replica.close()
    }
    const arriving = this.#incoming.get(room)
    if (arriving !== undefined && this.#context.rules.mayDrop(arriving, order)) this.#incoming.delete(room)
    // Confirm the deletion even if there was no copy, because the owner repeats its message until it gets an answer.
    this.#context.send(from, { t: 'dropped', room, epoch, line })
  }

  /** Asks silent owners whether their copies are still needed, and deletes copies that have become useless. */
  poll(nowMs: number): void {
    this.#incoming.deleteSilent(nowMs)
    for (const copy of this.#copies.values()) {
      this.#planReplay(copy)
      if (this.#context.callbacks.awaitsMemory?.(copy.id) === true) copy.heardMs = nowMs
      const silentMs = copy.isIdle ? IDLE_SILENT_MS : SILENT_MS
      const isAbandoned = !this.#context.members.has(copy.owner) && nowMs - copy.heardMs > ABANDONED_MS
      if (isAbandoned || (nowMs - copy.fencedMs > FENCED_MS && this.#incoming.get(copy.id) === undefined)) {
        this.forget(copy.id)
      } else if (nowMs - copy.heardMs > silentMs && nowMs - copy.askedMs > ASK_AGAIN_MS) {
        copy.askedMs = nowMs
        if (this.#context.members.has(copy.owner))
          this.#context.send(copy.owner, { t: 'need', ...streamOf(copy), tick: copy.tick })
      }
    }
  }

  /** Computes ticks that have arrived, for a few rooms. The next call continues with other rooms. */
  replay(nowMs: number): void {
    if (nowMs < this.#replayMs) return
    let left = REPLAY_ROOMS
    this.#replayMs = Number.POSITIVE_INFINITY
    for (const copy of this.#copies.values()) {
      if (copy.replica.waiting === 0) continue
      if (nowMs >= copy.replayMs && left > 0) {
        left--
        this.#replayOne(copy, nowMs)
      }
      const nextMs = Math.max(copy.replayMs, nowMs + REPLAY_PAUSE_MS)
      if (copy.replica.waiting > 0) this.#replayMs = Math.min(this.#replayMs, nextMs)
    }
  }

  stop(): void {
    const { callbacks } = this.#context
    for (const copy of this.#copies.values()) {
      const isNewest = copy.isHolder && copy.fencedMs === Number.POSITIVE_INFINITY
      if (!isNewest || callbacks.orphaned?.(copy, copy.replica) !== true) copy.replica.close()
    }
    this.#copies.clear()
  }

  #planReplay(copy: RoomCopy): void {
    if (copy.replica.waiting > 0) this.#replayMs = Math.min(this.#replayMs, copy.replayMs)
  }

  #replayOne(copy: RoomCopy, nowMs: number): void {
    const before = copy.replica.waiting
    copy.replica.replay(REPLAY_BUDGET_MS)
    // If only the time has run out, continue soon. Otherwise all ticks are computed, or the copy is damaged.
    const { waiting } = copy.replica
    copy.replayMs = nowMs + (waiting > 0 && waiting < before ? REPLAY_PAUSE_MS : REPLAY_EVERY_MS)
    // Moves the room to the end of the list, so that other rooms come first next time.
    this.#copies.delete(copy.id)
    this.#copies.set(copy.id, copy)
  }

  #open(room: string, { owner, epoch, line, tick, sizes, pieces }: ChunkedTransfer<OfKeyframe>, nowMs: number): void {
    this.#incoming.delete(room)
    const replica = this.#context.callbacks.openReplica(room, epoch, keyframeOf(tick, sizes, pieces.join()))
    if (replica === undefined) return this.#context.send(owner, { t: 'refused', room, epoch, line, why: 'unreadable' })
    const before = this.#copies.get(room)
    before?.replica.close()
    const copy = new RoomCopy({ id: room, owner, epoch, line }, replica, nowMs)
    if (before?.isHolder === true) copy.standing = isSameEpoch(before.epoch, epoch) ? before.standing : 'inherited'
    this.#copies.set(room, copy)
    this.fence(room, epoch, nowMs)
    this.#context.send(owner, acknowledgementOf(copy))
  }

  #refuses(room: string, epoch: RoomEpoch): boolean {
    const { rules } = this.#context
    return rules.isRefused(epoch, this.#newestEpochs.get(room)) || rules.isRefused(epoch, this.#copies.get(room)?.epoch)
  }
}

function acknowledgementOf({ id, epoch, line, tick, standing }: RoomCopy): StandbyMessage {
  return { t: 'held', room: id, epoch, line, tick, counts: standing === 'confirmed' }
}

function streamOf({ id, epoch, line }: RoomCopy): OfStream {
  return { room: id, epoch, line }
}
