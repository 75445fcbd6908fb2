/**
 * How a room's coordinator chooses the shard that runs the room, its owner. The coordinator runs a new room itself if
 * it can. If an owner has died, the shard with the best copy resumes the room. Only one shard is asked at a time, and
 * the next one only after a refusal. So a lost answer never leads to two owners.
 */

import { STRAINED_LOAD } from '../../tick/reported-load.ts'
import { setBounded } from '../core/bounded-map.ts'
import { backOff, firstDue } from '../core/retry.ts'
import type { ShardId } from '../core/shard-id.ts'
import type { Member, RoomEpoch } from '../membership/membership.ts'
import { MAX_RETRY_MS, type OwnershipContext, RETRY_MS } from './context.ts'
import type { CoordinatedRooms } from './coordinated-rooms.ts'
import { runsVersion, versionIn } from './game-versions.ts'
import type { CoordinatorAnswer, RoomMessageBody } from './messages.ts'
import { type CopyOwner, whyNot } from './ownership-rules.ts'
import { pickOwner } from './placement.ts'
import { type ResponseCache, responseCacheFor } from './response-cache.ts'
import type { RoomOwner } from './room-owner.ts'

/** How many other shards are asked to run a new room, one after another, before the request fails. */
const MAX_ASKED = 3
/** A request that has waited this long for the chosen shard's answer is answered with `unknown`. */
const OWNER_SILENT_MS = 2_000
/** How many answers are remembered for each shard that asks. It must be more than one shard can have open requests. */
const MAX_REMEMBERED = 20_000
const MAX_OPENINGS = 10_000

export const BEING_TAKEN_OVER = 'another shard is taking the room over'

type MakeRequest = Extract<RoomMessageBody, { readonly t: 'make' }>

interface Waiter {
  readonly from: ShardId
  readonly request: number
  readonly sinceMs: number
}

/** A room that is getting an owner. */
interface PendingAssignment {
  readonly room: Pick<MakeRequest, 'id' | 'attributes' | 'schema' | 'version'>
  /** The shards with a copy, if the room has lost its owner. Undefined for a new room. */
  readonly standbys: readonly CopyOwner[] | undefined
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
  /** No shard can be asked to resume the room now. `left`: the shards with a copy that were not asked yet. */
  postponed(id: string, left: readonly CopyOwner[], nowMs: number): void
  /** All shards with a copy have refused to resume the room. `newest`: the greatest epoch of these copies. */
  ownerless(id: string, newest: RoomEpoch, nowMs: number): void
}

export class OwnerAssignment {
  readonly #context: OwnershipContext
  readonly #rooms: CoordinatedRooms
  readonly #owner: RoomOwner
  readonly #events: AssignmentEvents
  /** How many epochs (owner numbers) this coordinator has given out under this membership. */
  #epochs = 0
  /** The answers to requests for new rooms. `opening`: the room is still being created. */
  readonly #answers = new Map<ShardId, ResponseCache<CoordinatorAnswer | 'opening'>>()
  readonly #pending = new Map<string, PendingAssignment>()
  /** Assignments that the chosen owner has not answered yet. The key is `epoch.k`, and the lowest comes first. */
  readonly #awaited = new Map<number, PendingAssignment>()

  constructor(context: OwnershipContext, rooms: CoordinatedRooms, owner: RoomOwner, events: AssignmentEvents) {
    this.#context = context
    this.#rooms = rooms
    this.#owner = owner
    this.#events = events
  }

  get waiting(): number {
    return this.#pending.size
  }

