/**
 * Learns a prior from the snapshots that the rooms of this process send (docs/decisions/023-servers-learn-the-prior.md).
 *
 * It works in rounds. A round counts the bits of some sampled snapshots, and computes a candidate from them. Then it encodes
 * further snapshots both with the candidate and with the prior in use, and keeps the better of the two.
 */
import { type BodyInput, hashStep, type SnapshotEncoder } from '@tickmesh/shared/internal'
import { EntropyModelStats } from './entropy-model-stats.ts'
import { packToClient } from './player-connection.ts'

export interface LearnedPrior {
  readonly entries: Uint8Array
  /** The packed control message that gives it to a client. */
  readonly message: Uint8Array
  readonly learnedMs: number
}

const COUNTED_SNAPSHOTS = 48
const TRIAL_SNAPSHOTS = 16
/** The least time between two samples. It doubles with each round, up to the second value. */
const FIRST_PAUSE_MS = 60
const LONGEST_PAUSE_MS = 2_000
/** A candidate must save this share of the bytes, so that chance alone does not replace a prior. */
const MIN_SAVING = 0.02
/** A candidate must also save a client its own size within this time. */
const PAYBACK_SECONDS = 30
/** More than the rounds that fit into the longest delay of a spectator. */
const KEPT_PRIORS = 8

export class CompressionPriorLearner {
  /** How many snapshots were sampled in all. */
  samples = 0
  private readonly encoder: SnapshotEncoder
  private readonly counts: EntropyModelStats
  /** The candidates that have won, the newest first. */
  private readonly priors: LearnedPrior[] = []
  private trial: { readonly candidate: Uint8Array; bytesWith: number; bytesWithout: number } | undefined
  private pauseMs = FIRST_PAUSE_MS
  private pauseEndMs = Number.NEGATIVE_INFINITY
  private snapshotsInPause = 0
  /** How many snapshots to skip after the pause. The number varies, so that samples come from all rooms. */
  private snapshotsToSkip = -1

  constructor(encoder: SnapshotEncoder) {
    this.encoder = encoder
    this.counts = new EntropyModelStats(encoder.layout.untrained)
  }

  /**
   * Returns the prior that was the best one `delayMs` before `atMs`, if there was any. A prior tells a little about the
   * play before it, and spectators must learn nothing that is newer than their delay.
   */
  priorAt(atMs: number, delayMs: number): LearnedPrior | undefined {
    for (let n = 0; n < this.priors.length; n++) {
      const prior = this.priors[n]
      if (prior !== undefined && prior.learnedMs + delayMs <= atMs) return prior
    }
    return undefined
  }

  /** Call this before a body is encoded. Now and then, it encodes the body itself, once or twice. */
  see(body: BodyInput, nowMs: number): void {
    if (nowMs < this.pauseEndMs) {
      this.snapshotsInPause++
      return
    }
    if (this.snapshotsToSkip < 0) this.snapshotsToSkip = (hashStep(0, this.samples) >>> 8) % (this.snapshotsInPause + 1)
    if (this.snapshotsToSkip-- > 0) return
    this.snapshotsInPause = 0
    this.pauseEndMs = nowMs + this.pauseMs
    this.sample(body, nowMs)
  }

  private sample(body: BodyInput, nowMs: number): void {
    const { encoder, trial } = this
    const inRound = (this.samples++ % (COUNTED_SNAPSHOTS + TRIAL_SNAPSHOTS)) + 1
    if (trial === undefined) {
      this.counts.add(encoder.modelsAfter(body))
      if (inRound === COUNTED_SNAPSHOTS)
        this.trial = { candidate: this.counts.toPrior(), bytesWith: 0, bytesWithout: 0 }
      return
    }
    trial.bytesWith += encoder.bodyBytes(body, trial.candidate)
    trial.bytesWithout += encoder.bodyBytes(body, this.priors[0]?.entries)
    if (inRound < COUNTED_SNAPSHOTS + TRIAL_SNAPSHOTS) return
    const { candidate, bytesWith, bytesWithout } = trial
    const saved = bytesWithout - bytesWith
    const savedPerSecond = (saved / TRIAL_SNAPSHOTS) * encoder.layout.game.snapshotRate
    if (saved > bytesWithout * MIN_SAVING && savedPerSecond * PAYBACK_SECONDS > candidate.length) {
      const message = packToClient({ t: 'prior', entries: candidate })
      if (this.priors.unshift({ entries: candidate, message, learnedMs: nowMs }) > KEPT_PRIORS) this.priors.pop()
    }
    this.trial = undefined
    this.counts.fade()
    this.pauseMs = Math.min(LONGEST_PAUSE_MS, this.pauseMs * 2)
  }
}
