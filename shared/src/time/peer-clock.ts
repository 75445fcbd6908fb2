/**
 * Keeps a common time among several machines, with the rules of NTP (RFC 5905). Each machine follows only those with a
 * lower stratum, that is, closer to the source of time, so two clocks never follow each other. Call `addSample` for
 * each exchange with a peer, and `update` every 1 to 3 s. Use a local clock that is never set, such as
 * `performance.now`.
 */
import { NetError } from '../errors/error.ts'
import { ClockDiscipline, STEP_MS } from './clock-discipline.ts'
import { type ClockEstimate, ClockFilter } from './clock-filter.ts'
import { type Interval, intersection } from './ntp-intersection.ts'

/** What a peer reports about its clock with each answer. */
export interface PeerClockStatus {
  readonly id: string
  /** Distance from the source of time. 1 is the source itself. */
  readonly stratum: number
  /** How far the peer's clock may be from the source of time, in milliseconds. */
  readonly rootErrorMs: number
}

/**
 * The result of an update:
 * - `slewed`: the clock corrects a small error gradually.
 * - `stepped`: the clock jumped.
 * - `held`: the clock should jump, but did so within the last minute.
 * - `insane`: the peers' time is too far away to be believed.
 * - `split`: no majority of the peers agrees.
 * - `alone`: there is no peer to follow.
 *
 * In the last four cases the clock runs on as before.
 */
export type PeerAdjustment = 'slewed' | 'stepped' | 'held' | 'insane' | 'split' | 'alone'

/** The clock runs at most this much faster or slower than real time (MAXFREQ in RFC 5905). */
const MAX_SLEW = 500e-6
/** The clock corrects an error over about this time, or more slowly if MAX_SLEW limits it. */
const SLEW_TIME_MS = 16_000
/** The least time between two jumps. RFC 5905 waits up to 900 s (WATCH), which is too long for players. */
const STEP_PAUSE_MS = 60_000
/** Peers whose time is further away than this are not believed. Even a bad clock needs hours to be 10 s off. */
const PANIC_MS = 10_000
/** If this many peers agree, they are believed however far away their time is. */
const PANIC_QUORUM = 3
/** A peer that has not answered for this long is not followed any more. */
const SILENT_MS = 60_000
/**
 * Two clocks that were just compared can still differ by this much, because of timers and scheduling. RFC 5905 assumes
 * 5 ms (MINDISP) on the Internet; machines of a cluster are closer.
 */
const MIN_ERROR_MS = 1
/** If local time goes back by more than this, the local clock was changed, and older samples are void. */
const SET_BACK_MS = 250
/** At most this many peers. Samples from others are ignored. */
const MAX_PEERS = 32

interface Peer {
  readonly filter: ClockFilter
  stratum: number
  rootErrorMs: number
  heardMs: number
}

interface Source extends Interval {
  readonly offsetMs: number
  readonly errorMs: number
  readonly driftPpm: number | undefined
}

interface Agreement {
  readonly peers: number
  readonly offsetMs: number
  readonly errorMs: number
  readonly driftPpm: number | undefined
}

export class PeerClock {
  /**
   * Distance from the source of time. 1 means that this clock is the source and follows no other. It can change, for
   * example when the source dies and this machine takes its place.
   */
  stratum: number
  readonly #peers = new Map<string, Peer>()
  readonly #clock = new ClockDiscipline(MAX_SLEW, SLEW_TIME_MS)
  #lastLocalMs = Number.NEGATIVE_INFINITY
  #lastStepMs = Number.NEGATIVE_INFINITY
  #errorMs = Number.POSITIVE_INFINITY
  #errorAtMs = 0
  #insane = 0

  /** The clock starts with this machine's own time. */
  constructor(stratum: number) {
    if (!(stratum >= 1)) {
      throw new NetError(
        'BAD_ARGUMENT',
        `the stratum is ${stratum}, but must be 1 or more.`,
        'Use 1 for the source of time, and more for clocks that follow it.',
      )
    }
    this.stratum = stratum
  }

  /**
   * Returns the common time at the moment when this machine's clock shows `localMs`. Before the first update with a
   * peer, the two are the same.
   */
  now(localMs: number): number {
    return this.#clock.ready ? this.#clock.serverNow(localMs) : localMs
  }

  /**
   * How far this clock may be from the source of time, in milliseconds. Send it to the machines that follow this machine.
   * It is 0 for the source itself. For others it is infinite before the first update with a peer, and grows from each
   * such update to the next.
   */
  rootErrorMs(localMs: number): number {
    return this.stratum === 1 ? 0 : this.#errorMs + Math.max(0, localMs - this.#errorAtMs) * MAX_SLEW
  }

  /** How often the clock jumped, not counting when it was first set. */
  get steps(): number {
    return this.#clock.steps
  }

  /** How often an update ignored peers because their time was too far away to be believed. */
  get insane(): number {
    return this.#insane
  }

