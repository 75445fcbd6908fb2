/**
 * The coordinator's part of room ownership, under one membership. It knows which shards run its rooms (their owners),
 * and finds owners for rooms that have none. Before it does that, all members must have reported their rooms, and the
 * leases of removed shards must have ended. Otherwise a room could get two owners.
 */

import { isSameEpoch, type RoomEpoch } from '../../core/membership.ts'
import type { ShardId } from '../../core/shard-id.ts'
import type { ClaimChunk } from './claims.ts'
import type { InstalledMembership, OwnershipContext } from './context.ts'
import { CoordinatorRoomTable } from './coordinator-room-table.ts'
import { LateJournals } from './late-journals.ts'
import type { CoordinatorAnswer, RoomClaim } from './messages.ts'
import { BEING_TAKEN_OVER, OwnerAssignment } from './owner-assignment.ts'
import { whyUndecided } from './ownership-rules.ts'
import { Reassignment } from './reassignment.ts'
import { RoomFailover } from './room-failover.ts'
import type { RoomOwner } from './room-owner.ts'
import { SupersededOwners } from './superseded-owners.ts'

export class Coordinator {
  readonly rooms: CoordinatorRoomTable
  readonly assignment: OwnerAssignment
  readonly reassignment: Reassignment
  readonly lateJournals: LateJournals
  readonly #failover: RoomFailover
  readonly #superseded: SupersededOwners
  readonly #context: OwnershipContext
  /** When to report the rooms whose shards have not returned. */
  #reportMs = Number.POSITIVE_INFINITY

  /** `before`: this shard's coordinator under the previous membership. */
  constructor(
    context: OwnershipContext,
    installed: InstalledMembership,
    owner: RoomOwner,
    before: Coordinator | undefined,
  ) {
    this.#context = context
    this.rooms = new CoordinatorRoomTable(context, installed, before?.rooms)
    this.#superseded = new SupersededOwners(context.send)
    this.assignment = new OwnerAssignment(context, this.rooms, owner, {
      creating: (id) => this.lateJournals.nameTaken(id),
      postponed: (id, left, nowMs) => this.#failover.postponed(id, left, nowMs),
      lost: (id, newest, nowMs) => {
        this.rooms.ownerless.add(id, newest)
        // The room is lost for good. So no shard may resume it from a copy that turns up later.
        context.ended.note(id, newest, nowMs)
        this.#reportLost(nowMs)
      },
    })
    this.reassignment = new Reassignment(context, this.rooms, () => this.assignment.nextEpoch())
    this.lateJournals = new LateJournals(context, this.rooms, () => this.assignment.nextEpoch())
    this.#failover = new RoomFailover(context, this.rooms, this.#superseded, this.assignment, this.lateJournals)
  }

  get nextMs(): number {
    return Math.min(this.assignment.nextMs, this.#failover.nextMs, this.#superseded.nextMs, this.#reportMs)
  }

  onClaims(
    from: ShardId,
    part: { readonly chunk: number; readonly chunks: number },
    chunk: ClaimChunk,
    nowMs: number,
  ): void {
    const { claims, ownerless, locations } = this.rooms
    const { rooms, held: copies, gone, over: ended } = chunk
    if (!claims.received(from, part.chunk, part.chunks)) return
    this.lateJournals.onClaims(from, chunk, nowMs)
    for (const { id, epoch } of rooms)
      if (this.rooms.coordinates(id) && this.rooms.isPlausibleEpoch(epoch) && !claims.hasEnded(from, id))
        this.#resolveClaim(from, id, epoch, nowMs)
    for (const { id, epoch } of ended)
      if (this.rooms.isPlausibleEpoch(epoch)) this.#context.ended.note(id, epoch, nowMs)
    for (const { id, epoch } of gone) if (!locations.has(id)) ownerless.add(id, epoch)
    this.#failover.claimedCopies(
      from,
      copies.filter(({ epoch }) => this.rooms.isPlausibleEpoch(epoch)),
    )
    if (!claims.isComplete) return
    this.rooms.allReported()
    this.#failover.markDirty()
  }

