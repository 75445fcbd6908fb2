/**
 * Starts and controls a child process of a bench. The parent sends orders to the process and receives reports from it,
 * over IPC.
 */
import { type ChildProcess, fork } from 'node:child_process'

/** A message from a child process to its parent. `report` says which kind of message it is. */
export interface Report {
  readonly report: string
}

export interface ChildExit {
  readonly code: number | null
  readonly signal: NodeJS.Signals | null
}

/** With this loader, a shard starts in half the time that tsx takes. */
const LOADER = new URL('../../scripts/load-sources.mjs', import.meta.url).href
/** Node flags that every child process gets, even if a test started the parent process without them. */
const FLAGS = ['--conditions=source', '--expose-gc', '--import', LOADER]
/** A script that is JavaScript already runs without the loader, which takes memory. */
const BUILT_FLAGS = ['--expose-gc']
const ANSWER_TIMEOUT_MS = 30_000
const STOP_TIMEOUT_MS = 8_000
const MAX_LAST_WORDS = 2_000

export class Child<Order extends object | string, Reports extends Report> {
  exit: ChildExit | undefined
  /** The last 2,000 characters that the child wrote to stderr. Empty unless the child was started with `quiet`. */
  lastWords = ''
  onReport: (report: Reports) => void = () => {}
  readonly name: string
  private readonly process: ChildProcess
  private stopping = false

  /**
   * `setup` is passed to the child as JSON. `quiet` keeps the child's stderr off the terminal, because a server under
   * attack logs a lot. `flags` are extra flags for Node. `command` is a program that starts Node, such as `nsenter`.
   */
  constructor(
    name: string,
    script: URL,
    setup: object,
    quiet = false,
    flags: readonly string[] = [],
    command: readonly string[] = [],
  ) {
    this.name = name
    const [execPath = '', ...before] = [...command, process.execPath]
    this.process = fork(script, [JSON.stringify(setup)], {
      execPath,
      execArgv: [...before, ...(script.pathname.endsWith('.js') ? BUILT_FLAGS : FLAGS), ...flags],
      env: { ...process.env, NODE_ENV: 'production' },
      stdio: ['ignore', 'inherit', quiet ? 'pipe' : 'inherit', 'ipc'],
      // Some reports contain megabytes of integers, for which JSON would be slow.
      serialization: 'advanced',
    })
    this.process.stderr?.on('data', (chunk: Buffer) => {
      this.lastWords = (this.lastWords + chunk.toString('utf8')).slice(-MAX_LAST_WORDS)
    })
    this.process.on('message', (message) => this.onReport(message as Reports))
    this.process.on('exit', (code, signal) => {
      this.exit = { code, signal }
    })
  }

  /** True if the process ended although the parent did not stop it. */
  get crashed(): boolean {
    return this.exit !== undefined && !this.stopping
  }

  get pid(): number {
    return this.process.pid ?? 0
  }

  /** Sends SIGKILL, SIGSTOP or SIGCONT to the process. If SIGKILL ends the process, it does not count as crashed. */
  signal(signal: NodeJS.Signals): void {
    if (signal === 'SIGKILL') this.stopping = true
    this.process.kill(signal)
  }

  /** Calls `run` when the process ends, or at once if it has already ended. */
  onceGone(run: () => void): void {
    if (this.exit === undefined) this.process.once('exit', run)
    else run()
  }

  order(order: Order): void {
    if (this.process.connected) this.process.send(order)
  }

  /**
   * Sends the order and resolves with the next report of the given kind. Rejects if the process ends first, or does not
   * answer in time.
   */
  ask<Kind extends Reports['report']>(
    kind: Kind,
    order?: Order,
    timeoutMs = ANSWER_TIMEOUT_MS,
  ): Promise<Extract<Reports, { report: Kind }>> {
    return new Promise((resolve, reject) => {
      const { process: child } = this
      const done = () => {
        clearTimeout(timeout)
        child.off('message', onMessage)
        child.off('exit', onExit)
      }
      const onMessage = (message: unknown) => {
        const report = message as Reports
        if (report.report !== kind) return
        done()
        resolve(report as Extract<Reports, { report: Kind }>)
      }
      const fail = (problem: string) => {
        done()
        reject(new Error(`the ${this.name} process ${problem}.`))
      }
      const onExit = () =>
        fail(
          `ended before it answered. Fix the error that it printed${this.lastWords === '' ? ' above' : `: ${this.lastWords}`}`,
        )
      const timeout = setTimeout(
        () =>
          fail(`sent no "${kind}" report within ${timeoutMs} ms. Look at what it printed, or try a less busy machine`),
        timeoutMs,
      )
      child.on('message', onMessage)
      child.on('exit', onExit)
      if (this.exit !== undefined) onExit()
      else if (order !== undefined) this.order(order)
    })
  }

  /** Asks the process to end and waits until it has. Kills it after 8 seconds. */
  async stop(order: Order): Promise<void> {
    this.stopping = this.exit === undefined
    if (this.exit !== undefined) return
    const exited = new Promise((resolve) => this.process.once('exit', resolve))
    this.order(order)
    const kill = setTimeout(() => this.process.kill('SIGKILL'), STOP_TIMEOUT_MS)
    await exited
    clearTimeout(kill)
  }
}
