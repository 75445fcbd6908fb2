/**
 * Finds, creates, moves and recovers the rooms of a cluster. A hash of the room id picks the room's coordinator: the
 * shard that knows who runs the room, and chooses its owner.
 *
 * When the membership changes, rooms can get other coordinators. So every member then reports the rooms that it runs or
 * has copies of. The rules that keep a room from having two owners are in `ownership-rules.ts`.
 */

import { assertPlain } from '@tickmesh/shared/internal'
import { checkRoomId } from '../../connections/check-room-id.ts'
import { runsVersion } from '../../core/game-versions.ts'
import {
  compareMemberships,
  idOf,
  type Member,
  type Membership,
  memberOf,
  type RoomEpoch,
} from '../../core/membership.ts'
import type { PeerLane, Protocol, ProtocolHost } from '../../core/protocol-interface.ts'
import type { CreateRequest, LocateAnswer, RoomPlace } from '../../core/room-location.ts'
import type { ShardId } from '../../core/shard-id.ts'
import type { OwnershipCallbacks } from './api.ts'
import { noClaims, OutgoingClaims } from './claims.ts'
import type { ClusterRoomsOptions, InstalledMembership, OwnershipContext } from './context.ts'
import { Coordinator } from './coordinator.ts'
import { EarlyClaimBuffer } from './early-claim-buffer.ts'
import { EndedRooms } from './ended-rooms.ts'
import { makeRing } from './hash-ring.ts'
import { type RingSample, sampleRing } from './hash-ring-sample.ts'
import type { LateJournals } from './late-journals.ts'
import { LocationRequests } from './location-requests.ts'
import { MAX_AWAITED, type RoomClaim, type RoomMessage, type RoomMessageBody } from './messages.ts'
import { ROOM_RULES } from './ownership-rules.ts'
import { ReassignmentRequests } from './reassignment-requests.ts'
import { RoomOwner } from './room-owner.ts'

const LEFT = { kind: 'unknown', why: 'this shard has left the cluster' } as const

export class Ownership implements Protocol<RoomMessage> {
  readonly #context: OwnershipContext
  readonly #host: ProtocolHost<RoomMessage>
  readonly #owner: RoomOwner
  readonly #locations: LocationRequests
  readonly #reassignments: ReassignmentRequests
  readonly #earlyClaims = new EarlyClaimBuffer()
  #installed: InstalledMembership | undefined
  /** Undefined until this shard has joined a cluster. */
  #coordinator: Coordinator | undefined
  #outgoingClaims: OutgoingClaims
  #hasLeft = false

