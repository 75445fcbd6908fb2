/** Starts and kills the process of a real store, such as etcd. */
import { type ChildProcess, type SpawnOptions, spawn } from 'node:child_process'
import { setTimeout as wait } from 'node:timers/promises'

const PATIENCE_MS = 45_000
const KEPT_OUTPUT_CHARS = 2_000

/** Loads the script that finds programs. It is no part of this package, so it is not imported by name. */
export function storePrograms(): Promise<{ findServer(name: 'etcd'): string | undefined }> {
  return import(new URL('../../../scripts/install/servers.mjs', import.meta.url).href)
}

export class StoreProcess {
  private readonly spawn: () => ChildProcess
  private readonly crashSignal: NodeJS.Signals
  private running: { readonly child: ChildProcess; readonly closed: Promise<void> } | undefined

  constructor(program: string, args: readonly string[], options: SpawnOptions, crashSignal: NodeJS.Signals) {
    this.spawn = () => spawn(program, args, { ...options, stdio: ['ignore', 'ignore', 'pipe'] })
    this.crashSignal = crashSignal
  }

  /** Resolves when `isReady` does so with true. Rejects with the program's last output if that does not happen. */
  async start(isReady: () => Promise<boolean>): Promise<void> {
    await this.kill()
    const child = this.spawn()
    let output = ''
    const keep = (text: unknown) => {
      output = `${output}${text}`.slice(-KEPT_OUTPUT_CHARS)
    }
    child.on('error', keep).stderr?.on('data', keep)
    const killAtExit = () => child.kill(this.crashSignal)
    process.once('exit', killAtExit)
    const closed = new Promise<void>((resolve) => {
      child.once('close', () => {
        process.off('exit', killAtExit)
        this.running = undefined
        resolve()
      })
    })
    this.running = { child, closed }
    const untilMs = performance.now() + PATIENCE_MS
    while (!(await isReady().catch(() => false))) {
      if (this.running === undefined || performance.now() > untilMs)
        throw new Error(`${child.spawnfile} did not start. Its last output:\n${output}`)
      await wait(50)
    }
  }

  async kill(): Promise<void> {
    this.running?.child.kill(this.crashSignal)
    await this.running?.closed
  }
}
