import { styleText } from 'node:util'
import { heading, table } from '../report.ts'
import type { QualityCell, QualityResult } from './quality-result.ts'

export function showQuality({ cells, targets }: QualityResult): void {
  for (const link of ['datagram', 'ordered'] as const) {
    const rows = cells.filter((cell) => cell.link === link)
    if (rows.length === 0) continue
    heading(link === 'datagram' ? 'Datagram links' : 'Ordered links (WebSocket): a lost packet delays all behind it')
    table([COLUMNS.map(([name]) => name), ...rows.map((cell) => COLUMNS.map(([, read]) => String(read(cell))))])
  }
  heading('Targets')
  table([
    ['', 'worst', 'target', 'worst cell'],
    ...targets.map(({ name, unit, limit, worst, worstCell, passed }) => [
      name,
      styleText(passed ? 'green' : 'red', `${worst} ${unit}`.trim()),
      `${limit} ${unit}`.trim(),
      styleText('dim', worstCell),
    ]),
  ])
}

const COLUMNS: readonly (readonly [string, (cell: QualityCell) => number | string])[] = [
  ['rtt/jitter/loss', ({ rttMs, jitterMs, lossPct }) => `${rttMs}/${jitterMs}/${lossPct}`],
  ['clock error p50', (cell) => cell.clockErrorP50Ms],
  ['p99 ms', (cell) => cell.clockErrorP99Ms],
  ['late %', (cell) => cell.lateInputsPct],
  ['lead', (cell) => cell.leadMs],
  ['excess', (cell) => cell.excessLeadMs],
  ['starved %', (cell) => cell.starvationPct],
  ['interp.', (cell) => cell.interpolationDelayMs],
  ['corr/min', (cell) => cell.correctionsPerMinute],
  ['by others', (cell) => cell.interferencePerMinute],
  ['by late input', (cell) => cell.latenessPerMinute],
  ['unexplained', (cell) => cell.unexplainedCorrections],
  ['size p99', (cell) => cell.correctionP99],
  ['hits agree %', (cell) => cell.hitAgreementPct],
  ['shots', (cell) => cell.shotsCompared],
  ['disturbed', (cell) => `${cell.disturbedHitAgreementPct}/${cell.disturbedShots}`],
  ['other', (cell) => `${cell.otherHitAgreementPct}/${cell.otherShots}`],
  ['lost', (cell) => cell.shotsLost],
  ['clamped %', (cell) => cell.clampedPct],
  ['B/s down', (cell) => cell.bytesPerSecond],
  ['up', (cell) => cell.bytesUpPerSecond],
  ['press', (cell) => cell.pressToScreenP99Frames],
  ['max gap', (cell) => cell.longestGapMs],
]
