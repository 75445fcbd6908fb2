/** A child process that plays football matches and sends back their counts. */
import { countMatch, type MatchCounts } from './figures.ts'
import { type MatchSettings, playMatch } from './match.ts'

export interface MatchTask {
  readonly index: number
  readonly settings: MatchSettings
}

export interface MatchReport extends MatchTask {
  readonly counts: MatchCounts
}

process.on('message', (task: MatchTask) => {
  void playMatch(task.settings).then((trace) => process.send?.({ ...task, counts: countMatch(trace) }))
})
