/** Starts and controls a child process of a bench. The child's end is `parent.ts`. */
import { SOURCE_FLAGS } from '../../scripts/rigs/source-flags.ts'
import { Worker } from '../../tickmesh/src/commands/bench/workers.ts'
import type { Functions } from '../../tickmesh/src/processes/process-rpc.ts'

export interface ChildExit {
  readonly code: number | null
  readonly signal: NodeJS.Signals | null
}

interface ChildOptions {
  /** Further flags for Node. */
  readonly flags?: readonly string[]
  /** A program that starts Node, such as `nsenter`. */
  readonly command?: readonly string[] | undefined
}

/** Node flags that every child process gets, even if a test started the parent process without them. */
const FLAGS = [...SOURCE_FLAGS, '--expose-gc']
/** A script that is JavaScript already needs no sources. */
const BUILT_FLAGS = ['--expose-gc']
const START_TIMEOUT_MS = 120_000
const ANSWER_TIMEOUT_MS = 30_000
const STOP_TIMEOUT_MS = 8_000

export class Child<Theirs extends Functions<Theirs>> extends Worker<Theirs & { stop(): void }> {
  exit: ChildExit | undefined
  /** Resolves when the process has ended. */
  readonly gone: Promise<void>

  /** The child reads `setup` with `setupFromParent`. */
  constructor(name: string, script: URL, setup: object, { flags = [], command = [] }: ChildOptions = {}) {
    const [execPath = '', ...before] = [...command, process.execPath]
    super(name, script, {
      args: [JSON.stringify(setup)],
      execPath,
      execArgv: [...before, ...(script.pathname.endsWith('.js') ? BUILT_FLAGS : FLAGS), ...flags],
      env: { ...process.env, NODE_ENV: 'production' },
      // Some answers contain megabytes of integers, for which JSON would be slow.
      serialization: 'advanced',
      patienceMs: ANSWER_TIMEOUT_MS,
    })
    this.gone = new Promise((resolve) =>
      this.process.once('exit', (code, signal) => {
        this.exit = { code, signal }
        resolve()
      }),
    )
  }

  get pid(): number {
    return this.process.pid ?? 0
  }

  /** `read` gets what the child sends unasked, with `reportToParent`. */
  onReport<Report>(read: (report: Report) => void): void {
    this.process.on('message', ({ report }: { report?: Report }) => report !== undefined && read(report))
  }

  signal(signal: NodeJS.Signals): void {
    this.process.kill(signal)
  }

  /** Asks the process to end and waits until it has. Kills it after 8 seconds. */
  async stop(): Promise<void> {
    if (this.exit !== undefined) return
    await (this as Child<object>).ask('stop', undefined, STOP_TIMEOUT_MS).catch(this.end)
    await this.gone
  }
}

interface Listening {
  address(): object
}

export type ServerChild<Theirs extends Functions<Theirs> & Listening> = Child<Theirs> & ReturnType<Theirs['address']>

/** Starts a child with a server. Resolves when the server listens. The result also has the properties of its `address`. */
export async function startServerChild<Theirs extends Functions<Theirs> & Listening>(
  script: URL,
  setup: object,
  options?: ChildOptions,
): Promise<ServerChild<Theirs>> {
  const child = new Child<Listening>('server', script, setup, options)
  try {
    return Object.assign(child, await child.ask('address', undefined, START_TIMEOUT_MS)) as ServerChild<Theirs>
  } catch (error) {
    child.end()
    throw error
  }
}