  get nextMs(): number {
    return firstDue(this.#awaited)
  }

  /** Why the owner of a room is not known yet. Undefined if no owner is being assigned. */
  whyOpening(id: string): string | undefined {
    const opening = this.#pending.get(id)
    return opening && (opening.standbys === undefined ? 'the room is being created' : BEING_TAKEN_OVER)
  }

  /** Returns a number (epoch) for the next owner of a room, greater than all before it. */
  nextEpoch(): RoomEpoch {
    const { generation, number } = this.#rooms.installed.membership
    return this.#context.rules.nextEpoch({ generation, number }, ++this.#epochs)
  }

  /**
   * Finds a shard that resumes the room. The shard with the best copy is asked first, then the others, one after
   * another. Of equally good copies, the first in the list is preferred.
   */
  takeOver(id: string, standbys: readonly CopyOwner[], nowMs: number): void {
    this.#askNextStandby(this.#begin({ id, attributes: {} }, standbys), standbys, nowMs)
  }

  /**
   * Answers a request to create a room. `known` is set if the room must not be created, for example because it exists
   * already.
   */
  make(from: ShardId, asked: MakeRequest, known: CoordinatorAnswer | undefined, nowMs: number): void {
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
    const opening = this.#pending.get(id)
    if (opening === undefined) this.#open(asked, waiter, nowMs)
    else opening.waiters = [...opening.waiters, waiter]
  }

  /** A client looks for the room. If a shard has many rooms to resume, this one comes first. */
  prioritize(id: string, nowMs: number): void {
    const opening = this.#pending.get(id)
    if (opening?.standbys === undefined || opening.isWanted) return
    opening.isWanted = true
    this.#sendAssignment(opening, nowMs)
  }

  opened(from: ShardId, k: number, isOpen: boolean, nowMs: number): void {
    const opening = this.#awaited.get(k)
    if (opening === undefined || opening.owner !== from) return
    this.#awaited.delete(k)
    if (isOpen) this.#complete(opening, nowMs)
    else if (opening.standbys === undefined) this.#askNextShard(opening, nowMs)
    else this.#askNextStandby(opening, opening.standbys, nowMs)
  }

  /** A room has ended, although its start was not reported yet: the message about the start was lost, or is late. */
  ended(from: ShardId, epoch: RoomEpoch, nowMs: number): void {
    const opening = this.#awaited.get(epoch.k)
    const { generation, number } = this.#rooms.installed.membership
    if (opening?.owner !== from || epoch.generation !== generation || epoch.view !== number) return
    this.#awaited.delete(epoch.k)
    this.#giveUp(opening, 'the room ended right after it was created', nowMs)
  }

  tick(nowMs: number): void {
    for (const opening of [...this.#awaited.values()]) {
      if (nowMs < opening.dueMs) continue
      this.#sendAssignment(opening, nowMs)
      const isLate = ({ sinceMs }: Waiter) => nowMs >= sinceMs + OWNER_SILENT_MS
      const late = opening.waiters.filter(isLate)
      opening.waiters = opening.waiters.filter((waiter) => !isLate(waiter))
      this.#answerAll(late, unknown('the shard that was asked to run the room does not answer'), nowMs)
    }
  }

  #whyNotCreate(id: string, nowMs: number): string | undefined {
    const knows = this.#rooms.knows(nowMs)
    if (!this.#context.rules.mayName(knows)) return whyNot(knows)
    const opening = this.#pending.get(id)
    if (opening?.standbys !== undefined) return BEING_TAKEN_OVER
    const isFull = opening === undefined && this.#pending.size >= MAX_OPENINGS
    return isFull ? 'the coordinator of the room is creating too many rooms at once' : undefined
  }

  #open(room: PendingAssignment['room'], waiter: Waiter, nowMs: number): void {
    const opening = this.#begin(room, undefined)
    opening.waiters = [waiter]
    const { callbacks } = this.#context
    const isBetterElsewhere =
      callbacks.load() >= STRAINED_LOAD &&
      this.#othersFor(opening).some((member) => !member.draining && callbacks.loadOf(member.life) < STRAINED_LOAD)
    if (isBetterElsewhere || !this.#openHere(opening, nowMs)) this.#askNextShard(opening, nowMs)
  }

  /** Runs the new room on this shard. Returns false if it cannot, or has refused the room before. */
  #openHere(opening: PendingAssignment, nowMs: number): boolean {
    const { callbacks, shardId: self, versionOf } = this.#context
    const { room, tried } = opening
    if (tried.has(self)) return false
    tried.add(self)
    if (callbacks.load() >= 1 || !runsVersion(self, versionIn(room), versionOf)) return false
    opening.owner = self
    opening.epoch = this.nextEpoch()
    if (!this.#owner.openOwn(room.id, opening.epoch, room.attributes, versionIn(room))) return false
    this.#complete(opening, nowMs)
    return true
  }

  /** The other members that run the version of the game which the room's players have. */
  #othersFor({ room }: PendingAssignment): Member[] {
    const { shardId: self, versionOf } = this.#context
    return this.#rooms.installed.membership.members.filter(
      (member) => member.life !== self && runsVersion(member.life, versionIn(room), versionOf),
    )
  }

