/** Which snapshots one client was sent, which it has, and how good the connection to it is. */
import type { InputMessageHead, Link } from '@tickmesh/shared/internal'
import type { AskedInputs } from './asked-inputs.ts'
import { ClientPrior } from './client-prior.ts'
import type { FramePieces } from './frame-pieces.ts'
import { NetworkQuality } from './network-quality.ts'
import { RoundTrip } from './round-trip.ts'
import { SentTicks } from './sent-ticks.ts'

/** The server checks a connection for congestion at most once in this time, to save CPU time. */
const PATH_EVERY_MS = 30
/** What `nextBaseline` is if the client gets no frame in this tick. */
export const NO_FRAME = -2
/** What `nextBaseline` is if the next frame contains the whole snapshot, because it has no baseline. */
export const FULL = -1

interface Arrival {
  readonly receivedAtMs: number
  readonly plausibility: { readonly followsStall: boolean }
}

export class ClientSnapshots {
  readonly sent = new SentTicks()
  trip = new RoundTrip()
  path = new NetworkQuality()
  prior = new ClientPrior()
  /** The newest snapshot that the client has acknowledged; -1: none. */
  ackTick = -1
  /**
   * Earlier snapshots have the private fields of the seat's previous player, so this client must never get such a
   * snapshot.
   */
  firstTick = 0
  lastFrameTick: number
  lastFrameAtMs = 0
  wantsFull = true
  /** The last frame with the whole snapshot. */
  readonly lastFull = { tick: -1, atMs: Number.NEGATIVE_INFINITY }
  /** For each entity type: 1 if this client predicts its movement wrongly. Undefined: none, as for most clients. */
  plainTypes: Uint8Array | undefined
  /** The tick of the baseline for the frame that is being made, or NO_FRAME, or FULL. */
  nextBaseline = NO_FRAME
  /** An earlier snapshot than the baseline, or -1. From both, the encoder computes how fast values change. */
  nextEarlier = -1
  /** Undefined until this connection gets a large frame. */
  pieces: FramePieces | undefined
  /**
   * `tick`: the last frame before the player's rest; -1: it does not rest. `wokenTick`: when its last rest ended.
   * `linkTick`: when its connection began. `answerTick`: its newest answer waits for a snapshot of this tick.
   */
  readonly rest = { tick: -1, wokenTick: 0, linkTick: 0, answerTick: 0 }
  /** Undefined unless the client has asked for inputs of other players on this connection. */
  asked: AskedInputs | undefined
  framesSkipped = 0
  private pathDueMs = 0

  constructor(tick: number, nowMs: number) {
    this.rest.linkTick = tick
    this.lastFrameTick = tick
    this.lastFrameAtMs = nowMs
  }

  /** Call this when the client has a new connection. With `keepsTrip`, the measured round trip stays valid. */
  newLink(tick: number, nowMs: number, keepsTrip: boolean): void {
    this.path = new NetworkQuality()
    this.prior = new ClientPrior()
    this.sent.newLink()
    if (!keepsTrip) this.trip = new RoundTrip()
    this.pieces = undefined
    this.asked = undefined
    this.rest.tick = -1
    this.rest.linkTick = tick
    this.ackTick = -1
    this.wantsFull = true
    this.lastFull.tick = -1
    this.lastFrameTick = tick
    this.lastFrameAtMs = nowMs
    this.pathDueMs = 0
  }

  /** Learns which snapshot the client has. Returns by how many ticks it is too new: above 0, it was never sent. */
  acknowledge(head: InputMessageHead, { receivedAtMs, plausibility }: Arrival, ordered: boolean): number {
    const { ackTick } = head
    this.prior.onDecoded(ackTick)
    if (ackTick <= this.ackTick || ackTick <= (this.pieces?.newestTick ?? -1)) return 0
    const sentAtMs = this.sent.sentAt(ackTick)
    if (Number.isNaN(sentAtMs)) {
      // Before its first frame here, a client may name a snapshot of an earlier owner that the standbys never got.
      const isOfEarlierOwner = this.ackTick < 0 && ackTick <= this.rest.linkTick
      const isInvented = this.sent.newest >= 0 && !isOfEarlierOwner && this.sent.isInvented(ackTick)
      return isInvented ? Math.max(1, ackTick - this.sent.newest) : 0
    }
    const rttMs = receivedAtMs - sentAtMs - head.ackHoldMs
    if (!ordered)
      this.path.onAcknowledged(receivedAtMs, this.ackTick < 0 ? 0 : this.sent.countBetween(this.ackTick, ackTick))
    this.ackTick = ackTick
    if (plausibility.followsStall) return 0
    this.trip.add(rttMs)
    if (receivedAtMs >= this.pathDueMs) {
      this.pathDueMs = receivedAtMs + PATH_EVERY_MS
      this.path.onRoundTrip(receivedAtMs, rttMs)
    }
    return 0
  }

  /** Call this when a frame was sent. `baselineTick` is that of the snapshot that it builds on, or FULL. */
  frameSent(tick: number, nowMs: number, baselineTick: number): void {
    this.sent.push(tick, nowMs, baselineTick)
    this.lastFrameTick = tick
    this.lastFrameAtMs = nowMs
    if (baselineTick !== FULL) return
    this.lastFull.atMs = nowMs
    this.lastFull.tick = tick
    this.wantsFull = false
  }
}

/** Call this before the first frame if the client has the snapshot of `tick` from an earlier connection. */
export function startFrom(snapshots: ClientSnapshots, tick: number): void {
  snapshots.sent.push(tick, Number.NaN, FULL)
  snapshots.ackTick = tick
  snapshots.lastFrameTick = tick
  snapshots.wantsFull = false
}

/** Call this when a ping acknowledges a snapshot. Returns false if this connection has not brought that snapshot. */
export function acknowledgeByPing(snapshots: ClientSnapshots, tick: number): boolean {
  if (Number.isNaN(snapshots.sent.sentAt(tick))) return false
  if (tick > Math.max(snapshots.ackTick, snapshots.pieces?.newestTick ?? -1)) snapshots.ackTick = tick
  return true
}

/** Call this when a client confirms a piece of a frame. Sends further pieces over `link`. */
export function confirmPiece(snapshots: ClientSnapshots, link: Link, nowMs: number): void {
  const frame = snapshots.pieces?.confirm(nowMs)
  snapshots.pieces?.send(link, nowMs)
  if (frame === undefined) return
  snapshots.ackTick = Math.max(snapshots.ackTick, frame.tick)
  if (!Number.isNaN(frame.tripMs)) snapshots.trip.add(frame.tripMs)
  if (frame.tick === snapshots.lastFull.tick) snapshots.lastFull.atMs = nowMs
}
