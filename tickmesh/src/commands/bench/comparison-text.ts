/** Prints what `--compare` has found. */
import { styleText } from 'node:util'
import type { Comparison } from './compare-results.ts'
import { formatValue, withUnit } from './report-page/format.ts'
import { heading } from './terminal.ts'

const SHOWN_CHANGES = 40

export function showComparison(comparison: Comparison): void {
  heading('Compared with the older result')
  for (const line of formatComparison(comparison)) console.log(`  ${line}`)
}

export function formatComparison(comparison: Comparison): string[] {
  const { changes, unchanged, missing, added, notCompared, settings } = comparison
  const better = changes.filter((change) => change.better).length
  const worse = changes.length - better
  const lines = [
    [
      styleText(worse > 0 ? 'red' : 'dim', `${worse} worse`),
      styleText(better > 0 ? 'green' : 'dim', `${better} better`),
      styleText('dim', `${unchanged} unchanged`),
    ].join(', '),
  ]
  for (const setting of settings) lines.push(styleText('yellow', `different setting: ${setting}`))
  const width = Math.max(0, ...changes.slice(0, SHOWN_CHANGES).map(({ figure }) => figure.length))
  for (const change of changes.slice(0, SHOWN_CHANGES)) {
    const { figure, unit, digits, old, now, cell } = change
    const values = `${formatValue(old, digits)} → ${withUnit(formatValue(now, digits), unit)}`
    const sign = change.better ? styleText('green', '+ better') : styleText('red', '- worse ')
    lines.push(`${sign}  ${figure.padEnd(width)}  ${values}  ${styleText('dim', cell)}`)
  }
  if (changes.length > SHOWN_CHANGES) lines.push(styleText('dim', `and ${changes.length - SHOWN_CHANGES} more`))
  if (missing.length > 0) lines.push(styleText('yellow', `only in the old result: ${missing.join('; ')}`))
  if (added.length > 0) lines.push(styleText('dim', `only in the new result: ${added.join('; ')}`))
  if (notCompared.length > 0) lines.push(styleText('dim', `no value on one side: ${notCompared.join('; ')}`))
  return lines
}
