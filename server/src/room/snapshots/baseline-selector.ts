/**
 * Decides whether a client gets a packet in a tick, and on which earlier snapshots it builds. Packets never queue up: a
 * client that does not acknowledge them gets few or none, and the next one covers what it has missed.
 */
import { type CompiledGame, MAX_WINDOW_TICKS, type SnapshotSource } from '@tickmesh/shared/internal'
import type { FragmentSender } from '../connection/fragment-sender.ts'
import { FULL, NO_SNAPSHOT } from '../connection/snapshot-ack-tracker.ts'
import type { RoomOptions } from '../match/room-options.ts'
import type { ServerPlayer } from '../players/player.ts'

type BaselineOptions = Pick<RoomOptions, 'stuckMs' | 'fullFramesPerSecond'>

/** A client with a WebSocket gets a snapshot at least this often, in ms, even if it acknowledges none. */
const PROBE_MS = 500
/** If a client acknowledges nothing for this long, the server sends it fewer snapshots. */
const SILENCE_MS = 1_000
/**
 * On a WebSocket, old snapshots delay new ones. So there, the server already slows down after this many further bytes.
 * They fit into one TCP segment, and keep the screen moving if only the uplink has stalled.
 */
const SILENCE_BYTES = 1_200
/**
 * If only the uplink may be down, a server that waits for late inputs keeps the usual rate for this many bytes. TCP sends
 * as many in its first round trip.
 */
const OUTAGE_BYTES = 14_000
/** A client that gets datagrams but acknowledges none gets at most one snapshot in this time. */
const DATAGRAM_PROBE_MS = 200
/**
 * The encoder also uses an earlier snapshot, at most this old. This must stay below the 128 ticks that clients keep.
 */
export const TREND_TICKS = 96
/** While a large snapshot is on its way, a further snapshot is made this often, so that each can build on the one before it. */
const WAITING_TICKS = MAX_WINDOW_TICKS / 2

export class BaselineSelector {
  private readonly history: SnapshotSource
  private readonly options: BaselineOptions
  private readonly tickMs: number
  private readonly snapshotMs: number
  private readonly probeMs: number
  /** If a client gets no snapshot for longer than this, the next one has to be a full snapshot. */
  private readonly spanMs: number
  /** Two ticks for which `isInHistory` has just returned true. Most clients need the same two. */
  private keptBaseline = -1
  private keptEarlier = -1

  constructor(game: CompiledGame, history: SnapshotSource, options: BaselineOptions) {
    this.history = history
    this.options = options
    this.tickMs = 1000 / game.tickRate
    this.snapshotMs = 1000 / game.snapshotRate
    this.spanMs = ((MAX_WINDOW_TICKS - game.ticksPerSnapshot) * 1000) / game.tickRate
    this.probeMs = Math.min(PROBE_MS, this.spanMs)
  }

  /** Call this before the snapshots of a tick are planned, because the history has changed. */
  begin(): void {
    this.keptBaseline = -1
    this.keptEarlier = -1
  }

