/** Stores only a recording of each game that the further arguments name. It runs on every release since 0.2.0. */
import { BUILD, loadProgram, replayRecording } from '../match-facts.ts'
import { labOf, play, storeMatch } from './play-match.ts'

for (const name of process.argv.slice(3)) {
  const program = await loadProgram(name, { build: BUILD })
  const { lab, endRecording } = labOf(program)
  await play(lab, 9_000)
  const recording = endRecording()
  storeMatch(name, [['match.tickmesh', recording]], { recording: replayRecording(program.game, recording) })
}
process.exit()
