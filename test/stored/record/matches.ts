/**
 * Stores three things of one match: the journal that a killed server leaves, the crash file of a later throw, and the
 * recording up to that throw. The further arguments name the matches, as in `dice`, or `dice-edition-3` up to 0.8.0.
 */
import { SeededRandom } from 'tickmesh'
import { SimDisk } from '../../../bench/src/simulate/sim-disk.ts'
import type { CrashKeeper } from '../../../server/src/host/recovery/crash-report.ts'
import { RESTART_MS } from '../../../server/src/host/restart-persistence-api.ts'
import { packCrash, unpackCrash } from '../../../server/src/journal/crash-file.ts'
import { RestartCoordinator } from '../../../server/src/journal/restart-coordinator.ts'
import { readRestartFile } from '../../../server/src/journal/restart-file.ts'
import { RestartJournals } from '../../../server/src/journal/restart-journals.ts'
import { VirtualScheduler } from '../../../shared/src/internal.ts'
import { BUILD, loadProgram, type Program, ROOM, replayRecording } from '../match-facts.ts'
import { labOf, play, storeMatch } from './play-match.ts'

/** A lab that keeps its matches on a simulated disk, and its crash files in a list. */
function keepingLab(program: Program) {
  // The keeper needs a clock before the lab exists, so it gets one that follows the lab's.
  const time = new VirtualScheduler()
  const timer = { nowMs: () => time.now(), wakeAt: (ms: number, run: () => void) => time.at(ms, run) }
  const random = new SeededRandom(1)
  const disk = new SimDisk(new Map(), { timer, entropy: () => random.uint32(), isAlive: () => true })
  const journals = new RestartJournals('.', () => {}, true, { disk: disk.calls })
  const keeper: RestartCoordinator = new RestartCoordinator({
    ...{ timer, journals, log() {} },
    ...{ wallMs: timer.nowMs, host: () => made.lab.host, database: undefined },
  })
  const crashes: Uint8Array[] = []
  const crashFolder: CrashKeeper = { keep: (_room, _cause, report) => crashes.push(packCrash(report())) }
  const made = labOf(program, { keeper, restartMs: RESTART_MS, clusterMs: timer.nowMs, crashFolder })
  const { scheduler } = made.lab
  const follow = () => {
    time.runUntil(scheduler.now())
    scheduler.at(scheduler.now() + 1, follow)
  }
  follow()
  return { ...made, disk: disk.calls, crashes }
}

for (const name of process.argv.slice(3)) {
  const [gameName = '', edition] = name.split('-edition-')
  const program = await loadProgram(gameName, { build: BUILD, ...(edition && { edition: Number(edition) }) })
  const { lab, endRecording, disk, crashes } = keepingLab(program)
  const clients = await play(lab, 9_000)
  const kept = new Map(disk.readdirSync('.').map((file) => [file, disk.readFileSync(file)]))
  await lab.run(300)
  clients[2]?.press('fail' as never)
  await lab.runUntil(() => crashes.length > 0, 2_000)
  const recording = endRecording()

  const [crash] = crashes
  const journal = readRestartFile(kept.get(`${ROOM}.journal`) ?? Buffer.alloc(0), kept.get(`${ROOM}.level`))?.journal
  const killedTick = journal?.records.at(-1)?.tick
  if (crash === undefined || killedTick === undefined) throw new Error(`${name} has no crash file, or no journal.`)
  const { keyframe, cause } = unpackCrash(crash, name)
  const replay = (tick?: number) => replayRecording(program.game, recording, tick)
  storeMatch(name, [...kept, ['match.tickmesh', recording], ['match.crash', crash]], {
    recording: replay(),
    killed: replay(killedTick).last,
    crashed: replay(keyframe.tick).last,
    cause: cause.split('\n')[0] ?? '',
  })
  process.stdout.write(`${name}: ${journal?.records.length} ticks after the journal's keyframe\n`)
}
process.exit()
