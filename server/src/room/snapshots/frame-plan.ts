/**
 * Decides whether a client gets a frame in a tick, and on which earlier snapshots it builds. Frames never queue up: a
 * client that does not acknowledge them gets few or none, and the next one covers what it has missed.
 */
import { type CompiledGame, MAX_WINDOW_TICKS, type SnapshotSource } from '@tickmesh/shared/internal'
import { FULL, NO_FRAME } from '../connection/client-snapshots.ts'
import type { FramePieces } from '../connection/frame-pieces.ts'
import type { RoomOptions } from '../match/room-options.ts'
import type { ServerPlayer } from '../players/player.ts'

type FramePlanOptions = Pick<RoomOptions, 'stuckMs' | 'fullFramesPerSecond'>

/** A client with a WebSocket gets a snapshot at least this often, in ms, even if it acknowledges none. */
const PROBE_MS = 500
/** If a client acknowledges nothing for this long, the server sends it fewer snapshots. */
const SILENCE_MS = 1_000
/**
 * On a WebSocket, old snapshots delay new ones. So there, the server already slows down after this many further bytes.
 * They fit into one TCP segment, and keep the screen moving if only the uplink has stalled.
 */
const SILENCE_BYTES = 1_200
/** A client that gets datagrams but acknowledges none gets at most one snapshot in this time. */
const DATAGRAM_PROBE_MS = 200
/**
 * The encoder also uses an earlier snapshot, at most this old. This must stay below the 128 ticks that clients keep.
 */
export const TREND_TICKS = 96
/** While a large frame is on its way, a further frame is made this often, so that each can build on the one before it. */
const WAITING_TICKS = MAX_WINDOW_TICKS / 2

export class FramePlan {
  private readonly history: SnapshotSource
  private readonly options: FramePlanOptions
  private readonly tickMs: number
  private readonly snapshotMs: number
  private readonly probeMs: number
  /** If a client gets no snapshot for longer than this, the next one has to be a full frame. */
  private readonly spanMs: number
  /** Two ticks for which `isKept` has just returned true. Most clients need the same two. */
  private keptBaseline = -1
  private keptEarlier = -1

  constructor(game: CompiledGame, history: SnapshotSource, options: FramePlanOptions) {
    this.history = history
    this.options = options
    this.tickMs = 1000 / game.tickRate
    this.snapshotMs = 1000 / game.snapshotRate
    this.spanMs = ((MAX_WINDOW_TICKS - game.ticksPerSnapshot) * 1000) / game.tickRate
    this.probeMs = Math.min(PROBE_MS, this.spanMs)
  }

  /** Call this before the frames of a tick are planned, because the history has changed. */
  begin(): void {
    this.keptBaseline = -1
    this.keptEarlier = -1
  }

  /** Returns the baseline's tick, FULL or NO_FRAME. Disconnects a client that acknowledges nothing for too long. */
  baselineOf(player: ServerPlayer, tick: number, nowMs: number): number {
    const { seated, connection, snapshots } = player
    if (!seated || !connection.isWelcomed) return NO_FRAME
    // A resting client counts as having the snapshot of this tick.
    if (snapshots.rest.tick >= 0 || snapshots.sent.newest >= tick) return NO_FRAME
    if (snapshots.pieces !== undefined && this.usesPieces(player, snapshots.pieces, tick, nowMs))
      return this.baselineInPieces(player, snapshots.pieces, tick, nowMs)
    const { ordered } = connection.link
    const { ackTick, sent, path, lastFrameTick } = snapshots
    const sinceFrameMs = nowMs - snapshots.lastFrameAtMs
    if (ackTick >= sent.newest) path.onTimeBytes = connection.bytesSent
    else {
      const outstandingMs = nowMs - sent.firstSentAfter(ackTick)
      const quietTicks = Math.max(player.input.quietTicks, (connection.client.groupTicks ?? 1) - 1)
      const expectedMs = snapshots.trip.p95Ms + quietTicks * this.tickMs
      if (outstandingMs <= expectedMs) path.onTimeBytes = connection.bytesSent
      const isFull = ordered && connection.bytesSent - path.onTimeBytes > SILENCE_BYTES
      if (outstandingMs > expectedMs + (isFull ? 2 * this.snapshotMs : SILENCE_MS)) {
        // Ticks do not run while the server stands still, and cannot read acknowledgements.
        const ranMs = (tick - sent.after(ackTick)) * this.tickMs
        if (Math.min(outstandingMs, ranMs) > this.options.stuckMs) {
          connection.end({
            code: 'TOO_SLOW',
            message: `The client acknowledged no snapshot for ${this.options.stuckMs} ms. It reconnects by itself.`,
          })
          return NO_FRAME
        }
        // With datagrams, the pauses grow with the silence, so that a queue in the network can drain.
        const probeMs = ordered ? this.probeMs : Math.max(DATAGRAM_PROBE_MS, outstandingMs / 4)
        if (sinceFrameMs < probeMs) return this.skip(snapshots)
      }
    }
    if (path.thinning > 0 && sinceFrameMs < this.thinnedMs(path.thinning, ordered)) return this.skip(snapshots)
    const baseline = snapshots.wantsFull ? FULL : ordered ? lastFrameTick : ackTick
    if (this.canBuildOn(baseline, tick)) return baseline
    return nowMs - snapshots.lastFull.atMs < 1000 / this.options.fullFramesPerSecond ? this.skip(snapshots) : FULL
  }

