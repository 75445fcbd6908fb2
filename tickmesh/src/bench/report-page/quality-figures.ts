/**
 * Defines the figures of the quality bench: names, units, targets, which direction is better, and the smallest change
 * that a comparison lists. Report and comparison both use this list.
 */

import type { QualityCell } from '../quality-result.ts'
import { formatValue, withUnit } from './format.ts'

/**
 * Describes one figure of a result. Comparisons ignore changes below `leastChange`, or below `leastRatio` times the old
 * value.
 */
export interface Figure<Cell> {
  readonly id: string
  readonly name: string
  readonly unit: string
  readonly better: 'lower' | 'higher'
  readonly digits: number
  readonly leastChange: number
  readonly leastRatio: number
  read(cell: Cell): number | undefined
}

export interface TargetScope<Cell> {
  readonly limit: number
  readonly where: string
  covers(cell: Cell): boolean
}

export type QualityGroup = 'Time' | 'Inputs' | 'Snapshots' | 'Prediction' | 'Hits' | 'Bytes'

/** A figure that has a heat map. */
export interface MappedFigure<Cell> extends Figure<Cell> {
  readonly about: string
  readonly target?: TargetScope<Cell>
  /** The best possible value, such as 100 %. Set only if higher values are better. */
  readonly best?: number
}

export interface QualityFigure extends MappedFigure<QualityCell> {
  readonly group: QualityGroup
}

const onDatagrams = (cell: QualityCell) => cell.link === 'datagram' && cell.jitterMs <= 50 && cell.lossPct <= 5
const DATAGRAMS = 'datagrams, jitter to 50 ms, loss to 5 %'

