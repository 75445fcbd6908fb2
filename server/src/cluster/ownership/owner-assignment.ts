/**
 * How a room's coordinator chooses the shard that runs the room, its owner. The coordinator runs a new room itself if
 * it can. If an owner has died, the shard with the best copy resumes the room. Only one shard is asked at a time, and
 * the next one only after a refusal. So a lost answer never leads to two owners.
 */

import { setBounded } from '../../core/bounded-map.ts'
import { runsVersion } from '../../core/game-versions.ts'
import type { Member, RoomEpoch } from '../../core/membership.ts'
import type { ShardId } from '../../core/shard-id.ts'
import { STRAINED_LOAD } from '../../tick/reported-load.ts'
import { backOff, firstDue } from '../core/retry.ts'
import { MAX_RETRY_MS, type OwnershipContext, RETRY_MS } from './context.ts'
import type { CoordinatorRoomTable } from './coordinator-room-table.ts'
import type { CoordinatorAnswer, RoomMessageBody } from './messages.ts'
import { type StandbyCandidate, whyUndecided } from './ownership-rules.ts'
import { pickOwner } from './placement.ts'
import { type ResponseCache, responseCacheFor } from './request-dedup-cache.ts'
import type { RoomOwner } from './room-owner.ts'

/** How many other shards are asked to run a new room, one after another, before the request fails. */
const MAX_ASKED = 3
/** A request that has waited this long for the chosen shard's answer is answered with `unknown`. */
const OWNER_SILENT_MS = 2_000
/** How many answers are remembered for each shard that asks. It must be more than one shard can have open requests. */
const MAX_REMEMBERED = 20_000
const MAX_PENDING = 10_000

export const BEING_TAKEN_OVER = 'another shard is taking the room over'

type CreateMessage = Extract<RoomMessageBody, { readonly t: 'make' }>

interface Waiter {
  readonly from: ShardId
  readonly request: number
  readonly sinceMs: number
}

/** A room that is getting an owner. */
interface PendingAssignment {
  readonly room: Pick<CreateMessage, 'id' | 'attributes' | 'version'>
  /** The shards with a copy, if the room has lost its owner. Undefined for a new room. */
  readonly standbys: readonly StandbyCandidate[] | undefined
  /** Shards that were asked to run the room. */
  readonly tried: Set<ShardId>
  waiters: readonly Waiter[]
  owner: ShardId
  epoch: RoomEpoch
  dueMs: number
  retryMs: number
  isWanted?: true
}

export interface AssignmentEvents {
  /** A new room is about to get this id. */
  creating(id: string): void
  /** No shard can be asked to resume the room now. `left`: the shards with a copy that were not asked yet. */
  postponed(id: string, left: readonly StandbyCandidate[], nowMs: number): void
  /** All shards with a copy have refused to resume the room. `newest`: the greatest epoch of these copies. */
  lost(id: string, newest: RoomEpoch, nowMs: number): void
}

export class OwnerAssignment {
  readonly #context: OwnershipContext
  readonly #rooms: CoordinatorRoomTable
  readonly #owner: RoomOwner
  readonly #events: AssignmentEvents
  /** How many epochs this coordinator has given out under this membership. */
  #epochs = 0
  /** The answers to requests for new rooms. `opening`: the room is still being created. */
  readonly #answers = new Map<ShardId, ResponseCache<CoordinatorAnswer | 'opening'>>()
  readonly #pending = new Map<string, PendingAssignment>()
  /** Assignments that the chosen owner has not answered yet. The key is `epoch.k`, and the lowest comes first. */
  readonly #unanswered = new Map<number, PendingAssignment>()

  constructor(context: OwnershipContext, rooms: CoordinatorRoomTable, owner: RoomOwner, events: AssignmentEvents) {
    this.#context = context
    this.#rooms = rooms
    this.#owner = owner
    this.#events = events
  }

  get waiting(): number {
    return this.#pending.size
  }

