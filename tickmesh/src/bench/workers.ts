/** The child processes of a bench. Each answers one task at a time. */
import { type ChildProcess, fork } from 'node:child_process'
import { fileURLToPath } from 'node:url'

const MOST_LAST_WORDS = 2_000

export interface WorkerProgram {
  readonly file: URL
  /** Flags for Node. */
  readonly flags: readonly string[]
  /** Keeps the output of the process off the terminal, because a game may print in each tick. */
  readonly isQuiet?: boolean
}

/** A process ended, or did not answer. */
class WorkerError extends Error {
  override readonly name = 'WorkerError'
}

export class Worker<Task extends object, Report> {
  readonly #child: ChildProcess
  readonly #ended: Promise<never>
  #lastWords = ''

  constructor({ file, flags, isQuiet = false }: WorkerProgram) {
    const child = fork(fileURLToPath(file), {
      execArgv: [...flags],
      stdio: isQuiet ? ['ignore', 'ignore', 'pipe', 'ipc'] : 'inherit',
    })
    this.#child = child
    child.stderr?.on('data', (chunk: Buffer) => {
      this.#lastWords = (this.#lastWords + chunk.toString('utf8')).slice(-MOST_LAST_WORDS)
    })
    process.setMaxListeners(process.getMaxListeners() + 1).once('exit', this.end)
    this.#ended = new Promise((_resolve, reject) => {
      child.on('error', reject)
      child.on('close', (code, signal) => {
        process.off('exit', this.end).setMaxListeners(process.getMaxListeners() - 1)
        const printed = this.#lastWords === '' ? '' : ` It printed:\n${this.#lastWords.trimEnd()}`
        reject(new WorkerError(`A process of the bench ended with ${signal ?? `code ${code}`}.${printed}`))
      })
    })
    this.#ended.catch(() => {})
  }

  /** Rejects with a `WorkerError` if the process ends first, or does not answer within `mostMs`. */
  ask(task: Task, mostMs?: number): Promise<Report> {
    let timer: NodeJS.Timeout | undefined
    const answer = new Promise<Report>((resolve, reject) => {
      this.#child.once('message', (report) => resolve(report as Report))
      // If the message cannot be sent, the process has ended, and `#ended` says why.
      this.#child.send(task, () => {})
      if (mostMs === undefined) return
      const silence = `A process of the bench did not answer within ${Math.round(mostMs / 1000)} s.`
      timer = setTimeout(() => reject(new WorkerError(`${silence} Look for an endless loop in the game.`)), mostMs)
    })
    return Promise.race([answer, this.#ended]).finally(() => clearTimeout(timer))
  }

  /** Kills the process, because one that is in an endless loop would not follow a request. */
  readonly end = (): void => void this.#child.kill('SIGKILL')
}

/** Gives each task to the next free worker. Resolves with the results in the order of `tasks`. */
export async function shareOut<W, Task, Result>(
  workers: readonly W[],
  tasks: readonly Task[],
  run: (worker: W, task: Task) => Promise<Result>,
): Promise<Result[]> {
  const results: Result[] = []
  const waiting = tasks.entries()
  await Promise.all(
    workers.map(async (worker) => {
      for (const [index, task] of waiting) results[index] = await run(worker, task)
    }),
  )
  return results
}
