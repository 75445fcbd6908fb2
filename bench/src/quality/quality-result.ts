/**
 * The result of the quality bench as JSON. The HTML report and `--compare` read it. Percentages are from 0 to 100. Each
 * cell has the figures of one network condition, for all players together.
 */

import type { GridCell, GridResult } from '../../../tickmesh/src/commands/bench/network-grid/grid-result.ts'

export interface QualityCell extends GridCell {
  /** True if the server ran late inputs in their own ticks. The buffers then do not try to avoid them. */
  readonly runsLateInputs?: boolean
  /** Clients estimate the server's clock. This is the median error of their estimates. */
  readonly clockErrorP50Ms: number
  readonly clockErrorP99Ms: number
  /** Share of inputs that arrived too late, after the server had computed their tick, or that never arrived. */
  readonly lateInputsPct: number
  /** How far ahead of the server the clients simulate, on average. */
  readonly leadMs: number
  /** How much of `leadMs` was not needed to get 99 % of the inputs to the server in time. */
  readonly excessLeadMs: number
  readonly interpolationDelayMs: number
  /** How often a client had to correct its predictions, per player and minute. */
  readonly correctionsPerMinute: number
  /** Corrections after a hit by another player, or after the push of a blast. */
  readonly interferencePerMinute: number
  /** Corrections because the player's inputs reached the server too late. */
  readonly latenessPerMinute: number
  /** Total number of corrections without a known cause: no hit, no push, and no late input. Should be 0. */
  readonly unexplainedCorrections: number
  /** Size of the corrections, as the 99th percentile, in the game's units. */
  readonly correctionP99: number
  /** Size of the corrections, as the 99th percentile, in pixels. `pixelsPerUnit` is the scale. */
  readonly correctionP99Px: number
  /**
   * Share of shots for which the server and the shooter's screen agree on who was hit. Should be 100. Counts only shots for which both
   * had the same information.
   */
  readonly hitAgreementPct: number
  readonly shotsCompared: number
  /**
   * Like `hitAgreementPct`, but for shots right after the shooter was pushed or had a late input, when its client did
   * not know about that yet.
   */
  readonly disturbedHitAgreementPct: number
  readonly disturbedShots: number
  /** Like `hitAgreementPct`, but for all shots that `shotsCompared`, `disturbedShots` and `shotsLost` do not count. */
  readonly otherHitAgreementPct: number
  readonly otherShots: number
  /** The number of shots that a client showed, but the server never computed. */
  readonly shotsLost: number
  /**
   * How often a client claimed to show snapshots that it cannot have shown, in percent. The server corrects such
   * claims.
   */
  readonly clampedPct: number
  /**
   * The number of display frames from a press until the player's own screen shows its effect, as the 99th percentile.
   */
  readonly pressToScreenP99Frames: number
  /** The longest time that a client went without a new snapshot. */
  readonly longestGapMs: number
  readonly stalls: number
}

/**
 * A target for one figure. `worst` is the figure's worst value under those network conditions to which the target
 * applies.
 */
export interface QualityTarget {
  readonly name: string
  readonly unit: string
  readonly limit: number
  readonly worst: number
  readonly worstCell: string
  readonly passed: boolean
}

export interface QualityResult extends GridResult<QualityCell> {
  readonly kind: 'quality'
  readonly players: number
  readonly warmUpSeconds: number
  readonly tickRate: number
  readonly snapshotRate: number
  readonly displayHz: number
  readonly pixelsPerUnit: number
  readonly targets: readonly QualityTarget[]
}
