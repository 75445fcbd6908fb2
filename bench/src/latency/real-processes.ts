/**
 * Measures all network conditions over real sockets at the same time, each in its own process, so that their timers do
 * not delay each other. The processes mostly wait, so they hardly compete for the CPU.
 */
import { fork } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import type { Condition } from '../../../tickmesh/src/bench/conditions.ts'
import type { LatencyCell } from '../../../tickmesh/src/bench/latency-result.ts'
import type { CellPlan } from './virtual-cell.ts'

export interface RealTask {
  readonly condition: Condition
  readonly plan: CellPlan
}

export interface RealReport {
  readonly cell: LatencyCell
  /** How late the process's timers fired, as the 99th percentile. If that is much, the measurement is unreliable. */
  readonly timersLateP99Ms: number
}

const PROCESS = fileURLToPath(new URL('./real-process.ts', import.meta.url))

/**
 * Resolves with the results in the order of the conditions. If one process fails, all processes are ended and the
 * promise rejects.
 */
export async function playAllReal(conditions: readonly Condition[], plan: CellPlan): Promise<RealReport[]> {
  const ending = new AbortController()
  try {
    return await Promise.all(
      conditions.map((condition, index) =>
        playInProcess({ condition, plan: { ...plan, seed: plan.seed + index * 100 } }, ending.signal),
      ),
    )
  } finally {
    ending.abort()
  }
}

function playInProcess(task: RealTask, signal: AbortSignal): Promise<RealReport> {
  return new Promise((resolve, reject) => {
    const child = fork(PROCESS, { execArgv: ['--conditions=source', '--import', 'tsx'], signal })
    child.once('message', (report: RealReport) => resolve(report))
    child.once('error', reject)
    child.once('exit', (code) =>
      reject(
        new Error(`a process that measures real sockets ended with code ${code}. Fix the error that it printed above.`),
      ),
    )
    child.send(task)
  })
}