export const QUALITY_FIGURES: readonly QualityFigure[] = [
  {
    id: 'clockError',
    group: 'Time',
    name: 'Clock error, p99',
    unit: 'ms',
    about: 'How far the client’s estimate of the server’s clock is off.',
    better: 'lower',
    digits: 1,
    leastChange: 0.5,
    leastRatio: 0.1,
    read: (cell) => cell.clockErrorP99Ms,
    target: {
      limit: 5,
      where: 'datagrams, jitter to 20 ms, loss to 5 %',
      covers: (cell) => onDatagrams(cell) && cell.jitterMs <= 20,
    },
  },
  {
    id: 'interpolationDelay',
    group: 'Time',
    name: 'Interpolation delay',
    unit: 'ms',
    about: 'How far in the past other players are drawn, on average.',
    better: 'lower',
    digits: 0,
    leastChange: 3,
    leastRatio: 0.05,
    read: (cell) => cell.interpolationDelayMs,
  },
  {
    id: 'lateInputs',
    group: 'Inputs',
    name: 'Late inputs',
    unit: '%',
    about: 'Inputs that arrived after their tick was computed, or never.',
    better: 'lower',
    digits: 2,
    leastChange: 0.1,
    leastRatio: 0.15,
    read: (cell) => cell.lateInputsPct,
    target: { limit: 1, where: DATAGRAMS, covers: onDatagrams },
  },
  {
    id: 'excessLead',
    group: 'Inputs',
    name: 'Excess lead',
    unit: 'ms',
    about:
      'How much longer the average lead is than the smallest constant lead that would have kept late inputs at 1 %. Negative if it is shorter.',
    better: 'lower',
    digits: 1,
    leastChange: 1,
    leastRatio: 0.1,
    read: (cell) => cell.excessLeadMs,
    target: { limit: 15, where: DATAGRAMS, covers: onDatagrams },
  },
  {
    id: 'pressToScreen',
    group: 'Inputs',
    name: 'Press to own screen, p99',
    unit: 'frames',
    about: 'Display frames from a press until the player’s own screen shows its effect.',
    better: 'lower',
    digits: 2,
    leastChange: 0.1,
    leastRatio: 0.05,
    read: (cell) => cell.pressToScreenP99Frames,
    target: { limit: 1, where: 'always', covers: () => true },
  },
  {
    id: 'starvation',
    group: 'Snapshots',
    name: 'Starvation',
    unit: '%',
    about: 'Display frames that were extrapolated because the next snapshot had not arrived.',
    better: 'lower',
    digits: 2,
    leastChange: 0.1,
    leastRatio: 0.15,
    read: (cell) => cell.starvationPct,
    target: { limit: 0.5, where: DATAGRAMS, covers: onDatagrams },
  },
  {
    id: 'longestGap',
    group: 'Snapshots',
    name: 'Longest gap',
    unit: 'ms',
    about: 'The longest time that a client went without a new snapshot.',
    better: 'lower',
    digits: 0,
    leastChange: 50,
    leastRatio: 0.25,
    read: (cell) => cell.longestGapMs,
  },
  {
    id: 'corrections',
    group: 'Prediction',
    name: 'Corrections',
    unit: '/min',
    about: 'How often a player’s prediction of its own motion is corrected.',
    better: 'lower',
    digits: 1,
    leastChange: 1,
    leastRatio: 0.15,
    read: (cell) => cell.correctionsPerMinute,
  },
  {
    id: 'unexplained',
    group: 'Prediction',
    name: 'Unexplained corrections',
    unit: '',
    about: 'Corrections that neither a late input nor another player caused.',
    better: 'lower',
    digits: 0,
    leastChange: 1,
    leastRatio: 0,
    read: (cell) => cell.unexplainedCorrections,
    target: { limit: 0, where: DATAGRAMS, covers: onDatagrams },
  },
  {
    id: 'correctionSize',
    group: 'Prediction',
    name: 'Correction size, p99',
    unit: 'px',
    about: 'How far a correction moves the player’s own entity on the screen, before smoothing.',
    better: 'lower',
    digits: 1,
    leastChange: 0.5,
    leastRatio: 0.15,
    read: (cell) => cell.correctionP99Px,
  },
  {
    id: 'hitAgreement',
    group: 'Hits',
    name: 'Hit agreement',
    unit: '%',
    about:
      'How often the server’s verdict equals what the shooter’s screen showed. Counts ordinary shots only: on time, undisturbed, and drawn between two snapshots.',
    better: 'higher',
    best: 100,
    digits: 2,
    leastChange: 0.01,
    leastRatio: 0,
    read: (cell) => cell.hitAgreementPct,
    target: { limit: 100, where: DATAGRAMS, covers: onDatagrams },
  },
  {
    id: 'disturbedHitAgreement',
    group: 'Hits',
    name: 'Hit agreement, disturbed shooters',
    unit: '%',
    about:
      'Hit agreement for shooters that had just been pushed or had a late input. Their client could not know this yet.',
    better: 'higher',
    best: 100,
    digits: 1,
    leastChange: 5,
    leastRatio: 0,
    read: (cell) => (cell.disturbedShots === 0 ? undefined : cell.disturbedHitAgreementPct),
  },
  {
    id: 'otherHitAgreement',
    group: 'Hits',
    name: 'Hit agreement, other shots',
    unit: '%',
    about: 'Hit agreement for all other shots: late, with a changed view stamp, or drawn beyond the newest snapshot.',
    better: 'higher',
    best: 100,
    digits: 1,
    leastChange: 5,
    leastRatio: 0,
    read: (cell) => (cell.otherShots === 0 ? undefined : cell.otherHitAgreementPct),
  },
  {
    id: 'clamped',
    group: 'Hits',
    name: 'Clamped view stamps',
    unit: '%',
    about:
      'View stamps say which snapshots a screen was drawn from. This is the share that the server did not accept and changed.',
    better: 'lower',
    digits: 2,
    leastChange: 0.1,
    leastRatio: 0.15,
    read: (cell) => cell.clampedPct,
    target: {
      limit: 0.5,
      where: `${DATAGRAMS}, round trip to 200 ms`,
      covers: (cell) => onDatagrams(cell) && cell.rttMs <= 200,
    },
  },
  {
    id: 'bytesDown',
    group: 'Bytes',
    name: 'Bytes down',
    unit: 'kB/s',
    about: 'Payload from the server to one client.',
    better: 'lower',
    digits: 2,
    leastChange: 0.02,
    leastRatio: 0.02,
    read: (cell) => cell.bytesPerSecond / 1000,
  },
  {
    id: 'bytesUp',
    group: 'Bytes',
    name: 'Bytes up',
    unit: 'kB/s',
    about: 'Payload from one client to the server.',
    better: 'lower',
    digits: 2,
    leastChange: 0.02,
    leastRatio: 0.02,
    read: (cell) => cell.bytesUpPerSecond / 1000,
  },
]

export function keepsLimit<Cell>(figure: Figure<Cell>, value: number, limit: number): boolean {
  return figure.better === 'lower' ? value <= limit : value >= limit
}

/**
 * Formats a value with its unit. It rounds down if higher values are better, so that 99.99 % never looks like a perfect
 * 100 %.
 */
export function figureText<Cell>(figure: MappedFigure<Cell>, value: number | undefined): string {
  const { best, digits, unit } = figure
  if (typeof value !== 'number' || best === undefined || value >= best)
    return withUnit(formatValue(value, digits), unit)
  const scale = 10 ** digits
  return withUnit(formatValue(Math.floor(value * scale) / scale, digits), unit)
}
