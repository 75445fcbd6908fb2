/**
 * Defines the figures of the quality bench: names, units, targets, which direction is better, and the smallest change
 * that a comparison lists. Report and comparison both use this list.
 */

import { fieldFigure, type MappedFigure } from '../../../tickmesh/src/commands/bench/report-page/metric.ts'
import type { QualityCell } from '../quality/quality-result.ts'

/** In the order of the report. */
const GROUPS = ['Inputs', 'Snapshots', 'Time', 'Prediction', 'Hits', 'Bytes'] as const

export interface QualityFigure extends MappedFigure<QualityCell> {
  readonly group: (typeof GROUPS)[number]
}

const onDatagrams = (cell: QualityCell) => cell.link === 'datagram' && cell.jitterMs <= 50 && cell.lossPct <= 5
const DATAGRAMS = 'datagrams, jitter to 50 ms, loss to 5 %'
/** Only these buffers try to cover lost packets. */
const WITH_LONG_BUFFERS = {
  where: `${DATAGRAMS}, with --guessed`,
  covers: (cell: QualityCell) => onDatagrams(cell) && cell.runsLateInputs !== true,
}

export const QUALITY_FIGURES: readonly QualityFigure[] = [
  {
    ...fieldFigure<QualityCell>('clockErrorP99Ms', 'Clock error, p99', 'ms', 1, [0.5, 0.1]),
    id: 'clockError',
    group: 'Time',
    about: 'How far the client’s estimate of the server’s clock is off.',
    target: {
      limit: 5,
      where: 'datagrams, jitter to 20 ms, loss to 5 %',
      covers: (cell) => onDatagrams(cell) && cell.jitterMs <= 20,
    },
  },
  {
    ...fieldFigure<QualityCell>('interpolationDelayMs', 'Interpolation delay', 'ms', 0, [3, 0.05]),
    id: 'interpolationDelay',
    group: 'Time',
    about: 'How far in the past other players are drawn, on average.',
  },
  {
    ...fieldFigure<QualityCell>('lateInputsPct', 'Late inputs', '%', 2, [0.1, 0.15]),
    id: 'lateInputs',
    group: 'Inputs',
    about: 'Inputs that arrived after their tick was computed, or never.',
    target: { limit: 1, ...WITH_LONG_BUFFERS },
  },
  {
    ...fieldFigure<QualityCell>('excessLeadMs', 'Excess lead', 'ms', 1, [1, 0.1]),
    id: 'excessLead',
    group: 'Inputs',
    about:
      'How much longer the average lead is than the smallest constant lead that would have kept late inputs at 1 %. Negative if it is shorter.',
    target: { limit: 15, where: DATAGRAMS, covers: onDatagrams },
  },
  {
    ...fieldFigure<QualityCell>('pressToScreenP99Frames', 'Press to own screen, p99', 'frames', 2, [0.1, 0.05]),
    id: 'pressToScreen',
    group: 'Inputs',
    about: 'Display frames from a press until the player’s own screen shows its effect.',
    target: { limit: 1, where: 'always', covers: () => true },
  },
  {
    ...fieldFigure<QualityCell>('starvationPct', 'Starvation', '%', 2, [0.1, 0.15]),
    id: 'starvation',
    group: 'Snapshots',
    about: 'Display frames that were extrapolated because the next snapshot had not arrived.',
    target: { limit: 1, ...WITH_LONG_BUFFERS },
  },
  {
    ...fieldFigure<QualityCell>('longestGapMs', 'Longest gap', 'ms', 0, [50, 0.25]),
    id: 'longestGap',
    group: 'Snapshots',
    about: 'The longest time that a client went without a new snapshot.',
  },
  {
    ...fieldFigure<QualityCell>('correctionsPerMinute', 'Corrections', '/min', 1, [1, 0.15]),
    id: 'corrections',
    group: 'Prediction',
    about: 'How often a player’s prediction of its own motion is corrected.',
  },
  {
    ...fieldFigure<QualityCell>('unexplainedCorrections', 'Unexplained corrections', '', 0, [1, 0]),
    id: 'unexplained',
    group: 'Prediction',
    about: 'Corrections that neither a late input nor another player caused.',
    target: { limit: 0, where: DATAGRAMS, covers: onDatagrams },
  },
  {
    ...fieldFigure<QualityCell>('correctionP99Px', 'Correction size, p99', 'px', 1, [0.5, 0.15]),
    id: 'correctionSize',
    group: 'Prediction',
    about: 'How far a correction moves the player’s own entity on the screen, before smoothing.',
  },
  {
    ...fieldFigure<QualityCell>('hitAgreementPct', 'Hit agreement', '%', 2, [0.01, 0]),
    id: 'hitAgreement',
    group: 'Hits',
    about:
      'How often the server’s verdict equals what the shooter’s screen showed, at both ends of the ray. Counts ordinary shots only: on time, undisturbed, and drawn between two snapshots.',
    better: 'higher',
    best: 100,
    target: { limit: 100, where: DATAGRAMS, covers: onDatagrams },
  },
  {
    ...fieldFigure<QualityCell>('disturbedHitAgreementPct', 'Hit agreement, disturbed shooters', '%', 1, [5, 0]),
    id: 'disturbedHitAgreement',
    group: 'Hits',
    about:
      'Hit agreement for shooters that had just been pushed or had a late input. Their client could not know this yet, or was still smoothing the correction.',
    better: 'higher',
    best: 100,
    read: (cell) => (cell.disturbedShots === 0 ? undefined : cell.disturbedHitAgreementPct),
  },
  {
    ...fieldFigure<QualityCell>('otherHitAgreementPct', 'Hit agreement, other shots', '%', 1, [5, 0]),
    id: 'otherHitAgreement',
    group: 'Hits',
    about: 'Hit agreement for all other shots: late, with a changed view stamp, or drawn beyond the newest snapshot.',
    better: 'higher',
    best: 100,
    read: (cell) => (cell.otherShots === 0 ? undefined : cell.otherHitAgreementPct),
  },
  {
    ...fieldFigure<QualityCell>('clampedPct', 'Clamped view stamps', '%', 2, [0.1, 0.15]),
    id: 'clamped',
    group: 'Hits',
    about:
      'View stamps say which snapshots a screen was drawn from. This is the share that the server did not accept and changed.',
    target: {
      limit: 0.5,
      where: `${DATAGRAMS}, round trip to 200 ms`,
      covers: (cell) => onDatagrams(cell) && cell.rttMs <= 200,
    },
  },
  {
    ...fieldFigure<QualityCell>('bytesPerSecond', 'Bytes down', 'kB/s', 2, [0.02, 0.02]),
    id: 'bytesDown',
    group: 'Bytes',
    about: 'Payload from the server to one client.',
  },
  {
    ...fieldFigure<QualityCell>('bytesUpPerSecond', 'Bytes up', 'kB/s', 2, [0.02, 0.02]),
    id: 'bytesUp',
    group: 'Bytes',
    about: 'Payload from one client to the server.',
  },
]

export const QUALITY_GROUPS = GROUPS.map((name) => ({
  name,
  figures: QUALITY_FIGURES.filter(({ group }) => group === name),
}))
