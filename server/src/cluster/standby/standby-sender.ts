/**
 * What a room's owner knows about one standby, and what it sends to it: first a keyframe (a full snapshot of the room),
 * then each tick. Data that the standby does not acknowledge is sent again. At most about 1 MB of ticks and two chunks
 * of a keyframe are unacknowledged at a time.
 */
import { FragmentSendWindow } from '@tickmesh/shared/internal'
import type { RoomEpoch } from '../../core/membership.ts'
import type { ShardId } from '../../core/shard-id.ts'
import type { Keyframe, TickRecord } from '../../room/match/standby-stream.ts'
import type { ReplicationLog } from './replication-log.ts'
import { RETRY_MS, type StandbyContext } from './standby-context.ts'
import {
  BATCH_BYTES,
  BATCH_RECORDS,
  CHUNK_BYTES,
  MAX_KEYFRAME_BYTES,
  type ReplicateMessage,
  type StandbyMessage,
  totalOf,
} from './standby-messages.ts'
import type { StandbyState } from './standby-rules.ts'

const WINDOW_BYTES = 1024 * 1024
/**
 * How many chunks of a keyframe may be sent without an acknowledgement. With two, the connection does not stand idle
 * while the standby answers a chunk.
 */
const WINDOW_CHUNKS = 2
/** How many keyframes are sent to one shard at the same time. More could fill the connection's buffer. */
const KEYFRAMES_AT_A_TIME = 4
/**
 * A standby that lacks a tick asks for it again whenever a later tick arrives. The owner repeats the missing ticks at
 * most once in this time, in ms.
 */
const RESEND_MS = 60
const MAX_RETRY_MS = 1_000
/** If a new standby makes no progress for this long, in ms, another shard is chosen. */
const STUCK_MS = 3_000

/** A keyframe that is being sent. */
interface Transfer {
  readonly tick: number
  readonly sizes: ReplicateMessage['sizes']
  readonly bytes: Uint8Array
  readonly window: FragmentSendWindow
}

/** A standby's answer about the data that it gets. */
type Acknowledgement = Extract<StandbyMessage, { readonly t: 'got' | 'held' | 'need' }>

export class StandbySender implements StandbyState {
  readonly shardId: ShardId
  readonly role: {
    /** True for a regular standby of the room, false for a standby that was only added for a planned migration. */
    isRegular: boolean
    /** True while a planned migration needs this standby, so that it is not replaced. */
    isPinned: boolean
  }
  state: StandbyState['state'] = 'joining'
  wasRequired = false
  isKnowing = false
  /** The standby has all ticks up to this tick. -1: it has none. */
  tick = -1
  /** Sequence number of the newest keyframe that was sent to the standby. 0 if none was sent. */
  line = 0
  /**
   * `waiting`: the standby waits for a keyframe. `sending`: the keyframe is being sent. `open`: the standby has the
   * keyframe, and gets each new tick.
   */
  #phase: 'waiting' | 'sending' | 'open' = 'waiting'
  #transfer: Transfer | undefined
  #sentTo = -1
  /** Since when the owner has waited for the standby's next acknowledgement. */
  #progressMs: number
  #resentMs = Number.NEGATIVE_INFINITY
  #resentAfter = -1
  #repeatedMs = Number.NEGATIVE_INFINITY
  #confirmedMs = Number.NEGATIVE_INFINITY
  #retryMs = RETRY_MS
  readonly #room: { readonly room: string; readonly epoch: RoomEpoch }
  readonly #log: ReplicationLog
  readonly #context: StandbyContext

  constructor(
    context: StandbyContext,
    room: { readonly room: string; readonly epoch: RoomEpoch },
    log: ReplicationLog,
    shardId: ShardId,
    isRegular: boolean,
    nowMs: number,
  ) {
    this.#context = context
    this.#room = room
    this.#log = log
    this.shardId = shardId
    this.role = { isRegular, isPinned: !isRegular }
    this.#progressMs = nowMs
  }

  get isOpen(): boolean {
    return this.#phase === 'open'
  }

  /** A standby offers its copy to the room's coordinator only once it knows that the copy is complete. */
  get canResume(): boolean {
    return this.state === 'holding' && this.isKnowing
  }

