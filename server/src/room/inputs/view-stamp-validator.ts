/**
 * With each input, a client says which moment of the match its screen showed. This is the input's view stamp. The
 * server judges shots by that moment. If the player cannot have seen it, the server uses the nearest possible moment
 * instead.
 *
 * Only an older view gives a cheat an advantage, so a newer one is accepted if the client was sent its snapshots. The
 * view lag, from the view to the input's tick, is the client's input lead plus its interpolation delay. Each input
 * message shows the lead: the distance from the acknowledged snapshot to the input's tick, less the time for which the
 * client has had that snapshot, less the snapshot's transit. That needs no clock and no average, so it is right in the
 * first message after a stall or a step.
 */
import { FRACTION_ONE, type InputMessageHead, MAX_EXTRAPOLATED_TICKS } from '@tickmesh/shared/internal'
import type { RttEstimator } from '../connection/rtt-estimator.ts'
import type { SentSnapshots } from '../connection/sent-snapshots.ts'
import type { RewindWindow } from '../match/match.ts'

export interface ViewTiming {
  /** The longest view lag that the client's recent messages explain, in ms. 0: none has acknowledged a snapshot. */
  lagMs: number
  /** How early the client's inputs usually arrive, in ms before their tick is due. */
  marginMs: number
  rttMs: number
  /** How much the round trip varies, in ms. At most MAX_TRUSTED_JITTER_MS, because a client could fake more. */
  jitterMs: number
  /** How far in the past the client says it draws other players, in ms. */
  delayMs: number
}

/** Jitter above this value is ignored. Otherwise a client could fake jitter, to be checked less strictly. */
export const MAX_TRUSTED_JITTER_MS = 50
/** A client may always be wrong by this much about which moment of the match its screen showed, in ms. */
const MIN_TOLERANCE_MS = 25
/** With 30 display frames per second, the picture may be this old when a player presses a button, in ms. */
const DISPLAY_FRAME_MS = 34
/** A client may draw other players this much further in the past than its connection requires, in ms. */
const MAX_EXTRA_DELAY_MS = 150

/** Without new snapshots, a client's screen freezes this long after the last one. */
const EXTRAPOLATED_MS = 150
const LAG_FADE = 0.25
/** The connection is steady if inputs usually arrive between these margins, in ms. */
const MIN_STEADY_MARGIN_MS = -50
const MAX_STEADY_MARGIN_MS = 150

/**
 * What a player has seen so far. All values are in ticks.
 * - `lastView`: the moment that its screen showed at its last input
 * - `lastTick`: the tick of that input
 * - `lastPressView`: the latest moment that its screen showed when it pressed a button
 */
export type StampOrder = readonly [lastView: number, lastTick: number, lastPressView: number]

/**
 * The moments that `ViewStampValidator` compares within one call, in ticks. As arguments, these fractions would allocate memory.
 * All players share the object, so that it stays in the processor's cache.
 */
const moments = {
  /** What the client says that its screen showed. */
  claimed: 0,
  /** The earliest moment that the player's messages explain, and the latest possible one. */
  earliest: 0,
  latest: 0,
  /** What the server believes that the screen showed. */
  view: 0,
}

export class ViewStampValidator {
  /** Clients draw a moment between two snapshots. `resolve` sets this to the tick of the older one; -1: unknown. */
  older = -1
  /** `resolve` sets this to the tick of the newer of the two snapshots. */
  newer = -1
  /** From `older` (0) to `newer` (FRACTION_ONE). If both are the same: by how many ticks the moment is later. */
  fraction = 0
  /** By how many ms the client was wrong about what its screen showed, rounded up. 0: not suspicious. */
  beyondMs = 0
  /** True if the stamp is the one that the client has claimed. */
  isAsClaimed = false
  /** `resolve` sets this to the oldest moment that the screen can have shown, in ticks. */
  oldestView = 0.5
  private readonly sent: SentSnapshots
  private readonly window: RewindWindow
  private readonly tickMs: number
  private readonly snapshotMs: number
  /** The moment of the match that the screen showed when the player made its last input, in ticks. */
  private lastView = -1
  /** The tick of the input to which `lastView` belongs. */
  private lastTick = -1
  /** The latest moment of the match that the screen showed at any button press, in ticks. */
  private lastPressView = -1
  /** Up to this tick after a takeover, the player's connection is not measured yet, so old pictures are possible. */
  private untimedTo = -1
  /** `lastView` comes from another shard and may be wrong, so the next input may show an earlier moment. */
  private isGuessed = false
  /** The newest input that `updateViewLag` has seen. */
  private lagTick = 0

