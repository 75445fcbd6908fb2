/** A Node program in a project, and what it has cost with all its threads and child processes. Needs Linux. */
import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as wait } from 'node:timers/promises'
import type { Cell } from './row.ts'

const PATIENCE_MS = 120_000
/** The unit of the times in /proc/PID/stat. */
const CLOCK_TICK_MS = 10

/** Empty if the process has ended. */
function procFile(pid: number, name: string): string {
  try {
    return readFileSync(`/proc/${pid}/${name}`, 'utf8')
  } catch {
    return ''
  }
}

function familyOf(pid: number): number[] {
  const children = procFile(pid, `task/${pid}/children`).match(/\d+/g) ?? []
  return [pid, ...children.map(Number).flatMap(familyOf)]
}

const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0)
/** User and system time of the process, and then of its children that have ended. */
const timesOf = (pid: number) => (procFile(pid, 'stat').split(') ')[1]?.split(' ') ?? []).slice(11, 15).map(Number)
const peakKbOf = (pid: number) => Number(/VmHWM:\s+(\d+)/.exec(procFile(pid, 'status'))?.[1] ?? 0)

export class RunningCommand implements AsyncDisposable {
  output = ''
  readonly #child: ChildProcess
  readonly #closed: Promise<unknown>

  constructor(folder: string, args: readonly string[]) {
    // The program runs as in an author's terminal, and shares no cache with another project.
    const { NODE_ENV: _mode, NODE_COMPILE_CACHE: _cache, ...env } = process.env
    this.#child = spawn(process.execPath, args, { cwd: folder, env: { ...env, TMPDIR: join(folder, '..') } })
    this.#closed = once(this.#child, 'close')
    for (const stream of [this.#child.stdout, this.#child.stderr]) stream?.on('data', (data) => (this.output += data))
  }

  /** Runs the program to its end, and throws if it fails. */
  static async complete(folder: string, args: readonly string[]): Promise<Cell> {
    const endedMs = () => CLOCK_TICK_MS * sum(timesOf(process.pid).slice(2))
    const from = endedMs()
    const command = new RunningCommand(folder, args)
    await command.#closed
    if (command.#child.exitCode !== 0) throw new Error(`node ${args.join(' ')} has failed:\n${command.output}`)
    return { cpuMs: endedMs() - from }
  }

  get cost(): Cell {
    const family = familyOf(this.#child.pid ?? 0)
    return { cpuMs: CLOCK_TICK_MS * sum(family.flatMap(timesOf)), also: { MB: sum(family.map(peakKbOf)) / 1000 } }
  }

  async until(isSo: () => boolean | Promise<boolean>): Promise<void> {
    for (const endMs = performance.now() + PATIENCE_MS; !(await isSo()); await wait(50))
      if (performance.now() > endMs || this.#child.exitCode !== null)
        throw new Error(`Waited in vain for ${isSo}. The output is:\n${this.output}`)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#child.kill()
    await this.#closed
  }
}
