/** Prints how many bytes a tick allocates in a room with interest, whose players have 100 units each and see a horde. */
import { angle, axis2, button, defineGame, int, press } from '@tickmesh/shared'
import { bytesOfStretch } from '../new-object-bytes.ts'
import { ServerRoom, STRETCH_TICKS } from '../rollback/server-room.ts'

const PLAYERS = 2
const UNITS = 100
const SIDE = 1_000
const ROUNDS = 100

const game = defineGame({
  id: 'horde',
  maxPlayers: PLAYERS,
  // The players of `ServerRoom` send these inputs.
  input: { move: axis2(), aim: angle(10), run: button(), fire: press() },
  entities: {
    unit: {
      max: 2 * PLAYERS * UNITS,
      fields: { x: int(0, SIDE, { smooth: true }), y: int(0, SIDE, { smooth: true }) },
      step(unit) {
        unit.x = (unit.x + 1 + (unit.id % 5)) % SIDE
        unit.y = (unit.y + 1 + (unit.id % 7)) % SIDE
      },
    },
  },
})

const room = new ServerRoom(game, PLAYERS, UNITS, 1, { interest: { grid: { radius: 90 } } })
room.run(600)
// The first full collection makes V8 drop optimized code, so it comes before the warm-up.
globalThis.gc?.()
room.run(9_000)

const framesBefore = room.framesSent
let [bytes, ticks] = [0, 0]
for (let round = 0; round < ROUNDS; round++) {
  const stretch = bytesOfStretch(room)
  if (stretch === undefined) continue
  bytes += stretch.ticks
  ticks += STRETCH_TICKS
}
process.stdout.write(`${JSON.stringify({ bytesPerTick: bytes / ticks, frames: room.framesSent - framesBefore })}\n`)
