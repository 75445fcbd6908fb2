/**
 * Decides whether a client with `link: 'auto'` needs WebRTC, which helps only against packet loss, and costs the server
 * much more. On a WebSocket, a lost packet looks like any other stall. So stalls start a trial of WebRTC, and only loss
 * measured there makes the client stay (docs/decisions/041-join-by-websocket-switch-to-webrtc.md).
 */
import type { NetcodeCounters } from './netcode-counters.ts'

/** A retransmission takes at least a round trip. A delay that rises by less than this is jitter, even on a short path. */
const MIN_STALL_MS = 30
/** A longer stall is an outage, or a suspended client. */
const MAX_STALL_MS = 2_000
/** One stall can show in both directions, and in several snapshots, within this time. */
const SAME_STALL_MS = 500
/** Two stalls within this time start a trial. One is enough if late inputs cannot run, because stalls then lengthen the buffers. */
const STALL_WINDOW_MS = 30_000
/** A new connection has gaps and late messages of its own for this long. */
const SETTLING_MS = 1_000
/** The allowance for a busy client or server shrinks by 1 ms in this many. */
const ALLOWANCE_DECAY = 10
/** Loss is measured over the snapshots of this many seconds, so idle time does not count. */
const TRIAL_S = 20
const LOSSY_S = 60
/** A path is lossy from one lost snapshot in this many. */
const SNAPSHOTS_PER_LOSS = 500
/** After a trial without loss, stalls are ignored for this long. The time doubles with each such trial. */
const PAUSE_MS = 120_000
const MAX_PAUSE_MS = 960_000
/** If WebRTC does not open, the client stops trying after this long without a stall. */
const GIVE_UP_MS = 120_000

type Counters = Pick<NetcodeCounters, 'framesLost' | 'latenessMs' | 'tickLateMs' | 'uplinkMs'>

export class TransportAdvisor {
  wantsWebRtc = false
  readonly #snapshotRate: number
  #isOrdered = true
  #runsLateInputs = false
  #settledMs = 0
  /** How long the previous snapshot has taken, and the slowest input that it reported. */
  #downlinkMs = 0
  #uplinkMs = 0
  #polledMs = 0
  /** When the allowance for a busy client or server has shrunk to nothing. */
  #allowanceEndMs = 0
  #stalledMs = Number.NEGATIVE_INFINITY
  #pauseMs = PAUSE_MS
  #pauseEndMs = 0
  /** The measurement of loss: how many snapshots it takes, how many have arrived, and `framesLost` at its start. */
  #sampleSize = 0
  #sampled = 0
  #lostBefore = 0

  constructor({ snapshotRate }: { readonly snapshotRate: number }) {
    this.#snapshotRate = snapshotRate
  }

  /** Call this for each connection. If one uses WebRTC because no WebSocket has opened, that is a trial, too. */
  onLink(isOrdered: boolean, { maxInputWaitMs = 0 }: { readonly maxInputWaitMs?: number }, nowMs: number): void {
    this.#runsLateInputs = maxInputWaitMs > 0
    this.#isOrdered = isOrdered
    this.wantsWebRtc ||= !isOrdered
    this.#polledMs = nowMs
    this.#settledMs = nowMs + SETTLING_MS
    this.#measure(TRIAL_S)
  }

  /** Forgets earlier trials, because they say nothing about another network. */
  reset(): void {
    this.#pauseMs = PAUSE_MS
    this.#pauseEndMs = 0
  }

  /** Call this from the tick timer. Messages may have waited for the main thread as long as the timer has. */
  poll(nowMs: number): void {
    this.#allow(nowMs - this.#polledMs, nowMs)
    this.#polledMs = nowMs
  }

  /** The server has stood still and postponed its ticks, so its snapshots do not show how late it has read the inputs. */
  onServerStall(nowMs: number): void {
    this.#allow(MAX_STALL_MS / 2, nowMs)
  }

  /** Returns true if the client must now ask the server whether inputs get lost. */
  onSnapshot(counts: Counters, rttMs: number, nowMs: number): boolean {
    if (this.#isOrdered) this.#detectStall(counts, rttMs, nowMs)
    else if (nowMs < this.#settledMs) this.#lostBefore = counts.framesLost
    else return ++this.#sampled === this.#sampleSize
    return false
  }

  /** The server's answer ends the measurement of loss. */
  onLossReport({ framesLost }: Counters, losesInputs: boolean, nowMs: number): void {
    const isLossy = losesInputs || (framesLost - this.#lostBefore) * SNAPSHOTS_PER_LOSS >= this.#sampled
    if (isLossy) {
      this.#stalledMs = nowMs
      this.reset()
    } else {
      this.#pauseEndMs = nowMs + this.#pauseMs
      this.#pauseMs = Math.min(MAX_PAUSE_MS, 2 * this.#pauseMs)
    }
    this.wantsWebRtc = isLossy
    this.#lostBefore = framesLost
    this.#measure(LOSSY_S)
  }

  #measure(seconds: number): void {
    this.#sampleSize = Math.ceil(seconds * this.#snapshotRate)
    this.#sampled = 0
  }

  #allow(busyMs: number, nowMs: number): void {
    this.#allowanceEndMs = Math.max(this.#allowanceEndMs, nowMs + ALLOWANCE_DECAY * Math.min(MAX_STALL_MS, busyMs))
  }

  /** A stall is a sudden rise of the delay, in either direction. A queue grows gradually, and delays datagrams as well. */
  #detectStall({ latenessMs, tickLateMs, uplinkMs }: Counters, rttMs: number, nowMs: number): void {
    const downlinkMs = latenessMs - tickLateMs
    const riseMs = Math.max(downlinkMs - this.#downlinkMs || 0, uplinkMs - this.#uplinkMs || 0)
    this.#downlinkMs = downlinkMs
    this.#uplinkMs = uplinkMs
    // A busy server reads inputs late. It may have been busy before its tick was due.
    this.#allow(Math.max(nowMs - this.#polledMs, 2 * tickLateMs), nowMs)
    const sinceMs = nowMs - this.#stalledMs
    if (sinceMs > GIVE_UP_MS) this.wantsWebRtc = false
    const minMs = Math.max(MIN_STALL_MS, rttMs) + (this.#allowanceEndMs - nowMs) / ALLOWANCE_DECAY
    if (riseMs < minMs || riseMs > MAX_STALL_MS) return
    if (sinceMs < SAME_STALL_MS || nowMs < Math.max(this.#settledMs, this.#pauseEndMs)) return
    this.#stalledMs = nowMs
    this.wantsWebRtc ||= sinceMs < STALL_WINDOW_MS || !this.#runsLateInputs
  }
}