  #begin(room: PendingAssignment['room'], standbys: PendingAssignment['standbys']): PendingAssignment {
    const opening: PendingAssignment = {
      room,
      standbys,
      tried: new Set(),
      waiters: [],
      owner: this.#context.shardId,
      epoch: { generation: 0, view: 0, k: 0 },
      dueMs: Number.POSITIVE_INFINITY,
      retryMs: RETRY_MS,
    }
    this.#pending.set(room.id, opening)
    return opening
  }

  /** Asks the next shard to resume the room: the shard with the best copy, among those that were not asked yet. */
  #askNextStandby(opening: PendingAssignment, standbys: readonly CopyOwner[], nowMs: number): void {
    const { rules } = this.#context
    const { id } = opening.room
    const left = standbys.filter((standby) => !opening.tried.has(standby.life))
    const next = rules.bestHolder(left)
    if (next !== undefined && rules.mayName(this.#rooms.knows(nowMs))) return this.#assignTo(opening, next.life, nowMs)
    this.#pending.delete(id)
    if (next !== undefined) return this.#events.postponed(id, left, nowMs)
    const newest = rules.bestHolder(standbys)
    if (newest !== undefined) this.#events.ownerless(id, newest.epoch, nowMs)
  }

  /** Asks another shard to run the new room. If none is left, this shard runs it, unless it has refused before. */
  #askNextShard(opening: PendingAssignment, nowMs: number): void {
    const { rules, callbacks, shardId: self, random } = this.#context
    const { tried } = opening
    const knows = this.#rooms.knows(nowMs)
    if (!rules.mayName(knows)) return this.#giveUp(opening, whyNot(knows), nowMs)
    const loads = { random, loadOf: (shardId: ShardId) => callbacks.loadOf(shardId) }
    const asked = tried.has(self) ? tried.size - 1 : tried.size
    const next = asked < MAX_ASKED ? pickOwner(this.#othersFor(opening), loads, tried) : undefined
    if (next !== undefined) this.#assignTo(opening, next, nowMs)
    else if (!this.#openHere(opening, nowMs))
      this.#giveUp(opening, 'no shard can take the room: they are full, or refused it', nowMs)
  }

  #assignTo(opening: PendingAssignment, owner: ShardId, nowMs: number): void {
    opening.tried.add(owner)
    opening.owner = owner
    opening.epoch = this.nextEpoch()
    opening.retryMs = RETRY_MS
    this.#awaited.set(opening.epoch.k, opening)
    this.#sendAssignment(opening, nowMs)
  }

  #sendAssignment(opening: PendingAssignment, nowMs: number): void {
    const { room, epoch, owner, standbys, isWanted } = opening
    const { id, attributes } = room
    // The owner can forget its answers to all assignments before the oldest unanswered one.
    const [settled = this.#epochs + 1] = this.#awaited.keys()
    backOff(opening, MAX_RETRY_MS, nowMs)
    const takeOver = standbys !== undefined
    const version = versionIn(room)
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
