/**
 * The owner's part of room ownership: the rooms that this shard runs, and what it reports to their coordinators. A
 * coordinator may send an assignment several times. This shard remembers its answer, so that a late copy of the message
 * does not start the room again.
 */

import { runsVersion } from '../../core/game-versions.ts'
import { isSameEpoch, memberOf, type RoomEpoch } from '../../core/membership.ts'
import type { ShardId } from '../../core/shard-id.ts'
import { ResumeQueue } from '../../journal/resume-queue.ts'
import { backOff, firstDue } from '../core/retry.ts'
import { MAX_RETRY_MS, type OwnershipContext, RETRY_MS } from './context.ts'
import type { Attributes, RoomClaim, RoomMessageBody } from './messages.ts'
import { type ResponseCache, responseCacheFor, settle } from './request-dedup-cache.ts'

/** Caps the cached answers per coordinator, the epochs of migrated rooms, and repeated reports of closed rooms. */
const MAX_KEPT = 20_000
/** How many shards besides its coordinator learn that an inherited room has ended. One of them may be out of reach. */
const END_WITNESSES = 2
const NO_EPOCH = { generation: 0, view: 0, k: 0 }
/** A copy may lack seconds of ticks. They are computed in slices with pauses, so that the shard keeps its lease. */
const SLICE_MS = 4
const PAUSE_MS = 1

/** A coordinator asks this shard to run a room. */
type Assignment = Extract<RoomMessageBody, { readonly t: 'open' }>

/**
 * What this shard repeats to a room's coordinator until the coordinator confirms it: the room does not run here any
 * more (`ended`), or it runs here after a migration (`runs`).
 */
interface Report extends RoomClaim {
  readonly t: 'ended' | 'runs'
  dueMs: number
  retryMs: number
}

export class RoomOwner {
  readonly owned = new Map<string, RoomEpoch>()
  readonly #context: OwnershipContext
  /** Rooms that were stopped for a migration, with this shard's epochs, until it knows that another shard runs them. */
  readonly #stopped = new Map<string, RoomEpoch>()
  /** Whether this shard has started the rooms that each coordinator has assigned to it, by the `k` of their epochs. */
  readonly #assignmentAnswers = new Map<ShardId, ResponseCache<boolean>>()
  /** Reports that the coordinators have not confirmed yet. The key is made of the kind and the room id. */
  readonly #reports = new Map<string, Report>()
  /** The new owners' epochs of rooms that were moved away. The coordinator may not know of the migration yet. */
  readonly #migratedEpochs = new Map<string, RoomEpoch>()
  /** The owned rooms that another shard has run before. Either end of an unfinished migration may still have a copy. */
  readonly #inherited = new Set<string>()
  readonly #takeovers = new ResumeQueue<{ readonly coordinator: ShardId; readonly assignment: Assignment }>()
  #nextSliceMs = 0

  constructor(context: OwnershipContext) {
    this.#context = context
  }

  /** Forgets what concerns the coordinators of the earlier membership: all shards now report their rooms anyway. */
  onMembershipChange(): void {
    this.#assignmentAnswers.clear()
    this.#reports.clear()
    this.#migratedEpochs.clear()
    this.#takeovers.clear()
  }