  /** Decides whether the next frame goes in pieces, for a connection that has had a large frame. */
  private usesPieces(
    { connection, snapshots }: ServerPlayer,
    pieces: FramePieces,
    tick: number,
    nowMs: number,
  ): boolean {
    // If datagrams are lost for so long that the baseline gets too old, the whole large world would have to come again.
    const isLosing = !connection.link.ordered && tick - snapshots.ackTick > WAITING_TICKS
    const isBehind = pieces.isInUse && (!pieces.isThrough || this.isLate(snapshots, pieces, nowMs))
    pieces.isInUse = isLosing || isBehind
    return pieces.isInUse
  }

  private isLate({ trip }: ServerPlayer['snapshots'], pieces: FramePieces, nowMs: number): boolean {
    return nowMs - pieces.oldestMs > trip.p95Ms + 2 * this.snapshotMs
  }

  /** A client that still receives a large frame gets few others. They wait behind it, and let the client catch up. */
  private baselineInPieces(player: ServerPlayer, pieces: FramePieces, tick: number, nowMs: number): number {
    const { connection, snapshots } = player
    const { stuckMs } = this.options
    if (pieces.isHopeless || pieces.stuckTicks(tick) * this.tickMs > stuckMs) {
      const problem = pieces.isHopeless ? 'receives less than the world changes' : `confirmed nothing for ${stuckMs} ms`
      connection.end({ code: 'TOO_SLOW', message: `The client ${problem}. It reconnects by itself.` })
      return NO_FRAME
    }
    const { lastFrameTick, ackTick, wantsFull, lastFull } = snapshots
    const baseline = lastFrameTick === pieces.newestTick ? lastFrameTick : ackTick
    if (wantsFull || !this.canBuildOn(baseline, tick)) {
      const mayRepeat = pieces.isConfirmed && nowMs - lastFull.atMs >= 1000 / this.options.fullFramesPerSecond
      return mayRepeat ? FULL : this.skip(snapshots)
    }
    return tick - baseline < WAITING_TICKS && this.isLate(snapshots, pieces, nowMs) ? this.skip(snapshots) : baseline
  }

  /** Like `baselineOf`, for the last frame of a connection. The client must surely have the baseline. */
  lastBaselineOf({ seated, connection, snapshots }: ServerPlayer, tick: number): number {
    if (!seated || !connection.isWelcomed) return NO_FRAME
    if (tick < snapshots.firstTick || snapshots.rest.tick >= 0) return NO_FRAME
    if (snapshots.wantsFull) return FULL
    const { ackTick, lastFrameTick, lastFull } = snapshots
    const wasReliable = lastFrameTick === lastFull.tick || lastFrameTick === snapshots.pieces?.newestTick
    const surelyHas = connection.link.ordered || wasReliable ? lastFrameTick : ackTick
    if (surelyHas >= tick) return NO_FRAME
    return this.canBuildOn(surelyHas, tick) ? surelyHas : FULL
  }

  /** Returns the tick of a snapshot before the baseline from which the encoder predicts values, or -1. */
  earlierOf({ snapshots: { nextBaseline, sent } }: ServerPlayer, tick: number): number {
    const earlier = nextBaseline < 0 ? -1 : sent.baselineOf(nextBaseline)
    if (earlier < 0 || tick - earlier > TREND_TICKS || nextBaseline - earlier > MAX_WINDOW_TICKS) return -1
    return this.isKept(earlier) ? earlier : -1
  }

  /** Returns whether a client with a connection that loses packets should get a frame between the usual ones. */
  wantsExtra({ connection, snapshots }: ServerPlayer, nowMs: number): boolean {
    return (
      !connection.link.ordered &&
      !snapshots.wantsFull &&
      snapshots.pieces?.isInUse !== true &&
      snapshots.path.wantsExtra(nowMs)
    )
  }

  /** Call this when a client reports that it cannot decode frames without a new full frame. */
  requestFull({ snapshots }: ServerPlayer, nowMs: number): void {
    const { lastFull, ackTick, trip } = snapshots
    // The client may not have had the last full frame when it sent this. Then it needs no other.
    const isRecent = nowMs - lastFull.atMs < trip.p95Ms + 2 * this.snapshotMs
    // For a frame in pieces, `lastFull.atMs` is when the client confirmed it.
    const wasInPieces = lastFull.tick >= 0 && lastFull.tick <= (snapshots.pieces?.newestTick ?? -1)
    const answered = wasInPieces ? lastFull.tick > ackTick || isRecent : lastFull.tick > ackTick && isRecent
    if (!answered) snapshots.wantsFull = true
  }

  /** How long a client waits for its next snapshot, in ms: never so long that this would have to be a full frame. */
  private thinnedMs(thinning: number, ordered: boolean): number {
    // `- 1`, because ticks do not come at exact intervals. `/ 2`, because a datagram can get lost: the one after it
    // must still come within `spanMs`.
    return Math.min(this.snapshotMs * 2 ** thinning - 1, ordered ? this.spanMs : this.spanMs / 2)
  }

  private canBuildOn(baseline: number, tick: number): boolean {
    return baseline >= 0 && tick - baseline <= MAX_WINDOW_TICKS && this.isKept(baseline)
  }

  private isKept(tick: number): boolean {
    if (tick === this.keptBaseline || tick === this.keptEarlier) return true
    if (this.history.find(tick) === undefined) return false
    this.keptEarlier = this.keptBaseline
    this.keptBaseline = tick
    return true
  }

  private skip(snapshots: ServerPlayer['snapshots']): number {
    snapshots.framesSkipped++
    return NO_FRAME
  }
}