  get nextMs(): number {
    return firstDue(this.#unanswered)
  }

  /** Why the owner of a room is not known yet. Undefined if no owner is being assigned. */
  whyPending(id: string): string | undefined {
    const pending = this.#pending.get(id)
    if (pending?.standbys !== undefined && this.#context.callbacks.isFull?.(pending.owner) === true)
      return 'its match waits until a full shard has memory for it'
    return pending && (pending.standbys === undefined ? 'the room is being created' : BEING_TAKEN_OVER)
  }

  /** Returns an epoch for the next owner of a room, greater than all before it. */
  nextEpoch(): RoomEpoch {
    const { generation, number } = this.#rooms.installed.membership
    return this.#context.rules.nextEpoch({ generation, number }, ++this.#epochs)
  }

  /**
   * Finds a shard that resumes the room. The shard with the best copy is asked first, then the others, one after
   * another. If copies tie, the first in the list wins.
   */
  takeOver(id: string, standbys: readonly StandbyCandidate[], nowMs: number): void {
    this.#askNextStandby(this.#begin({ id, attributes: {} }, standbys), standbys, nowMs)
  }

  /**
   * Answers a request to create a room. `known` is set if the room must not be created, for example because it exists
   * already.
   */
  create(from: ShardId, asked: CreateMessage, known: CoordinatorAnswer | undefined, nowMs: number): void {
    const { request, id } = asked
    const { settled, byRequest } = responseCacheFor(this.#answers, from, asked.settled)
    const before = byRequest.get(request)
    if (request < settled || before === 'opening') return
    if (before !== undefined) return this.#context.send(from, { t: 'found', request, answer: before }, nowMs)
    const refusal = known === undefined ? this.#whyNotCreate(id, nowMs) : undefined
    const answer = refusal === undefined ? known : unknown(refusal)
    if (answer !== undefined) return this.#answer(from, request, answer, nowMs)
    setBounded(byRequest, request, 'opening', MAX_REMEMBERED)
    const waiter = { from, request, sinceMs: nowMs }
    const pending = this.#pending.get(id)
    if (pending === undefined) this.#open(asked, waiter, nowMs)
    else pending.waiters = [...pending.waiters, waiter]
  }

  /** A client looks for the room. If a shard has many rooms to resume, this one comes first. */
  prioritize(id: string, nowMs: number): void {
    const pending = this.#pending.get(id)
    if (pending?.standbys === undefined || pending.isWanted) return
    pending.isWanted = true
    this.#sendAssignment(pending, nowMs)
  }

  onAnswer(from: ShardId, k: number, isOpen: boolean, nowMs: number): void {
    const pending = this.#unanswered.get(k)
    if (pending === undefined || pending.owner !== from) return
    this.#unanswered.delete(k)
    if (isOpen) this.#complete(pending, nowMs)
    else if (pending.standbys === undefined) this.#askNextShard(pending, nowMs)
    else this.#askNextStandby(pending, pending.standbys, nowMs)
  }

  /** A room has ended, although its start was not reported yet: the message about the start was lost, or is late. */
  ended(from: ShardId, epoch: RoomEpoch, nowMs: number): void {
    const pending = this.#unanswered.get(epoch.k)
    const { generation, number } = this.#rooms.installed.membership
    if (pending?.owner !== from || epoch.generation !== generation || epoch.view !== number) return
    this.#unanswered.delete(epoch.k)
    this.#giveUp(pending, 'the room ended right after it was created', nowMs)
  }

  tick(nowMs: number): void {
    for (const pending of [...this.#unanswered.values()]) {
      if (nowMs < pending.dueMs) continue
      this.#sendAssignment(pending, nowMs)
      const isLate = ({ sinceMs }: Waiter) => nowMs >= sinceMs + OWNER_SILENT_MS
      const late = pending.waiters.filter(isLate)
      pending.waiters = pending.waiters.filter((waiter) => !isLate(waiter))
      this.#answerAll(late, unknown('the shard that was asked to run the room does not answer'), nowMs)
    }
  }

  #whyNotCreate(id: string, nowMs: number): string | undefined {
    const knowledge = this.#rooms.knowledge(nowMs)
    if (!this.#context.rules.mayAssignOwner(knowledge)) return whyUndecided(knowledge)
    const pending = this.#pending.get(id)
    if (pending?.standbys !== undefined) return BEING_TAKEN_OVER
    const isFull = pending === undefined && this.#pending.size >= MAX_PENDING
    return isFull ? 'the coordinator of the room is creating too many rooms at once' : undefined
  }

  #open(room: PendingAssignment['room'], waiter: Waiter, nowMs: number): void {
    this.#events.creating(room.id)
    const pending = this.#begin(room, undefined)
    pending.waiters = [waiter]
    const { callbacks } = this.#context
    const isBetterElsewhere =
      callbacks.load() >= STRAINED_LOAD &&
      this.#othersFor(pending).some((member) => !member.draining && callbacks.loadOf(member.life) < STRAINED_LOAD)
    if (isBetterElsewhere || !this.#openHere(pending, nowMs)) this.#askNextShard(pending, nowMs)
  }

  /** Runs the new room on this shard. Returns false if it cannot, or has refused the room before. */
  #openHere(pending: PendingAssignment, nowMs: number): boolean {
    const { callbacks, shardId: self, versionOf } = this.#context
    const { room, tried } = pending
    if (tried.has(self)) return false
    tried.add(self)
    if (callbacks.load() >= 1 || !runsVersion(self, room.version, versionOf)) return false
    pending.owner = self
    pending.epoch = this.nextEpoch()
    if (!this.#owner.openNewRoom(room.id, pending.epoch, room.attributes, room.version)) return false
    this.#complete(pending, nowMs)
    return true
  }

  /** The other members that run the version of the game which the room's players have. */
  #othersFor({ room }: PendingAssignment): Member[] {
    const { shardId: self, versionOf } = this.#context
    return this.#rooms.installed.membership.members.filter(
      (member) => member.life !== self && runsVersion(member.life, room.version, versionOf),
    )
  }

  #begin(room: PendingAssignment['room'], standbys: PendingAssignment['standbys']): PendingAssignment {
    const pending: PendingAssignment = {
      room,
      standbys,
      tried: new Set(),
      waiters: [],
      owner: this.#context.shardId,
      epoch: { generation: 0, view: 0, k: 0 },
      dueMs: Number.POSITIVE_INFINITY,
      retryMs: RETRY_MS,
    }
    this.#pending.set(room.id, pending)
    return pending
  }

  /** Asks the next shard to resume the room: the shard with the best copy, among those that were not asked yet. */
  #askNextStandby(pending: PendingAssignment, standbys: readonly StandbyCandidate[], nowMs: number): void {
    const { rules } = this.#context
    const { id } = pending.room
    const left = standbys.filter((standby) => !pending.tried.has(standby.life))
    const next = rules.bestStandby(left)
    if (next !== undefined && rules.mayAssignOwner(this.#rooms.knowledge(nowMs)))
      return this.#assignTo(pending, next.life, nowMs)
    this.#pending.delete(id)
    if (next !== undefined) return this.#events.postponed(id, left, nowMs)
    const newest = rules.bestStandby(standbys)
    if (newest !== undefined) this.#events.lost(id, newest.epoch, nowMs)
  }

  /** Asks another shard to run the new room. If none is left, this shard runs it, unless it has refused before. */
  #askNextShard(pending: PendingAssignment, nowMs: number): void {
    const { rules, callbacks, shardId: self, random } = this.#context
    const { tried } = pending
    const knowledge = this.#rooms.knowledge(nowMs)
    if (!rules.mayAssignOwner(knowledge)) return this.#giveUp(pending, whyUndecided(knowledge), nowMs)
    const loads = { random, loadOf: (shardId: ShardId) => callbacks.loadOf(shardId) }
    const asked = tried.has(self) ? tried.size - 1 : tried.size
    const next = asked < MAX_ASKED ? pickOwner(this.#othersFor(pending), loads, tried) : undefined
    if (next !== undefined) this.#assignTo(pending, next, nowMs)
    else if (!this.#openHere(pending, nowMs))
      this.#giveUp(pending, 'no shard can take the room: they are full, or refused it', nowMs)
  }

  #assignTo(pending: PendingAssignment, owner: ShardId, nowMs: number): void {
    pending.tried.add(owner)
    pending.owner = owner
    pending.epoch = this.nextEpoch()
    pending.retryMs = RETRY_MS
    this.#unanswered.set(pending.epoch.k, pending)
    this.#sendAssignment(pending, nowMs)
  }

  #sendAssignment(pending: PendingAssignment, nowMs: number): void {
    const { room, epoch, owner, standbys, isWanted } = pending
    const { id, attributes, version } = room
    // The owner can forget its answers to all assignments before the oldest unanswered one.
    const [settled = this.#epochs + 1] = this.#unanswered.keys()
    backOff(pending, MAX_RETRY_MS, nowMs)
    const takeOver = standbys !== undefined
    const wanted = { ...(version !== undefined && { version }), ...(isWanted && { isWanted }) }
    this.#context.send(owner, { t: 'open', settled, id, epoch, attributes, takeOver, ...wanted }, nowMs)
  }

  #complete({ room: { id }, owner, epoch, waiters, standbys = [] }: PendingAssignment, nowMs: number): void {
    this.#pending.delete(id)
    this.#rooms.register(id, owner, epoch)
    this.#answerAll(waiters, { kind: 'at', owner, epoch }, nowMs)
    for (const standby of standbys)
      if (standby.life !== owner) this.#context.send(standby.life, { t: 'taken', id, owner, epoch }, nowMs)
  }

  #giveUp({ room, waiters }: PendingAssignment, why: string, nowMs: number): void {
    this.#pending.delete(room.id)
    this.#answerAll(waiters, unknown(why), nowMs)
  }

  #answerAll(waiters: readonly Waiter[], answer: CoordinatorAnswer, nowMs: number): void {
    for (const { from, request } of waiters) this.#answer(from, request, answer, nowMs)
  }

  /**
   * Sends an answer, and remembers it in case the request is repeated. The answer `unknown` is not remembered, so that
   * the request can be tried again.
   */
  #answer(from: ShardId, request: number, answer: CoordinatorAnswer, nowMs: number): void {
    const { byRequest } = responseCacheFor(this.#answers, from, 0)
    if (answer.kind === 'unknown') byRequest.delete(request)
    else setBounded(byRequest, request, answer, MAX_REMEMBERED)
    this.#context.send(from, { t: 'found', request, answer }, nowMs)
  }
}

function unknown(why: string): CoordinatorAnswer {
  return { kind: 'unknown', why }
}