  /**
   * Adds an exchange of four timestamps with a peer. The peer must take its two timestamps from its own `now`. Returns
   * false if the exchange was ignored: it is impossible, it contradicts earlier ones with the same peer, or there are
   * too many peers.
   */
  addSample(
    peer: PeerClockStatus,
    sentMs: number,
    remoteReceivedMs: number,
    remoteSentMs: number,
    receivedMs: number,
  ): boolean {
    this.#observe(receivedMs)
    let known = this.#peers.get(peer.id)
    if (known === undefined) {
      if (this.#peers.size >= MAX_PEERS) return false
      known = { filter: new ClockFilter(), stratum: 0, rootErrorMs: 0, heardMs: 0 }
      this.#peers.set(peer.id, known)
    }
    known.stratum = peer.stratum
    known.rootErrorMs = peer.rootErrorMs
    if (!known.filter.addSample(sentMs, remoteReceivedMs, remoteSentMs, receivedMs)) return false
    known.heardMs = receivedMs
    return true
  }

  forget(id: string): void {
    this.#peers.delete(id)
  }

  /** Corrects the clock towards the peers' time. Call it every 1 to 3 s. */
  update(localMs: number): PeerAdjustment {
    this.#observe(localMs)
    const sources = this.#sources(localMs)
    if (sources.length === 0) return 'alone'
    const truth = this.#choose(localMs, sources)
    if (typeof truth === 'string') return truth
    const awayMs = Math.abs(truth.offsetMs + localMs - this.now(localMs))
    const first = !this.#clock.ready
    if (!first && awayMs > STEP_MS && localMs - this.#lastStepMs < STEP_PAUSE_MS) return 'held'
    const adjustment = this.#clock.update(localMs, truth.offsetMs, truth.driftPpm)
    if (adjustment === 'stepped' && !first) this.#lastStepMs = localMs
    this.#errorMs = truth.errorMs + (adjustment === 'slewed' ? awayMs : 0)
    this.#errorAtMs = localMs
    return adjustment
  }

  /** If the local clock was set back, corrects for it, so that `now` does not jump, and drops all samples. */
  #observe(localMs: number): void {
    if (localMs < this.#lastLocalMs - SET_BACK_MS) {
      this.#clock.onLocalStep(this.#lastLocalMs, localMs)
      this.#errorAtMs += localMs - this.#lastLocalMs
      this.#lastStepMs += localMs - this.#lastLocalMs
      this.#peers.clear()
      this.#lastLocalMs = localMs
    }
    this.#lastLocalMs = Math.max(this.#lastLocalMs, localMs)
  }

  #sources(localMs: number): Source[] {
    const sources: Source[] = []
    for (const [id, peer] of this.#peers) {
      if (localMs - peer.heardMs > SILENT_MS) this.#peers.delete(id)
      else if (peer.stratum < this.stratum) {
        const estimate = peer.filter.estimate(localMs)
        if (estimate !== undefined) sources.push(sourceOf(peer, estimate))
      }
    }
    return sources
  }

  /**
   * Returns the time on which a majority of the peers agrees. Peers whose time is more than PANIC_MS from ours count
   * only at the first update, or if at least three agree.
   */
  #choose(localMs: number, sources: readonly Source[]): Agreement | 'insane' | 'split' {
    const all = agreement(sources)
    if (!this.#clock.ready) return all ?? 'split'
    if (all !== undefined && all.peers >= PANIC_QUORUM) return all
    const ownMs = this.now(localMs)
    const sane = sources.filter((source) => Math.abs(localMs + source.offsetMs - ownMs) <= PANIC_MS)
    if (sane.length < sources.length) this.#insane++
    return agreement(sane) ?? (sane.length === 0 ? 'insane' : 'split')
  }
}

function sourceOf(peer: Peer, { offsetMs, errorBoundMs, driftPpm }: ClockEstimate): Source {
  const errorMs = errorBoundMs + peer.rootErrorMs + MIN_ERROR_MS
  return { offsetMs, errorMs, driftPpm, lowMs: offsetMs - errorMs, highMs: offsetMs + errorMs }
}

/**
 * Returns the mean time of the peers that agree, if they are a majority. Peers with a smaller possible error count more
 * (RFC 5905 section 11.2.3).
 */
function agreement(sources: readonly Source[]): Agreement | undefined {
  const common = intersection(sources)
  if (common === undefined) return undefined
  let peers = 0
  let weights = 0
  let offsets = 0
  let driftWeights = 0
  let drifts = 0
  for (const source of sources) {
    if (source.lowMs > common.highMs || source.highMs < common.lowMs) continue
    const weight = 1 / source.errorMs
    peers++
    weights += weight
    offsets += weight * source.offsetMs
    if (source.driftPpm === undefined) continue
    driftWeights += weight
    drifts += weight * source.driftPpm
  }
  const offsetMs = offsets / weights
  const errorMs = Math.max(offsetMs - common.lowMs, common.highMs - offsetMs)
  return { peers, offsetMs, errorMs, driftPpm: driftWeights > 0 ? drifts / driftWeights : undefined }
}
