/** Prints how many bytes a tick allocates in a mostly empty room with events, which keeps its past for kill cams and spectators. */
import { angle, axis2, button, defineGame, int, press, textField, watchable } from '@tickmesh/shared'
import { bytesOfStretch } from '../new-object-bytes.ts'
import { ServerRoom, STRETCH_TICKS } from '../rollback/server-room.ts'

const PLAYERS = 4
const SIDE = 2_000
const ROUNDS = 700
const NO_VALUES = {}

const game = defineGame({
  id: 'sparse',
  maxPlayers: PLAYERS,
  watch: watchable({ maxMsAgo: 1_000 }),
  // The players of `ServerRoom` send these inputs.
  input: { move: axis2(), aim: angle(10), run: button(), fire: press() },
  events: { beep: {} },
  entities: {
    unit: {
      fields: { x: int(0, SIDE), y: int(0, SIDE), name: textField(8) },
      step(unit, _input, ctx) {
        unit.x = (unit.x + 1 + (unit.id % 5)) % SIDE
        if (unit.x % 7 === 0) ctx.emit('beep', NO_VALUES)
      },
    },
  },
})

const room = new ServerRoom(game, PLAYERS, 3, 1, {}, { spectators: {} }, { roundTripMs: (player) => 60 * player })
room.run(600)
// The first full collection makes V8 drop optimized code, so it comes before the warm-up.
globalThis.gc?.()
room.run(15_000)

const framesBefore = room.framesSent
const arraysBefore = process.memoryUsage().arrayBuffers
let [bytes, ticks] = [0, 0]
for (let round = 0; round < ROUNDS; round++) {
  const stretch = bytesOfStretch(room)
  if (stretch === undefined) continue
  bytes += stretch.ticks
  ticks += STRETCH_TICKS
}
const arrayBytes = process.memoryUsage().arrayBuffers - arraysBefore
const figures = { bytesPerTick: bytes / ticks, arrayBytes, frames: room.framesSent - framesBefore }
process.stdout.write(`${JSON.stringify(figures)}\n`)
