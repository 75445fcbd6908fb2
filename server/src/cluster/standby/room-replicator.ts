/**
 * The owner's side of one room: which shards are its standbys, and up to which tick each of them has a copy.
 *
 * A new standby first gets a keyframe (a full snapshot). A tick counts as committed (safe even if the owner dies) when
 * all standbys with complete copies have it. So each of them can resume the room without losing a committed tick. A
 * slow standby delays commits, but not the ticks themselves, and is replaced if there is a shard that is not slow. A
 * standby in the owner's zone is replaced if another zone has a shard for it.
 */

import type { RoomEpoch } from '../../core/membership.ts'
import type { ShardId } from '../../core/shard-id.ts'
import type { TickRecord } from '../../room/match/standby-stream.ts'
import type { ReliableMessages } from './reliable-messages.ts'
import { firstTickOf, ReplicationLog } from './replication-log.ts'
import type { JournalSource, ProtectedStatus } from './standby-api.ts'
import type { StandbyContext } from './standby-context.ts'
import { MAX_RECORD_BYTES, type StandbyMessage } from './standby-messages.ts'
import { StandbySender } from './standby-sender.ts'

const MAX_LOG_BYTES = 8 * 1024 * 1024
const MAX_LOG_MS = 5_000
/** A standby that is further behind than this is slow, and may be replaced. */
const SLOW_MS = 500
const REPLACE_EVERY_MS = 2_000
/** A standby leaves the owner's zone after this wait, in which the other shards of a new machine can join, too. */
const LEAVE_ZONE_MS = 2_000
/** A shard that could not keep a copy, or made no progress with it, is not chosen again for this long. */
const AVOID_MS = 10_000
/** A record that waits for the next tick is sent alone if none follows within this time. */
const RECORD_WAITS_MS = 100

export class RoomReplicator {
  /** True once another shard owns the room. This shard then adds no standby, whose stale copy could resume the match. */
  isSuperseded = false
  readonly id: string
  readonly epoch: RoomEpoch
  readonly standbys = new Map<ShardId, StandbySender>()
  /** The newest tick that all standbys have. Below 0: there is none yet. Infinity: the room needs no standby. */
  committedTick = -1
  readonly #source: JournalSource
  readonly #context: StandbyContext
  readonly #reliableMessages: ReliableMessages
  readonly #log = new ReplicationLog(-1)
  readonly #avoided = new Map<ShardId, number>()
  /** The standbys that can resume the room, as last reported to it. */
  #reported: readonly ShardId[] = []
  #replacedMs = Number.NEGATIVE_INFINITY
  /** When to replace a standby that is in this shard's zone. Undefined if there is none, or no other zone. */
  #leaveZoneMs: number | undefined
  /** Whether the choice of standbys must be checked, for example because one became slow. */
  #mustChoose = true
  #mustReport = false
  #isIdle = false
  #mayIdle: boolean | undefined
  /** The standbys that must have a tick before it is committed. */
  #required: readonly StandbySender[] = []
  /**
   * Whether other shards have deleted the copies that they got from the room's earlier owners.
   * - `wanted`: they were not asked to yet. This happens as soon as a standby of the present owner can resume the room.
   * - `out`: they were asked, but not all have answered.
   * - `done`: no such copy is left.
   */
  #fence: 'wanted' | 'out' | 'done'

  constructor(
    context: StandbyContext,
    reliableMessages: ReliableMessages,
    /** `hadEarlierOwner`: whether the room had an earlier owner. */
    room: {
      readonly id: string
      readonly epoch: RoomEpoch
      readonly hadEarlierOwner: boolean
    },
    source: JournalSource,
  ) {
    this.id = room.id
    this.epoch = room.epoch
    this.#fence = room.hadEarlierOwner ? 'wanted' : 'done'
    this.#source = source
    this.#context = context
    this.#reliableMessages = reliableMessages
  }

