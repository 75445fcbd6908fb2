/** Both ends of a worker that runs an author's game, whose code may throw at any time. */
import { ProjectError } from '../project/project-error.ts'
import { RUNS_FROM_SOURCES } from '../project/runs-from-sources.ts'
import { GameErrors } from '../testing/game-errors.ts'
import { explainError } from '../vite/explain-error.ts'
import { Worker } from './workers.ts'

type Answer = { readonly result: unknown } | { readonly failure: string }

/** What a worker can do, by name. */
type TaskList<Tasks> = Record<keyof Tasks, (given: never) => Promise<unknown>>

interface Task<Tasks> {
  readonly name: keyof Tasks
  readonly given: unknown
}

/** The errors that the game's code has thrown in this process. */
export const gameErrors = new GameErrors()

/** Call this in the worker. A task fails if the game's code has thrown since the last answer. */
export function answerTasks<Tasks extends TaskList<Tasks>>(tasks: Tasks): void {
  // Errors then name the author's files and lines.
  process.setSourceMapsEnabled(true)
  process.on('uncaughtException', gameErrors.add)
  process.on('disconnect', () => process.exit())
  process.on('message', ({ name, given }: Task<Tasks>) => {
    const answer = (own: Answer): void => {
      const error = gameErrors.take()
      process.send?.(error === undefined ? own : failureOf(error))
    }
    tasks[name](given as never).then(
      (result) => answer({ result }),
      (error: unknown) => answer(failureOf(error)),
    )
  })
}

function failureOf(error: unknown): { readonly failure: string } {
  if (error instanceof ProjectError) return { failure: error.message }
  const { message } = explainError(error, process.cwd())
  return { failure: `The game threw an error: ${message}\nMend it first. "npx tickmesh check" may say more.` }
}

/** The parent's end. */
export class GameWorker<Tasks extends TaskList<Tasks>> {
  readonly #worker: Worker<Task<Tasks>, Answer>

  /** `name` is the worker's file without its ending, and `base` the URL of a file beside it. */
  constructor(name: string, base: string) {
    const file = new URL(`${name}.${RUNS_FROM_SOURCES ? 'ts' : 'js'}`, base)
    this.#worker = new Worker({ file, flags: [...process.execArgv, '--expose-gc'], isQuiet: true })
  }

  /** Rejects with a `ProjectError` if the game throws, ends the process, or takes more than `mostMs`. */
  async ask<Name extends keyof Tasks>(
    name: Name,
    given: Parameters<Tasks[Name]>[0],
    mostMs: number,
  ): Promise<Awaited<ReturnType<Tasks[Name]>>> {
    const answer = await this.#worker.ask({ name, given }, mostMs).catch((error: Error) => ({ failure: error.message }))
    if ('failure' in answer) throw new ProjectError(answer.failure)
    return answer.result as Awaited<ReturnType<Tasks[Name]>>
  }

  end(): void {
    this.#worker.end()
  }
}
