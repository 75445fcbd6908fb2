/** A lab that keeps its matches on a simulated disk, and its crash files in a list. */
import { SeededRandom, type Shape } from 'tickmesh'
import { Lab, type LabOptions } from 'tickmesh/testing/advanced'
import type { CrashKeeper } from '../../server/src/host/recovery/crash-report.ts'
import { RESTART_MS } from '../../server/src/host/restart-persistence-api.ts'
import { packCrash } from '../../server/src/journal/crash-file.ts'
import { RestartCoordinator } from '../../server/src/journal/restart-coordinator.ts'
import { RestartJournals } from '../../server/src/journal/restart-journals.ts'
import type { Log } from '../../server/src/log/log-line.ts'
import { VirtualScheduler } from '../../shared/src/internal.ts'
import { SimDisk } from '../simulation/src/sim-disk.ts'
import type { Program } from './match-facts.ts'

export type Files = ReadonlyMap<string, Uint8Array>

export function keepingLab(program: Program, stored: Files, options: Pick<LabOptions<Shape>, 'record'> = {}) {
  // The keeper needs a clock before the lab exists, so it gets one that follows the lab's.
  const time = new VirtualScheduler()
  const timer = { nowMs: () => time.now(), wakeAt: (ms: number, run: () => void) => time.at(ms, run) }
  const random = new SeededRandom(1)
  const disk = new SimDisk(new Map(), { timer, entropy: () => random.uint32(), isAlive: () => true }).calls
  for (const [file, bytes] of stored) disk.writeFileSync(file, bytes, { mode: 0o600 })

  const problems: string[] = []
  const log: Log = ({ level, event, message }) => {
    if (level === 'warn' || level === 'error') problems.push(`${event}: ${message}`)
  }
  const journals = new RestartJournals('.', () => {}, { disk })
  const keeper = new RestartCoordinator({
    ...{ timer, journals, log },
    ...{ wallMs: timer.nowMs, host: () => lab.host, database: undefined },
  })
  const crashes: Uint8Array[] = []
  const crashFolder: CrashKeeper = { keep: (_room, _cause, report) => crashes.push(packCrash(report())) }
  const keeping = { keeper, restartMs: RESTART_MS, clusterMs: timer.nowMs, crashFolder }
  const lab: Lab<Shape> = new Lab({ ...program, ...keeping, ...options, seed: 1, development: false, log })
  const follow = () => {
    time.runUntil(lab.scheduler.now())
    lab.scheduler.at(lab.scheduler.now() + 1, follow)
  }
  follow()

  /** What a server that is killed now leaves. */
  const files = (): Files => new Map(disk.readdirSync('.').map((file) => [file, disk.readFileSync(file)]))
  return { lab, keeper, files, crashes, problems }
}