  /** Returns the baseline's tick, FULL or NO_SNAPSHOT. Disconnects a client that acknowledges nothing for too long. */
  baselineOf(player: ServerPlayer, tick: number, nowMs: number): number {
    const { seated, connection, snapshots } = player
    if (!seated || !connection.isWelcomed) return NO_SNAPSHOT
    // An idle client counts as having the snapshot of this tick.
    if (snapshots.idle.tick >= 0 || snapshots.sent.newest >= tick) return NO_SNAPSHOT
    if (snapshots.fragments !== undefined && this.usesFragments(player, snapshots.fragments, tick, nowMs))
      return this.fragmentedBaseline(player, snapshots.fragments, tick, nowMs)
    const { ordered } = connection.link
    const { ackTick, sent, quality, lastSentTick } = snapshots
    const sinceSentMs = nowMs - snapshots.lastSentAtMs
    if (ackTick >= sent.newest) quality.onTimeBytes = connection.bytesSent
    else {
      const outstandingMs = nowMs - sent.firstSentAfter(ackTick)
      const quietTicks = Math.max(player.input.quietTicks, (connection.client.batchTicks ?? 1) - 1)
      const expectedMs = snapshots.rtt.p95Ms + quietTicks * this.tickMs
      if (outstandingMs <= expectedMs) quality.onTimeBytes = connection.bytesSent
      const isFull = ordered && connection.bytesSent - quality.onTimeBytes > SILENCE_BYTES
      if (outstandingMs > expectedMs + (isFull ? 2 * this.snapshotMs : SILENCE_MS)) {
        // Ticks do not run while the server stands still, and cannot read acknowledgements.
        const ranMs = (tick - sent.after(ackTick)) * this.tickMs
        if (Math.min(outstandingMs, ranMs) > this.options.stuckMs) {
          connection.end({
            code: 'TOO_SLOW',
            message: `The client acknowledged no snapshot for ${this.options.stuckMs} ms. It reconnects by itself.`,
          })
          return NO_SNAPSHOT
        }
        // With datagrams, the pauses grow with the silence, so that a queue in the network can drain.
        const probeMs = ordered ? this.probeMs : Math.max(DATAGRAM_PROBE_MS, outstandingMs / 4)
        if (sinceSentMs < probeMs && !this.mayLackOnlyUplink(player)) return this.skip(snapshots)
      }
    }
    if (quality.thinning > 0 && sinceSentMs < this.thinnedMs(quality.thinning, ordered)) return this.skip(snapshots)
    const baseline = snapshots.wantsFull ? FULL : ordered ? lastSentTick : ackTick
    if (this.isUsableBaseline(baseline, tick)) return baseline
    const sinceFullMs = nowMs - snapshots.lastFull.atMs
    if (sinceFullMs < 1000 / this.options.fullFramesPerSecond) return this.skip(snapshots)
    if (snapshots.wantsFull || ordered || this.mayLackOnlyUplink(player)) return FULL
    // A queue has outdated the baseline. Full snapshots at their usual rate could keep it from draining.
    return 2 * sinceFullMs < nowMs - sent.firstSentAfter(ackTick) ? this.skip(snapshots) : FULL
  }

  /** True if the client still got its snapshots in time when it sent the newest input that has arrived. */
  private mayLackOnlyUplink({ input, snapshots, connection }: ServerPlayer): boolean {
    if (input.wait === undefined || connection.bytesSent - snapshots.quality.onTimeBytes > OUTAGE_BYTES) return false
    return (input.buffer.ring.newestTick - snapshots.ackTick) * this.tickMs < PROBE_MS
  }

  /** Decides whether the next snapshot goes in fragments, for a connection that has had a large snapshot. */
  private usesFragments(
    { connection, snapshots }: ServerPlayer,
    fragments: FragmentSender,
    tick: number,
    nowMs: number,
  ): boolean {
    // If datagrams are lost for so long that the baseline gets too old, the whole large world would have to come again.
    const isLosing = !connection.link.ordered && tick - snapshots.ackTick > WAITING_TICKS
    const isBehind = fragments.isInUse && (!fragments.isThrough || this.isLate(snapshots, fragments, nowMs))
    fragments.isInUse = isLosing || isBehind
    return fragments.isInUse
  }

  private isLate({ rtt }: ServerPlayer['snapshots'], fragments: FragmentSender, nowMs: number): boolean {
    return nowMs - fragments.oldestMs > rtt.p95Ms + 2 * this.snapshotMs
  }

  /** A client that still receives a large snapshot gets few others. They wait behind it, and let the client catch up. */
  private fragmentedBaseline(player: ServerPlayer, fragments: FragmentSender, tick: number, nowMs: number): number {
    const { connection, snapshots } = player
    const { stuckMs } = this.options
    if (fragments.isHopeless || fragments.stuckTicks(tick) * this.tickMs > stuckMs) {
      const problem = fragments.isHopeless
        ? 'receives less than the world changes'
        : `confirmed nothing for ${stuckMs} ms`
      connection.end({ code: 'TOO_SLOW', message: `The client ${problem}. It reconnects by itself.` })
      return NO_SNAPSHOT
    }
    const { lastSentTick, ackTick, wantsFull, lastFull } = snapshots
    const baseline = lastSentTick === fragments.newestTick ? lastSentTick : ackTick
    if (wantsFull || !this.isUsableBaseline(baseline, tick)) {
      const mayRepeat = fragments.isConfirmed && nowMs - lastFull.atMs >= 1000 / this.options.fullFramesPerSecond
      return mayRepeat ? FULL : this.skip(snapshots)
    }
    return tick - baseline < WAITING_TICKS && this.isLate(snapshots, fragments, nowMs) ? this.skip(snapshots) : baseline
  }

