/** Plays matches in several processes at once. The results do not depend on which process plays which match. */
import { SOURCE_FLAGS } from '../../scripts/rigs/source-flags.ts'
import { GridRunner } from '../../tickmesh/src/commands/bench/network-grid/grid-runner.ts'
import { ProgressMeter } from '../../tickmesh/src/commands/bench/progress-meter.ts'
import { Worker } from '../../tickmesh/src/commands/bench/workers.ts'

/**
 * Each process runs `file`, which answers `play`. If one process fails, all are ended, and the promise rejects. With
 * `nameOf`, a progress meter names the running match.
 */
export function playAll<Play extends (task: never) => unknown, Report = Awaited<ReturnType<Play>>>(
  file: URL,
  tasks: readonly Parameters<Play>[0][],
  processes: number,
  nameOf?: (task: Parameters<Play>[0]) => string,
): Promise<Report[]> {
  const start = () => new Worker<{ play(task: unknown): Report }>('playing', file, { execArgv: SOURCE_FLAGS })
  const runner = new GridRunner(tasks.slice(0, processes).map(start), nameOf && new ProgressMeter(tasks.length))
  return runner
    .playEach(tasks, { nameOf: nameOf ?? String, play: (worker, task) => worker.ask('play', task) })
    .finally(() => runner.end())
}