  constructor(options: ClusterRoomsOptions, callbacks: OwnershipCallbacks, host: ProtocolHost<RoomMessage>) {
    const installed = () => this.#installed
    this.#host = host
    this.#context = {
      ...options,
      shardId: options.life,
      returnMs: options.returnMs ?? 0,
      rules: options.rules ?? ROOM_RULES,
      hasLease: options.mayAct,
      onRoomEnded: options.onOver ?? (() => {}),
      versionOf: options.versionOf ?? (() => undefined),
      ended: new EndedRooms(),
      callbacks,
      get installed() {
        return installed()
      },
      send: (to, body, nowMs) => this.#send(to, body, nowMs),
      sendToCoordinator: (id, body, nowMs) => {
        const coordinator = this.#installed?.ring.coordinatorOf(id)
        if (coordinator !== undefined) this.#send(coordinator, body, nowMs)
      },
    }
    this.#owner = new RoomOwner(this.#context)
    this.#locations = new LocationRequests(this.#context, this.#owner)
    this.#reassignments = new ReassignmentRequests(this.#context)
    this.#outgoingClaims = new OutgoingClaims(this.#context.send, new Map())
  }

  /** The rooms that this shard runs, by room id. The value is the epoch with which it runs the room. */
  get owned(): ReadonlyMap<string, RoomEpoch> {
    return this.#owner.owned
  }

  /** The rooms that this shard coordinates, and where they run, by room id. */
  get homed(): ReadonlyMap<string, RoomPlace> {
    return this.#coordinator?.rooms.locations ?? new Map()
  }

  /** Number of requests, assignments and reports that are not answered yet. */
  get waiting(): number {
    const assignments = this.#coordinator?.assignment.waiting ?? 0
    return this.#locations.waiting + assignments + this.#owner.waiting + this.#reassignments.waiting
  }

  /** Members that have not reported all their rooms to this coordinator yet. */
  get waitingFor(): readonly ShardId[] {
    return [...(this.#coordinator?.rooms.claims.waitingFor ?? [])]
  }

  /** @internal Undefined until this shard has joined a cluster. */
  get lateJournals(): Pick<LateJournals, 'reservedUntilMs' | 'announceResumed'> | undefined {
    return this.#coordinator?.lateJournals
  }

  get nextMs(): number {
    return Math.min(
      this.#outgoingClaims.nextMs,
      this.#owner.nextMs,
      this.#coordinator?.nextMs ?? Number.POSITIVE_INFINITY,
      this.#locations.nextMs,
      this.#reassignments.nextMs,
    )
  }

  /** Call this when the membership has changed. `gone`: the rooms of removed shards, as the lobby lists them. */
  viewInstalled(
    membership: Membership,
    _before: Membership | undefined,
    takeoverFromMs: number,
    nowMs: number,
    gone: readonly RoomClaim[] = [],
  ): void {
    const last = this.#installed
    if (this.#hasLeft || (last !== undefined && compareMemberships(membership, last.membership) <= 0)) return
    const removed = last?.membership.members.filter(({ life }) => memberOf(membership, life) === undefined) ?? []
    const returnByMs = nowMs + (this.#context.returnMs ?? 0)
    const awaited = [...(last?.awaited ?? []), ...removed.map(({ name }) => [name, returnByMs] as const)]
    const installed: InstalledMembership = {
      membership,
      ring: makeRing(membership, this.#context.hash, last?.ring),
      shardIds: new Set(membership.members.map((member) => member.life)),
      takeoverFromMs: Math.max(takeoverFromMs, last?.takeoverFromMs ?? Number.NEGATIVE_INFINITY),
      lostFromMs: last === undefined || removed.length > 0 ? returnByMs : last.lostFromMs,
      awaited: new Map(awaited.filter(([, untilMs]) => nowMs < untilMs).slice(-MAX_AWAITED)),
    }
    this.#installed = installed
    const coordinator = new Coordinator(this.#context, installed, this.#owner, this.#coordinator)
    this.#coordinator = coordinator
    this.#owner.onMembershipChange()
    this.#locations.clearCache()
    // The claims pass these rooms on to their new coordinators.
    for (const { id, epoch } of gone)
      if (last !== undefined && isUnknownToCoordinator(id, last, installed)) coordinator.rooms.markOwnerless(id, epoch)
    this.#sendClaims(installed, coordinator, nowMs)
    this.#reassignments.stop()
    coordinator.recoverRooms(nowMs)
    for (const { from, message } of this.#earlyClaims.take(membership)) this.receive(from, message, nowMs)
    // The last shard answers its own requests at once, and must not say that these rooms do not exist.
    this.ownersGone(gone)
    this.#locations.askAgain(nowMs)
  }

  /** These rooms of removed shards count as ownerless until another shard takes them over. */
  ownersGone(rooms: Iterable<RoomClaim>): void {
    this.#coordinator?.onOwnersRemoved(rooms)
  }

  /**
   * The shards of a room's version that could get a copy of it, best first. Shards in another zone than this one
   * come first. Draining shards are included only if there are no others. This shard is never included.
   */
  *eachCandidate(id: string): Iterable<ShardId> {
    if (this.#installed === undefined) return
    const { ring, membership } = this.#installed
    const { shardId: self, versionOf } = this.#context
    const version = this.#context.callbacks.versionOfRoom?.(id) ?? versionOf(self)
    const fits = ({ life: other }: Member) => other !== self && runsVersion(other, version, versionOf)
    const ours = memberOf(membership, self)?.zone
    const hasStaying = membership.members.some((member) => !member.draining && fits(member))
    const inOurZone: ShardId[] = []
    for (const member of hasStaying ? ring.membersFor(id) : membership.members) {
      if (!fits(member)) continue
      if (member.zone === ours) inOurZone.push(member.life)
      else yield member.life
    }
    yield* inOurZone
  }

  /** Data for the dashboard's picture of the hash ring, which distributes the rooms over the shards. */
  sampleRing(count: number): RingSample {
    return this.#installed === undefined ? [] : sampleRing(this.#installed.ring, this.#context.hash, count)
  }

  /** Finds the shard that runs a room. The callback is called exactly once: immediately, or within about 3 seconds. */
  locate(id: string, nowMs: number, done: (answer: LocateAnswer) => void): void {
    checkRoomId(id)
    const epoch = this.#owner.owned.get(id)
    if (epoch !== undefined) done({ kind: 'here', id, epoch })
    else if (this.#hasLeft) done(LEFT)
    else this.#locations.locate(id, nowMs, done)
  }

  /**
   * Creates a room, or finds the room that has this id already. The callback is called exactly once, within about 5
   * seconds.
   */
  create(request: CreateRequest, nowMs: number, done: (answer: LocateAnswer) => void): void {
    const { id, attributes = {} } = request
    if (id !== undefined) checkRoomId(id)
    assertPlain(attributes, 'attributes')
    if (this.#hasLeft) done(LEFT)
    else this.#locations.create(request, nowMs, done)
  }

  /** Call this when a room that this shard runs has ended. */
  ended(id: string, nowMs: number): void {
    this.#owner.ended(id, nowMs)
  }

  /**
   * Asks the coordinator for the epoch with which the shard `to` may run the room. This is needed to
   * move a room, or to resume it here after a failed migration. The callback is called once. It gets undefined if there
   * can be no new owner now.
   */
  nextEpoch(
    id: string,
    from: RoomEpoch,
    to: ShardId,
    nowMs: number,
    done: (epoch: RoomEpoch | undefined) => void,
  ): void {
    if (this.#hasLeft) done(undefined)
    else this.#reassignments.ask({ id, from, to, done }, nowMs)
  }

  /**
   * Call this when this shard has stopped a room to move it, before it asks the target to resume it. This shard may
   * run the room again only with a new epoch. If the membership changes meanwhile, any shard with a copy
   * may be chosen to resume the room.
   */
  halted(id: string, _nowMs: number): void {
    this.#owner.stoppedForMigration(id)
  }

  /**
   * Call this when this shard has started to run a room that was moved here, or has resumed a room after a failed
   * move. It reports that to the room's coordinator.
   */
  runs(id: string, epoch: RoomEpoch, nowMs: number): void {
    if (!this.#hasLeft) this.#owner.migratedHere(id, epoch, nowMs)
  }

  /** Call this when another shard resumes a room that was stopped here for a migration. `epoch` is the new owner's. */
  gave(id: string, epoch: RoomEpoch, _nowMs: number): void {
    this.#owner.migratedAway(id, epoch)
  }

  /**
   * Call this when the shard has left the cluster or stops. Closes all its rooms, and answers all open requests. Later
   * requests fail.
   */
  stop(): void {
    if (this.#hasLeft) return
    this.#hasLeft = true
    this.#outgoingClaims = new OutgoingClaims(this.#context.send, new Map())
    this.#owner.closeAll()
    this.#locations.stop(LEFT.why)
    this.#reassignments.stop()
  }

  receive(from: ShardId, message: RoomMessage, nowMs: number): void {
    const installed = this.#installed
    if (this.#hasLeft) return
    if (installed === undefined || compareMemberships(message.view, installed.membership) > 0)
      this.#earlyClaims.keep(from, message)
    if (installed === undefined || !installed.shardIds.has(from)) return
    const isAccepted = this.#context.rules.acceptsMembership(idOf(installed.membership), message.view)
    if (!isAccepted && message.t !== 'resumed') return
    this.#receive(from, message, nowMs)
    this.#coordinator?.recoverRooms(nowMs)
  }

  tick(nowMs: number): void {
    if (this.#hasLeft) return
    this.#outgoingClaims.tick(nowMs)
    this.#owner.tick(nowMs)
    this.#coordinator?.tick(nowMs)
    this.#locations.tick(nowMs)
    this.#reassignments.tick(nowMs)
  }

  #receive(from: ShardId, message: RoomMessageBody, nowMs: number): void {
    const coordinator = this.#coordinator
    if (coordinator === undefined) return
    switch (message.t) {
      case 'claims':
        coordinator.onClaims(from, message, message, nowMs)
        return this.#send(from, { t: 'claimed', chunk: message.chunk }, nowMs)
      case 'claimed':
        return this.#onClaimsAcked(from, message.chunk, coordinator, nowMs)
      case 'outranked':
        return this.#owner.superseded(message.id, message.epoch, nowMs)
      case 'find':
        return coordinator.find(from, message.request, message.id, nowMs)
      case 'make':
        return coordinator.create(from, message, nowMs)
      case 'found':
        return this.#locations.onAnswer(from, message.request, message.answer, nowMs)
      case 'open':
        return this.#owner.onAssigned(from, message, nowMs)
      case 'opened':
        return coordinator.assignment.onAnswer(from, message.k, message.isOpen, nowMs)
      case 'ended':
        return coordinator.ended(from, message.id, message.epoch, nowMs)
      case 'noted':
        return this.#owner.onReportAcked('ended', message.id, message.epoch)
      case 'rename':
        return coordinator.reassignment.reassign(from, message, nowMs)
      case 'renamed':
        return this.#reassignments.answered(from, message.request, message.epoch)
      case 'refused':
        return this.#reassignments.answered(from, message.request, undefined)
      case 'runs':
        return coordinator.reassignment.confirmNewOwner(from, message.id, message.epoch, nowMs)
      case 'registered':
        return this.#owner.onReportAcked('runs', message.id, message.epoch)
      case 'over':
        if (message.hasEnded === true && coordinator.rooms.isPlausibleEpoch(message.epoch))
          this.#context.ended.note(message.id, message.epoch, nowMs)
        this.#context.callbacks.outdated?.(message.id, message.epoch)
        return this.#context.onRoomEnded(message.id, message.epoch)
      case 'taken':
        return this.#owner.onTakenOver(message.id, message.owner, message.epoch)
      case 'displaced':
        return this.#context.callbacks.displaced?.(message.id, message.epoch, message.next)
      case 'resumed':
        return this.#context.callbacks.history?.add({ id: message.id, epoch: message.epoch, match: message.match })
    }
  }

  /**
   * Reports to each coordinator the rooms that it coordinates: those that this shard runs, those of which it has
   * copies, those that have lost their owners, those that have ended, and their history.
   */
  #sendClaims({ ring, shardIds, awaited }: InstalledMembership, coordinator: Coordinator, nowMs: number): void {
    const { shardId: self, ended, callbacks } = this.#context
    const { history } = callbacks
    const heading = history && { awaited: [...awaited.keys()], reservedMs: Math.ceil(callbacks.reservedMs?.() ?? 0) }
    const claims = new Map([...shardIds].map((shardId) => [shardId, noClaims(heading)]))
    const claimsFor = (id: string) => claims.get(ring.coordinatorOf(id))
    for (const claim of this.#owner.claims()) {
      const match = callbacks.matchOf?.(claim.id)
      claimsFor(claim.id)?.rooms.push({ ...claim, ...(match !== undefined && { match }) })
    }
    for (const { id, epoch, tick, mayBeStale, isOwnerless, match, isJournal } of callbacks.holds()) {
      if (this.#owner.owned.has(id)) continue
      claimsFor(id)?.held.push({
        id,
        epoch,
        tick,
        ...(mayBeStale && { mayBeStale }),
        ...(isOwnerless && { isOwnerless }),
        ...(match !== undefined && { match }),
        ...(isJournal && { isJournal }),
      })
      // The lobby may never have listed the room.
      if (isOwnerless) coordinator.rooms.markOwnerless(id, epoch)
    }
    for (const claim of coordinator.rooms.ownerless.claims())
      if (!coordinator.rooms.coordinates(claim.id)) claimsFor(claim.id)?.gone.push(claim)
    for (const claim of ended.recent(nowMs)) claimsFor(claim.id)?.over.push(claim)
    for (const fact of history?.facts ?? []) claimsFor(fact.id)?.history?.push(fact)
    coordinator.onClaims(self, { chunk: 0, chunks: 1 }, claims.get(self) ?? noClaims(), nowMs)
    claims.delete(self)
    this.#outgoingClaims = new OutgoingClaims(this.#context.send, claims)
    this.#outgoingClaims.start(nowMs)
  }

  #onClaimsAcked(from: ShardId, chunk: number, { rooms }: Coordinator, nowMs: number): void {
    // The coordinator knows these ownerless rooms now, so this shard can forget them.
    for (const { id } of this.#outgoingClaims.acknowledged(from, chunk, nowMs)?.gone ?? []) rooms.ownerless.delete(id)
  }

  /** Adds the membership that this shard has installed. Receivers act on a message only if they have the same membership. */
  #send(to: ShardId, body: RoomMessageBody, nowMs: number): void {
    const membership = this.#installed?.membership
    if (membership === undefined || this.#hasLeft) return
    if (to === this.#context.shardId) this.#receive(to, body, nowMs)
    else this.#host.send(to, { view: idOf(membership), ...body }, laneOf(body))
  }
}

/**
 * Whether one change of membership has removed the room's coordinator and added its new one, as when a shard restarts.
 * The old coordinator then hands nothing over, and the new coordinator's lobby is still empty.
 */
function isUnknownToCoordinator(id: string, before: InstalledMembership, now: InstalledMembership): boolean {
  return !now.shardIds.has(before.ring.coordinatorOf(id)) && !before.shardIds.has(now.ring.coordinatorOf(id))
}

/** Messages that can be too long for a datagram are sent by stream, and so are those that are never repeated. */
const BY_STREAM: ReadonlySet<RoomMessageBody['t']> = new Set([
  'claims',
  'make',
  'open',
  'over',
  'taken',
  'displaced',
  'resumed',
])

function laneOf({ t }: RoomMessageBody): PeerLane {
  return BY_STREAM.has(t) ? 'stream' : 'datagram'
}
