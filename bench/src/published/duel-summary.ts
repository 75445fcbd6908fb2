/** The duel in real time: hits and latency, with a row for each network. */
import { mean } from '../figures.ts'
import { CONTENDER_NAMES, NETWORKS } from '../latency/duel/duel-plan.ts'
import { methodText, timersLateMs } from '../latency/duel/duel-table.ts'
import { LATE_TIMERS_MS } from '../latency/timer-lateness.ts'
import { NO_FIGURE, numberText, tableText } from './cells.ts'
import type { Sources } from './sources.ts'

export function duelSummary(sources: Sources): string {
  const [result] = sources.outputs('duel')
  if (result === undefined) return 'No figures.'
  const lines = NETWORKS.map((network) => {
    const rows = result.rows.filter((row) => row.network === network)
    const isValid = timersLateMs(rows) <= LATE_TIMERS_MS
    if (!isValid) sources.leaveOut('duel', `\`${network}\``, ['the machine was busy'])
    const cells = rows.map(({ rounds }) => {
      const [hitsPct, latencyMs] = [mean(rounds.map((one) => one.hitsPct)), mean(rounds.map((one) => one.latencyMs))]
      return isValid ? `${numberText(hitsPct, 1)} % at ${numberText(latencyMs)} ms` : NO_FIGURE
    })
    return [`\`${network}\``, ...cells]
  })
  return `${tableText(['network', ...CONTENDER_NAMES], lines)}\n\n${methodText(result)}`
}
