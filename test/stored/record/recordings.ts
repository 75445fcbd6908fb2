/** Stores only a recording of each game that the further arguments name. It runs on every release since 0.2.0. */
import { Lab } from 'tickmesh/testing/advanced'
import { BUILD, loadProgram, replayRecording } from '../match-facts.ts'
import { play, recorder, storeMatch } from './play-match.ts'

for (const name of process.argv.slice(3)) {
  const program = await loadProgram(name, { build: BUILD })
  const { record, recorded } = recorder()
  const lab = new Lab({ ...program, seed: 1, development: false, record })
  await play(lab, 9_000)
  lab.host.close()
  const recording = recorded()
  storeMatch(name, [['match.tickmesh', recording]], { recording: replayRecording(program.game, recording) })
}
process.exit()
