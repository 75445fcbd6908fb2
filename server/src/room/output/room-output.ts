/**
 * Sends a room's output at the end of each tick, once that tick is logged: changed attributes and snapshots.
 *
 * Snapshots wait at most until the next tick is due. If they are sent before their tick is logged, they are marked
 * as provisional.
 */
import type { CloseReason } from '@tickmesh/shared'
import { type EpochTriple, MAX_WINDOW_TICKS } from '@tickmesh/shared/internal'
import type { RoomListing } from '../api/room-listing.ts'
import type { HeldOutput } from '../connection/held-output.ts'
import { packToClient } from '../connection/player-connection.ts'
import type { FeatureRegistry } from '../extension/feature-registry.ts'
import type { Commit } from '../match/commit.ts'
import type { Match } from '../match/match.ts'
import type { RoomGuard } from '../match/room-guard.ts'
import type { RoomOptions } from '../match/room-options.ts'
import type { RoomTickClock } from '../match/room-tick-clock.ts'
import type { ServerPlayer } from '../players/player.ts'
import type { Replication } from '../snapshots/replication.ts'
import type { RoomNotifier } from './room-notifier.ts'

export interface OutputParts {
  readonly match: Match
  readonly time: RoomTickClock
  readonly players: readonly ServerPlayer[]
  readonly notifier: RoomNotifier
  readonly replication: Replication
  readonly features: FeatureRegistry
  readonly guard: RoomGuard
  readonly commit: Commit
  /** Undefined in a room without a log. */
  readonly held: HeldOutput | undefined
  /** `reason` is set if the room ends after this tick. */
  readonly closePolicy: { readonly reason: CloseReason | undefined }
}

/** How often clients learn how many of their messages were handled. They learn it sooner if they may wait for it. */
const MESSAGE_ACK_MS = 250
/** A client waits for confirmations before it sends more. So after this much, it gets a confirmation at once. */
const CONFIRMED_COST = 4_096
const NO_TICK = -1
/** If the standbys are more than this many ticks behind, snapshots do not wait for them at all. */
const MAX_STANDBY_LAG_TICKS = 8

export class RoomOutput {
  private readonly parts: OutputParts
  private readonly mayAct: () => boolean
  private readonly timer: RoomOptions['timer']
  /** Set while snapshots wait for the standbys, and the next tick will run later than it is due. */
  private cancelFlush: (() => void) | undefined
  private readonly flushLate = (): void => {
    this.cancelFlush = undefined
    if (!this.parts.match.isOver) this.flush()
  }
  private readonly messageAckTicks: number
  /** The tick whose snapshots were not sent yet; NO_TICK: there is none. */
  private pendingSnapshotTick = NO_TICK
  /** Players who were removed in this tick, and why. */
  private readonly dismissed: { readonly player: ServerPlayer; readonly reason: CloseReason }[] = []
  /** The room's listing after its newest tick, and after its newest logged one. Undefined before its first tick here. */
  private listings: { newest: RoomListing | undefined; logged: RoomListing | undefined } | undefined

  constructor(parts: OutputParts, { mayAct = () => true, timer }: RoomOptions) {
    this.timer = timer
    this.parts = parts
    this.mayAct = mayAct
    this.messageAckTicks = Math.max(1, Math.round((MESSAGE_ACK_MS * parts.match.game.tickRate) / 1000))
  }

  /** For a restored room that continues after `tick`. */
  startAfter(tick: number): void {
    this.listings = undefined
    this.parts.commit.continueAfter(tick)
  }

  /** The room stops for a migration. The next shard sends only snapshots of later ticks. */
  stop(): void {
    this.flush()
    // No copy has a travel that began after the last tick, nor its toll. So that player stays in the match.
    this.takeTravellers()
    this.disconnectDismissed()
    this.parts.features.emit('stopped')
  }

  /** Marks all later snapshots with this epoch. */
  renew(epoch: EpochTriple, reason: CloseReason): void {
    if (this.mayAct()) this.parts.held?.hurryEnds()
    this.parts.replication.retag(epoch)
    this.parts.features.emit('stayed', epoch, reason)
  }

  /** Sends the snapshots of the previous tick, even if it is not logged yet. */
  beginTick(tick: number): void {
    this.flush()
    this.parts.commit.beginTick(tick)
  }

