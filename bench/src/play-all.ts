/** Plays matches in several processes at once. The results do not depend on which process plays which match. */
import { SOURCE_FLAGS } from '../../scripts/rigs/source-flags.ts'
import { shareOut, Worker } from '../../tickmesh/src/commands/bench/workers.ts'

/** Each process runs `file`, which answers `play`. If one process fails, all are ended, and the promise rejects. */
export async function playAll<Play extends (task: never) => unknown, Report = Awaited<ReturnType<Play>>>(
  file: URL,
  tasks: readonly Parameters<Play>[0][],
  processes: number,
  onDone: (report: Report) => void = () => {},
): Promise<Report[]> {
  const options = { execArgv: SOURCE_FLAGS }
  const workers = tasks
    .slice(0, processes)
    .map(() => new Worker<{ play(task: unknown): unknown }>('playing', file, options))
  try {
    return await shareOut(workers, tasks, async (worker, task) => {
      const report = (await worker.ask('play', task)) as Report
      onDone(report)
      return report
    })
  } finally {
    for (const worker of workers) worker.end()
  }
}