  constructor(sent: SentSnapshots, window: RewindWindow, tickMs: number, snapshotMs: number) {
    this.sent = sent
    this.window = window
    this.tickMs = tickMs
    this.snapshotMs = snapshotMs
  }

  /** Limits `timing.delayMs` to what is possible. Returns by how many ms it was too high, rounded up. */
  clampDelay(timing: ViewTiming): number {
    const max = timing.rttMs / 2 + 3 * this.snapshotMs + 3 * timing.jitterMs + MAX_EXTRA_DELAY_MS
    if (!(timing.delayMs > 0)) timing.delayMs = 0
    if (timing.delayMs <= max) return 0
    const over = Math.ceil(timing.delayMs - max)
    timing.delayMs = max
    return over
  }

  /** Updates `timing.lagMs` from a message with the newest acknowledgement. */
  updateViewLag({ newestTick, ackTick, ackHoldMs }: InputMessageHead, timing: ViewTiming, rtt: RttEstimator): void {
    const { tickMs } = this
    const sinceAckMs = (newestTick - ackTick) * tickMs
    const playingMs = sinceAckMs - ackHoldMs - rtt.baseMs / 2 + timing.delayMs
    // Inputs wait for their ticks, or arrive in a burst, so a longer lag fades only gradually.
    const fadedMs = timing.lagMs - Math.max(0, newestTick - this.lagTick) * tickMs * LAG_FADE
    timing.lagMs = Math.max(1, playingMs, sinceAckMs - EXTRAPOLATED_MS, fadedMs)
    if (newestTick > this.lagTick) this.lagTick = newestTick
  }

  /**
   * Checks which moment the client's screen showed when the player made the input for `inputTick`. The client says: a
   * moment between the snapshots `older` and `newer`. If that is impossible, the server uses the nearest possible
   * moment and returns false. If `older` is negative, the client said nothing, and the server estimates the moment.
   * `this.older`, `this.newer` and `this.fraction` contain the result.
   */
  resolve(
    older: number,
    newer: number,
    fraction: number,
    inputTick: number,
    ofPress: boolean,
    timing: ViewTiming,
  ): boolean {
    const { tickMs, window } = this
    const expected = inputTick - (timing.marginMs + timing.rttMs / 2 + timing.delayMs) / tickMs
    const tolerance = Math.max(MIN_TOLERANCE_MS, tickMs + 3 * timing.jitterMs) / tickMs
    const explained = timing.lagMs > 0 ? inputTick - timing.lagMs / tickMs : expected
    // Each stamp is that of the last display frame. A press also waits for its tick.
    moments.earliest = explained - tolerance - DISPLAY_FRAME_MS / tickMs - (ofPress ? 1 : 0)
    if (inputTick <= this.untimedTo) moments.earliest = 0
    moments.latest = inputTick
    const low = Math.max(
      moments.earliest,
      window.oldestView,
      ofPress ? this.lastPressView : this.isGuessed ? -1 : this.lastView,
    )
    const high = ofPress && inputTick <= this.lastTick ? Math.min(moments.latest, this.lastView) : moments.latest
    const silent = older < 0
    moments.claimed = silent ? expected : viewOf(older, newer, fraction)
    moments.view = Math.max(low, Math.min(moments.claimed, high))
    // Further extrapolation would put a target on a course that it has long left.
    const isDrawable = older !== newer || fraction <= Math.ceil(EXTRAPOLATED_MS / tickMs)
    const accepted = !silent && isDrawable && moments.view === moments.claimed && this.isKnown(older, newer)
    if (accepted) this.setStamp(older, newer, fraction)
    else this.setNearestStamp()
    this.isAsClaimed = accepted
    this.oldestView = Math.max(moments.earliest, window.oldestView)
    if (!accepted && !silent) this.measureViolation(older, newer, timing)
    if (!silent) this.remember(inputTick, ofPress)
    return accepted || silent
  }

  /** True if the input that was resolved last is so late that `maxRewindMs` limits its view, and not its messages. */
  get isOutOfReach(): boolean {
    return this.oldestView === this.window.oldestView
  }

