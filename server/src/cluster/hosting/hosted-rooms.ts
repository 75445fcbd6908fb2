/**
 * The rooms of one shard. Starts, restores, moves and closes them as the cluster decides, connects each room with its
 * standbys, and lists them in the lobby.
 */

import type { CloseReason } from '@tickmesh/shared'
import { type EpochTriple, versionText } from '@tickmesh/shared/internal'
import { chooseCopy, type RecordedCopy } from '../../journal/choose-copy.ts'
import { finishRefusedReplica } from '../../journal/finish-ended-journal.ts'
import { keepEndFromOlderStandbys } from '../../journal/older-editions/older-standbys.ts'
import { blaming, crashRefusal, matchIdIn, replayRefusal } from '../../journal/resume-journal.ts'
import { NOT_YET, RoomStandbyStream } from '../../journal/standby-stream.ts'
import { StoredRoomRecovery } from '../../journal/stored-room-recovery.ts'
import { RoomReplica } from '../../room/backup/room-replica.ts'
import type { Need } from '../../tick/memory-headroom.ts'
import type { ShardId } from '../core/shard-id.ts'
import { type Member, memberOf, type RoomEpoch } from '../membership/membership.ts'
import type { StoppedAt } from '../migration/migration-api.ts'
import type { CopyClaim } from '../ownership/api.ts'
import {
  type HostedRoom,
  type HostedServerRoom,
  type HostingCounts,
  type HostingNode,
  type HostingOptions,
  type KeptHost,
  NO_HOSTING,
  type ShardCallbacks,
} from './api.ts'
import { ListingPublisher } from './listing-publisher.ts'
import { recordEpoch } from './record-epoch.ts'
import { RoomUpgrades, unpackUpgradeState } from './room-upgrades.ts'
import { WaitingMatches } from './waiting-matches.ts'

/** Tells clients why they are disconnected. They connect again, and are sent to the shard that runs the room. */
const NOT_OWNER: CloseReason = {
  code: 'STALE_EPOCH',
  message: 'this server does not run the room any more. The client reconnects by itself.',
}

interface HostedEntry {
  epoch: RoomEpoch
  readonly stream: RoomStandbyStream
  /** The room's last tick, if it was stopped here because it moves to another shard. */
  stoppedAfter: number | undefined
  /** Whether a standby runs a release up to 0.6.0. */
  hasOlderStandby?: boolean
}

interface RestoreOptions extends Pick<HostedRoom, 'isRestarted' | 'isStored' | 'crash'> {
  /** Only in a live migration: the inputs that the last owner had not used. */
  readonly late?: Uint8Array
  /** Whether the copy is the room's journal on this disk. */
  readonly inherits?: boolean
}

/** A copy that a takeover resumes. */
interface TakenCopy {
  readonly replica: RoomReplica
  /**
   * - `standby`: the owner has died, and this shard has followed its ticks.
   * - `dead-sibling`: the journal of a shard on this disk that has just died. Its players are back as soon as in any failover.
   * - `sibling`: such a journal that was closed by a stop, or is from an earlier cluster.
   * - `own`: this shard has stored it.
   */
  readonly from: 'standby' | 'dead-sibling' | 'sibling' | 'own'
  readonly inherits: boolean
}

export class HostedRooms {
  readonly counts: { -readonly [K in keyof HostingCounts]: HostingCounts[K] } = { ...NO_HOSTING }
  readonly #options: HostingOptions
  readonly #host: KeptHost
  readonly #rooms = new Map<string, HostedEntry>()

  readonly #recovery: StoredRoomRecovery
  readonly #listingPublisher: ListingPublisher
  readonly #upgrades: RoomUpgrades
  readonly #waiting: WaitingMatches
  /** The room that is being taken over, with the time and the tick at which that began. */
  #currentTakeover: { readonly id: string; readonly ms: number; readonly tick: number | undefined } | undefined
  /** The journals are for another process now, so this one neither offers nor drops any. */
  #isClosing = false
  #isDraining = false
  #playsOn = false
  /** When a drain must have moved all rooms. */
  #drainsUntilMs = Number.POSITIVE_INFINITY

  constructor(options: HostingOptions) {
    this.#options = options
    this.#host = options.host
    this.#recovery = new StoredRoomRecovery(options)
    this.#listingPublisher = new ListingPublisher(() => this.#node?.lobby, options.note)
    this.#upgrades = new RoomUpgrades(options)
    this.#waiting = new WaitingMatches(options)
  }