  /**
   * Sends a new tick to the standbys. This runs within the room's tick, so it must be fast, and must not call the room.
   */
  append(record: TickRecord, nowMs: number): void {
    const log = this.#log
    const size = record.journal.length + record.session.length
    this.#isIdle = record.restsUntil !== undefined
    const fits = firstTickOf(record) === log.newest + 1 && size <= MAX_RECORD_BYTES && record.hasNewLevel !== true
    if (this.standbys.size === 0 || !fits) {
      // If a tick is too large, needs a level, or is missing, all standbys get a full snapshot of the room instead.
      log.clear(record.tick)
      for (const standby of this.standbys.values()) standby.restart(nowMs)
      return
    }
    log.append(record, nowMs)
    for (const standby of this.standbys.values()) {
      // A planned migration may stop the room after any tick, and then waits for the standbys.
      if (record.mayWait === true && standby.isKnowing && !standby.role.isPinned) continue
      // The record of an idle period waits for the next tick, so that both share a message.
      if (record.stillTicks === undefined) standby.stream(nowMs)
    }
    if (log.bytes > MAX_LOG_BYTES) this.#trimLog(nowMs)
  }

  /** Whether all standbys have all ticks, and `poll` has nothing to do until the room or a standby changes. */
  get isQuiet(): boolean {
    if (this.#mustChoose || this.#avoided.size > 0 || this.#fence === 'out') return false
    if (this.#leaveZoneMs !== undefined) return false
    for (const { state, isOpen, isKnowing, tick } of this.standbys.values())
      if (state !== 'holding' || !isOpen || !isKnowing || tick < this.#log.newest) return false
    return true
  }

  receive(standby: StandbySender, message: StandbyMessage, nowMs: number): void {
    if (message.t === 'fence' || message.t === 'fenced') return
    if (message.t === 'dropped') {
      if (standby.state !== 'leaving' || message.line < standby.line) return
      this.standbys.delete(standby.shardId)
      this.#changed()
    } else if (message.t === 'need' && message.line === 0) {
      // The standby has no usable copy. It gets a new keyframe, unless one is being sent already.
      if (standby.isOpen) standby.restart(nowMs)
    } else if (this.#context.rules.counts(message.line, standby.line)) this.#answered(standby, message, nowMs)
    this.#update(nowMs)
  }

  onMembershipChange(nowMs: number): void {
    for (const [shardId, standby] of this.standbys) {
      if (this.#context.members.has(shardId)) continue
      standby.endTransfer()
      this.standbys.delete(shardId)
    }
    this.#changed()
    this.poll(nowMs)
  }

  /** Repeats unanswered messages, replaces slow standbys and sends keyframes. Call this only between two ticks. */
  poll(nowMs: number): void {
    for (const [shardId, untilMs] of this.#avoided)
      if (nowMs >= untilMs) this.#mustChoose = this.#avoided.delete(shardId)
    if (this.#leaveZoneMs !== undefined && nowMs >= this.#leaveZoneMs) this.#mustChoose = true
    for (const standby of this.standbys.values()) {
      if (standby.lagMs(nowMs) > RECORD_WAITS_MS) standby.stream(nowMs)
      if (!standby.poll(nowMs)) this.#avoid(standby, nowMs)
      if (standby.role.isRegular && this.#isSlow(standby, nowMs)) this.#mustChoose = true
    }
    this.#trimLog(nowMs)
    this.#update(nowMs)
  }

  /** Makes the shard a standby because a planned migration needs it. */
  pin(shardId: ShardId, nowMs: number): void {
    const standby = this.standbys.get(shardId)
    if (standby === undefined) this.#add(shardId, false, nowMs)
    else standby.role.isPinned = true
    this.#update(nowMs)
  }

  unpin(shardId: ShardId, nowMs: number): void {
    const standby = this.standbys.get(shardId)
    if (standby === undefined) return
    standby.role.isPinned = false
    this.#mustChoose = true
    this.#update(nowMs)
  }

  /** Call this when the room does not run here any more. Its standbys get nothing more from this shard. */
  end(): void {
    if (this.#fence === 'out') this.#reliableMessages.forget(this.#fenceMessage)
    for (const standby of this.standbys.values()) standby.endTransfer()
    this.standbys.clear()
  }

  status(nowMs: number): ProtectedStatus {
    const holders = [...this.standbys.values()].map((standby) => ({
      life: standby.shardId,
      state: standby.state === 'holding' && !standby.canResume ? 'joining' : standby.state,
      tick: Math.max(0, standby.tick),
      lagMs: standby.lagMs(nowMs),
    }))
    const { id, epoch, committedTick } = this
    return { id, epoch, tick: Math.max(0, this.#log.newest), heldTick: committedTick, holders }
  }

  #answered(standby: StandbySender, message: StandbyMessage, nowMs: number): void {
    switch (message.t) {
      case 'got':
      case 'held':
      case 'need': {
        const { canResume } = standby
        standby.acknowledged(message, nowMs)
        if (standby.canResume !== canResume) this.#changed()
        return this.#trimLog(nowMs)
      }
      case 'refused':
        return this.#avoid(standby, nowMs, true)
      default:
        return
    }
  }

  /**
   * Call this when a standby's state may have changed. Replaces standbys if necessary, and finds out which tick all of
   * them have by now. Called for every answer of a standby, so it must be fast when nothing has changed.
   */
  #update(nowMs: number): void {
    this.#promote(nowMs)
    if (this.#mustChoose) {
      this.#removeSurplus(nowMs)
      this.#chooseStandbys(nowMs)
    }
    if (this.#mustReport) this.#report()
    this.#commit(nowMs)
    let mayIdle = true
    for (const standby of this.standbys.values()) {
      if (standby.wantsKeyframe) this.#sendKeyframe(standby, nowMs)
      if (this.#isIdle) standby.confirm(nowMs)
      if (standby.state !== 'leaving' && standby.role.isPinned) mayIdle = false
    }
    if (mayIdle === this.#mayIdle) return
    this.#mayIdle = mayIdle
    // This comes last, because a room that wakes up calls `append`.
    this.#context.callbacks.mayRestChanged?.(this.id, mayIdle)
  }

  /**
   * No further tick is committed in two cases:
   * - The room needs a standby, but none has a complete copy.
   * - Other shards may still have copies from earlier owners. Such a copy lacks the new ticks, but could be chosen to
   * resume the room.
   */
  #commit(nowMs: number): void {
    const { rules, callbacks } = this.#context
    if (this.#fence === 'wanted' && this.#required.some(({ canResume }) => canResume)) this.#fenceOthers(nowMs)
    let tick = rules.heldTick(this.#required)
    if (!rules.maySayHeld(this.#required, this.#fence === 'done') && this.#wantedCount() > 0)
      tick = Math.min(this.committedTick, this.#log.newest)
    if (tick === this.committedTick) return
    this.committedTick = tick
    callbacks.heldTo(this.id, tick)
  }

  get #fenceMessage() {
    return { t: 'fence', room: this.id, epoch: this.epoch, drops: true } as const
  }

  /** Tells other shards to delete the copies that they got from earlier owners. */
  #fenceOthers(nowMs: number): void {
    const { members, options } = this.#context
    const required = this.#required.map(({ shardId }) => shardId)
    const others = [...members].filter((shardId) => shardId !== options.life && !required.includes(shardId))
    this.#fence = 'out'
    this.#reliableMessages.send(this.#fenceMessage, others, nowMs, () => {
      this.#fence = 'done'
    })
  }

  #promote(nowMs: number): void {
    const { rules } = this.#context
    for (const standby of this.standbys.values()) {
      if (standby.state !== 'joining' || !standby.isOpen) continue
      const { tick } = standby
      // A slow standby never catches up, and no player would get its welcome without a standby.
      const lagMs = standby.lagMs(nowMs) - this.#context.slackMs(standby.shardId)
      const about = { tick, newest: this.#log.newest, heldTick: this.committedTick, lagMs }
      if (!rules.mayRequire(about)) continue
      standby.state = 'holding'
      standby.wasRequired = true
      standby.confirm(nowMs)
      this.#changed()
    }
  }

  #changed(): void {
    this.#mustChoose = true
    this.#mustReport = true
  }

  /**
   * If there are more standbys with complete copies than needed, removes the slowest ones, but none that a planned migration
   * needs.
   */
  #removeSurplus(nowMs: number): void {
    for (;;) {
      const inSync = this.#regularStandbys().filter(({ canResume }) => canResume)
      const free = inSync.filter(({ role }) => !role.isPinned)
      if (inSync.length <= this.#wantedCount() || free.length === 0) return
      const worst = free.reduce((a, b) => (this.#lagScore(b, nowMs) >= this.#lagScore(a, nowMs) ? b : a))
      const isSlow = this.#lagScore(worst, nowMs) > SLOW_MS
      if (!this.#removeStandby(worst, nowMs)) return
      if (isSlow) this.#context.counts.replaced++
    }
  }

  /** The standby's lag in ms, plus a penalty if its shard drains, or a smaller one if it is in this shard's zone. */
  #lagScore(standby: StandbySender, nowMs: number): number {
    if (!this.#isEligible(standby.shardId)) return standby.lagMs(nowMs) + SLOW_MS
    return standby.lagMs(nowMs) + (this.#context.zoneOf(standby.shardId) === 'same' ? SLOW_MS / 2 : 0)
  }

  #isSlow(standby: StandbySender, nowMs: number): boolean {
    return standby.state === 'holding' && !standby.role.isPinned && standby.lagMs(nowMs) > SLOW_MS
  }

  /** Whether there is no reason to look for a better standby. */
  #isFit(standby: StandbySender, nowMs: number): boolean {
    const { shardId } = standby
    return !this.#isSlow(standby, nowMs) && this.#context.zoneOf(shardId) !== 'same' && this.#isEligible(shardId)
  }

  /** Returns false if the standby must stay. `unfit`: it cannot keep a copy. */
  #removeStandby(standby: StandbySender, nowMs: number, unfit = false): boolean {
    if (standby.state === 'leaving') return false
    const others = this.#regularStandbys().filter((other) => other !== standby && other.canResume).length
    const { wasRequired } = standby
    if (!this.#context.rules.mayLeave({ wasRequired, others, wanted: this.#wantedCount(), unfit })) return false
    standby.leave(nowMs)
    this.#changed()
    return true
  }

  /** Finds out how many standbys are missing, and chooses shards for them. */
  #chooseStandbys(nowMs: number): void {
    this.#mustChoose = false
    this.#releaseUnpinned(nowMs)
    const regular = this.#regularStandbys()
    if (regular.length >= this.#context.options.holders && regular.every((standby) => this.#isFit(standby, nowMs))) {
      this.#leaveZoneMs = undefined
      return
    }
    const eligible = [...this.#eligible()]
    let others = eligible.filter((shardId) => {
      const known = this.standbys.get(shardId)
      return known === undefined || (!known.role.isRegular && known.state !== 'leaving')
    })
    let missing = this.#wantedCount() - regular.length
    const elsewhere = this.#inOtherZone(regular, others, nowMs)
    if (missing === 0 && elsewhere !== undefined) return this.#makeRegular(elsewhere, nowMs)
    // If this shard or the next standby is slow, too, a new copy would only add to the overload.
    if (missing <= 0 && regular.every(({ shardId }) => eligible.includes(shardId)))
      others = others.filter((shardId) => this.#context.slackMs(shardId) === 0)
    if (missing <= 0 && others.length > 0 && this.#shouldReplace(regular, eligible, nowMs)) {
      // Slow standbys are replaced one at a time, with a pause in between. If the last replacement was too recent,
      // check again later.
      this.#mustChoose = nowMs - this.#replacedMs < REPLACE_EVERY_MS
      if (this.#mustChoose) return
      this.#replacedMs = nowMs
      missing = 1
    }
    for (const shardId of others.slice(0, Math.max(0, missing))) this.#makeRegular(shardId, nowMs)
  }

  #makeRegular(shardId: ShardId, nowMs: number): void {
    const known = this.standbys.get(shardId)
    if (known === undefined) this.#add(shardId, true, nowMs)
    else known.role.isRegular = true
  }

  /** Returns the shard in another zone that should now replace a standby in this shard's zone, if there is one. */
  #inOtherZone(regular: readonly StandbySender[], others: readonly ShardId[], nowMs: number): ShardId | undefined {
    const { zoneOf, slackMs } = this.#context
    const sharesZone = regular.some(({ shardId, role }) => !role.isPinned && zoneOf(shardId) === 'same')
    const elsewhere = sharesZone ? others.filter((shardId) => zoneOf(shardId) === 'other') : []
    if (elsewhere.length === 0) this.#leaveZoneMs = undefined
    else this.#leaveZoneMs ??= nowMs + LEAVE_ZONE_MS
    if (this.#leaveZoneMs === undefined || nowMs < this.#leaveZoneMs) return undefined
    this.#leaveZoneMs = nowMs + LEAVE_ZONE_MS
    return elsewhere.find((shardId) => slackMs(shardId) === 0)
  }

  /**
   * Whether a standby is slow, or its shard should not be a standby any more. False while another standby is still
   * getting its copy.
   */
  #shouldReplace(regular: readonly StandbySender[], eligible: readonly ShardId[], nowMs: number): boolean {
    if (regular.some(({ canResume }) => !canResume)) return false
    return regular.some(
      (standby) => this.#isSlow(standby, nowMs) || (!standby.role.isPinned && !eligible.includes(standby.shardId)),
    )
  }

  /**
   * Removes standbys that were added for a planned migration which no longer needs them. If the room has too few standbys,
   * they stay.
   */
  #releaseUnpinned(nowMs: number): void {
    for (const standby of this.standbys.values()) {
      if (standby.role.isRegular || standby.role.isPinned || standby.state === 'leaving') continue
      if (this.#regularStandbys().length < this.#wantedCount()) standby.role.isRegular = true
      else this.#removeStandby(standby, nowMs)
    }
  }

  #avoid(standby: StandbySender, nowMs: number, unfit = false): void {
    this.#avoided.set(standby.shardId, nowMs + AVOID_MS)
    this.#removeStandby(standby, nowMs, unfit)
  }

  #regularStandbys(): StandbySender[] {
    return [...this.standbys.values()].filter(({ role, state }) => role.isRegular && state !== 'leaving')
  }

  *#eligible(): Iterable<ShardId> {
    const { options, members } = this.#context
    for (const shardId of options.candidates(this.id))
      if (shardId !== options.life && members.has(shardId) && !this.#avoided.has(shardId)) yield shardId
  }

  /** A standby was chosen from the first candidates, so this seldom reads more than a few. */
  #isEligible(shardId: ShardId): boolean {
    for (const other of this.#eligible()) if (other === shardId) return true
    return false
  }

  /** How many standbys the room should have: as many as configured, or fewer if there are not enough other shards. */
  #wantedCount(): number {
    const { holders } = this.#context.options
    const shardIds = new Set<ShardId>()
    for (const { shardId, state } of this.standbys.values()) if (state !== 'leaving') shardIds.add(shardId)
    if (shardIds.size >= holders) return holders
    for (const shardId of this.#eligible()) if (shardIds.add(shardId).size === holders) break
    return shardIds.size
  }

  #add(shardId: ShardId, isRegular: boolean, nowMs: number): void {
    const { members, options } = this.#context
    if (this.isSuperseded || !members.has(shardId) || shardId === options.life) return
    const room = { room: this.id, epoch: this.epoch }
    this.standbys.set(shardId, new StandbySender(this.#context, room, this.#log, shardId, isRegular, nowMs))
  }

  #sendKeyframe(standby: StandbySender, nowMs: number): void {
    const keyframe = this.#source.keyframe()
    if (keyframe.tick !== this.#log.newest) {
      this.#log.clear(keyframe.tick)
      for (const other of this.standbys.values()) if (other.isOpen) other.restart(nowMs)
    }
    if (!standby.sendKeyframe(keyframe, nowMs)) this.#avoid(standby, nowMs, true)
  }

  /**
   * Deletes stored ticks that all standbys have. If the remaining ticks are too large or too old, deletes them, too.
   * Standbys that still needed them get a new keyframe. While a keyframe is being sent, the age of the ticks does not
   * matter.
   */
  #trimLog(nowMs: number): void {
    const log = this.#log
    let needed = log.newest
    let isSendingKeyframe = false
    for (const standby of this.standbys.values()) {
      needed = Math.min(needed, standby.needsTicksAfter ?? needed)
      if (!standby.isOpen && standby.needsTicksAfter !== undefined) isSendingKeyframe = true
    }
    log.deleteUpTo(needed)
    const oldestMs = log.timeOf(log.first) ?? nowMs
    if (log.bytes <= MAX_LOG_BYTES && (isSendingKeyframe || nowMs - oldestMs <= MAX_LOG_MS)) return
    log.clear(log.newest)
    for (const standby of this.standbys.values())
      if ((standby.needsTicksAfter ?? log.newest) < log.newest) standby.restart(nowMs)
  }

  /** Tells the room if its standbys with complete copies have changed. */
  #report(): void {
    this.#mustReport = false
    const { rules, callbacks } = this.#context
    const all = [...this.standbys.values()]
    this.#required = all.filter((standby) => rules.isRequired(standby))
    const standbys = all.filter(({ canResume }) => canResume).map(({ shardId }) => shardId)
    if (String(standbys) === String(this.#reported)) return
    this.#reported = standbys
    callbacks.holdersChanged(this.id, standbys)
  }
}