  /** Sends the waiting snapshots now, because the next tick begins, or because no more ticks run here. */
  private flush(): void {
    if (this.mayAct()) {
      this.release()
      if (this.pendingSnapshotTick !== NO_TICK)
        this.sendSnapshots(this.pendingSnapshotTick, this.pendingSnapshotTick - this.parts.commit.loggedTick)
    }
    this.clearPendingSnapshot()
  }

  private clearPendingSnapshot(): void {
    this.pendingSnapshotTick = NO_TICK
    this.cancelFlush?.()
    this.cancelFlush = undefined
  }

  /**
   * Removes a player, but only after the tick that runs now or comes next. So the player still sees and hears what
   * happened in it, such as the goal that ended the match.
   */
  dismiss(player: ServerPlayer, reason: CloseReason): void {
    const { connection } = player
    if (!player.seated || !connection.isOpen || connection.welcome === 'missing' || this.parts.match.isOver)
      return connection.end(reason)
    if (connection.isEnding) return
    connection.endReason = reason
    this.dismissed.push({ player, reason })
  }

  /** Like `dismiss`, for a call of the rules. A client that reconnects before the tick is logged has to try again. */
  dismissOnceLogged(player: ServerPlayer, reason: CloseReason): void {
    const { pass } = player.who
    pass?.suspend(true)
    this.parts.commit.afterLogged(() => pass?.suspend(false))
    this.dismiss(player, reason)
  }

  /** Takes back the travels and other actions since the last complete tick, because the room's save will lack their tolls. */
  undoOpenTick(): void {
    this.parts.commit.undoOpenTick()
    for (const { player } of this.takeTravellers()) player.connection.endReason = undefined
  }

  private takeTravellers(): typeof this.dismissed {
    const all = this.dismissed.splice(0)
    this.dismissed.push(...all.filter(({ reason }) => reason.code !== 'TRAVEL'))
    return all.filter(({ reason }) => reason.code === 'TRAVEL')
  }

  /** The room is dropped without an end. */
  abandon(): void {
    this.parts.commit.close(false)
    if (this.mayAct()) this.parts.held?.hurryEnds()
  }

  /** What the lobby may show of the room. */
  get listing(): RoomListing | undefined {
    return this.listings === undefined ? this.parts.match.listing : this.listings.logged
  }

  // A function of its own: with its closure, `endTick` would allocate memory in every tick.
  private listingChanged(listing: RoomListing | undefined): void {
    const listings = this.listings ?? { newest: listing, logged: listing }
    this.listings = listings
    listings.newest = listing
    this.parts.commit.afterLogged((isLogged) => {
      if (isLogged) listings.logged = listing
    })
  }

  /** Sends the removed players their last snapshot, and closes their connections. */
  private disconnectDismissed(): void {
    // If a player has left by itself, its connection is closed already.
    const connected = this.dismissed.splice(0).filter(({ player }) => player.connection.isOpen)
    if (connected.length === 0) return
    this.sendLast(connected.map(({ player }) => player))
    for (const { player, reason } of connected) player.connection.end(reason)
  }

  private sendLast(players: readonly ServerPlayer[]): void {
    const { replication, time, guard, commit } = this.parts
    const { tick } = commit
    if (guard.hasFailed) return
    replication.uncommittedTicks = tick - commit.loggedTick
    try {
      replication.sendLast(players, tick, time.nowMs(), time.dueMs(tick))
    } catch (error) {
      guard.caught(error)
    }
  }

  /**
   * Sends the last snapshot. If the end `isRecorded`, the messages of ticks that are not logged wait for the returned
   * function. Otherwise they leave now.
   */
  finish(isRecorded = false): (reason?: CloseReason) => void {
    const { commit, held } = this.parts
    const maySend = this.mayAct()
    if (isRecorded) {
      commit.beginEnd()
      if (maySend) this.releaseMessages()
    } else {
      commit.close(maySend)
      held?.close(maySend)
    }
    const endOutput = isRecorded ? held?.holdEnd() : undefined
    this.clearPendingSnapshot()
    this.disconnectDismissed()
    if (maySend) this.sendLast(this.parts.players)
    return (reason) => {
      commit.close(reason === undefined)
      endOutput?.(reason)
    }
  }

