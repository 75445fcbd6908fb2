/**
 * Plays the network conditions of the quality bench in several processes at once. The results do not depend on which
 * process plays which condition.
 */
import { type ChildProcess, fork } from 'node:child_process'
import { fileURLToPath } from 'node:url'

/**
 * Each process runs the file `worker`, which answers a task with a report. Resolves with the reports, in the same order
 * as `tasks`. Rejects if a process dies.
 */
export function playAll<Task extends object, Report extends { readonly index: number }>(
  worker: URL,
  tasks: readonly Task[],
  processes: number,
  onDone: (report: Report) => void,
): Promise<Report[]> {
  return new Promise((resolve, reject) => {
    const reports: Report[] = []
    const children: ChildProcess[] = []
    let next = 0
    let done = 0
    const finish = (error?: Error): void => {
      for (const child of children) child.kill()
      if (error === undefined) resolve(reports)
      else reject(error)
    }
    const handOut = (child: ChildProcess): void => {
      const task = tasks[next++]
      if (task !== undefined) child.send(task)
    }
    for (let n = 0; n < Math.min(processes, tasks.length); n++) {
      const child = fork(fileURLToPath(worker), { execArgv: ['--conditions=source', '--import', 'tsx'] })
      children.push(child)
      child.on('message', (report: Report) => {
        reports[report.index] = report
        onDone(report)
        if (++done === tasks.length) finish()
        else handOut(child)
      })
      child.on('exit', (code) => {
        if (done < tasks.length)
          finish(
            new Error(`a process of the quality bench ended with code ${code}. Fix the error that it printed above.`),
          )
      })
      handOut(child)
    }
    if (tasks.length === 0) resolve([])
  })
}
