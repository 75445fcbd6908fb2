/** A worker that plays an author's game in virtual time. */
import { answerTasks } from '../answer-tasks.ts'
import { gameCopy } from '../game-copy.ts'
import { type FirstLook, firstLook } from './first-look.ts'
import { type PlayedCell, playCell } from './play-cell.ts'
import type { MatchSettings } from './virtual-match.ts'

export interface GridTasks {
  look(settings: MatchSettings): Promise<FirstLook>
  play(task: MatchSettings & { readonly seconds: number }): Promise<PlayedCell>
}

answerTasks<GridTasks>({
  look: async (settings) => firstLook(await gameCopy(settings.choices.file, 'server'), settings),
  play: async (task) => playCell(await gameCopy(task.choices.file, 'server'), task, task.seconds),
})
