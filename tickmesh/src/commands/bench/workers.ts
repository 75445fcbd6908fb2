/** The child processes of a bench, whose functions the parent calls. */
import { type ChildProcess, type ForkOptions, fork } from 'node:child_process'
import pTimeout from 'p-timeout'
import { type Functions, ProcessRpc } from '../../processes/process-rpc.ts'
import { ProjectError } from '../../project/project-error.ts'

const MAX_LAST_WORDS = 2_000

export interface WorkerOptions extends ForkOptions {
  readonly args?: readonly string[]
  /** Keeps the output of the process off the terminal, because a game may print in each tick. */
  readonly isQuiet?: boolean
  /** How long a call may take, unless it says so itself. Without it, there is no limit. */
  readonly patienceMs?: number
}

type Question<Call extends (given: never) => unknown> =
  Parameters<Call> extends [] ? [given?: undefined, mostMs?: number] : [given: Parameters<Call>[0], mostMs?: number]

export class Worker<Theirs extends Functions<Theirs>> {
  /** The end of what a quiet process has written to stderr. */
  lastWords = ''
  protected readonly process: ChildProcess
  readonly #processRpc: ProcessRpc<Theirs>
  readonly #ended: Promise<never>
  readonly #patienceMs: number | undefined

  /** `name` is for errors. The process is killed when the bench's own process ends. */
  constructor(name: string, file: URL, { args = [], isQuiet = false, patienceMs, ...options }: WorkerOptions) {
    const output = isQuiet ? (['ignore', 'pipe'] as const) : (['inherit', 'inherit'] as const)
    const child = fork(file, args, { ...options, stdio: ['ignore', ...output, 'ipc'] })
    this.process = child
    this.#patienceMs = patienceMs
    // If a message cannot be sent, the process has ended, and `#ended` says why.
    const send = (message: object) => child.send(message, () => {})
    this.#processRpc = new ProcessRpc({ on: (event, listener) => child.on(event, listener), send }, {}, String)
    child.stderr?.on('data', (chunk: Buffer) => {
      this.lastWords = (this.lastWords + chunk.toString('utf8')).slice(-MAX_LAST_WORDS)
    })
    process.setMaxListeners(process.getMaxListeners() + 1).once('exit', this.end)
    this.#ended = new Promise((_resolve, reject) => {
      child.on('error', reject)
      child.on('close', (code, signal) => {
        process.off('exit', this.end).setMaxListeners(process.getMaxListeners() - 1)
        const printed = this.lastWords === '' ? '' : ` It printed:\n${this.lastWords.trimEnd()}`
        reject(new ProjectError(`The bench's ${name} process ended with ${signal ?? `code ${code}`}.${printed}`))
      })
    })
    this.#ended.catch(() => {})
  }

  /** Rejects with a `ProjectError` if the function throws, if the process ends first, or after `mostMs`. */
  ask<Name extends keyof Theirs & string>(
    name: Name,
    ...[given, maxMs = this.#patienceMs]: Question<Theirs[Name]>
  ): Promise<Awaited<ReturnType<Theirs[Name]>>> {
    const answer = Promise.race([this.#processRpc.ask(name, given as never), this.#ended])
    if (maxMs === undefined) return answer
    const silence = `A process of the bench did not answer "${name}" within ${Math.round(maxMs / 1000)} s.`
    const remedy = 'Look for an endless loop in the game, or try a less busy machine.'
    return pTimeout(answer, { milliseconds: Math.max(1, maxMs), message: new ProjectError(`${silence} ${remedy}`) })
  }

  /** Kills the process, because a process in an endless loop would not follow a request. */
  readonly end = (): void => void this.process.kill('SIGKILL')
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