  /** Assigns owners to rooms that have none, if it is certain that no other shard still runs them. */
  recoverRooms(nowMs: number): void {
    if (this.#failover.assignOwners(nowMs)) this.#reportLost(nowMs)
  }

  /**
   * `rooms` are the rooms of removed shards, as the lobby lists them. They count as ownerless until another shard takes them
   * over.
   */
  onOwnersRemoved(rooms: Iterable<RoomClaim>): void {
    for (const { id, epoch } of rooms)
      if (this.rooms.coordinates(id) && !this.rooms.locations.has(id)) this.rooms.markOwnerless(id, epoch)
    this.#failover.markDirty()
  }

  find(from: ShardId, request: number, id: string, nowMs: number): void {
    this.#failover.claimLateCopies(nowMs)
    this.assignment.prioritize(id, nowMs)
    this.#context.send(from, { t: 'found', request, answer: this.#answerFor(id, nowMs) }, nowMs)
  }

  create(from: ShardId, asked: Parameters<OwnerAssignment['create']>[1], nowMs: number): void {
    this.#failover.claimLateCopies(nowMs)
    const isKnown =
      this.rooms.locations.has(asked.id) || this.#failover.has(asked.id) || this.#ownerMayRejoin(asked.id, nowMs)
    this.assignment.create(from, asked, isKnown ? this.#answerFor(asked.id, nowMs) : undefined, nowMs)
  }

  /** A shard reports that it no longer runs a room. */
  ended(from: ShardId, id: string, epoch: RoomEpoch, nowMs: number): void {
    const { claims, locations, ownerless } = this.rooms
    claims.ended(from, id)
    this.#superseded.closed(from, id)
    const known = locations.get(id)
    const ranNext = this.reassignment.ended(from, id, epoch)
    // Perhaps the sender has closed the room only because another shard runs it now. Then the room has not ended.
    if (ranNext || known === undefined || known.owner === from) {
      this.#context.ended.note(id, epoch, nowMs)
      ownerless.delete(id)
    }
    if (ranNext || (known?.owner === from && isSameEpoch(known.epoch, epoch))) locations.delete(id)
    else this.assignment.ended(from, epoch, nowMs)
    this.#context.send(from, { t: 'noted', id, epoch }, nowMs)
    this.#failover.markDirty()
  }

  tick(nowMs: number): void {
    if (nowMs >= this.#reportMs) {
      this.#reportMs = Number.POSITIVE_INFINITY
      this.#failover.markDirty()
    }
    this.recoverRooms(nowMs)
    this.assignment.tick(nowMs)
    this.#superseded.tick(nowMs)
  }

  #answerFor(id: string, nowMs: number): CoordinatorAnswer {
    const { rules } = this.#context
    const knowledge = this.rooms.knowledge(nowMs)
    const place = this.rooms.locations.get(id)
    if (place !== undefined && rules.mayReportOwner(knowledge))
      return { kind: 'at', owner: place.owner, epoch: place.epoch }
    if (place !== undefined || !rules.mayAssignOwner(knowledge))
      return { kind: 'unknown', why: whyUndecided(knowledge) }
    const why = this.assignment.whyPending(id)
    if (why !== undefined || this.#failover.has(id)) return { kind: 'unknown', why: why ?? BEING_TAKEN_OVER }
    if (this.#ownerMayRejoin(id, nowMs))
      return { kind: 'unknown', why: 'its shard has stopped, and may return with its journal' }
    return this.rooms.ownerless.has(id) ? { kind: 'lost' } : { kind: 'none' }
  }

  /** Whether the room has no copy in the cluster, but its shard may still rejoin with one. */
  #ownerMayRejoin(id: string, nowMs: number): boolean {
    const { ownerless, installed } = this.rooms
    if (nowMs >= installed.lostFromMs || !ownerless.has(id)) return false
    const ended = this.#context.ended.epochOf(id)
    return ended === undefined || !ownerless.isOwnerlessSince(id, ended)
  }

  /** If two shards run the same room, the shard with the greater epoch keeps it, and the other must close it. */
  #resolveClaim(owner: ShardId, id: string, epoch: RoomEpoch, nowMs: number): void {
    const known = this.rooms.locations.get(id)
    const isNewer = known === undefined || known.owner === owner || this.#context.rules.isSuperseded(known.epoch, epoch)
    if (isNewer) this.rooms.register(id, owner, epoch)
    if (known === undefined || known.owner === owner) return
    if (isNewer) this.#superseded.add(known.owner, id, epoch, nowMs)
    else this.#superseded.add(owner, id, known.epoch, nowMs)
  }

  /**
   * Reports each lost room once. Rooms that may still get an owner, or that have another coordinator now, are not
   * reported.
   */
  #reportLost(nowMs: number): void {
    const { lostFromMs } = this.rooms.installed
    if (nowMs < lostFromMs) this.#reportMs = lostFromMs
    const { ownerless, locations } = this.rooms
    const isFinal = (id: string) =>
      this.rooms.coordinates(id) &&
      !this.#ownerMayRejoin(id, nowMs) &&
      !locations.has(id) &&
      !this.#failover.has(id) &&
      this.assignment.whyPending(id) === undefined
    for (const { id, epoch } of ownerless.takeUnreported(isFinal)) this.#context.callbacks.lost(id, epoch)
  }
}
