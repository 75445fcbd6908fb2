/** Prints how many bytes a server's tick allocates for each of 48 entities whose steps draw secret random numbers. */
import { defineGame, int, stick } from 'tickmesh'
import { median } from '../../tickmesh/src/testing/statistics.ts'
import { bytesOfStretch } from './new-object-bytes.ts'
import { ServerRoom, STRETCH_TICKS } from './server-room.ts'

const DICE = 48

const game = defineGame({
  id: 'secrets-garbage',
  input: { move: stick() },
  entities: {
    die: {
      max: DICE,
      fields: { face: int(0, 99) },
      step(die, _input, ctx) {
        if (ctx.secretRandom() < 0.5) die.face = 1
        else die.face = Math.floor(100 * ctx.secretRandom())
      },
    },
  },
})

const rules = {
  onCreate(room: { spawn(type: string): void }) {
    for (let n = 0; n < DICE; n++) room.spawn('die')
  },
}
const room = new ServerRoom(game, 1, 0, 1, rules)
room.run(9_000)
const bytes = Array.from({ length: 101 }, () => bytesOfStretch(room)?.ticks ?? []).flat()
process.stdout.write(`${median(bytes) / STRETCH_TICKS / DICE}\n`)