  get nextMs(): number {
    return Math.min(firstDue(this.#reports), this.#takeovers.size > 0 ? this.#nextSliceMs : Number.POSITIVE_INFINITY)
  }

  /** Number of reports that the coordinators have not confirmed yet. */
  get waiting(): number {
    return this.#reports.size
  }

  *claims(): IterableIterator<RoomClaim> {
    const { rules } = this.#context
    for (const [id, epoch] of this.owned) yield { id, epoch }
    for (const [id, epoch] of this.#stopped) if (rules.claimsAsRunning({ halted: true })) yield { id, epoch }
  }

  tick(nowMs: number): void {
    for (const report of [...this.#reports.values()]) if (nowMs >= report.dueMs) this.#send(report, nowMs)
    const next = nowMs < this.#nextSliceMs ? undefined : this.#takeovers.take()
    if (next !== undefined) this.onAssigned(next.coordinator, next.assignment, nowMs)
  }

  /** Starts a new room. Returns false if this shard cannot run it. */
  openNewRoom(id: string, epoch: RoomEpoch, attributes: Attributes, version?: string): boolean {
    if (this.owned.has(id) || this.#stopped.has(id) || !this.#context.callbacks.open(id, epoch, attributes, version))
      return false
    this.#acquire(id, epoch)
    return true
  }

  /** A coordinator asks this shard to start a new room, or to resume a room from its copy. */
  onAssigned(coordinator: ShardId, assignment: Assignment, nowMs: number): void {
    const { id, epoch, attributes, takeOver } = assignment
    const { installed, rules, send } = this.#context
    if (installed === undefined) return
    const answers = responseCacheFor(this.#assignmentAnswers, coordinator, assignment.settled)
    const { settled, byRequest } = answers
    const { generation, number } = installed.membership
    const before = byRequest.get(epoch.k)
    const hasLease = this.#context.hasLease(nowMs)
    // Without a lease, this shard must not start the room now. It does not refuse either, because it may have the only
    // copy, and the room would be lost. The coordinator will ask again.
    if (takeOver && !hasLease && before === undefined) return
    const mayOpen = rules.mayOpen({
      epoch,
      installed: { generation, number },
      settled,
      seen: before !== undefined,
      isFromHome: installed.ring.coordinatorOf(id) === coordinator,
      mayAct: hasLease,
    })
    // This is an old message that arrives late. The coordinator no longer waits for an answer.
    if (!mayOpen && before === undefined && epoch.k < settled) return
    // Until the room fits and its copy is ready, the coordinator gets no answer, and lets no other shard run the room.
    if (takeOver && mayOpen && this.#context.callbacks.mayResume?.(id) === false) return
    if (takeOver && mayOpen && !this.#catchUp(coordinator, assignment, nowMs)) return
    const fits = runsVersion(this.#context.shardId, assignment.version, this.#context.versionOf)
    const open = () =>
      takeOver ? this.#takeOver(id, epoch) : fits && this.openNewRoom(id, epoch, attributes, assignment.version)
    const isOpen = mayOpen ? open() : (before ?? false)
    byRequest.set(epoch.k, isOpen)
    // If there are too many answers, forget the older half. Late repetitions of those assignments are then ignored, so
    // that they cannot start a room again.
    if (byRequest.size > MAX_KEPT) settle(answers, median([...byRequest.keys()]))
    send(coordinator, { t: 'opened', k: epoch.k, isOpen }, nowMs)
  }

  /** The room has or had an owner with this epoch. If it is greater than this shard's, this shard closes the room. */
  superseded(id: string, epoch: RoomEpoch, nowMs: number): void {
    const mine = this.owned.get(id)
    if (mine !== undefined) {
      if (!this.#context.rules.isSuperseded(mine, epoch)) return
      this.#release(id)
      this.#context.callbacks.close(id, 'lost-ownership')
    } else if (this.#reports.size >= MAX_KEPT) return
    // Confirm that the room is closed, even if it was closed earlier: that confirmation may have been lost. If too many
    // confirmations are waiting, this confirmation was skipped: the coordinator repeats its message.
    this.reportEnd(id, mine ?? NO_EPOCH, nowMs)
  }

  ended(id: string, nowMs: number): void {
    const { ended, installed, send, shardId } = this.#context
    const witnesses = this.#inherited.has(id) ? installed?.ring.successorsOf(id, END_WITNESSES) : undefined
    const epoch = this.#release(id)
    if (epoch === undefined) return
    ended.note(id, epoch, nowMs)
    for (const to of witnesses ?? []) if (to !== shardId) send(to, { t: 'over', id, epoch, hasEnded: true }, nowMs)
    this.reportEnd(id, epoch, nowMs)
  }

  /** The room was stopped for a migration. No shard may resume it with the present epoch. */
  stoppedForMigration(id: string): void {
    const epoch = this.#release(id)
    if (epoch !== undefined) this.#stopped.set(id, epoch)
  }

  /** This shard runs a room that was moved here, or resumes a room after a failed migration. */
  migratedHere(id: string, epoch: RoomEpoch, nowMs: number): void {
    const mine = this.owned.get(id)
    if (mine !== undefined && !this.#context.rules.isSuperseded(mine, epoch)) return
    this.#acquire(id, epoch)
    this.#inherited.add(id)
    this.#report('runs', id, epoch, nowMs)
  }

  /** Another shard resumes the room that was stopped here, with this epoch. */
  migratedAway(id: string, epoch: RoomEpoch): void {
    if (this.#stopped.delete(id) && this.#migratedEpochs.size < MAX_KEPT) this.#migratedEpochs.set(id, epoch)
  }

  /** Another shard has taken over a room that was stopped here for a migration, or of which this shard has a copy. */
  onTakenOver(id: string, owner: ShardId, epoch: RoomEpoch): void {
    const { callbacks, installed, rules } = this.#context
    callbacks.continued?.(id)
    const mine = this.#stopped.get(id)
    const url = installed && memberOf(installed.membership, owner)?.url
    if (mine === undefined || url === undefined || !rules.isSuperseded(mine, epoch)) return
    this.#stopped.delete(id)
    callbacks.handedOver(id, owner, url, epoch)
  }

  /**
   * Whether this shard is moving the room to another shard, or has done so. The coordinator may not know that yet, and
   * still name this shard as the owner, with this epoch.
   */
  isMigrating(id: string, epoch: RoomEpoch): boolean {
    const given = this.#migratedEpochs.get(id)
    return this.#stopped.has(id) || (given !== undefined && this.#context.rules.isSuperseded(epoch, given))
  }

  /** Tells the room's coordinator that this shard no longer runs the room with this epoch. */
  reportEnd(id: string, epoch: RoomEpoch, nowMs: number): void {
    this.#report('ended', id, epoch, nowMs)
  }

  /** The coordinator has confirmed a report. */
  onReportAcked(t: Report['t'], id: string, epoch: RoomEpoch): void {
    const report = this.#reports.get(`${t} ${id}`)
    if (report !== undefined && isSameEpoch(report.epoch, epoch)) this.#reports.delete(`${t} ${id}`)
  }

  /** This shard has left the cluster, so all its rooms close. */
  closeAll(): void {
    const ids = [...this.owned.keys(), ...this.#stopped.keys()]
    this.owned.clear()
    this.#inherited.clear()
    this.#stopped.clear()
    this.onMembershipChange()
    for (const id of ids) this.#context.callbacks.close(id, 'removed')
  }

  /** Computes a slice of ticks if it is the room's turn. Returns whether the room can resume now, and queues it if not. */
  #catchUp(coordinator: ShardId, assignment: Assignment, nowMs: number): boolean {
    const { id, isWanted } = assignment
    if (this.#context.callbacks.prepare?.(id, this.#takeovers.claimTurn(id) ? SLICE_MS : 0) !== false) {
      this.#takeovers.delete(id)
      return true
    }
    this.#takeovers.add(id, { coordinator, assignment }, isWanted)
    this.#nextSliceMs = nowMs + PAUSE_MS
    return false
  }

  #takeOver(id: string, epoch: RoomEpoch): boolean {
    if (this.owned.has(id) || !this.#context.callbacks.takeOver(id, epoch)) return false
    this.#inherited.add(id)
    this.#acquire(id, epoch)
    return true
  }

  #acquire(id: string, epoch: RoomEpoch): void {
    this.owned.set(id, epoch)
    this.#stopped.delete(id)
    this.#migratedEpochs.delete(id)
  }

  /** Returns the epoch with which this shard has run the room until now. */
  #release(id: string): RoomEpoch | undefined {
    const epoch = this.owned.get(id)
    this.owned.delete(id)
    this.#inherited.delete(id)
    this.#reports.delete(`runs ${id}`)
    return epoch
  }

  #report(t: Report['t'], id: string, epoch: RoomEpoch, nowMs: number): void {
    const report = { t, id, epoch, dueMs: nowMs, retryMs: RETRY_MS }
    this.#reports.set(`${t} ${id}`, report)
    this.#send(report, nowMs)
  }

  #send(report: Report, nowMs: number): void {
    const { t, id, epoch } = report
    // The interval between reports of an ended room does not grow.
    backOff(report, t === 'ended' ? RETRY_MS : MAX_RETRY_MS, nowMs)
    this.#context.sendToCoordinator(id, { t, id, epoch }, nowMs)
  }
}

function median(numbers: number[]): number {
  return numbers.sort((a, b) => a - b)[numbers.length >> 1] ?? 0
}