  /** The tick is in the history, and was sent to the log. */
  endTick(tick: number): void {
    const { notifier, features, commit, held, time } = this.parts
    commit.completeTick()
    // If this shard has lost its lease during this tick, it sends nothing now.
    const maySend = this.mayAct()
    this.endReplicationTick(tick, maySend)
    if (maySend) {
      notifier.changes.tellAll()
      this.sendMessageAcks(tick % this.messageAckTicks === 0)
      // Without a log, messages do not wait, so a traveller's seat must be asked for now.
      if (held === undefined) commit.runLoggedActions()
      if (this.dismissed.length > 0) this.disconnectDismissed()
    }
    const { listing } = this.parts.match
    if (held !== undefined && (this.listings === undefined || listing !== this.listings.newest))
      this.listingChanged(listing)
    features.emit('sealed', tick)
    commit.endTick()
    this.pendingSnapshotTick = tick
    if (held !== undefined || !maySend) this.parts.replication.prepare(tick)
    if (!maySend) return
    this.release()
    if (this.pendingSnapshotTick === NO_TICK) return
    if (tick - commit.loggedTick > MAX_STANDBY_LAG_TICKS) this.flush()
    else if (time.batchTicks > 1 && tick % time.batchTicks === 0)
      this.cancelFlush = this.timer?.wakeAt(time.dueMs(tick + 1), this.flushLate)
  }

  /** Sends the waiting output of the ticks that are logged by now. Within a tick, that tick's end does so. */
  committed(): void {
    if (this.parts.commit.phase === 'between-ticks' && this.mayAct()) this.release()
  }

  /** Actions come before the messages of their tick, so that a traveller's seat is asked for before its client leaves. */
  private releaseMessages(): void {
    this.parts.commit.runLoggedActions()
    this.parts.held?.release()
  }

  private release(): void {
    this.releaseMessages()
    const { loggedTick } = this.parts.commit
    if (this.pendingSnapshotTick !== NO_TICK && this.pendingSnapshotTick <= loggedTick) {
      this.sendSnapshots(this.pendingSnapshotTick, 0)
      this.clearPendingSnapshot()
    }
    this.parts.features.emit('published', loggedTick)
  }

  private endReplicationTick(tick: number, maySend: boolean): void {
    const { replication, players, time, commit, match } = this.parts
    // An overloaded room sends no extra snapshot for entities that live only between two usual ones.
    const sendsExtra = maySend && time.pace.governor.level === 0
    if (sendsExtra) replication.uncommittedTicks = Math.max(0, tick - 1 - commit.loggedTick)
    replication.endTick(players, tick, match.sim.world.ints, sendsExtra, time.nowMs(), time.dueMs(tick - 1))
  }

  private sendSnapshots(tick: number, behind: number): void {
    // `finish` sends the last one.
    const { match, replication, players, time, closePolicy, guard } = this.parts
    const { governor } = time.pace
    if (closePolicy.reason !== undefined || guard.hasFailed) return
    const { ticksPerSnapshot } = match.game
    // Overload makes snapshots rarer. But after more than MAX_WINDOW_TICKS, a packet would have to contain the whole world.
    const divisor = Math.min(governor.snapshotDivisor, Math.floor(MAX_WINDOW_TICKS / ticksPerSnapshot))
    const everyTicks = ticksPerSnapshot * divisor
    const { level } = governor
    replication.batchTicks = time.batchTicks
    replication.allowsExtras = time.allowsExtras
    if (replication.isDue(tick, everyTicks, level)) {
      replication.uncommittedTicks = behind
      try {
        replication.send(players, tick, time.nowMs(), time.dueMs(tick), level, everyTicks)
      } catch (error) {
        return guard.caught(error)
      }
    }
    this.parts.features.emit('sent', tick, level > 0 ? everyTicks : 1)
  }

  /** Tells clients how many of their messages were handled, so that they need not keep these messages any longer. */
  private sendMessageAcks(isDue: boolean): void {
    const { players } = this.parts
    for (let i = 0; i < players.length; i++) {
      const player = players[i]
      if (player === undefined || !player.connection.isOpen) continue
      const { messages, connection } = player
      if (messages.applied === messages.reported) continue
      // While a player is idle, the room may go idle, too. Whether it does must not show.
      if (!isDue && player.snapshots.idle.tick < 0 && messages.unconfirmed < CONFIRMED_COST) continue
      messages.unconfirmed = 0
      const { applied, inherited, reported } = messages
      messages.reported = applied
      connection.send(packToClient({ t: 'got', heard: applied, ...(reported === 0 && inherited > 0 && { inherited }) }))
    }
  }
}
