/** A worker that plays an author's game in virtual time. */

import { answerTasks } from '../game-worker.ts'
import { gameCopy } from '../load-game-in-worker.ts'
import { type Calibration, calibrate } from './calibration-run.ts'
import { type PlayedCell, playCell } from './measure-network-condition.ts'
import type { MatchSettings } from './virtual-time-match.ts'

export interface GridTasks {
  look(settings: MatchSettings): Promise<Calibration>
  play(task: MatchSettings & { readonly seconds: number }): Promise<PlayedCell>
}

answerTasks<GridTasks>({
  look: async (settings) => calibrate(await gameCopy(settings.choices.file, 'server'), settings),
  play: async (task) => playCell(await gameCopy(task.choices.file, 'server'), task, task.seconds),
})