  /**
   * Call this when another shard has run the room until `tick`. `older`, `newer` and `fraction` say which moment the
   * player's screen showed in that tick; a negative `older` means that this is unknown. `untimedTo` is explained at the
   * field.
   */
  restore(tick: number, older: number, newer: number, fraction: number, untimedTo: number): void {
    this.untimedTo = untimedTo
    if (older < 0) return
    this.lastTick = tick
    this.lastView = viewOf(older, newer, fraction)
    this.isGuessed = true
  }

  get order(): StampOrder {
    return [this.lastView, this.lastTick, this.lastPressView]
  }

  set order([lastView, lastTick, lastPressView]: StampOrder) {
    this.lastView = lastView
    this.lastTick = lastTick
    this.lastPressView = lastPressView
    this.isGuessed = false
  }

  /** Uses the newest state for a tick without an input, because what the player sees is unknown after a long gap. */
  showPresent(): void {
    this.setStamp(-1, -1, 0)
  }

  /**
   * Estimates what the player sees in a tick without an input, as if the match had gone on on its screen. A client that
   * leaves the input out predicts with the same numbers (input-deduplicator.ts).
   */
  extrapolateTo(tick: number): void {
    if (this.lastTick < 0) return this.setStamp(-1, -1, 0)
    moments.view = Math.max(this.lastView + (tick - this.lastTick), this.window.oldestView)
    this.setNearestStamp()
  }

  /**
   * Sets `beyondMs`: by how much the moment that the client says it showed (`claimed`) is before `earliest` or after
   * `latest`. If the moment is possible, but the client names snapshots that it was never sent, sets it to 1. It is not
   * suspicious if the client contradicts its earlier inputs, because the server may have corrected those.
   */
  private measureViolation(older: number, newer: number, timing: ViewTiming): void {
    const { claimed, earliest, latest } = moments
    this.beyondMs = 0
    if (!isSteady(timing)) return
    const beyond = claimed < earliest ? earliest - claimed : claimed > latest ? claimed - latest : 0
    if (beyond > 0) this.beyondMs = Math.ceil(beyond * this.tickMs)
    else this.beyondMs = newer < older || this.sent.isInvented(older) || this.sent.isInvented(newer) ? 1 : 0
  }

  private isKnown(older: number, newer: number): boolean {
    const { sent } = this
    return newer >= older && older >= this.window.oldestKept && sent.has(older) && (newer === older || sent.has(newer))
  }

  private setStamp(older: number, newer: number, fraction: number): void {
    this.isAsClaimed = false
    this.older = older
    this.newer = newer
    this.fraction = fraction
  }

  private remember(inputTick: number, ofPress: boolean): void {
    if (this.older < 0) return
    const view = viewOf(this.older, this.newer, this.fraction)
    if (ofPress) {
      if (view > this.lastPressView) this.lastPressView = view
    } else {
      this.lastView = view
      this.lastTick = inputTick
      this.isGuessed = false
    }
  }

  /** Sets the moment closest to `view` that the sent snapshots can show. Without recent ones: the newest state. */
  private setNearestStamp(): void {
    const { sent } = this
    const { view } = moments
    const before = sent.atOrBefore(Math.floor(view))
    const after = sent.after(Math.floor(view))
    if (before < this.window.oldestKept) {
      if (after < 0) this.setStamp(-1, -1, 0)
      else this.setStamp(after, after, 0)
    } else if (after < 0) {
      this.setStamp(before, before, Math.min(MAX_EXTRAPOLATED_TICKS, Math.ceil(view - before)))
    } else {
      const fraction = Math.ceil(((view - before) * FRACTION_ONE) / (after - before))
      if (fraction < FRACTION_ONE) this.setStamp(before, after, fraction)
      else this.setStamp(after, after, 0)
    }
  }
}

/** On an unsteady connection, clients can be wrong about what their screen showed without cheating. */
function isSteady({ marginMs, jitterMs }: ViewTiming): boolean {
  return jitterMs < MAX_TRUSTED_JITTER_MS && marginMs >= MIN_STEADY_MARGIN_MS && marginMs <= MAX_STEADY_MARGIN_MS
}

/** Returns the moment between two snapshots that a player saw, in ticks. */
function viewOf(older: number, newer: number, fraction: number): number {
  return newer === older ? older + fraction : older + ((newer - older) * fraction) / FRACTION_ONE
}
