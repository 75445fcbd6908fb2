/**
 * Stores three things of one match: the journal that a killed server leaves, the crash file of a later throw, and the
 * recording up to that throw. The further arguments name the matches, as in `dice`.
 */
import { unpackCrash } from '../../../server/src/journal/crash-file.ts'
import { readRestartFile } from '../../../server/src/journal/restart-file.ts'
import { keepingLab } from '../keeping-lab.ts'
import { BUILD, loadProgram, ROOM, replayRecording } from '../match-facts.ts'
import { play, recorder, storeMatch } from './play-match.ts'

for (const name of process.argv.slice(3)) {
  const program = await loadProgram(name, { build: BUILD })
  const { record, recorded } = recorder()
  const { lab, files, crashes } = keepingLab(program, new Map(), { record })
  const clients = await play(lab, 9_000)
  const kept = files()
  await lab.run(300)
  clients[2]?.press('fail' as never)
  await lab.runUntil(() => crashes.length > 0, 2_000)
  lab.host.close()
  const recording = recorded()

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
