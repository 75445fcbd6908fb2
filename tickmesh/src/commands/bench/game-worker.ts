/** Both ends of a worker that runs an author's game, whose code may throw at any time. */

import { type Functions, ProcessRpc } from '../../processes/process-rpc.ts'
import { ProjectError } from '../../project/project-error.ts'
import { RUNS_FROM_SOURCES } from '../../project/runs-from-sources.ts'
import { GameErrorCollector } from '../../testing/game-error-collector.ts'
import { explainError } from '../../vite/explain-error.ts'
import { Worker } from './workers.ts'

/** The errors that the game's code has thrown in this process. */
export const gameErrorCollector = new GameErrorCollector()

/** Call this in the worker. A task fails if the game's code has thrown since the last answer. */
export function answerTasks<Tasks extends Record<keyof Tasks, (given: never) => Promise<unknown>>>(tasks: Tasks): void {
  // Errors then name the author's files and lines.
  process.setSourceMapsEnabled(true)
  process.on('uncaughtException', gameErrorCollector.add)
  process.on('disconnect', () => process.exit())
  const watched = (name: string) => (given: never) => tasks[name as keyof Tasks](given).finally(throwGameError)
  new ProcessRpc(process, Object.fromEntries(Object.keys(tasks).map((name) => [name, watched(name)])), failureOf)
}

function throwGameError(): void {
  const error = gameErrorCollector.take()
  if (error !== undefined) throw error
}

function failureOf(error: unknown): string {
  if (error instanceof ProjectError) return error.message
  const { message } = explainError(error, process.cwd())
  return `The game threw an error: ${message}\nMend it first. "npx tickmesh check" may say more.`
}

/** Starts the worker whose file is `NAME-process`, beside the file at the URL `base`. */
export function gameWorker<Tasks extends Functions<Tasks>>(
  name: string,
  base: string,
  nodeFlags: readonly string[] = [],
  env = process.env,
): Worker<Tasks> {
  const file = new URL(`${name}-process.${RUNS_FROM_SOURCES ? 'ts' : 'js'}`, base)
  return new Worker(name, file, { execArgv: [...process.execArgv, '--expose-gc', ...nodeFlags], env, isQuiet: true })
}
