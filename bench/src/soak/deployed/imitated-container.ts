/**
 * Runs a server as if its container had a memory limit, without the rights to make one: Node reports the limit to each
 * process, and above it all are killed and start again. Their private memory counts, and their mapped code once.
 */
import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { renameSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { readText } from '../../../../server/src/platform/container-limits.ts'
import { sum } from '../../figures.ts'
import { CollectedHeaps, HEAP_PROBE } from './heap-probe.ts'

const WATCH_MS = 50
/** Linux counts CPU time in hundredths of a second. */
const JIFFY_MS = 10

export interface ContainerPlan {
  readonly folder: string
  readonly command: readonly string[]
  readonly variables: Readonly<Record<string, string>>
  readonly limitBytes: number
  onLine(line: string): void
}

/** Each process adds its own growth since the last measurement, so that a burst shows at once. */
const preload = (limitBytes: number, file: string) => `
process.constrainedMemory = () => ${limitBytes}
process.availableMemory = () => {
  const { used, resident } = JSON.parse(require('node:fs').readFileSync(${JSON.stringify(file)}, 'utf8'))
  return Math.max(0, ${limitBytes} - used - process.memoryUsage.rss() + (resident[process.pid] ?? 0))
}`

export class ImitatedContainer {
  kills = 0
  /** How often the server has ended by itself. */
  exits = 0
  usedBytes = 0
  peakBytes = 0
  readonly #plan: ContainerPlan
  readonly #file: string
  readonly #watch = setInterval(() => this.#measure(), WATCH_MS)
  readonly #onExit = () => this.#kill()
  readonly #cpuMs = new Map<number, number>()
  readonly #heaps = new CollectedHeaps()
  #toldBytes = Number.NEGATIVE_INFINITY
  #child: ChildProcess | undefined
  #state: 'running' | 'killed' | 'stopped' = 'running'

  constructor(plan: ContainerPlan) {
    this.#plan = plan
    this.#file = join(plan.folder, 'container.json')
    writeFileSync(`${this.#file}.cjs`, preload(plan.limitBytes, this.#file) + HEAP_PROBE)
    process.once('exit', this.#onExit)
    this.#measure()
    this.#start()
  }

  /** The CPU time of all processes so far. */
  get cpuMs(): number {
    for (const pid of this.#pids()) {
      const times = readText(`/proc/${pid}/stat`)?.split(') ').at(-1)?.split(' ').slice(11, 13)
      if (times !== undefined) this.#cpuMs.set(pid, JIFFY_MS * sum(times.map(Number)))
    }
    return sum([...this.#cpuMs.values()])
  }

  /** Like the server's metrics, this leaves out a supervisor. */
  get collectedHeap() {
    const pids = this.#pids()
    const shards = this.#heaps.of(pids.slice(1))
    return Number.isNaN(shards.objectBytes) ? this.#heaps.of(pids) : shards
  }

  async stop(): Promise<void> {
    this.#state = 'stopped'
    clearInterval(this.#watch)
    process.off('exit', this.#onExit)
    this.#kill()
    if (this.#child !== undefined) await once(this.#child, 'close')
  }

  #start(): void {
    const { folder, command, variables, onLine } = this.#plan
    const [program = '', ...args] = command
    const NODE_OPTIONS = `${variables.NODE_OPTIONS ?? ''} --require "${this.#file}.cjs"`
    const child = spawn(program, args, { cwd: folder, env: { PATH: process.env.PATH, ...variables, NODE_OPTIONS } })
    this.#child = child
    this.#state = 'running'
    for (const input of [child.stdout, child.stderr])
      createInterface({ input }).on('line', (line) => this.#heaps.read(line) || onLine(line))
    child.once('close', () => {
      if (this.#state === 'running') this.exits++
      if (this.#state !== 'stopped') this.#start()
    })
  }

  #pids(): number[] {
    const { pid, exitCode, signalCode } = this.#child ?? {}
    if (pid === undefined || (exitCode ?? signalCode) !== null) return []
    return [pid, ...(readText(`/proc/${pid}/task/${pid}/children`)?.match(/\d+/g) ?? []).map(Number)]
  }

  #measure(): void {
    const processes = this.#pids().map((pid) => {
      const status = readText(`/proc/${pid}/status`) ?? ''
      const [all = 0, files = 0] = [/VmRSS:\s+(\d+)/, /RssFile:\s+(\d+)/].map(
        (line) => 1024 * Number(line.exec(status)?.[1] ?? 0),
      )
      return { pid, all, files }
    })
    const used =
      sum(processes.map(({ all, files }) => all - files)) + Math.max(0, ...processes.map(({ files }) => files))
    const resident = Object.fromEntries(processes.map(({ pid, all }) => [pid, all]))
    // Each rename may flush the disk that the journals use.
    if (Math.abs(used - this.#toldBytes) >= 2 ** 20) {
      writeFileSync(`${this.#file}.next`, JSON.stringify({ used, resident }))
      renameSync(`${this.#file}.next`, this.#file)
      this.#toldBytes = used
    }
    this.usedBytes = used
    this.peakBytes = Math.max(this.peakBytes, used)
    if (used <= this.#plan.limitBytes || this.#state !== 'running') return
    this.kills++
    this.#state = 'killed'
    this.#kill()
  }

  #kill(): void {
    for (const pid of this.#pids().reverse()) {
      try {
        process.kill(pid, 'SIGKILL')
      } catch {
        // It has just ended.
      }
    }
  }
}
