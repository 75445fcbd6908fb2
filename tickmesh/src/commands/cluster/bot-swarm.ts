/** Starts the process with the players that fill a cluster, reports if it dies, and stops it. */
import { type ChildProcess, fork } from 'node:child_process'
import { once } from 'node:events'
import { createInterface } from 'node:readline'
import { RUNS_FROM_SOURCES } from '../../project/runs-from-sources.ts'

const STOP_MS = 2000

export interface SwarmPlan {
  /** The module that exports the game, and perhaps its bots. */
  readonly file: string
  /** Each bot joins by one of these URLs, and tries the next URL when that fails. */
  readonly urls: readonly string[]
  readonly count: number
  /** The bots play in this many rooms, or in more if they do not fit. Without it, all play in the room `main`. */
  readonly rooms?: number
  readonly sendsMessages: boolean
  readonly auth?: string | undefined
}

export class BotSwarm {
  readonly #child: ChildProcess
  #plan: SwarmPlan
  #isStopping = false

  /** `print` gets the problems of the bots, line by line. */
  constructor(plan: SwarmPlan, print: (line: string) => void) {
    const execArgv = process.execArgv.filter((flag) => !flag.startsWith('--watch'))
    const program = new URL(`bots-process.${RUNS_FROM_SOURCES ? 'ts' : 'js'}`, import.meta.url)
    // The standard output is dropped, because a game may print in each tick.
    const child = fork(program, { execArgv, stdio: ['ignore', 'ignore', 'pipe', 'ipc'] })
    this.#child = child
    this.#plan = plan
    if (child.stderr !== null) createInterface({ input: child.stderr }).on('line', (line) => line !== '' && print(line))
    child.once('exit', (code, signal) => {
      if (!this.#isStopping)
        print(`Their process ended (${signal ?? `exit ${code}`}). The matches continue without them.`)
    })
    child.send(plan, () => {})
  }

  /** Sets the build and the servers for bots that join from now on. Bots that play keep their seats, as people do. */
  follow(file: string, urls: readonly string[]): void {
    if (urls.length === 0 || (file === this.#plan.file && urls.join() === this.#plan.urls.join())) return
    this.#plan = { ...this.#plan, file, urls }
    this.#child.send(this.#plan, () => {})
  }

  /** Tells the bots to leave, and resolves when their process has ended. After two seconds, it is killed. */
  async stop(): Promise<void> {
    this.#isStopping = true
    const child = this.#child
    if (child.exitCode !== null || child.signalCode !== null) return
    const gone = once(child, 'exit')
    // On Windows, each signal ends a process at once, and the rooms would keep the bots' seats.
    if (process.platform === 'win32' && child.connected) child.disconnect()
    else child.kill('SIGTERM')
    const giveUp = setTimeout(() => child.kill('SIGKILL'), STOP_MS)
    await gone
    clearTimeout(giveUp)
  }
}