  get #node(): HostingNode | undefined {
    return this.#options.life()
  }

  get #memory() {
    return this.#options.headroom?.memory
  }

  #isFull(shardId: ShardId): boolean {
    return this.#memory !== undefined && this.#node?.lobby.loadOf(shardId) === 1
  }

  #fits(need: Need): boolean {
    return this.#options.headroom?.shortage(need) === undefined
  }

  /** Undefined if the room does not run here. */
  epochOf(id: string): RoomEpoch | undefined {
    const hosted = this.#rooms.get(id)
    // A stop has stored the room. Its players must wait for the next owner, who knows their tokens.
    if (this.#isClosing && this.#host.roomNamed(id) === undefined) return undefined
    return hosted?.stoppedAfter === undefined ? hosted?.epoch : undefined
  }

  /** Whether this shard could take over a room that it does not run: it stopped the room for a migration, or has a copy. */
  standsBy(id: string): boolean {
    return this.#rooms.get(id)?.stoppedAfter !== undefined || this.#node?.standby.held.has(id) === true
  }

  /** Whether rooms run here, and each has no shard to go to, or another version has said that it cannot take it. */
  get areAllDeclined(): boolean {
    const { hasTarget = () => true } = this.#options
    return (
      this.#rooms.size > 0 &&
      [...this.#rooms.keys()].every(
        (id) => this.#upgrades.isDeclined(id) || !hasTarget(this.callbacks.versionOfRoom(id)),
      )
    )
  }

  /**
   * A room has ended. It keeps its standbys until the game has finished its work: see `over`. If they die with this shard,
   * its journal counts only if the cluster misses the room. So such a room stays in the lobby, hidden.
   */
  ended(id: string): void {
    const [{ store }, hosted] = [this.#options, this.#rooms.get(id)]
    if (hosted === undefined || store?.sync === undefined || store.syncsAll === true)
      return this.#listingPublisher.unlist(id)
    this.#listingPublisher.hide(id, hosted.epoch)
  }

  /**
   * The game has finished its work after the end of a room, such as saving scores. Returns whether the end must be
   * reported to the cluster.
   */
  over(id: string): boolean {
    this.#listingPublisher.unlist(id)
    return this.#forget(id, 'ended')
  }

  /** This shard has left the cluster. Keeps the state of its rooms, unless others resume them (`isReplaced`). */
  closeAll(isReplaced = false): void {
    for (const id of [...this.#rooms.keys()]) this.#close(id, 'removed')
    this.#recovery.left(isReplaced)
    this.#currentTakeover = undefined
    this.#listingPublisher.clear()
  }

  /** @internal Call this before the server stops and closes its rooms. Returns their epochs. */
  closing(): Map<string, RoomEpoch> {
    this.#isClosing = true
    return new Map([...this.#rooms].map(([id, { epoch }]) => [id, epoch]))
  }

  /** @internal Whether another shard would resume the room if this one left. `sharesDisk`: they can read its journal. */
  hasHeir(id: string, sharesDisk: boolean): boolean {
    if (this.#options.hasTarget?.(this.callbacks.versionOfRoom(id)) !== true || this.#upgrades.isDeclined(id))
      return false
    return sharesDisk || (this.#rooms.get(id)?.stream.standbys.length ?? 0) > 0
  }

  /** Takes no new rooms from now on. The lobby lists its rooms as closed, unless their matches play on here. */
  drain(playsOn = false, withinMs = Number.POSITIVE_INFINITY): void {
    this.#drainsUntilMs = Math.min(this.#drainsUntilMs, this.#options.nowMs() + withinMs)
    this.#playsOn = playsOn
    this.#isDraining = true
  }

  /** Updates the entries of this shard's rooms in the lobby. Call this a few times a second. */
  list(): void {
    if (this.#isClosing) return
    this.#memory?.countCopies(this.#node?.standby.held.size ?? 0)
    // Giving up an older copy would end the save session of a match that waits on another shard.
    if (this.#node?.view?.members.some(({ life }) => this.#isFull(life)) === true) this.#recovery.keepOffers()
    this.#waiting.renew()
    this.#recovery.expire()
    this.#recovery.finishEnded()
    for (const [id, hosted] of this.#rooms) if (hosted.stoppedAfter === undefined) this.#publishListing(id, hosted)
  }

  /** What the protocols of the cluster call. */
  readonly callbacks = {
    // Ownership
    versionOfRoom: (id) => {
      const game = this.#options.hasSeveralGames ? this.#host.roomNamed(id)?.match.game : undefined
      return game && versionText(game.schemaHash, game.build)
    },
    open: (id, epoch, created, version?: string) => {
      if (this.#isDraining || this.#isClosing || !this.#fits('room')) return false
      // If an older room with this id still runs here, it is closed first.
      this.#close(id, 'lost-ownership')
      this.#recovery.withdraw(id, 'a new room has taken its name')
      return this.#startRoom(id, epoch, (about) => this.#host.openRoom(id, { ...about, created, version }))
    },
    mayResume: (id) => {
      if (this.#waiting.holdsBack(id)) return false
      const hasWaited = this.#memory?.isWaiting(id)
      if (this.#isClosing || this.#bestCopy(id) === 'stopped' || this.#memory?.mayResume(id) !== false) return true
      if (!hasWaited) this.#beginWait(id)
      this.#recovery.keepOffers()
      return false
    },
    isFull: (shardId) => this.#isFull(shardId),
    prepare: (id, maxMs) => {
      // A refusal could end the match. Its coordinator waits instead, until this shard has left.
      if (this.#isClosing) return false
      if (maxMs > 0) this.#beginTakeover(id)
      const copy = this.#bestCopy(id) === 'stored' ? undefined : this.#node?.standby.replicaOf(id)
      if (!(copy instanceof RoomReplica)) return this.#recovery.prepare(id, maxMs)
      const crashes = this.#options.keeping?.crashes
      const refusal = crashRefusal(this.#options, id, copy, true)
      return refusal !== undefined || blaming(crashes, matchIdIn(id, copy), () => copy.catchUp(maxMs))
    },
    takeOver: (id, epoch) => this.#takeOver(id, epoch),
    continued: (id) => this.#recovery.continued(id),
    outdated: (id, epoch) => void (this.#isClosing || this.#recovery.outdated(id, epoch)),
    holds: () => {
      const claims = new Map<string, CopyClaim>()
      const { view: membership, standby } = this.#node ?? {}
      if (membership !== undefined && !this.#isClosing)
        for (const claim of this.#recovery.claims(membership.generation)) claims.set(claim.id, claim)
      for (const claim of standby?.held.values() ?? [])
        if (claim.isHolder && this.#bestCopy(claim.id) === 'standby') claims.set(claim.id, claim)
      for (const id of this.#rooms.keys()) {
        const claim = this.#stoppedClaim(id)
        if (claim !== undefined && (!claims.has(id) || this.#bestCopy(id) === 'stopped')) claims.set(id, claim)
      }
      return [...claims.values()]
    },
    findLateCopies: (...asked) => this.#options.store?.files?.findLateOrphans(...asked) ?? [],
    lost: (id) => {
      this.counts.lost++
      this.#options.note(
        'room-lost',
        `the room "${id}" is lost: the shard that ran it and all its standbys are gone. Its match cannot continue. With standby.holders set to 2, a room survives more failures`,
      )
      this.#options.onLost?.(id)
    },
    close: (id, why) => this.#close(id, why),
    handedOver: (id, to, url, epoch) => {
      if (this.#rooms.get(id)?.stoppedAfter === undefined) return
      this.#listingPublisher.unlist(id)
      this.#forget(id, 'moved')
      if (this.#options.carries === true) this.#host.dropRoom(id, NOT_OWNER)
      else this.#host.handOver(id, { url, epoch: epochTriple(epoch) })
      const name = this.#memberOf(to)?.name ?? to
      this.#options.note('room-moved', `the room "${id}" has moved to the shard ${name} (${url})`)
    },
    load: () => (this.#isDraining ? 1 : this.#host.load),
    loadOf: (shardId) => this.#node?.lobby.loadOf(shardId) ?? 0,

    // Standbys
    heldTo: (id, tick) => {
      const hosted = this.#rooms.get(id)
      hosted?.stream.heldTo(tick)
      if (hosted?.hasOlderStandby === true && hosted.stream.room?.ending !== undefined)
        void keepEndFromOlderStandbys(this.#options.store, id, hosted.stream.room)
    },
    holdersChanged: (id, standbys, mode, hasOlder = false) => {
      const isTold = this.#options.carries !== true
      const urls = isTold ? standbys.flatMap((shardId) => this.#memberOf(shardId)?.url ?? []) : []
      const hosted = this.#rooms.get(id)
      if (hosted === undefined) return
      hosted.hasOlderStandby = hasOlder
      hosted.stream.standbysChanged(standbys, urls, mode)
    },
    mayRestChanged: (id, mayRest) => this.#rooms.get(id)?.stream.mayRestChanged(mayRest),
    mayCopy: () => this.#fits('copy'),
    awaitsMemory: (id) => this.#memory?.isWaiting(id) === true,
    openReplica: (id, _epoch, keyframe) => {
      try {
        return this.#host.openReplica(keyframe)
      } catch (error) {
        this.#options.note(
          'cannot-stand-by',
          `this shard cannot keep a copy of the room "${id}". The room's owner chooses another standby if there is one. The cause: ${String(error)}`,
        )
        return undefined
      }
    },
    diverged: (id, tick, what) => {
      const problem = `the room "${id}" and the copy on its standby differ in tick ${tick}: ${what}`
      this.#options.note(
        'not-deterministic',
        `${problem}. The game is not deterministic, so standbys get states instead of inputs from now on. Fix its step function, or set standby.mode to "states"`,
      )
    },
    orphaned: (copy, replica) => this.#recovery.putReplica(copy, replica),

    // Moves
    awaitsRollback: (id) => this.#host.roomNamed(id)?.lifecycle.isHeld === true,
    announce: (id, url) => {
      if (this.#options.carries !== true) this.#host.roomNamed(id)?.notifier.announceMove(url)
    },
    // Proxied players never connect to the target in advance. With 0 players, the migration does not wait for them.
    connected: (id) => {
      if (this.#options.carries === true) return 0
      const players = this.#host.roomNamed(id)?.seats.players ?? []
      return players.filter(({ connection }) => connection.isOpen).length
    },
    bestHaltMs: (id, nowMs = this.#options.nowMs()) => this.#host.roomNamed(id)?.lifecycle.bestStopMs(nowMs) ?? nowMs,
    runsCalls: (id, nowMs) => this.#runsCalls(id, nowMs),
    awaitsCalls: (id, nowMs) => {
      // In a drain, the rooms with running functions share the time that is left. None gets over half, unless it is alone.
      const busy = this.#isDraining
        ? [...this.#rooms.keys()].filter((other) => this.#runsCalls(other, nowMs)).length
        : 0
      const maxMs = (this.#drainsUntilMs - nowMs) / Math.max(busy, Math.min(2, this.#rooms.size))
      return this.#host.roomNamed(id)?.lifecycle.awaitsCalls(nowMs, maxMs) === true
    },
    halt: (id) => {
      const [room, hosted] = [this.#host.roomNamed(id), this.#rooms.get(id)]
      if (room === undefined || hosted === undefined || hosted.stoppedAfter !== undefined) return undefined
      const stopped = room.lifecycle.stop()
      hosted.stoppedAfter = stopped.tick
      hosted.stream.journal?.handOff()
      return stopped
    },
    goOn: (id, epoch) => this.#resumeStopped(id, epoch),
    calledOff: (id) => {
      const room = this.#host.roomNamed(id)
      room?.notifier.announceMove('')
      room?.lifecycle.openInputs()
    },
    runsElsewhere: (id) => {
      if (this.#options.carries === true) this.#host.roomNamed(id)?.seats.redial(NOT_OWNER)
    },
    expect: (id, isExpected) => {
      const replica = isExpected ? this.#node?.standby.replicaOf(id) : undefined
      this.#host.expectRoom(id, replica instanceof RoomReplica ? replica : undefined)
    },
    arrived: (id) => this.#host.arrived(id),
    openAt: (id, epoch, stopped) => {
      // The stop has chosen the rooms that it stores, and would end this one.
      if (this.#isClosing || !this.#fits('match')) return false
      return stopped.isUpgrade === true
        ? this.#resumeUpgraded(id, epoch, stopped)
        : this.#resumeMigrated(id, epoch, stopped)
    },
    isWatched: () => this.#host.formerFeeds?.areWatched === true,
    upgrades: () => this.#upgrades,
  } satisfies ShardCallbacks

  #memberOf(shardId: ShardId): Member | undefined {
    const membership = this.#node?.view
    return membership && memberOf(membership, shardId)
  }

  #stoppedClaim(id: string): CopyClaim | undefined {
    const hosted = this.#rooms.get(id)
    if (hosted?.stoppedAfter === undefined || hosted.stream.journal?.isSuperseded === true) return undefined
    return { id, epoch: hosted.epoch, tick: hosted.stoppedAfter }
  }

  /** Which of this shard's copies would resume. `stopped` is the room itself, stopped for a migration. */
  #bestCopy(id: string): 'stopped' | 'standby' | 'stored' | undefined {
    const [stored, copy] = [this.#recovery.claimOf(id), this.#node?.standby.held.get(id)]
    const stopped = this.#stoppedClaim(id)
    const source = this.#options.store?.syncsAll === true ? 'journal-of-every-tick' : 'stored'
    return chooseCopy<RecordedCopy & { readonly name: 'stopped' | 'standby' | 'stored' }>([
      stopped && { name: 'stopped', ...stopped, source: 'stopped-room' },
      copy && {
        name: 'standby',
        epoch: copy.epoch,
        tick: copy.tick,
        source: copy.isHolder ? 'standby' : 'unfinished-migration',
      },
      stored && { name: 'stored', ...stored, source },
    ])?.name
  }

  #beginWait(id: string): void {
    const copy = this.#bestCopy(id) === 'stored' ? undefined : this.#node?.standby.replicaOf(id)
    this.#waiting.add(id, copy instanceof RoomReplica ? copy.stateTables : this.#recovery.reserve(id))
  }

  /** Remembers when the takeover of a room began, and after which tick. */
  #beginTakeover(id: string): { readonly ms: number; readonly tick: number | undefined } {
    if (this.#currentTakeover?.id === id) return this.#currentTakeover
    const copy = this.#node?.standby.replicaOf(id)
    const tick = copy instanceof RoomReplica ? copy.replayed : this.#recovery.tickOf(id)
    this.#currentTakeover = { id, ms: this.#options.nowMs(), tick }
    return this.#currentTakeover
  }

  #takeOver(id: string, epoch: RoomEpoch): boolean {
    if (this.#bestCopy(id) === 'stopped') {
      this.#resumeStopped(id, epoch)
      // `#resumeStopped` does nothing if the room was closed in the meantime.
      return this.epochOf(id) !== undefined
    }
    const { note, nowMs } = this.#options
    const from = this.#beginTakeover(id)
    this.#currentTakeover = undefined
    const copy = this.#takeStored(id, epoch) ?? this.#takeStandby(id, epoch)
    if (copy === undefined || !this.#resumeTaken(id, epoch, copy)) return false
    const { replica } = copy
    const ms = nowMs() - from.ms
    const ticks = replica.tick - (from.tick ?? replica.tick)
    const { counts } = this
    counts.takenOver++
    counts.replayedTicks = ticks
    counts.replayMs = ms
    counts.replayMaxMs = Math.max(counts.replayMaxMs, ms)
    note(
      'room-taken-over',
      `this shard has taken over the room "${id}" after tick ${replica.tick}, and computed ${ticks} ticks again for it`,
    )
    return true
  }

  #takeStored(id: string, { generation }: RoomEpoch): TakenCopy | undefined {
    if (this.#bestCopy(id) !== 'stored') return undefined
    const claim = this.#recovery.claimOf(id)
    const { replica, isOnDisk: inherits } = this.#recovery.take(id)
    if (replica === undefined) return undefined
    if (this.#options.store?.isOrphan?.(id) !== true) return { replica, inherits, from: 'own' }
    const hasJustDied = replica.head.isStopped !== true && claim?.epoch.generation === generation
    return { replica, inherits, from: hasJustDied ? 'dead-sibling' : 'sibling' }
  }

  #takeStandby(id: string, epoch: RoomEpoch): TakenCopy | undefined {
    const replica = this.#node?.standby.takeOver(id, epoch, this.#options.nowMs())
    return replica instanceof RoomReplica ? { replica, inherits: false, from: 'standby' } : undefined
  }

  #resumeTaken(id: string, epoch: RoomEpoch, { replica, from, inherits }: TakenCopy): boolean {
    const { nowMs, store, keeping } = this.#options
    const standby = this.#node?.standby
    if (this.#rejectsReplica(id, replica, from !== 'own')) return false
    if (from === 'own' ? standby?.held.has(id) === true : from !== 'standby') standby?.succeed(id, epoch, nowMs())
    const isStored = from === 'own' || from === 'sibling' || this.#waiting.has(id)
    const matchId = matchIdIn(id, replica)
    const how = {
      isStored,
      isRestarted: isStored && store?.sync !== undefined,
      crash: keeping?.crashes?.crashOf(matchId),
      inherits,
    }
    if (blaming(keeping?.crashes, matchId, () => this.#restore(id, epoch, replica, how))) return true
    this.#recovery.withdraw(id, 'it cannot be restored')
    return false
  }

  /** The copy of a standby has to pass the same checks as a journal. */
  #rejectsReplica(id: string, replica: RoomReplica, hasCrashed: boolean): boolean {
    const { keeping, note } = this.#options
    let refusal = crashRefusal(this.#options, id, replica, hasCrashed)
    if (refusal === undefined)
      blaming(keeping?.crashes, matchIdIn(id, replica), () => replica.replay(Number.POSITIVE_INFINITY))
    refusal ??= replayRefusal(replica)
    if (refusal === undefined) return false
    note('room-not-restored', `the match in the room "${id}" does not resume from this shard's copy: ${refusal}`)
    finishRefusedReplica(this.#options, id, replica)
    return true
  }

  #resumeMigrated(id: string, epoch: RoomEpoch, stopped: StoppedAt): boolean {
    const { note, nowMs } = this.#options
    const standby = this.#node?.standby
    const replica = standby?.replicaOf(id)
    if (standby === undefined || !(replica instanceof RoomReplica)) return false
    try {
      replica.replay(Number.POSITIVE_INFINITY)
    } catch (error) {
      note(
        'replay-failed',
        `cannot move the room "${id}" here, because this shard's copy cannot be restored. Its present owner continues it. The cause: ${String(error)}`,
      )
      return false
    }
    if (replica.tick !== stopped.tick || replica.hash() !== stopped.hash) {
      note(
        'room-not-moved',
        `cannot move the room "${id}" here: this shard's copy differs from the original in tick ${stopped.tick}. Its present owner continues it`,
      )
      return false
    }
    if (standby.takeOver(id, epoch, nowMs()) !== replica) return false
    return this.#restore(id, epoch, replica, { late: stopped.late })
  }

  /** Resumes a room that a shard of another version has stopped. */
  #resumeUpgraded(id: string, epoch: RoomEpoch, { tick, late: state, level }: StoppedAt): boolean {
    const { note, nowMs, store } = this.#options
    const replica = this.#upgrades.convert(state, level)
    if (typeof replica === 'string') {
      note(
        'room-not-upgraded',
        `the match in the room "${id}" stays on its version, because this one cannot take it: ${replica}`,
      )
      return false
    }
    if (replica.tick !== tick) return false
    this.#node?.standby.succeed(id, epoch, nowMs())
    // If this version fails, a rollback resumes the match from its state before the conversion.
    const keyframe = store?.sync && unpackUpgradeState(state, level)
    const inherits =
      keyframe !== undefined && store?.receive?.({ id, epoch, journal: { keyframe, records: [] } }) === true
    if (!this.#restore(id, epoch, replica, { inherits })) {
      if (inherits) store.drop(id)
      return false
    }
    note('room-upgraded', `the match in the room "${id}" has moved on to this version after tick ${tick}`)
    return true
  }

  #runsCalls(id: string, nowMs: number): boolean {
    return this.#host.roomNamed(id)?.parts.hooks.calls.isBusy(nowMs) === true
  }

  /** Resumes a room on this shard, from a copy of it. */
  #restore(
    id: string,
    epoch: RoomEpoch,
    replica: RoomReplica,
    { late, inherits = false, ...how }: RestoreOptions,
  ): boolean {
    try {
      replica.replay(Number.POSITIVE_INFINITY)
    } catch (error) {
      this.#options.note(
        'replay-failed',
        `cannot restore the room "${id}" from this shard's copy. Another shard continues the room if it has a copy. The cause: ${String(error)}`,
      )
      return false
    }
    if (replica.diverged !== undefined)
      this.#options.note(
        'replay-differs',
        `the room "${id}" continues from a copy that differs from the original since tick ${replica.diverged}: the game is not deterministic. Fix its step function, or set standby.mode to "states"`,
      )
    this.#close(id, 'lost-ownership')
    const { created } = replica.head
    const more = { created, ...how }
    return this.#startRoom(
      id,
      epoch,
      (about) => this.#host.restoreRoom(id, { ...about, ...more }, replica, late),
      inherits,
    )
  }

  #startRoom(
    id: string,
    epoch: RoomEpoch,
    open: (about: Omit<HostedRoom, 'created'>) => HostedServerRoom,
    inherits = false,
  ): boolean {
    const { mode, note, nowMs, store, wake } = this.#options
    const stream = new RoomStandbyStream(mode, (record) => {
      if (this.#node?.standby.append(id, record, nowMs()) === true) wake()
      store?.record(id, record)
    })
    this.#options.keeping?.crashes?.start()
    const hosted: HostedEntry = { epoch, stream, stoppedAfter: undefined }
    this.#rooms.set(id, hosted)
    try {
      stream.room = open({ epoch: epochTriple(epoch), standby: stream, copies: stream })
    } catch (error) {
      this.#rooms.delete(id)
      note(
        'room-not-opened',
        `cannot start the room "${id}" on this shard. Another shard may run it instead. The cause: ${String(error)}`,
      )
      return false
    }
    const hasFile = store !== undefined && recordEpoch(store, { id, epoch, stream }, inherits)
    this.#node?.standby.protect(id, epoch, stream, nowMs())
    if (store !== undefined) stream.writeTo(store, id, epoch, hasFile)
    this.#recovery.resumed(id)
    // The lobby lists the room only now, when its listing is complete. Otherwise a private room could appear for a
    // moment, or matchmaking could miss the room's attributes.
    this.#publishListing(id, hosted)
    this.#options.onOpened?.(id)
    return true
  }

  #resumeStopped(id: string, epoch: RoomEpoch): void {
    const [room, hosted] = [this.#host.roomNamed(id), this.#rooms.get(id)]
    if (room === undefined || hosted === undefined) return
    const { nowMs, note, onOpened, store } = this.#options
    hosted.epoch = epoch
    hosted.stoppedAfter = undefined
    hosted.stream.standbyTick = NOT_YET
    if (store !== undefined) hosted.stream.writeTo(store, id, epoch)
    room.lifecycle.stay(epochTriple(epoch))
    this.#node?.standby.unprotect(id, 'moved', nowMs())
    this.#node?.standby.protect(id, epoch, hosted.stream, nowMs())
    onOpened?.(id)
    note('room-goes-on', `the room "${id}" was not moved, and continues on this shard`)
  }

  #close(id: string, why: 'lost-ownership' | 'removed'): void {
    const hosted = this.#rooms.get(id)
    if (hosted === undefined) return
    this.#listingPublisher.unlist(id)
    if (why === 'removed' && !(this.#isClosing && this.#host.roomNamed(id) === undefined))
      this.#storeForRejoin(id, hosted)
    this.#forget(id, 'moved')
    this.#options.note(
      'room-taken',
      `closed the room "${id}", because this shard does not own it any more (${why}). Its players reconnect by themselves`,
    )
    this.#host.dropRoom(id, NOT_OWNER)
  }

  #storeForRejoin(id: string, { epoch, stream }: HostedEntry): void {
    if (stream.journal?.isSuperseded === true) return
    void this.#options.store?.shelved(id)
    try {
      this.#recovery.stored.put({ id, epoch, journal: { keyframe: stream.keyframe(), records: [] } })
    } catch (error) {
      this.#options.note(
        'room-not-kept',
        `cannot keep the match in the room "${id}" until this shard is back in the cluster. Another shard continues it if it has a copy. The cause: ${String(error)}`,
      )
    }
  }

  /** Returns false if the room was not hosted here. */
  #forget(id: string, why: 'ended' | 'moved'): boolean {
    const { store } = this.#options
    const ending = this.#rooms.get(id)?.stream.room?.ending
    if (!this.#rooms.delete(id)) return false
    if (why === 'moved') ending?.abandon(NOT_OWNER)
    store?.ended(id, why === 'ended' && store.sync !== undefined ? ending?.whenFinished : undefined)
    this.#node?.standby.unprotect(id, why, this.#options.nowMs())
    return true
  }

  #publishListing(id: string, { epoch, stream }: HostedEntry): void {
    const about = {
      draining: this.#isDraining && !this.#playsOn,
      standbys: stream.standbys,
      namesGame: this.#options.hasSeveralGames,
    }
    this.#listingPublisher.list(id, epoch, this.#host.roomNamed(id), about)
  }
}

export function epochTriple({ generation, view, k }: RoomEpoch): EpochTriple {
  return [generation, view, k]
}
