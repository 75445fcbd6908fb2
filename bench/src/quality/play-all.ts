/**
 * Plays the network conditions of the quality bench in several processes at once. The results do not depend on which
 * process plays which condition.
 */
import { shareOut, Worker } from '../../../tickmesh/src/bench/workers.ts'

/** Each process runs `file`, which answers a task with a report. Rejects if a process dies. */
export async function playAll<Task extends object, Report>(
  file: URL,
  tasks: readonly Task[],
  processes: number,
  onDone: (report: Report) => void,
): Promise<Report[]> {
  const program = { file, flags: ['--conditions=source', '--import', 'tsx'] }
  const workers = tasks.slice(0, processes).map(() => new Worker<Task, Report>(program))
  try {
    return await shareOut(workers, tasks, async (worker, task) => {
      const report = await worker.ask(task)
      onDone(report)
      return report
    })
  } finally {
    for (const worker of workers) worker.end()
  }
}