  /** Whether the standby waits for a keyframe, and not too many keyframes are being sent to the same shard. */
  get wantsKeyframe(): boolean {
    if (this.#phase !== 'waiting' || this.state === 'leaving') return false
    return (this.#context.keyframes.get(this.shardId) ?? 0) < KEYFRAMES_AT_A_TIME
  }

  /**
   * The owner must keep all ticks after this tick, because the standby still needs them. Undefined if it needs none,
   * because it leaves or waits for a new keyframe.
   */
  get needsTicksAfter(): number | undefined {
    if (this.state === 'leaving' || this.#phase === 'waiting') return undefined
    return this.#phase === 'open' ? this.tick : this.#transfer?.tick
  }

  /** Age of the oldest tick that the standby has not acknowledged, in ms. 0 if there is none. */
  lagMs(nowMs: number): number {
    if (this.tick >= this.#log.newest) return 0
    return nowMs - Math.min(this.#log.timeOf(this.tick + 1) ?? this.#progressMs, nowMs)
  }

  get #needsConfirmation(): boolean {
    return this.state === 'holding' && this.isOpen && !this.isKnowing
  }

  /** Tells the standby that its copy is complete, if it does not know. The next tick would, but may be far off. */
  confirm(nowMs: number): void {
    if (!this.#needsConfirmation || nowMs - this.#confirmedMs < RETRY_MS) return
    this.#confirmedMs = nowMs
    this.#sendRecords(this.#sentTo + 1, [])
  }

  /** Makes the standby get a new keyframe as soon as possible. It keeps its present copy until then. */
  restart(nowMs: number): void {
    this.endTransfer()
    this.#phase = 'waiting'
    this.#progressMs = nowMs
  }

  /** Starts to send a keyframe. Returns false if it is too large. */
  sendKeyframe({ tick, about, journal, session, level }: Keyframe, nowMs: number): boolean {
    const three = [about.length, journal.length, session.length] as const
    const sizes = level === undefined ? three : ([...three, level.length] as const)
    const bytes = new Uint8Array(totalOf(sizes))
    if (bytes.length > MAX_KEYFRAME_BYTES) return false
    bytes.set(about)
    bytes.set(journal, sizes[0])
    bytes.set(session, sizes[0] + sizes[1])
    if (level !== undefined) bytes.set(level, totalOf(three))
    this.#phase = 'sending'
    this.line = this.#context.nextKeyframeSeq()
    this.#transfer = { tick, sizes, bytes, window: new FragmentSendWindow(CHUNK_BYTES, WINDOW_CHUNKS * CHUNK_BYTES) }
    this.#context.keyframes.set(this.shardId, (this.#context.keyframes.get(this.shardId) ?? 0) + 1)
    this.#progressMs = nowMs
    this.#sendChunks(this.#transfer, true)
    return true
  }

  /** Notes what the standby has by now, and sends what it lacks. */
  acknowledged(message: Acknowledgement, nowMs: number): void {
    if (message.t === 'got') return this.#onBytesAcked(message.bytes, nowMs)
    if (message.t === 'held') this.isKnowing = message.counts
    this.#onTicksAcked(message.tick, nowMs)
    if (message.t === 'need') this.#resendAfter(message.tick, nowMs)
  }

  /** Sends new ticks, until too many bytes are unacknowledged. Called in every tick, so it must be fast. */
  stream(nowMs: number): void {
    const log = this.#log
    if (this.#phase !== 'open' || this.state === 'leaving') return
    if (this.#sentTo < log.first - 1) return this.restart(nowMs)
    if (this.#sentTo <= this.tick) this.#progressMs = nowMs
    while (this.#sentTo < log.newest && log.bytesBetween(this.tick, this.#sentTo) < WINDOW_BYTES) this.#sendBatch()
  }

  /**
   * Sends again what the standby has not acknowledged. The delay between repetitions grows. Returns false if the
   * standby has made no progress with its first copy for too long, and no planned migration needs it.
   */
  poll(nowMs: number): boolean {
    const silentMs = nowMs - this.#progressMs - this.#context.slackMs(this.shardId)
    if (silentMs >= RETRY_MS && nowMs - this.#repeatedMs >= this.#retryMs && this.#retransmit(nowMs)) {
      this.#repeatedMs = nowMs
      this.#retryMs = Math.min(this.#retryMs * 2, MAX_RETRY_MS)
    }
    return this.state !== 'joining' || this.role.isPinned || this.#phase === 'waiting' || silentMs <= STUCK_MS
  }

  /** Tells the standby to delete its copy. */
  leave(nowMs: number): void {
    this.state = 'leaving'
    this.endTransfer()
    this.#progressMs = nowMs
    this.#sendDrop()
  }

  /** Stops sending a keyframe. Call this also before the room forgets this standby. */
  endTransfer(): void {
    if (this.#transfer === undefined) return
    this.#transfer = undefined
    this.#context.keyframes.set(this.shardId, (this.#context.keyframes.get(this.shardId) ?? 1) - 1)
  }

  #onBytesAcked(bytes: number, nowMs: number): void {
    const transfer = this.#transfer
    if (transfer === undefined || !transfer.window.confirm(Math.min(bytes, transfer.bytes.length))) return
    this.#progressed(nowMs)
    this.#sendChunks(transfer)
  }

  #onTicksAcked(tick: number, nowMs: number): void {
    if (tick > this.#log.newest) return
    if (this.#phase === 'sending') {
      this.#sentTo = this.#transfer?.tick ?? tick
      this.endTransfer()
      this.#phase = 'open'
    }
    if (this.#phase !== 'open') return
    if (tick > this.tick) {
      this.tick = tick
      this.#progressed(nowMs)
    }
    if (this.#sentTo < tick) this.#sentTo = tick
    this.stream(nowMs)
  }

  /** Sends the ticks after `after` again, because the standby lacks them. */
  #resendAfter(after: number, nowMs: number): void {
    if (this.#phase !== 'open') return
    if (after === this.#resentAfter && nowMs - this.#resentMs < RESEND_MS) return
    this.#resentAfter = after
    this.#resentMs = nowMs
    if (after < this.#sentTo) this.#sentTo = Math.max(after, this.tick)
    // A message without ticks shows the standby that the owner still runs the room.
    if (this.#sentTo >= this.#log.newest) this.#sendRecords(this.#log.newest + 1, [])
    else this.stream(nowMs)
  }

  /** Returns false if there is nothing to repeat. */
  #retransmit(nowMs: number): boolean {
    const transfer = this.#transfer
    if (this.state === 'leaving') this.#sendDrop()
    else if (transfer !== undefined) {
      // If all chunks have arrived, but the answer was lost, the last chunk makes the standby answer again.
      const { window, bytes } = transfer
      window.sent = window.confirmed < bytes.length ? window.confirmed : Math.max(0, bytes.length - CHUNK_BYTES)
      this.#sendChunks(transfer, true)
    } else if (this.#phase === 'open' && this.tick < this.#sentTo) {
      this.#sentTo = this.tick
      if (this.#sentTo < this.#log.first - 1) {
        this.restart(nowMs)
        return false
      }
      this.#sendBatch()
    } else if (this.#needsConfirmation) {
      // No tick has followed the keyframe, for example because the room has ended. Its last effects wait for the answer.
      this.confirm(nowMs)
    } else return false
    return true
  }

  #progressed(nowMs: number): void {
    this.#progressMs = nowMs
    this.#retryMs = RETRY_MS
  }

  #sendBatch(): void {
    const log = this.#log
    const from = this.#sentTo + 1
    const records: Uint8Array[] = []
    let bytes = 0
    let last: TickRecord | undefined
    while (this.#sentTo < log.newest && records.length < 2 * BATCH_RECORDS) {
      const record = log.at(this.#sentTo + 1)
      // A message can name an idle period only as its first record.
      if (record === undefined || (last !== undefined && record.stillTicks !== undefined)) break
      const size = record.journal.length + record.session.length
      if (bytes > 0 && bytes + size > BATCH_BYTES) break
      records.push(record.journal, record.session)
      bytes += size
      this.#sentTo = record.tick
      last = record
    }
    this.#context.counts.bytesSent += bytes
    this.#sendRecords(from, records, log.at(from)?.stillTicks, last?.restsUntil)
  }

  #sendRecords(from: number, records: readonly Uint8Array[], stillTicks?: number, restsUntil?: number): void {
    const { room, epoch } = this.#room
    const message = { t: 'records', room, epoch, line: this.line, from, records, counts: this.wasRequired } as const
    if (stillTicks === undefined && restsUntil === undefined) return this.#send(message)
    this.#send({ ...message, ...(stillTicks && { stillTicks }), ...(restsUntil && { restsUntil }) })
  }

  /** Sends as many chunks as may be unacknowledged. `atLeastOne`: also an empty keyframe needs a chunk. */
  #sendChunks({ tick, sizes, bytes: all, window }: Transfer, atLeastOne = false): void {
    const { counts } = this.#context
    for (let isDue = atLeastOne; isDue || window.isOpen(all.length); isDue = false) {
      const offset = window.take(all.length)
      const bytes = all.subarray(offset, window.sent)
      counts.bytesSent += bytes.length
      this.#send({ t: 'hold', ...this.#room, line: this.line, tick, sizes, offset, bytes })
    }
  }

  #sendDrop(): void {
    this.#send({ t: 'drop', ...this.#room, line: this.line })
  }

  #send(message: StandbyMessage): void {
    this.#context.send(this.shardId, message)
  }
}
