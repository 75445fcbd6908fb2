/**
 * Starts and controls the process of one shard. If the supervisor dies, the shard ends, too, even while it is frozen.
 */
import { type ChildProcess, fork, spawn } from 'node:child_process'
import { createInterface } from 'node:readline'
import type { Variables } from '@tickmesh/server'
import { type ShardMessage, type ShardReport, SUPERVISED, type SupervisorMessage } from './messages.ts'
import type { ShardRow, ShardState } from './table.ts'

/**
 * How long a shard may take to stop, in ms, before it is killed. Players need time to leave, and the shard to leave the
 * cluster.
 */
const STOP_MS = 9_000
/**
 * A shell script that runs while a shard is frozen. If the supervisor dies, `read` ends, and the script kills the
 * shard. `$0` is the shard's process id.
 */
const WATCH = 'read _; kill -KILL "$0"'

export interface ShardProcessEvents {
  ended(shard: ShardProcess): void
  /** Called when the shard cannot start. Its process ends afterwards. */
  failed(shard: ShardProcess, problem: string): void
  said(line: string): void
}

/** Which shard to start, and of which build. */
export interface ShardPlan {
  readonly name: string
  /** Its number in commands. */
  readonly key: string
  readonly program: string
}

export class ShardProcess implements ShardPlan {
  readonly name: string
  readonly key: string
  readonly program: string
  report: ShardReport | undefined
  problem: string | undefined
  private readonly child: ChildProcess
  private watch: ChildProcess | undefined
  private wish: 'run' | 'drain' | 'stop' = 'run'
  private gone = false

  /**
   * `args` are the flags of `npm run shard`. `secrets`, such as the cluster's key, are passed in the environment,
   * because other users can see a process's arguments.
   */
  constructor(
    { name, key, program }: ShardPlan,
    args: readonly string[],
    secrets: Variables,
    events: ShardProcessEvents,
  ) {
    this.key = key
    this.name = name
    this.program = program
    this.child = fork(program, args, {
      // A built image runs without tsx, and on the built package.
      execArgv: program.endsWith('.ts') ? process.execArgv : [],
      env: { ...process.env, ...secrets, [SUPERVISED]: 'yes' },
      // The shard gets its own process group, so that Ctrl-C only reaches the supervisor.
      detached: true,
      // Capture the shard's output, which would break the table.
      silent: true,
    })
    for (const input of [this.child.stdout, this.child.stderr])
      if (input !== null) createInterface({ input }).on('line', (line) => line !== '' && events.said(line))
    this.child.on('message', (message: ShardMessage) => {
      if (message.t === 'report') this.report = message
      else {
        this.problem = message.problem
        events.failed(this, message.problem)
      }
    })
    this.child.once('exit', () => {
      this.gone = true
      this.unwatch()
      events.ended(this)
    })
  }

  get row(): ShardRow {
    return { name: this.name, pid: this.child.pid, state: this.state, report: this.report }
  }

  get state(): ShardState {
    if (this.gone) return this.wish !== 'run' && this.child.exitCode === 0 ? 'left' : 'dead'
    if (this.watch !== undefined) return 'frozen'
    if (this.wish !== 'run') return this.wish === 'drain' ? 'draining' : 'stopping'
    return this.report === undefined ? 'starting' : 'running'
  }

  get isGone(): boolean {
    return this.gone
  }

  tell(message: SupervisorMessage): void {
    if (!this.gone && this.child.connected) this.child.send(message)
  }

  kill(): void {
    this.child.kill('SIGKILL')
  }

  /** Pauses the process, as a debugger does; a second call lets it continue. */
  toggleFreeze(): void {
    if (this.watch !== undefined) {
      this.unwatch()
      this.child.kill('SIGCONT')
      return
    }
    const stdio: ['pipe', 'ignore', 'ignore'] = ['pipe', 'ignore', 'ignore']
    this.watch = spawn('sh', ['-c', WATCH, String(this.child.pid)], { stdio, detached: true })
    this.child.kill('SIGSTOP')
  }

  drain(timeoutMs: number): void {
    this.wish = 'drain'
    this.tell({ t: 'drain', timeoutMs })
  }

  /** Stops the shard. Resolves with false if it had to be killed. */
  async stop(): Promise<boolean> {
    if (this.gone) return true
    const ended = new Promise((resolve) => this.child.once('exit', resolve))
    if (this.watch !== undefined) this.toggleFreeze()
    this.wish = 'stop'
    this.child.kill('SIGTERM')
    let forced = false
    const giveUp = setTimeout(() => {
      forced = true
      this.kill()
    }, STOP_MS)
    await ended
    clearTimeout(giveUp)
    return !forced
  }

  private unwatch(): void {
    this.watch?.kill('SIGKILL')
    this.watch = undefined
  }
}
