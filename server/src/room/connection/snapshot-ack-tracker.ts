/** Which snapshots one client was sent, which it has, and how good the connection to it is. */
import type { InputMessageHead, Link } from '@tickmesh/shared/internal'
import { CompressionPriorSwitcher } from './compression-prior-switcher.ts'
import type { FragmentSender } from './fragment-sender.ts'
import { NetworkQuality } from './network-quality.ts'
import type { RemoteInputSender } from './remote-input-sender.ts'
import { RttEstimator } from './rtt-estimator.ts'
import { SentSnapshots } from './sent-snapshots.ts'

/** The server checks a connection for congestion at most once in this time, to save CPU time. */
const QUALITY_EVERY_MS = 30
/** What `nextBaseline` is if the client gets no packet in this tick. */
export const NO_SNAPSHOT = -2
/** What `nextBaseline` is if the next packet contains the whole snapshot, because it has no baseline. */
export const FULL = -1

interface Arrival {
  readonly receivedAtMs: number
  readonly timing: { readonly isArrivalExact: boolean }
  readonly suspicion: { readonly followsStall: boolean }
}

/** All players share this object, so that it stays in the processor's cache. */
const roundTrip = { nowMs: 0, rttMs: 0 }

export class SnapshotAckTracker {
  readonly sent = new SentSnapshots()
  rtt = new RttEstimator()
  quality = new NetworkQuality()
  prior = new CompressionPriorSwitcher()
  /** The newest snapshot that the client has acknowledged; -1: none. */
  ackTick = -1
  /**
   * Earlier snapshots have the private fields of the seat's previous player, so this client must never get such a
   * snapshot.
   */
  firstTick = 0
  lastSentTick: number
  lastSentAtMs = 0
  wantsFull = true
  /** The last packet with the whole snapshot. */
  readonly lastFull = { tick: -1, atMs: Number.NEGATIVE_INFINITY }
  /** For each entity type: 1 if this client predicts its movement wrongly. Undefined: none, as for most clients. */
  plainTypes: Uint8Array | undefined
  /** The tick of the baseline for the packet that is being made, or NO_SNAPSHOT, or FULL. */
  nextBaseline = NO_SNAPSHOT
  /** An earlier snapshot than the baseline, or -1. From both, the encoder computes how fast values change. */
  nextEarlier = -1
  /** Undefined until this connection gets a large packet. */
  fragments: FragmentSender | undefined
  /**
   * `tick`: the last packet before the player's idle period; -1: it is not idle. `wokenTick`: when its last idle period ended.
   * `linkTick`: when its connection began. `answerTick`: its newest answer waits for a snapshot of this tick.
   */
  readonly idle = { tick: -1, wokenTick: 0, linkTick: 0, answerTick: 0 }
  /** Undefined unless the client has asked for inputs of other players on this connection. */
  remoteInputs: RemoteInputSender | undefined
  framesSkipped = 0
  private qualityDueMs = 0

  constructor(tick: number, nowMs: number) {
    this.idle.linkTick = tick
    this.lastSentTick = tick
    this.lastSentAtMs = nowMs
  }

  /** Call this when the client has a new connection. With `keepsRtt`, the measured round trip stays valid. */
  newLink(tick: number, nowMs: number, keepsRtt: boolean): void {
    this.quality = new NetworkQuality()
    this.prior = new CompressionPriorSwitcher()
    this.sent.newLink()
    if (!keepsRtt) this.rtt = new RttEstimator()
    this.fragments = undefined
    this.remoteInputs = undefined
    this.idle.tick = -1
    this.idle.linkTick = tick
    this.ackTick = -1
    this.wantsFull = true
    this.lastFull.tick = -1
    this.lastSentTick = tick
    this.lastSentAtMs = nowMs
    this.qualityDueMs = 0
  }

  /** Learns which snapshot the client has. Returns by how many ticks it is too new: above 0, it was never sent. */
  acknowledge(head: InputMessageHead, { receivedAtMs, timing, suspicion }: Arrival, ordered: boolean): number {
    const { ackTick } = head
    this.prior.onDecoded(ackTick)
    if (ackTick <= this.ackTick || ackTick <= (this.fragments?.newestTick ?? -1)) return 0
    const sentAtMs = this.sent.sentAt(ackTick)
    if (Number.isNaN(sentAtMs)) {
      // Before its first packet here, a client may name a snapshot of an earlier owner that the standbys never got.
      const isOfEarlierOwner = this.ackTick < 0 && ackTick <= this.idle.linkTick
      const isInvented = this.sent.newest >= 0 && !isOfEarlierOwner && this.sent.isInvented(ackTick)
      return isInvented ? Math.max(1, ackTick - this.sent.newest) : 0
    }
    const rttMs = receivedAtMs - sentAtMs - head.ackHoldMs
    if (!ordered)
      this.quality.onAcknowledged(receivedAtMs, this.ackTick < 0 ? 0 : this.sent.countBetween(this.ackTick, ackTick))
    this.ackTick = ackTick
    if (!timing.isArrivalExact || suspicion.followsStall) return 0
    this.rtt.add(rttMs)
    if (receivedAtMs >= this.qualityDueMs) {
      this.qualityDueMs = receivedAtMs + QUALITY_EVERY_MS
      roundTrip.nowMs = receivedAtMs
      roundTrip.rttMs = rttMs
      this.quality.onRoundTrip(roundTrip)
    }
    return 0
  }

  /** Call this when a packet was sent. `baselineTick` is that of the snapshot that it builds on, or FULL. */
  snapshotSent(tick: number, nowMs: number, baselineTick: number): void {
    this.sent.push(tick, nowMs, baselineTick)
    this.lastSentTick = tick
    this.lastSentAtMs = nowMs
    if (baselineTick !== FULL) return
    this.lastFull.atMs = nowMs
    this.lastFull.tick = tick
    this.wantsFull = false
  }
}

/** Call this before the first packet if the client has the snapshot of `tick` from an earlier connection. */
export function startFrom(snapshots: SnapshotAckTracker, tick: number): void {
  snapshots.sent.push(tick, Number.NaN, FULL)
  snapshots.ackTick = tick
  snapshots.lastSentTick = tick
  snapshots.wantsFull = false
}

/** Call this when a ping acknowledges a snapshot. Returns false if this connection has not brought that snapshot. */
export function acknowledgeByPing(snapshots: SnapshotAckTracker, tick: number): boolean {
  if (Number.isNaN(snapshots.sent.sentAt(tick))) return false
  if (tick > Math.max(snapshots.ackTick, snapshots.fragments?.newestTick ?? -1)) snapshots.ackTick = tick
  return true
}

/** Call this when a client confirms a fragment of a packet. Sends further fragments over `link`. */
export function acknowledgeFragment(snapshots: SnapshotAckTracker, link: Link, nowMs: number): void {
  const packet = snapshots.fragments?.confirm(nowMs)
  snapshots.fragments?.send(link, nowMs)
  if (packet === undefined) return
  snapshots.ackTick = Math.max(snapshots.ackTick, packet.tick)
  if (!Number.isNaN(packet.tripMs)) snapshots.rtt.add(packet.tripMs)
  if (packet.tick === snapshots.lastFull.tick) snapshots.lastFull.atMs = nowMs
}