  /** Like `baselineOf`, for the last snapshot of a connection. The client must surely have the baseline. */
  lastBaselineOf({ seated, connection, snapshots }: ServerPlayer, tick: number): number {
    if (!seated || !connection.isWelcomed) return NO_SNAPSHOT
    if (tick < snapshots.firstTick || snapshots.idle.tick >= 0) return NO_SNAPSHOT
    if (snapshots.wantsFull) return FULL
    const { ackTick, lastSentTick, lastFull } = snapshots
    const wasReliable = lastSentTick === lastFull.tick || lastSentTick === snapshots.fragments?.newestTick
    const surelyHas = connection.link.ordered || wasReliable ? lastSentTick : ackTick
    if (surelyHas >= tick) return NO_SNAPSHOT
    return this.isUsableBaseline(surelyHas, tick) ? surelyHas : FULL
  }

  /** Returns the tick of a snapshot before the baseline from which the encoder predicts values, or -1. */
  earlierOf({ snapshots: { nextBaseline, sent } }: ServerPlayer, tick: number): number {
    const earlier = nextBaseline < 0 ? -1 : sent.baselineOf(nextBaseline)
    if (earlier < 0 || tick - earlier > TREND_TICKS || nextBaseline - earlier > MAX_WINDOW_TICKS) return -1
    return this.isInHistory(earlier) ? earlier : -1
  }

  /** Returns whether a client with a connection that loses packets should get a snapshot between the usual ones. */
  wantsExtra({ connection, snapshots }: ServerPlayer, nowMs: number): boolean {
    return (
      !connection.link.ordered &&
      !snapshots.wantsFull &&
      snapshots.fragments?.isInUse !== true &&
      snapshots.quality.wantsExtra(nowMs)
    )
  }

  /** Call this when a client reports that it cannot decode snapshots without a new full snapshot. */
  requestFull({ snapshots }: ServerPlayer, nowMs: number): void {
    const { lastFull, ackTick, rtt } = snapshots
    // The client may not have had the last full snapshot when it sent this. Then it needs no other.
    const isRecent = nowMs - lastFull.atMs < rtt.p95Ms + 2 * this.snapshotMs
    // For a snapshot in fragments, `lastFull.atMs` is when the client confirmed it.
    const wasFragmented = lastFull.tick >= 0 && lastFull.tick <= (snapshots.fragments?.newestTick ?? -1)
    const answered = wasFragmented ? lastFull.tick > ackTick || isRecent : lastFull.tick > ackTick && isRecent
    if (!answered) snapshots.wantsFull = true
  }

  /** How long a client waits for its next snapshot, in ms: never so long that this would have to be a full snapshot. */
  private thinnedMs(thinning: number, ordered: boolean): number {
    // `- 1`, because ticks do not come at exact intervals. `/ 2`, because a datagram can get lost: the one after it
    // must still come within `spanMs`.
    return Math.min(this.snapshotMs * 2 ** thinning - 1, ordered ? this.spanMs : this.spanMs / 2)
  }

  private isUsableBaseline(baseline: number, tick: number): boolean {
    return baseline >= 0 && tick - baseline <= MAX_WINDOW_TICKS && this.isInHistory(baseline)
  }

  private isInHistory(tick: number): boolean {
    if (tick === this.keptBaseline || tick === this.keptEarlier) return true
    if (this.history.find(tick) === undefined) return false
    this.keptEarlier = this.keptBaseline
    this.keptBaseline = tick
    return true
  }

  private skip(snapshots: ServerPlayer['snapshots']): number {
    snapshots.framesSkipped++
    return NO_SNAPSHOT
  }
}
